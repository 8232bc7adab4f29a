package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests operations on CRD objects themselves. */
@ExtendWith(ApiServerExtension.class)
class CustomResourceDefinitionsTest {
  private static final String ANY = TestCrd.version("v1", true, TestCrd.PERMISSIVE_SCHEMA);

  @Test
  @DisplayName(
      "CustomResourceDefinition resources Simple CustomResourceDefinition listing custom resource"
          + " definition objects works")
  void listsAndDeletesByLabel(ApiFixture api) throws Exception {
    String selected = TestCrd.CRDS + "?labelSelector=test%3D" + api.namespace();
    for (int i = 0; i < 10; i++) {
      api.create(TestCrd.CRDS, TestCrd.of(api, "Kind" + i).definition(ANY));
    }
    assertThat(api.names(selected)).hasSize(10);
    api.client().delete(selected).ok();
    JsonObject left = api.get(selected);
    if (!left.objects("items").isEmpty()) {
      int[] count = {left.objects("items").size()};
      api.client()
          .await(
              selected + "&resourceVersion=" + ApiFixture.version(left),
              event -> event.string("type").equals("DELETED") && --count[0] == 0);
    }
    assertThat(api.names(selected)).isEmpty();
  }

  @Test
  @DisplayName(
      "CustomResourceDefinition resources Simple CustomResourceDefinition getting/updating/patching"
          + " custom resource definition status sub-resource works")
  void supportsStatusSubresource(ApiFixture api) throws Exception {
    String status = TestCrd.of(api, "Foo").create(ANY).crdPath() + "/status";
    JsonObject read = api.get(status);
    assertThat(read.string("kind")).isEqualTo("CustomResourceDefinition");
    read.ensureObject("status")
        .ensureList("conditions")
        .add(JsonObject.of("type", "StatusUpdate", "status", "True", "reason", "E2E"));
    assertThat(api.client().put(status, read).ok().toString()).contains("StatusUpdate");
    String patch =
        "{'status':{'conditions':[{'type':'StatusPatched','status':'True','reason':'E2E'}]}}";
    assertThat(api.client().patch(status, "merge-patch", patch).ok().toString())
        .contains("StatusPatched");
  }

  @Test
  @DisplayName(
      "CustomResourceDefinition resources should include custom resource definition resources in"
          + " discovery documents")
  void appearsInDiscovery(ApiFixture api) throws Exception {
    String group = "apiextensions.k8s.io";
    JsonObject version = JsonObject.of("groupVersion", group + "/v1", "version", "v1");
    assertThat(api.get("/apis").objects("groups"))
        .filteredOn(each -> group.equals(each.string("name")))
        .singleElement()
        .satisfies(each -> assertThat(each.objects("versions")).contains(version));
    assertThat(api.get("/apis/" + group).objects("versions")).contains(version);
    assertThat(api.get("/apis/" + group + "/v1").objects("resources"))
        .extracting(each -> each.string("name"))
        .contains("customresourcedefinitions", "customresourcedefinitions/status");
  }
}
