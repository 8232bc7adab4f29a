package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.ResponseBody;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests discovery and relaying with two API servers, and components that echo each request. */
class MetricsTargetsTest {
  private static final String TARGETS = "/metrics/targets";
  private static final String KUBELET = TARGETS + "/kubelet/kn1";
  private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
  private static final Semaphore HANGING = new Semaphore(0);
  private static final Semaphore CANCELED = new Semaphore(0);

  @TempDir static Path directory;

  private static final List<AutoCloseable> OPEN = new ArrayList<>();
  private static PkiDirectory pki;
  private static TestApiServer server;
  private static TestClient admin;
  private static HttpsClient https;
  private static int scheduler;
  private static int otherScheduler;

  @BeforeAll
  static void start() throws Exception {
    pki = EtcdProcess.createPki(directory);
    scheduler = component("scheduler", CertificateSet.NODE, PkiDirectory.HEALTH);
    otherScheduler = component("other", CertificateSet.NODE, PkiDirectory.HEALTH);
    server =
        apiServer(
            "--metrics-target=kube-scheduler=127.0.0.1:" + scheduler,
            "--metrics-service=kube-scheduler",
            "--metrics-proxy-port=" + component("proxy", CertificateSet.NODE, "kn1"));
    admin = open(new TestClient(server));
    https = open(HttpsClient.create(TestClient.admin(pki)));
    int kubelet = component("kubelet", CertificateSet.API_SERVER_NODE, "kn1");
    node("kn1", "", kubelet);
    node("impostor", "", kubelet);
    node("simulated", "'kontiki.simulated':'true'", kubelet);
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable resource : OPEN.reversed()) {
      resource.close();
    }
  }

  @Test
  void listsTheRunningComponentsAtTheAddressThatTheCallerUsed() throws Exception {
    assertThat(targets("?job=kube-scheduler&job=kube-dns&job=etcd"))
        .contains(
            TARGETS + "/kube-scheduler/192.0.2.1:" + scheduler + "/metrics",
            TARGETS + "/kube-dns/kn1/metrics/dns")
        .noneMatch(path -> path.matches(".*(etcd|kubelet|simulated).*"));
    assertThat(get(TARGETS + "?job=kubelet").body())
        .contains("\"targets\":[\"" + URI.create(server.url()).getAuthority() + "\"]")
        .contains("\"instance\":\"kn1\",\"node\":\"kn1\",\"metrics_path\":\"/metrics/cadvisor\"");
    assertThat(get(TARGETS + "?job=other").statusCode()).isEqualTo(400);
  }

  @Test
  void relaysOnlyThePathWithItsOwnCertificate() throws Exception {
    HttpResponse<String> response = get(KUBELET + "/metrics?command=ls");

    assertThat(response.body()).isEqualTo("kubelet /metrics? [accept, user-agent]");
    assertThat(response.headers().firstValue("content-type").orElseThrow())
        .startsWith("text/plain");
    assertThat(get(TARGETS + "/kube-dns/kn1/metrics/dns").body()).startsWith("proxy /metrics/dns?");
    assertThat(get(TARGETS + "/kube-scheduler/192.0.2.1:" + scheduler + "/metrics").body())
        .startsWith("scheduler /metrics?");
    assertThat(get(targets("?job=apiserver").getFirst()).body())
        .contains("apiserver_request_total");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/kubelet/kn1/pods",
        "/kubelet/kn1/metrics/../pods",
        "/kubelet/kn1/metrics%2F..%2Fpods",
        "/kubelet/kn1/metrics%3Fx",
        "/kubelet/missing/metrics",
        "/kube-proxy/kn1/metrics/cadvisor",
        "/kube-scheduler/127.0.0.1:1/metrics",
        "/etcd/kn1/metrics",
        "/"
      })
  void rejectsWhatIsNotListed(String path) throws Exception {
    assertThat(get(TARGETS + path).statusCode()).isEqualTo(404);
  }

  @Test
  void theRoleAllowsNothingElseAndOthersGetNoMetrics() throws Exception {
    assertThat(get("/api/v1/nodes/kn1/proxy/metrics").statusCode()).isEqualTo(403);
    assertThat(admin.as("tenant").get(TARGETS).code()).isEqualTo(403);
    assertThat(admin.as("tenant").get(KUBELET + "/metrics").code()).isEqualTo(403);
  }

  @ParameterizedTest
  @ValueSource(strings = {"kubelet", "kube-proxy"})
  void aNodeCannotPassOffAnotherNodesMetrics(String job) throws Exception {
    HttpResponse<String> response = get(TARGETS + "/" + job + "/impostor/metrics");

    assertThat(response.statusCode()).isEqualTo(502);
    assertThat(response.body()).contains("the certificate of another node");
  }

  @Test
  void redirectsAndIncompleteResponsesFail() throws Exception {
    assertThat(get(KUBELET + "/metrics/probes").body()).contains("returned status 302");
    assertThatThrownBy(() -> get(KUBELET + "/metrics/resource")).isInstanceOf(IOException.class);
  }

  @Test
  void aFailedTargetDoesNotUseUpTheErrorBudget() throws Exception {
    assertThat(get(KUBELET + "/metrics/probes").statusCode()).isEqualTo(502);

    // A request is counted after its response is sent.
    List<String> counted;
    do {
      counted =
          admin.text("/metrics").lines().filter(line -> line.contains("code=\"502\"")).toList();
    } while (counted.isEmpty());
    assertThat(counted).allMatch(line -> line.contains("verb=\"CONNECT\""));
  }

  @Test
  void aHangingNodeIsLimitedAloneAndItsRequestsStopWithTheCaller() throws Exception {
    int limit = 32;
    List<CompletableFuture<?>> pending = new ArrayList<>();
    for (int i = 0; i < limit; i++) {
      HttpRequest request = request(KUBELET + "/metrics/slis");
      pending.add(https.sendAsync(request, HttpResponse.BodyHandlers.discarding()));
    }
    assertThat(HANGING.tryAcquire(limit, 30, TimeUnit.SECONDS)).isTrue();

    assertThat(get(KUBELET + "/metrics").statusCode()).isEqualTo(429);
    assertThat(get(targets("?job=kube-scheduler").getFirst()).statusCode()).isEqualTo(200);

    pending.forEach(request -> request.cancel(true));
    assertThat(CANCELED.tryAcquire(limit, 30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void anotherControlPlaneIsListedUntilItsNodeIsDeleted() throws Exception {
    String path = TARGETS + "/kube-scheduler/127.0.0.1:" + otherScheduler + "/metrics";
    try (TestApiServer other =
        TestApiServer.withFlags(
            directory,
            pki,
            new MemoryStorage(),
            flags(
                "--advertise-address=127.0.0.1",
                "--metrics-target=kube-scheduler=127.0.0.1:" + otherScheduler))) {
      // A server on loopback has no Lease, so the test writes it.
      String annotation =
          "{'port':%d,'targets':[{'job':'kube-scheduler','address':'127.0.0.1','port':%d},{'job':'new'}]}"
              .formatted(URI.create(other.url()).getPort(), otherScheduler)
              .replace("'", "\\\"");
      admin
          .post(
              LEASES,
              ("{'metadata':{'name':'apiserver-127-0-0-1','annotations':"
                   + "{'kontiki.io/metrics-targets':'%s'}},'spec':{'holderIdentity':'127.0.0.1'}}")
                  .formatted(annotation))
          .ok();
      admin.await(LEASES, event -> event.toString().contains("apiserver-127-0-0-1"));
      assertThat(targets("")).doesNotContain(path);
      node("plane", "'node-role.kubernetes.io/control-plane':''", 1);

      assertThat(get(path).body()).startsWith("other /metrics?");
    }
    assertThat(targets("")).contains(path);
    assertThat(get(path).statusCode()).isEqualTo(503);

    admin.delete("/api/v1/nodes/plane").ok();
    admin.get("/api/v1/nodes").ok();
    assertThat(targets("")).doesNotContain(path);
  }

  @Test
  void publishesItsTargetsAndAServiceOnlyForTheReachableComponent() throws Exception {
    String namespace = "/api/v1/namespaces/kube-system";

    assertThat(admin.text(LEASES + "/apiserver-192-0-2-1")).contains("kube-scheduler");
    assertThat(admin.text(namespace + "/services?labelSelector=app.kubernetes.io/name"))
        .contains("kube-scheduler", "https-metrics")
        .doesNotContain("kube-controller-manager");
    assertThat(admin.text(namespace + "/endpoints/kube-scheduler"))
        .contains("192.0.2.1", "\"port\":" + scheduler);
  }

  private static <T extends AutoCloseable> T open(T resource) {
    OPEN.add(resource);
    return resource;
  }

  private static TestApiServer apiServer(String... flags) throws IOException {
    return open(TestApiServer.withFlags(directory, pki, new MemoryStorage(), flags(flags)));
  }

  private static String[] flags(String... more) {
    List<String> flags = new ArrayList<>(List.of(more));
    CertificateSet kubelets = CertificateSet.API_SERVER_NODE;
    flags.addAll(
        List.of(
            "--metrics-client-certificate=" + pki.certificate(CertificateSet.NODE, "health"),
            "--metrics-client-key=" + pki.key(CertificateSet.NODE, "health"),
            "--metrics-certificate-authority=" + pki.caCertificate(CertificateSet.NODE),
            "--kubelet-client-certificate=" + pki.certificate(kubelets, "apiserver"),
            "--kubelet-client-key=" + pki.key(kubelets, "apiserver"),
            "--kubelet-certificate-authority=" + pki.caCertificate(kubelets),
            "--proxy-client-cert-file=" + pki.certificate(CertificateSet.API_SERVER, "front-proxy"),
            "--proxy-client-key-file=" + pki.key(CertificateSet.API_SERVER, "front-proxy"),
            "--requestheader-client-ca-file=" + pki.caCertificate(CertificateSet.API_SERVER),
            "--requestheader-allowed-names=front-proxy-client"));
    return flags.toArray(String[]::new);
  }

  /** Starts a component and returns its port. */
  private static int component(String name, CertificateSet set, String certificate)
      throws IOException {
    TlsServer component =
        TlsServer.builder()
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .identity(
                TlsIdentity.load(
                    pki.certificate(set, certificate),
                    pki.key(set, certificate),
                    pki.caCertificate(set)))
            .http(exchange -> respond(name, exchange))
            .start();
    return open(component).addresses().getFirst().getPort();
  }

  private static void respond(String name, HttpExchange exchange) throws Exception {
    switch (exchange.path()) {
      case "/metrics/probes" -> exchange.respond(302, Headers.of("location", "/pods"), new byte[0]);
      case "/metrics/resource" -> {
        ResponseBody body = exchange.stream(200, Headers.empty());
        // More than the flow control windows hold, so the relay has begun its own response.
        body.write(new byte[32 << 20]);
        exchange.abort();
      }
      case "/metrics/slis" -> {
        Semaphore closed = new Semaphore(0);
        exchange.onClose(closed::release);
        HANGING.release();
        closed.acquire();
        CANCELED.release();
      }
      default -> {
        List<String> headers = new ArrayList<>();
        exchange.headers().forEach((header, _) -> headers.add(header));
        headers.removeAll(List.of("host", "content-length"));
        headers.sort(null);
        String echo = name + " " + exchange.path() + "?" + exchange.rawQuery() + " " + headers;
        exchange.respond(
            200, Headers.of("content-type", "text/html"), echo.getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  private static void node(String name, String labels, int port) throws Exception {
    admin
        .post(
            "/api/v1/nodes",
            ("{'metadata':{'name':'%s','labels':{%s}},'status':{'addresses':[{'type':'InternalIP',"
                    + "'address':'127.0.0.1'}],'daemonEndpoints':{'kubeletEndpoint':{'Port':%d}}}}")
                .formatted(name, labels, port))
        .ok();
    // A consistent list waits for the watch cache.
    admin.get("/api/v1/nodes").ok();
  }

  private static HttpRequest request(String path) {
    return HttpRequest.newBuilder(URI.create(server.url() + path))
        .header("impersonate-user", "prometheus")
        .header("impersonate-group", "system:monitoring")
        .build();
  }

  private static HttpResponse<String> get(String path) throws Exception {
    return https.send(request(path), HttpResponse.BodyHandlers.ofString());
  }

  private static List<String> targets(String query) throws Exception {
    String list = "{\"groups\":" + get(TARGETS + query).body() + "}";
    JsonObject json = Json.parseObject(list.getBytes(StandardCharsets.UTF_8));
    return json.objects("groups").stream()
        .map(group -> group.ensureObject("labels").string("__metrics_path__", ""))
        .toList();
  }
}
