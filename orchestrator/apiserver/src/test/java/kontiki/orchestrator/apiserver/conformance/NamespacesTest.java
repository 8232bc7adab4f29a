package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Operations on Namespace objects. */
@ExtendWith(ApiServerExtension.class)
class NamespacesTest {
  private static final String FINALIZER = "e2e.example.com/fakeFinalizer";

  private static String path(ApiFixture api) {
    return "/api/v1/namespaces/" + api.namespace();
  }

  @Test
  @DisplayName("Namespaces should apply a finalizer to a Namespace")
  void hasFinalizers(ApiFixture api) throws Exception {
    JsonObject namespace = api.get(path(api));
    namespace.ensureObject("spec").ensureList("finalizers").add(FINALIZER);
    JsonObject held = api.client().put(path(api) + "/finalize", namespace).ok();
    assertThat(held.objectAt("spec").strings("finalizers"))
        .containsExactly("kubernetes", FINALIZER);
    held.ensureObject("spec").ensureList("finalizers").remove(FINALIZER);
    JsonObject free = api.client().put(path(api) + "/finalize", held).ok();
    assertThat(free.objectAt("spec").strings("finalizers")).containsExactly("kubernetes");
  }

  @Test
  @DisplayName("Namespaces should apply an update to a Namespace")
  void supportsUpdate(ApiFixture api) throws Exception {
    JsonObject namespace = api.get(path(api));
    namespace.ensureObject("metadata").ensureObject("labels").put(api.namespace(), "updated");
    api.client().put(path(api), namespace).ok();
    assertThat(api.get(path(api)).stringAt("metadata", "labels", api.namespace()))
        .isEqualTo("updated");
  }

  @Test
  @DisplayName("Namespaces should apply changes to a namespace status")
  void supportsStatus(ApiFixture api) throws Exception {
    String status = path(api) + "/status";
    assertThat(api.get(status).stringAt("status", "phase")).isEqualTo("Active");
    String condition = "{'type':'StatusPatch','status':'True','reason':'E2E'}";
    JsonObject patched =
        api.client()
            .patch(
                status,
                "merge-patch",
                "{'metadata':{'annotations':{'e2e-patched':'yes'}},'status':{'conditions':["
                    + condition
                    + "]}}")
            .ok();
    assertThat(ApiFixture.annotation(patched, "e2e-patched")).isEqualTo("yes");
    patched
        .ensureObject("status")
        .ensureList("conditions")
        .add(JsonObject.of("type", "StatusUpdate", "status", "True", "reason", "E2E"));
    JsonObject updated = api.client().put(status, patched).ok();
    assertThat(updated.objectAt("status").objects("conditions"))
        .extracting(each -> each.string("type"))
        .containsExactly("StatusPatch", "StatusUpdate");
    assertThat(updated.stringAt("status", "phase")).isEqualTo("Active");
  }

  @Test
  @DisplayName("Namespaces should patch a Namespace")
  void supportsPatch(ApiFixture api) throws Exception {
    String label = "{'metadata':{'labels':{'testLabel':'testValue'}}}";
    api.client().patch(path(api), "strategic-merge-patch", label).ok();
    JsonObject namespace = api.get(path(api));
    assertThat(namespace.stringAt("metadata", "labels", "testLabel")).isEqualTo("testValue");
    assertThat(namespace.stringAt("metadata", "labels", "kubernetes.io/metadata.name"))
        .isEqualTo(api.namespace());
  }
}
