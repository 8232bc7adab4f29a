package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.storagemigration.v1.StorageVersionMigration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.controllers.ControllerApiCallBatch;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerOptions;
import kontiki.orchestrator.controllers.ControllerSet;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import kontiki.orchestrator.controllers.autoscaling.AutoscalerOptions;
import kontiki.orchestrator.controllers.certificates.CsrSigningOptions;
import kontiki.orchestrator.controllers.nodelifecycle.NodeEvictionOptions;
import kontiki.orchestrator.controllers.serviceaccount.RootCaBundle;
import kontiki.orchestrator.controllers.storagemigration.StorageVersionMigrator;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the storage version migrator against an API server. */
class StorageVersionMigrationTest {
  private static final String MIGRATIONS =
      "/apis/storagemigration.k8s.io/v1/storageversionmigrations";
  private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  private static final String CRD = CRDS + "/widgets.example.com";
  private static final String WIDGETS = "/apis/example.com/v1/namespaces/default/widgets";
  private static final String SECRET_KEY = "/registry/core/secrets/default/plain";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path directory;
  private final MemoryStorage store = new MemoryStorage();
  private final List<AutoCloseable> resources = new CopyOnWriteArrayList<>();
  private final List<String> patched = new CopyOnWriteArrayList<>();
  private PkiDirectory pki;
  private TestClient admin;
  private ApiClient client;

  @BeforeEach
  void start() throws Exception {
    pki = EtcdProcess.createPki(directory);
    store.create(
        SECRET_KEY,
        ("{'kind':'Secret','apiVersion':'v1','metadata':{'name':'plain','namespace':'default',"
                + "'uid':'u','creationTimestamp':'2026-01-01T00:00:00Z'},'type':'Opaque'}")
            .replace('\'', '"')
            .getBytes(UTF_8),
        0);
    Path encryption =
        Files.writeString(
            directory.resolve("encryption.yaml"),
            """
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
            - resources: [secrets]
              providers: [{aesgcm: {keys: [{name: k, secret: %s}]}}, {identity: {}}]
            """
                .formatted(Base64.getEncoder().encodeToString(new byte[32])));
    TestApiServer server = keep(TestApiServer.withEncryption(directory, pki, store, encryption));
    admin = keep(new TestClient(server));
    KubeConfig config = KubeConfig.load(server.kubeconfig(CertificateSet.API_SERVER, "admin"));
    client = keep(ApiClient.unlimited(config, "test"));
  }

