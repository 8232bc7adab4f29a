package kontiki.orchestrator.apiserver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Base64;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bootstrap tokens work however a client writes them, and cannot be read back. */
class BootstrapTokenEncryptionTest {
  private static final String SECRETS = "/api/v1/namespaces/kube-system/secrets";
  private static final String SECRET = "0123456789abcdef";
  private static final String ENCODED = Base64.getEncoder().encodeToString(SECRET.getBytes(UTF_8));

  @TempDir static Path directory;
  private static TestApiServer earlier;
  private static TestApiServer server;
  private static TestClient admin;

  @BeforeAll
  static void start() throws Exception {
    // Without the flag, a server stores tokens in clear, as release 1.1.0 did.
    Storage storage = new MemoryStorage();
    earlier = TestApiServer.start(directory, EtcdProcess.createPki(directory), storage);
    try (TestClient client = new TestClient(earlier)) {
      assertThat(client.post(SECRETS, manifest("stored", true)).ok().toString()).contains(ENCODED);
      client.awaitCaches();
    }
    server =
        TestApiServer.withFlags(directory, earlier.pki(), storage, "--enable-bootstrap-token-auth");
    admin = new TestClient(server);
  }

  @AfterAll
  static void stop() {
    admin.close();
    server.close();
    earlier.close();
  }

  private static String manifest(String id, boolean immutable) {
    return """
    {'apiVersion':'v1','kind':'Secret','type':'bootstrap.kubernetes.io/token','immutable':%2$s,
     'metadata':{'name':'bootstrap-token-%1$s','annotations':{'copy':'{token-secret: %3$s}','rack':'a'}},
     'stringData':{'token-id':'%1$s','token-secret':'%3$s','usage-bootstrap-authentication':'true'}}
    """
        .formatted(id, immutable, SECRET);
  }

  private static String path(String id) {
    return SECRETS + "/bootstrap-token-" + id;
  }

  private static boolean authenticates(String token) throws Exception {
    admin.awaitCaches();
    try (TestClient client = TestClient.withToken(server, token)) {
      return client.get("/api").code() == 200;
    }
  }

  private static void assertHiddenAndValid(String id) throws Exception {
    JsonObject secret = admin.get(path(id)).ok();
    assertThat(secret.toString()).doesNotContain(SECRET, ENCODED);
    assertThat(secret.objectOrEmpty("metadata", "annotations").keys()).containsExactly("rack");
    assertThat(authenticates(id + "." + SECRET)).isTrue();
  }

  @Test
  void encryptsATokenThatWasStoredInClear() throws Exception {
    assertHiddenAndValid("stored");
  }

  @Test
  void applyingTheSameTokenAgainChangesNothing() throws Exception {
    String path = path("aaaaaa") + "?fieldManager=test";
    JsonObject first = admin.patch(path, "apply-patch", manifest("aaaaaa", true)).ok();
    JsonObject second = admin.patch(path, "apply-patch", manifest("aaaaaa", true)).ok();
    assertThat(second.get("data")).isEqualTo(first.get("data"));
    assertHiddenAndValid("aaaaaa");
  }

  /** Cluster API extends a token by reading its Secret and writing it back. */
  @Test
  void tokenCanBeWrittenBackAndReplaced() throws Exception {
    JsonObject read = admin.post(SECRETS, manifest("bbbbbb", false)).ok();
    read.put("stringData", JsonObject.of("expiration", "2999-01-01T00:00:00Z"));
    admin.put(path("bbbbbb"), read).ok();
    assertHiddenAndValid("bbbbbb");

    admin
        .patch(path("bbbbbb"), "merge-patch", "{'stringData':{'token-secret':'fedcba9876543210'}}")
        .ok();
    assertThat(authenticates("bbbbbb." + SECRET)).isFalse();
    assertThat(authenticates("bbbbbb.fedcba9876543210")).isTrue();
  }
}
