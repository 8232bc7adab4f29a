package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.TestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests field ownership for kinds that clients use in several versions. */
@ExtendWith(ApiServerExtension.class)
class MultiVersionManagedFieldsTest {
  private static final String OLD =
      "{'apiVersion':'autoscaling/v1','kind':'HorizontalPodAutoscaler','metadata':{'name':'h'},"
          + "'spec':{'targetCPUUtilizationPercentage':%d%s}}";
  private static final String NEW =
      "{'apiVersion':'autoscaling/v2','kind':'HorizontalPodAutoscaler','metadata':{'name':'h'},"
          + "'spec':{'metrics':[{'type':'Resource','resource':{'name':'cpu',"
          + "'target':{'type':'Utilization','averageUtilization':%d}}}]}}";
  private static final String REST =
      ",'maxReplicas':5,'scaleTargetRef':{'apiVersion':'apps/v1','kind':'Deployment','name':'d'}";

  @Test
  void tracksOwnershipInWrittenVersion(ApiFixture api) throws Exception {
    String old = api.namespacedPath("autoscaling/v1/horizontalpodautoscalers");
    String now = api.namespacedPath("autoscaling/v2/horizontalpodautoscalers");
    api.client().post(old + "?fieldManager=ann", OLD.formatted(50, REST)).ok();
    assertThat(owner(api.get(now + "/h"), "ann").string("apiVersion")).isEqualTo("autoscaling/v1");
    String conflict =
        "conflict with \"ann\" using autoscaling/v1: .spec.targetCPUUtilizationPercentage";
    assertThat(apply(api, old, "bob", OLD.formatted(80, "")).rejected(409)).contains(conflict);
    assertThat(apply(api, now, "bob", NEW.formatted(80)).rejected(409)).contains(conflict);

    apply(api, now, "bob&force=true", NEW.formatted(80)).ok();
    JsonObject changed = api.get(old + "/h");
    assertThat(changed.integerAt("spec", "targetCPUUtilizationPercentage")).isEqualTo(80);
    assertThat(owner(changed, "ann").objectAt("fieldsV1", "f:spec").keys())
        .contains("f:maxReplicas")
        .doesNotContain("f:targetCPUUtilizationPercentage");
  }

  @Test
  void removesUnappliedFieldsUnlessOwnedInAnotherVersion(ApiFixture api) throws Exception {
    String old = api.namespacedPath("autoscaling/v1/horizontalpodautoscalers");
    String now = api.namespacedPath("autoscaling/v2/horizontalpodautoscalers");
    apply(api, old, "ann", OLD.formatted(50, REST + ",'minReplicas':2")).ok();
    apply(api, now, "bob", NEW.formatted(50)).ok();
    String rest = NEW.replaceFirst("'metrics'.*", REST.substring(1)) + "}}";
    JsonObject left = apply(api, now, "ann", rest).ok();
    assertThat(left.integerAt("spec", "minReplicas")).as("the default").isEqualTo(1);
    assertThat(left.objectAt("spec").objects("metrics")).as("owned by bob").hasSize(1);
  }

  @Test
  void tracksOwnershipAcrossCrdVersions(ApiFixture api) throws Exception {
    TestCrd kind =
        TestCrd.of(api, "Owned")
            .create(
                TestCrd.version("v1", true, TestCrd.PERMISSIVE_SCHEMA),
                TestCrd.version("v1beta1", false, TestCrd.PERMISSIVE_SCHEMA));
    api.client()
        .post(
            kind.path("v1beta1") + "?fieldManager=ann",
            kind.object("v1beta1", "o", ",'spec':{'size':1}"))
        .ok();
    String applied = kind.object("v1", "o", ",'spec':{'size':2}");
    assertThat(
            api.client()
                .patch(kind.path("v1") + "/o?fieldManager=bob", "apply-patch", applied)
                .rejected(409))
        .contains("conflict with \"ann\" using " + kind.group() + "/v1beta1: .spec.size");
  }

  private static TestClient.Response apply(
      ApiFixture api, String path, String manager, String config) throws Exception {
    return api.client().patch(path + "/h?fieldManager=" + manager, "apply-patch", config);
  }

  private static JsonObject owner(JsonObject object, String manager) {
    List<JsonObject> owners = object.objectAt("metadata").objects("managedFields");
    return owners.stream()
        .filter(entry -> manager.equals(entry.string("manager")))
        .findFirst()
        .orElseThrow(() -> new AssertionError(manager + " owns nothing: " + owners));
  }
}
