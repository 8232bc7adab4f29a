package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Replays the requests that Helm makes to store releases and install their objects. */
@ExtendWith(ApiServerExtension.class)
class HelmRequestsTest {
  private static final String OWNED = "?labelSelector=name%3Dshop,owner%3Dhelm";

  /** A typical Helm release size: compressed and Base64-encoded twice. */
  private static final String RELEASE = "SDRzSUFBQUFB".repeat(40_000);

  private static JsonObject release(ApiFixture api, int version, String status) throws Exception {
    return api.create(
        api.namespacedPath("v1/secrets") + "?fieldManager=helm",
        ("'metadata':{'name':'sh.helm.release.v1.shop.v%1$d','labels':{'modifiedAt':'1',"
                + "'name':'shop','owner':'helm','status':'%2$s','version':'%1$d'}},"
                + "'type':'helm.sh/release.v1','data':{'release':'%3$s'}")
            .formatted(version, status, RELEASE));
  }

  private static JsonObject withStatus(JsonObject release, String status) {
    release.ensureObject("metadata").ensureObject("labels").put("status", status);
    return release;
  }

  @Test
  void storesReleasesAsLabelledSecrets(ApiFixture api) throws Exception {
    String secrets = api.namespacedPath("v1/secrets");
    JsonObject first = release(api, 1, "pending-install");
    api.client().put(secrets + "/" + ApiFixture.name(first), withStatus(first, "deployed")).ok();
    assertThat(api.names(secrets + OWNED + ",status%3Ddeployed"))
        .containsExactly(ApiFixture.name(first));
    JsonObject second = release(api, 2, "pending-upgrade");
    JsonObject old = api.get(secrets + "/" + ApiFixture.name(first));
    api.client().put(secrets + "/" + ApiFixture.name(first), withStatus(old, "superseded")).ok();
    api.client().put(secrets + "/" + ApiFixture.name(second), withStatus(second, "deployed")).ok();
    assertThat(api.names(secrets + OWNED))
        .containsExactly(ApiFixture.name(first), ApiFixture.name(second));
    assertThat(api.names(secrets + OWNED + ",status%3Ddeployed"))
        .containsExactly(ApiFixture.name(second));
    assertThat(api.names("/api/v1/secrets?labelSelector=owner%3Dhelm"))
        .contains(ApiFixture.name(second));
    assertThat(api.get(secrets + "/" + ApiFixture.name(second)).string("type"))
        .isEqualTo("helm.sh/release.v1");
    api.client().delete(secrets + "/" + ApiFixture.name(first)).ok();
    assertThat(api.names(secrets + OWNED)).containsExactly(ApiFixture.name(second));
  }

  private static String deployment(int replicas) {
    return """
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: shop
      labels: {app.kubernetes.io/managed-by: Helm}
      annotations: {meta.helm.sh/release-name: shop}
    spec:
      replicas: %d
      selector:
        matchLabels: {app: shop}
      template:
        metadata:
          labels: {app: shop}
        spec:
          containers: [{name: shop, image: "example.com/shop:1"}]
    """
        .formatted(replicas);
  }

  @Test
  void appliesChartAndWaits(ApiFixture api) throws Exception {
    String shop = api.namespacedPath("apps/v1/deployments") + "/shop";
    api.client().get(shop).rejected(404);
    String apply = shop + "?fieldManager=helm&fieldValidation=Strict&force=";
    api.client().patch(apply + "false&dryRun=All", "apply-patch", deployment(2)).ok();
    api.client().get(shop).rejected(404);
    api.client().patch(apply + "false", "apply-patch", deployment(2)).ok();
    api.client()
        .patch(shop + "?fieldManager=kubectl", "merge-patch", "{'spec':{'replicas':5}}")
        .ok();
    assertThat(api.client().patch(apply + "false", "apply-patch", deployment(3)).rejected(409))
        .contains("conflict with \"kubectl\"", ".spec.replicas");
    JsonObject applied = api.client().patch(apply + "true", "apply-patch", deployment(3)).ok();
    long generation = applied.integerAt("metadata", "generation");
    assertThat(applied.integerAt("spec", "replicas")).isEqualTo(3);
    assertThat(generation).isEqualTo(3);
    String status =
        "{'status':{'observedGeneration':3,'updatedReplicas':3,'replicas':3,'readyReplicas':3,'availableReplicas':3}}";
    api.client().patch(shop + "/status", "merge-patch", status).ok();
    JsonObject ready =
        api.client()
            .await(
                api.namespacedPath("apps/v1/deployments") + "?fieldSelector=metadata.name%3Dshop",
                event ->
                    Long.valueOf(3)
                        .equals(event.integerAt("object", "status", "availableReplicas")));
    assertThat(ready.integerAt("object", "status", "observedGeneration")).isEqualTo(generation);
    String background = "{\"propagationPolicy\":\"Background\"}";
    api.client().send("DELETE", shop, "application/json", background).ok();
    assertThat(api.names(api.namespacedPath("apps/v1/deployments"))).isEqualTo(List.of());
  }
}
