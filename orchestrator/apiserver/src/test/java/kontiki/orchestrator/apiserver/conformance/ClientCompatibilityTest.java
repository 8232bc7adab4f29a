package kontiki.orchestrator.apiserver.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests behavior that real clients depend on. */
@ExtendWith(ApiServerExtension.class)
class ClientCompatibilityTest {
  @Test
  void replacesServiceWithOneClusterIpField(ApiFixture api) throws Exception {
    String services = api.namespacedPath("v1/services");
    JsonObject service =
        api.create(services, "'metadata':{'name':'s'},'spec':{'ports':[{'port':1}]}");
    service.ensureObject("spec").remove("clusterIPs");
    JsonObject replaced = api.client().put(services + "/s", service).ok();
    assertThat(replaced.objectAt("spec").strings("clusterIPs"))
        .containsExactly(replaced.stringAt("spec", "clusterIP"));
  }

  /** Alternates {@code kubectl apply} with and without {@code --server-side}. */
  @Test
  void kubectlSwitchesBetweenClientAndServerSideApply(ApiFixture api) throws Exception {
    String map = api.namespacedPath("v1/configmaps") + "/m";
    String config =
        "{\"apiVersion\":\"v1\",\"data\":%s,\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"m\"}}";
    String first = config.formatted("{\"a\":\"1\",\"b\":\"1\"}");
    JsonObject applied = JsonObject.of("kubectl.kubernetes.io/last-applied-configuration", first);
    JsonObject object = Json.parseObject(first.getBytes(UTF_8), JsonLimits.REQUEST);
    object.ensureObject("metadata").put("annotations", applied);
    api.client()
        .post(
            api.namespacedPath("v1/configmaps") + "?fieldManager=kubectl-client-side-apply",
            object.toString())
        .ok();

    String next = config.formatted("{\"a\":\"2\",\"c\":\"1\"}");
    assertThat(api.client().patch(map + "?fieldManager=other", "apply-patch", next).rejected(409))
        .contains("conflict with \"kubectl-client-side-apply\"", ".data.a");
    JsonObject taken = api.client().patch(map + "?fieldManager=kubectl", "apply-patch", next).ok();
    assertThat(taken.objectAt("data")).isEqualTo(JsonObject.of("a", "2", "b", "1", "c", "1"));
    assertThat(
            taken.stringAt(
                "metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration"))
        .isEqualTo(next + "\n");

    api.client().patch(map + "?fieldManager=edit", "merge-patch", "{'data':{'a':'3'}}").ok();
    assertThat(api.client().patch(map + "?fieldManager=kubectl", "apply-patch", next).rejected(409))
        .as("another manager has changed the field since")
        .contains("conflict with \"edit\"");
  }

  @Test
  void hpaV1AlwaysHasReplicaCounts(ApiFixture api) throws Exception {
    JsonObject autoscaler =
        api.create(
            api.namespacedPath("autoscaling/v1/horizontalpodautoscalers"),
            "'metadata':{'name':'h'},'spec':{'maxReplicas':1,'scaleTargetRef':{'apiVersion':'apps/v1','kind':'Deployment','name':'d'}}");
    assertThat(autoscaler.get("status"))
        .isEqualTo(JsonObject.of("currentReplicas", 0L, "desiredReplicas", 0L));
  }

  @Test
  void errorNamesWrongPatchType(ApiFixture api) throws Exception {
    String maps = api.namespacedPath("v1/configmaps");
    api.create(maps, "'metadata':{'name':'c'}");
    String patch = "{'metadata':{'labels':'x'}}";
    assertThat(api.client().patch(maps + "/c", "strategic-merge-patch", patch).rejected(422))
        .contains("patch: Invalid value", "cannot restore map from string");
  }

  @Test
  void reportsWrongKindFirst(ApiFixture api) throws Exception {
    String pod = "{'apiVersion':'v1','kind':'Pod','metadata':{'name':'p'}}";
    assertThat(api.client().post("/api/v1/namespaces", pod).rejected(400))
        .startsWith("Pod in version \"v1\" cannot be handled as a Namespace");
  }

