package kontiki.orchestrator.apiserver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an object that cannot be decrypted or decoded fails only the reads that need it. */
class UnreadableObjectTest {
  private static final String SECRETS = "/api/v1/namespaces/default/secrets";
  private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
  private static final String KEY = "/registry/core/secrets/default/lost";
  private static final String REPORT = "/control-plane/unreadable-objects";
  private static final String UNSAFE = "?ignoreStoreReadErrorWithClusterBreakingPotential=true";
  private static final String WITHOUT_KEY = "k8s:enc:aesgcm:v1:gone:data";
  private static final String TRUNCATED = "{\"kind\":\"Secret\",\"metadata\":{\"name\":\"lost\"";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path directory;
  private final MemoryStorage store = new MemoryStorage();
  private PkiDirectory pki;

  @BeforeEach
  void createPki() throws Exception {
    pki = EtcdProcess.createPki(directory);
  }

  private TestApiServer start() throws Exception {
    return TestApiServer.start(directory, pki, store);
  }

  private void put(String key, String value) {
    put(key, value.getBytes(UTF_8));
  }

  private void put(String key, byte[] value) {
    Storage.Entry old = store.get(key).entry();
    var _ =
        old == null
            ? store.create(key, value, Storage.NO_TTL)
            : store.replace(key, value, old.revision(), Storage.NO_TTL);
  }

  private static String named(String name) {
    return "{'metadata':{'name':'" + name + "'}}";
  }

  private static Stream<String> names(JsonObject list) {
    return list.objects("items").stream().map(item -> item.stringAt("metadata", "name"));
  }

  private static void assertNamesKey(JsonObject status) {
    assertThat(status.string("reason")).as(status.toString()).isEqualTo("StoreReadError");
    assertThat(status.string("message"))
        .startsWith("failed to read one or more secrets from the storage: ")
        .contains("Key: " + KEY);
    assertThat(status.objectOrEmpty("details").objects("causes"))
        .extracting(cause -> cause.string("field"))
        .containsExactly(KEY);
  }

  private static void assertIsolated(TestClient admin) throws Exception {
    admin.awaitCaches();
    assertThat(admin.text("/readyz")).isEqualTo("ok");
    assertNamesKey(admin.get(SECRETS).body());
    assertNamesKey(admin.get("/api/v1/secrets?resourceVersion=0").body());
    assertNamesKey(admin.get(SECRETS + "?watch=true&timeoutSeconds=1").body());
    for (String query : List.of("", "?resourceVersion=0")) {
      assertThat(admin.get(SECRETS + "/lost" + query).rejected(500)).contains(KEY);
    }
    assertThat(admin.patch(SECRETS + "/lost", "merge-patch", "{'data':{'a':'YQ=='}}").rejected(500))
        .contains(KEY);
    assertThat(admin.delete(SECRETS + "/lost").rejected(500)).contains(KEY);
    admin.post(SECRETS, named("lost")).rejected(409);

    admin.get("/api/v1/namespaces/kube-system/secrets").ok();
    assertThat(names(admin.get(SECRETS + "?fieldSelector=metadata.name%3Dgood").ok()))
        .containsExactly("good");
    String created =
        admin
            .post(CONFIG_MAPS, "{'metadata':{'generateName':'c'}}")
            .ok()
            .stringAt("metadata", "name");
    admin.await(
        CONFIG_MAPS + "?resourceVersion=0",
        event -> created.equals(event.stringAt("object", "metadata", "name")));
  }

  @ParameterizedTest
  @ValueSource(strings = {WITHOUT_KEY, TRUNCATED, "not JSON"})
  void failsOnlyTheReadsThatIncludeItAlsoAfterARestart(String value) throws Exception {
    byte[] original;
    try (TestApiServer server = start();
        TestClient admin = new TestClient(server)) {
      admin.post(SECRETS, named("good")).ok();
      admin.post(SECRETS, named("lost")).ok();
      original = store.get(KEY).entry().value();
      try (Stream<JsonObject> events = admin.openWatch(SECRETS + "?watch=true")) {
        put(KEY, value);
        assertNamesKey(events.toList().getLast().objectOrEmpty("object"));
      }
      assertIsolated(admin);
    }
    try (TestApiServer server = start();
        TestClient admin = new TestClient(server)) {
      assertIsolated(admin);

      put(KEY, original);

      assertThat(names(admin.get(SECRETS).ok())).containsExactly("good", "lost");
      assertThat(admin.get(REPORT).ok().objects("items")).isEmpty();
    }
  }

