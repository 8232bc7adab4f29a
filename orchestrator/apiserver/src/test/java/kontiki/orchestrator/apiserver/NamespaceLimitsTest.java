package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.StorageCodec;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The default limits of a namespace, as a user with the role edit meets them. */
class NamespaceLimitsTest {
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final String EXCEEDED =
      "kontiki_apiserver_namespace_limit_exceeded_timestamp_seconds{namespace=\"shop\"}";
  private static final String QUOTA =
      "{'metadata':{'name':'more'},'spec':{'hard':{'kontiki.io/object-memory':'1Ti'}}}";
  private static final long SHARE = Runtime.getRuntime().maxMemory() / 8;

  private final Storage storage = new MemoryStorage();

  @TempDir Path directory;
  private TestApiServer server;
  private TestClient admin;
  private TestClient alice;

  private void start(String... flags) throws Exception {
    server = TestApiServer.withFlags(directory, EtcdProcess.createPki(directory), storage, flags);
    admin = new TestClient(server);
    alice = admin.as("alice");
    admin.post("/api/v1/namespaces", "{'metadata':{'name':'shop'}}").ok();
    // No controller aggregates the role edit here.
    new TenantFixture(admin)
        .bind("/namespaces/shop/rolebindings", "alice", "system:aggregate-to-edit", "alice");
    fillShare();
  }

  /** Stores objects that are estimated at over forty times their length. */
  private void fillShare() throws Exception {
    JsonArray filler = new JsonArray();
    for (int i = 0; i < 50_000; i++) {
      filler.append(new JsonObject());
    }
    for (long i = 0; i <= SHARE / (160 * 50_000); i++) {
      JsonObject metadata = JsonObject.of("name", "r" + i, "namespace", "shop");
      JsonObject revision =
          JsonObject.of(
              "apiVersion", "apps/v1", "kind", "ControllerRevision", "metadata", metadata);
      byte[] value = StorageCodec.encode(revision.put("data", JsonObject.of("a", filler)));
      storage.create("/registry/apps/controllerrevisions/shop/r" + i, value, Storage.NO_TTL);
    }
    admin.awaitCaches();
  }

  @AfterEach
  void stop() {
    admin.close();
    server.close();
  }

  private TestClient.Response create() throws Exception {
    return alice.post(SHOP + "/configmaps", "{'metadata':{'generateName':'c'}}");
  }

  private static String mode(String mode) {
    return "{'metadata':{'annotations':{'kontiki.io/namespace-limits':'%s'}}}".formatted(mode);
  }

  @Test
  void aNewClusterRefusesUntilAnAdministratorRaisesTheShare() throws Exception {
    start();
    assertThat(admin.text("/metrics")).doesNotContain(EXCEEDED);
    assertThat(create().rejected(403)).contains("default share", "kontiki ctl create quota");
    assertThat(admin.text("/metrics"))
        .contains(
            EXCEEDED,
            "kontiki_apiserver_namespace_usage_bytes{namespace=\"shop\",resource=\"memory\"}",
            "kontiki_apiserver_namespace_limit_bytes{namespace=\"shop\",resource=\"writes\"}");
    assertThat(alice.post(SHOP + "/resourcequotas", QUOTA).rejected(403)).contains("cannot create");
    assertThat(alice.patch(SHOP, "merge-patch", mode("off")).rejected(403))
        .contains("cannot patch");

    admin.post(SHOP + "/resourcequotas", QUOTA).ok();
    admin.awaitCaches();
    create().ok();
  }

  @Test
  void aClusterOfAnEarlierReleaseWarnsUntilAnAdministratorEnforcesTheLimits() throws Exception {
    JsonObject metadata = JsonObject.of("name", "kube-system");
    JsonObject old = JsonObject.of("apiVersion", "v1", "kind", "Namespace", "metadata", metadata);
    storage.create(
        "/registry/core/namespaces/kube-system", StorageCodec.encode(old), Storage.NO_TTL);
    start();
    TestClient.Response response = create();
    response.ok();
    assertThat(response.warnings()).contains("not enforced", "default share");
    assertThat(admin.text("/metrics")).contains(EXCEEDED);

    admin.patch("/api/v1/namespaces/kube-system", "merge-patch", mode("enforce")).ok();
    admin.awaitCaches();
    create().rejected(403);
  }

  @Test
  void withoutThePluginOnlyQuotasApply() throws Exception {
    start("--disable-admission-plugins=NamespaceLimits");
    TestClient.Response response = create();
    response.ok();
    assertThat(response.warnings()).doesNotContain("share");

    admin.post(SHOP + "/resourcequotas", QUOTA.replace("1Ti", "1Mi")).ok();
    admin.awaitCaches();
    assertThat(create().rejected(403)).contains("exceeded quota: more");
  }
}
