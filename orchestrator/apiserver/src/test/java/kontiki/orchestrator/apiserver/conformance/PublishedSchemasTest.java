package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.Kubectl;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** CRD schemas in the OpenAPI v2 and v3 documents, and how kubectl uses them. */
@ExtendWith(ConformanceServer.class)
class PublishedSchemasTest {
  private static final String V1 = CustomKind.version("v1", true, CustomKind.CHECKED);

  /** Returns a kind's schema from the OpenAPI v2 document, or null if it is not published. */
  private static JsonObject published(CustomKind kind, String version) throws Exception {
    String name = reversed(kind.group()) + "." + version + "." + kind.name();
    JsonObject schema = kind.api().get("/openapi/v2").objectAt("definitions", name);
    String path = "/openapi/v3/apis/" + kind.group() + "/" + version;
    boolean newer =
        kind.api().client().get(path).code() == 200
            && kind.api().get(path).objectAt("components", "schemas", name) != null;
    assertThat(newer).as("in OpenAPI 3, too: " + name).isEqualTo(schema != null);
    return schema;
  }

  private static String reversed(String group) {
    return Arrays.asList(group.split("\\.")).reversed().stream().collect(Collectors.joining("."));
  }

  private static void assertPublished(CustomKind kind, String version) throws Exception {
    JsonObject schema = published(kind, version);
    assertThat(schema).isNotNull();
    JsonObject type = JsonObject.of("group", kind.group(), "kind", kind.name(), "version", version);
    assertThat(schema.objects("x-kubernetes-group-version-kind")).containsExactly(type);
    assertThat(schema.stringAt("properties", "spec", "description"))
        .isEqualTo("Specification of Foo");
  }

  @Test
  @DisplayName("CustomResourcePublishOpenAPI works for CRD with validation schema")
  void withASchema(Api api) throws Exception {
    CustomKind kind = CustomKind.of(api, "Foo").define(V1);
    assertPublished(kind, "v1");
    Kubectl kubectl = api.kubectl();
    String foos = kind.plural();
    String bars = ",'spec':{'bars':[{%s}]}";
    kubectl.feed(json(kind, bars.formatted("'name':'test-bar'")), "create", "-f", "-").ok();
    kubectl.feed(json(kind, bars.formatted("'name':'test-bar'")), "apply", "-f", "-").ok();
    kubectl.run("delete", foos, "test-foo").ok();
    kubectl
        .feed(json(kind, bars.formatted("'name':'test-bar','foo':true")), "create", "-f", "-")
        .fails()
        .says("unknown field \"spec.bars[0].foo\"");
    kubectl
        .feed(json(kind, bars.formatted("'age':'10'")), "create", "-f", "-")
        .fails()
        .says("spec.bars[0].name: Required value");
    kubectl.run("explain", foos).ok().says("DESCRIPTION:", "Foo CRD for Testing", "spec");
    kubectl.run("explain", foos + ".metadata").ok().says("GROUP:", "creationTimestamp");
    kubectl.run("explain", foos + ".spec").ok().says("bars", "List of Bars and their specs.");
    kubectl.run("explain", foos + ".spec.bars").ok().says("name", "-required-", "Name of Bar.");
    kubectl.run("explain", foos + ".spec.bars2").fails().says("field \"bars2\" does not exist");
  }

  private static String json(CustomKind kind, String fields) {
    return kind.object("v1", "test-foo", fields).replace('\'', '"');
  }

  @Test
  @DisplayName("CustomResourcePublishOpenAPI works for CRD without validation schema")
  void withoutASchema(Api api) throws Exception {
    explains(api, CustomKind.ANYTHING, ",'spec':{'a':null,'b':[{'c':'d'}]}")
        .says("DESCRIPTION:", "<empty>");
  }