  @Test
  void reportsThePathThatDeletesACustomResource() throws Exception {
    String notes = "/apis/example.com/v1/namespaces/default/notes";
    String key = "/registry/example.com/notes/default/bad";
    put(key, "not JSON");
    try (TestApiServer server = start();
        TestClient admin = new TestClient(server)) {
      admin
          .post(
              "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
              """
              {'metadata':{'name':'notes.example.com'},'spec':{'group':'example.com',
               'scope':'Namespaced','names':{'kind':'Note','plural':'notes'},'versions':[{'name':'v1',
               'served':true,'storage':true,'schema':{'openAPIV3Schema':{'type':'object'}}}]}}
              """)
          .ok();
      await().atMost(TIMEOUT).until(() -> admin.get(notes).code() == 500);
      admin.as("alice").get(REPORT).rejected(403);
      JsonObject reported = admin.get(REPORT).ok().objects("items").getFirst();
      assertThat(reported.string("key")).isEqualTo(key);

      admin.delete(reported.string("path") + UNSAFE).ok();

      assertThat(names(admin.get(notes).ok())).isEmpty();
    }
  }

  @Test
  void recoversWhenTheEncryptionKeyIsAdded() throws Exception {
    Path file = directory.resolve("encryption.yaml");
    String[] flags = {
      "--encryption-provider-config=" + file, "--encryption-provider-config-automatic-reload"
    };
    Files.writeString(file, encryption("first"));
    try (TestApiServer server = TestApiServer.withFlags(directory, pki, store, flags);
        TestClient admin = new TestClient(server)) {
      admin.post(SECRETS, named("lost")).ok();
    }
    Files.writeString(file, encryption("other"));
    try (TestApiServer server = TestApiServer.withFlags(directory, pki, store, flags);
        TestClient admin = new TestClient(server)) {
      assertThat(admin.get(SECRETS).rejected(500)).contains("k8s:enc:aesgcm:v1:first:");

      Files.writeString(file, encryption("first"));

      await().atMost(TIMEOUT).until(() -> admin.get(SECRETS).code() == 200);
      assertThat(names(admin.get(SECRETS).ok())).containsExactly("lost");
    }
  }

  private static String encryption(String keyName) {
    return """
    apiVersion: apiserver.config.k8s.io/v1
    kind: EncryptionConfiguration
    resources:
    - resources: [secrets]
      providers:
      - aesgcm: {keys: [{name: %s, secret: %s}]}
    """
        .formatted(keyName, Base64.getEncoder().encodeToString(new byte[32]));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "admissionregistration.k8s.io/validatingwebhookconfigurations/bad",
        "admissionregistration.k8s.io/mutatingadmissionpolicybindings/bad",
        "core/resourcequotas/default/bad",
        "core/limitranges/default/bad"
      })
  void refusesTheWritesThatAnUnknownRuleCouldForbid(String suffix) throws Exception {
    String key = "/registry/" + suffix;
    put(key, "not JSON");
    try (TestApiServer server = start();
        TestClient admin = new TestClient(server)) {
      assertThat(admin.post(CONFIG_MAPS, named("a")).rejected(403)).contains(key);
      admin.post("/apis/coordination.k8s.io/v1/namespaces/default/leases", named("a")).ok();
      assertThat(admin.post("/api/v1/namespaces/kube-public/configmaps", named("a")).code())
          .isEqualTo(suffix.startsWith("core/") ? 201 : 403);

      admin.delete(admin.get(REPORT).ok().objects("items").getFirst().string("path") + UNSAFE).ok();

      admin.awaitCaches();
      admin.post(CONFIG_MAPS, named("a")).ok();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {WITHOUT_KEY, "not JSON"})
  void startsWithAnUnreadableObjectOfEachKindThatItCreates(String value) throws Exception {
    start().close();
    Map<String, String> keyByResource = new TreeMap<>();
    store.scan(
        "/registry/",
        entry -> keyByResource.putIfAbsent(entry.key().split("/", -1)[3], entry.key()));
    keyByResource.values().forEach(key -> put(key, value));

    try (TestApiServer server = start();
        TestClient admin = new TestClient(server)) {
      assertThat(admin.text("/readyz")).isEqualTo("ok");
      assertThat(admin.get(REPORT).ok().objects("items"))
          .extracting(item -> item.string("key"))
          .contains("/registry/core/services/default/kubernetes");
      admin.post("/api/v1/namespaces/kube-public/secrets", named("a")).ok();
    }
  }
}