  private <T extends AutoCloseable> T keep(T resource) {
    resources.add(resource);
    return resource;
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : resources.reversed()) {
      resource.close();
    }
  }

  /** Sends requests as the migrator's service account, and records the patches of widgets. */
  private final class AsMigrator implements ApiTransport {
    @Override
    public Answer send(ApiRequest request) {
      if (request.method().equals("PATCH") && request.path().contains("/widgets/")) {
        patched.add(request.path());
      }
      return client.raw(
          request.withHeader(
              "Impersonate-User",
              "system:serviceaccount:kube-system:storage-version-migrator-controller"));
    }

    @Override
    public String server() {
      return client.server();
    }

    @Override
    public void close() {}
  }

  private ControllerContext context(ApiClient identity) {
    InstantSource clock = InstantSource.system();
    RandomGenerator random = RandomGenerator.getDefault();
    return new ControllerContext(
        identity,
        new ControllerSharedInformers(keep(new InformerSet(client, clock, random))),
        component -> keep(new EventRecorder(client, component, null, clock)),
        clock,
        random,
        ControllerApiCallBatch.bounded(1));
  }

  private StorageVersionMigrator newMigrator() {
    return new StorageVersionMigrator(context(new ApiClient(new AsMigrator())));
  }

  /** Runs one step at a time, each after a change event. */
  private static void runUntil(StorageVersionMigrator migrator, Callable<Boolean> done) {
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          migrator
              .observer(ResourceRef.of(StorageVersionMigration.class))
              .added(new StorageVersionMigration());
          for (WorkLoop<?> loop : migrator.loops()) {
            loop.step();
          }
          return done.call();
        });
  }

  private void migrate(String name, String group, String resource) throws Exception {
    admin
        .post(
            MIGRATIONS,
            "{'metadata':{'name':'%s'},'spec':{'resource':{'group':'%s','resource':'%s'}}}"
                .formatted(name, group, resource))
        .ok();
  }

  private JsonObject condition(String path, String type) throws IOException, InterruptedException {
    return admin.get(path).ok().objectOrEmpty("status").objects("conditions").stream()
        .filter(each -> type.equals(each.get("type")))
        .findFirst()
        .orElseGet(JsonObject::new);
  }

  private boolean is(String migration, String type) throws Exception {
    return "True".equals(condition(MIGRATIONS + "/" + migration, type).get("status"));
  }

  private static String versions(boolean storesV2) {
    String version =
        "{'name':'%s','served':true,'storage':%s,'schema':{'openAPIV3Schema':{'type':'object'}}}";
    return "'versions':["
        + version.formatted("v1", !storesV2)
        + ","
        + version.formatted("v2", storesV2)
        + "]";
  }

  /** Stores widgets in v1, makes v2 the storage version, and creates the migration m. */
  private void prepareWidgets(int count) throws Exception {
    admin
        .post(
            CRDS,
            "{'metadata':{'name':'widgets.example.com'},'spec':{'group':'example.com',"
                + "'scope':'Namespaced','names':{'plural':'widgets','kind':'Widget'},"
                + versions(false)
                + "}}")
        .ok();
    await().atMost(TIMEOUT).until(() -> admin.get(WIDGETS).code() == 200);
    for (int i = 0; i < count; i++) {
      admin
          .post(
              WIDGETS,
              "{'apiVersion':'example.com/v1','kind':'Widget','metadata':{'name':'w%d'}}"
                  .formatted(i))
          .ok();
    }
    admin.patch(CRD, "merge-patch", "{'spec':{" + versions(true) + "}}").ok();
    migrate("m", "example.com", "widgets");
  }

  private List<String> versionsInDatastore() {
    return store.list("/registry/example.com/widgets/", "", 0, 0).entries().stream()
        .map(entry ->
            Json.parseObject(entry.value()).string("apiVersion", "").replace("example.com/", ""))
        .toList();
  }

  private List<String> storedVersions() throws Exception {
    return admin.get(CRD).ok().objectOrEmpty("status").strings("storedVersions");
  }

  @Test
  void resumesAfterARestartAndDropsTheOldStoredVersion() throws Exception {
    prepareWidgets(120);
    runUntil(newMigrator(), () -> !patched.isEmpty());
    assertThat(condition(MIGRATIONS + "/m", "Running").get("message"))
        .isEqualTo("Processed 100 objects");
    assertThat(condition(CRD, "StorageMigrating").get("status")).isEqualTo("True");
    assertThat(storedVersions()).containsExactly("v1", "v2");

    runUntil(newMigrator(), () -> is("m", "Succeeded"));

    assertThat(is("m", "Running")).isFalse();
    assertThat(versionsInDatastore()).hasSize(120).containsOnly("v2");
    assertThat(patched).hasSize(120);
    assertThat(storedVersions()).containsExactly("v2");
    assertThat(condition(CRD, "StorageMigrating").get("reason")).isEqualTo("MigrationSucceeded");
    assertThat(condition(CRD, "Established").get("status")).isEqualTo("True");
  }

  @Test
  void keepsTheStoredVersionsIfTheCrdChangesAndRunsOneMigrationAtATime() throws Exception {
    prepareWidgets(1);
    StorageVersionMigrator migrator = newMigrator();
    runUntil(migrator, () -> is("m", "Running"));
    admin.patch(CRD, "merge-patch", "{'spec':{" + versions(false) + "}}").ok();
    migrate("a", "example.com", "widgets");

    runUntil(migrator, () -> is("m", "Succeeded"));
    assertThat(storedVersions()).containsExactly("v1", "v2");
    assertThat(is("a", "Running")).isFalse();

    runUntil(migrator, () -> is("a", "Succeeded"));
    assertThat(storedVersions()).containsExactly("v1");
    assertThat(versionsInDatastore()).containsExactly("v1");
  }

  @Test
  void aRefusedObjectFailsTheMigrationButNotTheOthers() throws Exception {
    prepareWidgets(3);
    String policies = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic";
    admin
        .post(
            policies + "ies",
            "{'metadata':{'name':'p'},'spec':{'matchConstraints':{'resourceRules':[{'apiGroups':"
                + "['example.com'],'apiVersions':['*'],'resources':['*'],'operations':['UPDATE']}]},'validations':[{'expression':'request.name"
                + " != \\'w0\\''}]}}")
        .ok();
    admin
        .post(
            policies + "ybindings",
            "{'metadata':{'name':'p'},'spec':{'policyName':'p','validationActions':['Deny']}}")
        .ok();
    admin.awaitCaches();

    runUntil(newMigrator(), () -> is("m", "Failed"));

    assertThat(condition(MIGRATIONS + "/m", "Failed").string("message")).contains("default/w0");
    assertThat(versionsInDatastore()).containsExactly("v1", "v2", "v2");
    assertThat(storedVersions()).containsExactly("v1", "v2");
  }

  @Test
  void deletingARunningMigrationResetsTheCrdCondition() throws Exception {
    prepareWidgets(1);
    StorageVersionMigrator migrator = newMigrator();
    runUntil(migrator, () -> is("m", "Running"));
    admin.delete(MIGRATIONS + "/m").ok();

    runUntil(migrator, () -> "False".equals(condition(CRD, "StorageMigrating").get("status")));

    assertThat(storedVersions()).containsExactly("v1", "v2");
  }

  @Test
  void migratesRolesWithoutEscalationAndRefusesAVirtualResource() throws Exception {
    migrate("roles", "rbac.authorization.k8s.io", "clusterroles");
    migrate("reviews", "authentication.k8s.io", "tokenreviews");
    StorageVersionMigrator migrator = newMigrator();
    runUntil(
        migrator,
        () -> is("reviews", "Failed") && (is("roles", "Succeeded") || is("roles", "Failed")));
    assertThat(condition(MIGRATIONS + "/roles", "Failed").keys()).isEmpty();
  }

  @Test
  void theControllerManagerEncryptsOldSecrets() throws Exception {
    ControllerOptions options =
        new ControllerOptions(
            new ControllerOptions.Credentials(
                new RootCaBundle(Files.readString(pki.caCertificate(CertificateSet.API_SERVER))),
                Optional.empty(),
                CsrSigningOptions.NONE,
                Duration.ofDays(1)),
            new ControllerOptions.Network(
                List.of(), Optional.empty(), "cluster.local", Optional.empty()),
            Optional.empty(),
            Duration.ofHours(1),
            new NodeEvictionOptions(),
            new AutoscalerOptions(),
            1,
            0);
    ControllerSet controllers =
        new ControllerSet(context(client), options, informer -> keep(informer.start()));
    controllers.views().start();
    assertThat(controllers.views().awaitSync(TIMEOUT)).isTrue();
    controllers.start();
    resources.add(controllers::stop);

    migrate("secrets", "", "secrets");

    await().atMost(TIMEOUT).until(() -> is("secrets", "Succeeded"));
    assertThat(new String(store.get(SECRET_KEY).entry().value(), UTF_8))
        .startsWith("k8s:enc:aesgcm:v1:k:");
  }
}