  @Test
  void scaleTableShowsReplicaCounts(ApiFixture api) throws Exception {
    api.create(
        api.namespacedPath("apps/v1/deployments"),
        "'metadata':{'name':'d'},'spec':{'replicas':3,'selector':{'matchLabels':{'a':'b'}},"
            + "'template':{'metadata':{'labels':{'a':'b'}},'spec':{'containers':[{'name':'c','image':'i'}]}}}");
    JsonObject table =
        api.client().table(api.namespacedPath("apps/v1/deployments") + "/d/scale").ok();
    assertThat(table.objects("columnDefinitions").stream().map(column -> column.string("name")))
        .isEqualTo(List.of("Name", "Desired", "Available", "Age"));
    assertThat(table.objects("rows").getFirst().list("cells").subList(0, 3))
        .isEqualTo(JsonArray.of("d", 3L, 0L));
  }

  @Test
  void scaleSupportsApply(ApiFixture api) throws Exception {
    String path = api.namespacedPath("apps/v1/deployments") + "/scaled";
    api.create(
        api.namespacedPath("apps/v1/deployments"),
        "'metadata':{'name':'scaled'},'spec':{'selector':{'matchLabels':{'a':'b'}},"
            + "'template':{'metadata':{'labels':{'a':'b'}},'spec':{'containers':[{'name':'c','image':'i'}]}}}");
    String scale = "{'apiVersion':'autoscaling/v1','kind':'Scale','spec':{'replicas':%d}}";
    String applied = path + "/scale?fieldManager=scaler&force=true";
    JsonObject response = api.client().patch(applied, "apply-patch", scale.formatted(4)).ok();
    assertThat(response.integerAt("spec", "replicas")).isEqualTo(4);
    assertThat(api.get(path).objectAt("metadata").objects("managedFields"))
        .anySatisfy(entry -> {
          assertThat(entry.string("manager")).isEqualTo("scaler");
          assertThat(entry.string("subresource")).isEqualTo("scale");
          assertThat(entry.objectAt("fieldsV1", "f:spec").keys()).containsExactly("f:replicas");
        });
    assertThat(api.client().patch(applied, "apply-patch", scale.formatted(-1)).rejected(422))
        .contains("spec.replicas");
  }

  /** Matches kube-apiserver. */
  @Test
  void discoveryHasStorageVersionHash(ApiFixture api) throws Exception {
    assertThat(hash(api, "/api/v1", "pods")).isEqualTo("xPOwRZ+Yhw8=");
    assertThat(hash(api, "/apis/apps/v1", "deployments")).isEqualTo("8aSe+NMegvE=");
    assertThat(hash(api, "/apis/events.k8s.io/v1", "events"))
        .isEqualTo(hash(api, "/api/v1", "events"));
    assertThat(hash(api, "/api/v1", "bindings")).isNull();
  }

  @Test
  void discoveryHasStorageVersionHashForCrds(ApiFixture api) throws Exception {
    String anything = TestCrd.PERMISSIVE_SCHEMA;
    TestCrd kind =
        TestCrd.of(api, "Kept")
            .create(
                TestCrd.version("v1", false, anything), TestCrd.version("v1beta1", true, anything));
    String stored = kind.group() + "/v1beta1/" + kind.name();
    byte[] digest = MessageDigest.getInstance("SHA-256").digest(stored.getBytes(UTF_8));
    String expected = Base64.getEncoder().encodeToString(Arrays.copyOf(digest, 8));
    for (String version : List.of("v1", "v1beta1")) {
      assertThat(hash(api, "/apis/" + kind.group() + "/" + version, kind.plural()))
          .isEqualTo(expected);
    }
  }

  private static String hash(ApiFixture api, String path, String plural) throws Exception {
    return api.get(path).objects("resources").stream()
        .filter(resource -> plural.equals(resource.string("name")))
        .findFirst()
        .orElseThrow()
        .string("storageVersionHash");
  }
}