  @Test
  @DisplayName(
      "CustomResourcePublishOpenAPI works for CRD preserving unknown fields at the schema root")
  void preservingAtTheRoot(Api api) throws Exception {
    explains(api, "'x-kubernetes-preserve-unknown-fields':true," + CustomKind.CHECKED, ",'a':'b'")
        .says("KIND:", "Foo");
  }

  @Test
  @DisplayName(
      "CustomResourcePublishOpenAPI works for CRD preserving unknown fields in an embedded object")
  void preservingWithin(Api api) throws Exception {
    String schema =
        "'type':'object','properties':{'spec':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}";
    explains(api, schema, ",'spec':{'a':null,'b':[{'c':'d'}]}").says("KIND:", "Foo", "spec");
  }

  /** Creates an object with kubectl and returns the output of kubectl explain for its kind. */
  private static Kubectl.Run explains(Api api, String schema, String fields) throws Exception {
    CustomKind kind = CustomKind.of(api, "Foo").define(CustomKind.version("v1", true, schema));
    assertThat(published(kind, "v1")).isNotNull();
    Kubectl kubectl = api.kubectl();
    kubectl.feed(json(kind, fields), "create", "-f", "-").ok();
    kubectl.feed(json(kind, fields), "apply", "-f", "-").ok();
    return kubectl.run("explain", kind.plural()).ok();
  }

  @Test
  @DisplayName("CustomResourcePublishOpenAPI works for multiple CRDs of different groups")
  void ofSeveralGroups(Api api) throws Exception {
    CustomKind one = CustomKind.of(api, "Foo").define(V1);
    CustomKind other = new CustomKind(api, "other-" + one.group(), "Foo").define(V1);
    assertPublished(one, "v1");
    assertPublished(other, "v1");
  }

  @Test
  @DisplayName(
      "CustomResourcePublishOpenAPI works for multiple CRDs of same group and version but different"
          + " kinds")
  void ofSeveralKinds(Api api) throws Exception {
    CustomKind one = CustomKind.of(api, "Foo").define(V1);
    CustomKind other = CustomKind.of(api, "Bar").define(V1);
    assertPublished(one, "v1");
    assertPublished(other, "v1");
  }

  @Test
  @DisplayName(
      "CustomResourcePublishOpenAPI works for multiple CRDs of same group but different versions")
  void ofSeveralVersions(Api api) throws Exception {
    CustomKind kind =
        CustomKind.of(api, "Foo").define(V1, CustomKind.version("v2", false, CustomKind.CHECKED));
    assertPublished(kind, "v1");
    assertPublished(kind, "v2");
  }

  @Test
  @DisplayName(
      "CustomResourcePublishOpenAPI updates the published spec when one version gets renamed")
  void whenAVersionIsRenamed(Api api) throws Exception {
    CustomKind kind =
        CustomKind.of(api, "Foo").define(V1, CustomKind.version("v2", false, CustomKind.CHECKED));
    change(kind, "[{'op':'replace','path':'/spec/versions/1/name','value':'v4'}]");
    assertPublished(kind, "v1");
    assertPublished(kind, "v4");
    assertThat(published(kind, "v2")).isNull();
  }

  @Test
  @DisplayName(
      "CustomResourcePublishOpenAPI removes definition from spec when one version gets changed to"
          + " not be served")
  void whenAVersionIsNoLongerServed(Api api) throws Exception {
    CustomKind kind =
        CustomKind.of(api, "Foo").define(V1, CustomKind.version("v2", false, CustomKind.CHECKED));
    change(kind, "[{'op':'replace','path':'/spec/versions/1/served','value':false}]");
    assertPublished(kind, "v1");
    assertThat(published(kind, "v2")).isNull();
    kind.api().client().get(kind.path("v2")).refused(404);
  }

  private static void change(CustomKind kind, String patch) throws Exception {
    JsonObject changed = kind.api().client().patch(kind.definitionPath(), "json-patch", patch).ok();
    kind.awaitServed(changed.integerAt("metadata", "generation"));
  }
}
