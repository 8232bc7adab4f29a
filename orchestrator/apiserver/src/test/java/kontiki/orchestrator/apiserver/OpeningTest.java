package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import kontiki.orchestrator.apiserver.TestClient.Response;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the responses of a server that is listening but has not synced its caches yet. */
class OpeningTest {
  private static final String ADMISSION = "/apis/admissionregistration.k8s.io/v1/";
  private static final String MAPS = "/api/v1/namespaces/default/configmaps";
  private static final String RAFTS = "/apis/example.org/v1/rafts";

  @TempDir static Path directory;

  private static final Storage STORE = new MemoryStorage();
  private static PkiDirectory pki;
  private static TestApiServer first;

  private final CountDownLatch readable = new CountDownLatch(1);

  @BeforeAll
  static void createClusterWithPolicies() throws Exception {
    pki = EtcdProcess.createPki(directory);
    first = TestApiServer.start(directory, pki, STORE);
    try (TestClient client = new TestClient(first)) {
      client
          .post(
              ADMISSION + "validatingadmissionpolicies",
              """
              {'metadata':{'name':'no'},'spec':{'validations':[{'expression':'false'}],
               'matchConstraints':{'resourceRules':[{'apiGroups':[''],'apiVersions':['v1'],
                 'operations':['CREATE'],'resources':['configmaps']}]}}}
              """)
          .ok();
      client
          .post(
              ADMISSION + "validatingadmissionpolicybindings",
              "{'metadata':{'name':'no'},'spec':{'policyName':'no','validationActions':['Deny']}}")
          .ok();
      client
          .post(
              "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
              """
              {'metadata':{'name':'rafts.example.org'},'spec':{'group':'example.org',
               'scope':'Cluster','names':{'plural':'rafts','kind':'Raft'},'versions':[{'name':'v1',
               'served':true,'storage':true,'schema':{'openAPIV3Schema':{'type':'object'}}}]}}
              """)
          .ok();
      client
          .post(
              "/apis/apiregistration.k8s.io/v1/apiservices",
              """
              {'metadata':{'name':'v1.gone.example.org'},'spec':{'group':'gone.example.org',
               'version':'v1','groupPriorityMinimum':2000,'versionPriority':20,
               'service':{'name':'gone','namespace':'default'}}}
              """)
          .ok();
    }
  }

  @AfterAll
  static void stop() {
    first.close();
  }

  /** Starts a second server whose reads from the datastore block until the test releases them. */
  private TestApiServer starting(Duration requestTimeout) throws Exception {
    Storage slow =
        (Storage)
            Proxy.newProxyInstance(
                Storage.class.getClassLoader(),
                new Class<?>[] {Storage.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("scan")) {
                    readable.await();
                  }
                  return method.getName().equals("close") ? null : method.invoke(STORE, arguments);
                });
    return TestApiServer.startWithoutWaiting(
        directory,
        pki,
        slow,
        new AuthnAuditLimitSettings(600, requestTimeout, AuthenticationSettings.DEFAULT, null));
  }

  private static List<Callable<Response>> requests(TestClient client) {
    return List.of(
        () -> client.post(MAPS, "{'metadata':{'name':'against-the-policy'}}"),
        () -> client.as("system:kube-scheduler").get("/api/v1/nodes"),
        () -> client.get(RAFTS),
        () -> client.get("/apis/gone.example.org/v1/things"));
  }

  private static List<Integer> codes(List<Future<Response>> responses) {
    return responses.stream().map(response -> response.resultNow().code()).toList();
  }

  @Test
  void earlyRequestsWaitForCacheSync() throws Exception {
    try (TestApiServer server = starting(Duration.ofMinutes(4));
        TestClient client = new TestClient(server)) {
      List<Future<Response>> responses;
      try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        responses = requests(client).stream().map(threads::submit).toList();
        try {
          assertThat(client.text("/livez")).isEqualTo("ok");
        } finally {
          readable.countDown();
        }
      }
      assertThat(codes(responses)).containsExactly(422, 200, 200, 503);
    }
  }

  @Test
  void requestsThatWaitTooLongAreToldToRetry() throws Exception {
    try (TestApiServer server = starting(Duration.ofSeconds(8));
        TestClient client = new TestClient(server);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        Future<Response> targets = threads.submit(() -> client.get("/metrics/targets"));
        assertThat(codes(threads.invokeAll(requests(client)))).containsExactly(429, 429, 429, 429);
        assertThat(targets.get().code()).isEqualTo(429);
      } finally {
        readable.countDown();
      }
    }
  }
}
