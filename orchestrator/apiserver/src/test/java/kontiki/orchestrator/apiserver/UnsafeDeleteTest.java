package kontiki.orchestrator.apiserver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the deletion of objects that cannot be decrypted or decoded. */
class UnsafeDeleteTest {
  private static final String OPTION = "ignoreStoreReadErrorWithClusterBreakingPotential";
  private static final String UNSAFE = "?" + OPTION + "=true";
  private static final String SECRETS = "/api/v1/namespaces/default/secrets";
  private static final String LOST = SECRETS + "/lost";
  private static final String KEY = "/registry/core/secrets/default/lost";
  private static final String WITHOUT_KEY = "k8s:enc:aesgcm:v1:gone:data";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path directory;
  private final MemoryStorage store = new MemoryStorage();

  private static void grant(TestClient admin, String user, String verbs) throws Exception {
    String rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/";
    String metadata = "{'metadata':{'name':'" + user + "'},";
    admin
        .post(
            rbac + "roles",
            metadata
                + "'rules':[{'apiGroups':[''],'resources':['secrets'],'verbs':["
                + verbs
                + "]}]}")
        .ok();
    admin
        .post(
            rbac + "rolebindings",
            metadata
                + "'subjects':[{'kind':'User','name':'%1$s'}],'roleRef':{'kind':'Role','name':'%1$s'}}"
                    .formatted(user))
        .ok();
  }

  private static TestClient.Response deleteWithBody(TestClient user, String more) throws Exception {
    return user.send("DELETE", LOST, "application/json", "{\"" + OPTION + "\":true" + more + "}");
  }

  @ParameterizedTest
  @ValueSource(strings = {WITHOUT_KEY, "{\"kind\":\"Secret\",\"metadata\":{\"name\":\"lost\""})
  void deletesOnlyUnreadableObjectsAndNeedsItsOwnVerb(String value) throws Exception {
    try (TestApiServer server =
            TestApiServer.start(directory, EtcdProcess.createPki(directory), store);
        TestClient admin = new TestClient(server)) {
      grant(admin, "dev", "'delete'");
      grant(admin, "ops", "'delete','unsafe-delete-ignore-read-errors'");
      admin.post(SECRETS, "{'metadata':{'name':'good','finalizers':['a.b/c']}}").ok();
      admin.awaitCaches();
      store.create(KEY, value.getBytes(UTF_8), Storage.NO_TTL);
      TestClient ops = admin.as("ops");

      assertThat(deleteWithBody(admin.as("dev"), "").rejected(403))
          .contains("not permitted to do \"unsafe-delete-ignore-read-errors\"");
      assertThat(ops.delete(SECRETS + "/good" + UNSAFE).rejected(409)).contains("is decodable");
      assertThat(deleteWithBody(ops, ",\"gracePeriodSeconds\":0").rejected(422))
          .contains("cannot be set together with .gracePeriodSeconds");
      assertThat(admin.delete(SECRETS + UNSAFE).rejected(422)).contains("DELETECOLLECTION");
      deleteWithBody(ops, ",\"dryRun\":[\"All\"]").ok();
      assertThat(store.get(KEY).entry()).isNotNull();

      deleteWithBody(ops, "").ok();
      deleteWithBody(ops, "").rejected(404);

      admin.post(SECRETS, "{'metadata':{'name':'later'}}").ok();
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(admin.get(SECRETS + "?resourceVersion=0").ok().objects("items"))
                  .extracting(secret -> secret.stringAt("metadata", "name"))
                  .containsExactly("good", "later"));
    }
  }
}
