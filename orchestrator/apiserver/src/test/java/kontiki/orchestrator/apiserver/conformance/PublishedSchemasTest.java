package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.KubectlRunner;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** CRD schemas in the OpenAPI v2 and v3 documents, and how kubectl uses them. */
@ExtendWith(ApiServerExtension.class)
class PublishedSchemasTest {
  private static final String V1 = TestCrd.version("v1", true, TestCrd.STRICT_SCHEMA);

  /** Returns a kind's schema from the OpenAPI v2 document, or null if it is not published. */
  private static JsonObject published(TestCrd kind, String version) throws Exception {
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

  private static void assertPublished(TestCrd kind, String version) throws Exception {
    JsonObject schema = published(kind, version);
    assertThat(schema).isNotNull();
    JsonObject type = JsonObject.of("group", kind.group(), "kind", kind.name(), "version", version);
    assertThat(schema.objects("x-kubernetes-group-version-kind")).containsExactly(type);
    assertThat(schema.stringAt("properties", "spec", "description"))
        .isEqualTo("Specification of Foo");
  }

  @Test
  @DisplayName("CustomResourcePublishOpenAPI works for CRD with validation schema")
  void publishesCrdWithSchema(ApiFixture api) throws Exception {
    TestCrd kind = TestCrd.of(api, "Foo").create(V1);
    assertPublished(kind, "v1");
    KubectlRunner kubectl = api.kubectl();
    String foos = kind.plural();
    String bars = ",'spec':{'bars':[{%s}]}";
    kubectl.runWithInput(json(kind, bars.formatted("'name':'test-bar'")), "create", "-f", "-").ok();
    kubectl.runWithInput(json(kind, bars.formatted("'name':'test-bar'")), "apply", "-f", "-").ok();
    kubectl.run("delete", foos, "test-foo").ok();
    kubectl
        .runWithInput(
            json(kind, bars.formatted("'name':'test-bar','foo':true")), "create", "-f", "-")
        .fails()
        .outputContains("unknown field \"spec.bars[0].foo\"");
    kubectl
        .runWithInput(json(kind, bars.formatted("'age':'10'")), "create", "-f", "-")
        .fails()
        .outputContains("spec.bars[0].name: Required value");
    kubectl.run("explain", foos).ok().outputContains("DESCRIPTION:", "Foo CRD for Testing", "spec");
    kubectl.run("explain", foos + ".metadata").ok().outputContains("GROUP:", "creationTimestamp");
    kubectl
        .run("explain", foos + ".spec")
        .ok()
        .outputContains("bars", "List of Bars and their specs.");
    kubectl
        .run("explain", foos + ".spec.bars")
        .ok()
        .outputContains("name", "-required-", "Name of Bar.");
    kubectl
        .run("explain", foos + ".spec.bars2")
        .fails()
        .outputContains("field \"bars2\" does not exist");
  }

  private static String json(TestCrd kind, String fields) {
    return kind.object("v1", "test-foo", fields).replace('\'', '"');
  }

  @Test
  @DisplayName("CustomResourcePublishOpenAPI works for CRD without validation schema")
  void publishesCrdWithoutSchema(ApiFixture api) throws Exception {
    explains(api, TestCrd.PERMISSIVE_SCHEMA, ",'spec':{'a':null,'b':[{'c':'d'}]}")
        .outputContains("DESCRIPTION:", "<empty>");
  }

  @Test
  @DisplayName(
      "CustomResourcePublishOpenAPI works for CRD preserving unknown fields at the schema root")
  void publishesCrdPreservingUnknownFieldsAtRoot(ApiFixture api) throws Exception {
    explains(
            api, "'x-kubernetes-preserve-unknown-fields':true," + TestCrd.STRICT_SCHEMA, ",'a':'b'")
        .outputContains("KIND:", "Foo");
  }

  @Test
  @DisplayName(
      "CustomResourcePublishOpenAPI works for CRD preserving unknown fields in an embedded object")
  void publishesCrdPreservingNestedUnknownFields(ApiFixture api) throws Exception {
    String schema =
        "'type':'object','properties':{'spec':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}";
    explains(api, schema, ",'spec':{'a':null,'b':[{'c':'d'}]}")
        .outputContains("KIND:", "Foo", "spec");
  }

  /** Creates an object with kubectl and returns the output of kubectl explain for its kind. */
  private static KubectlRunner.Result explains(ApiFixture api, String schema, String fields)
      throws Exception {
    TestCrd kind = TestCrd.of(api, "Foo").create(TestCrd.version("v1", true, schema));
    assertThat(published(kind, "v1")).isNotNull();
    KubectlRunner kubectl = api.kubectl();
    kubectl.runWithInput(json(kind, fields), "create", "-f", "-").ok();
    kubectl.runWithInput(json(kind, fields), "apply", "-f", "-").ok();
    return kubectl.run("explain", kind.plural()).ok();
  }

  @Test
  @DisplayName("CustomResourcePublishOpenAPI works for multiple CRDs of different groups")
  void publishesCrdsOfDifferentGroups(ApiFixture api) throws Exception {
    TestCrd one = TestCrd.of(api, "Foo").create(V1);
    TestCrd other = new TestCrd(api, "other-" + one.group(), "Foo").create(V1);
    assertPublished(one, "v1");
    assertPublished(other, "v1");
  }

  @Test
  @DisplayName(
      "CustomResourcePublishOpenAPI works for multiple CRDs of same group and version but different"
          + " kinds")
  void publishesCrdsOfDifferentKinds(ApiFixture api) throws Exception {
    TestCrd one = TestCrd.of(api, "Foo").create(V1);
    TestCrd other = TestCrd.of(api, "Bar").create(V1);
    assertPublished(one, "v1");
    assertPublished(other, "v1");
  }

  @Test
  @DisplayName(
      "CustomResourcePublishOpenAPI works for multiple CRDs of same group but different versions")
  void publishesCrdsOfDifferentVersions(ApiFixture api) throws Exception {
    TestCrd kind =
        TestCrd.of(api, "Foo").create(V1, TestCrd.version("v2", false, TestCrd.STRICT_SCHEMA));
    assertPublished(kind, "v1");
    assertPublished(kind, "v2");
  }

  @Test
  @DisplayName(
      "CustomResourcePublishOpenAPI updates the published spec when one version gets renamed")
  void updatesSpecWhenVersionIsRenamed(ApiFixture api) throws Exception {
    TestCrd kind =
        TestCrd.of(api, "Foo").create(V1, TestCrd.version("v2", false, TestCrd.STRICT_SCHEMA));
    change(kind, "[{'op':'replace','path':'/spec/versions/1/name','value':'v4'}]");
    assertPublished(kind, "v1");
    assertPublished(kind, "v4");
    assertThat(published(kind, "v2")).isNull();
  }

  @Test
  @DisplayName(
      "CustomResourcePublishOpenAPI removes definition from spec when one version gets changed to"
          + " not be served")
  void removesVersionThatIsNoLongerServed(ApiFixture api) throws Exception {
    TestCrd kind =
        TestCrd.of(api, "Foo").create(V1, TestCrd.version("v2", false, TestCrd.STRICT_SCHEMA));
    change(kind, "[{'op':'replace','path':'/spec/versions/1/served','value':false}]");
    assertPublished(kind, "v1");
    assertThat(published(kind, "v2")).isNull();
    kind.api().client().get(kind.path("v2")).rejected(404);
  }

  private static void change(TestCrd kind, String patch) throws Exception {
    JsonObject changed = kind.api().client().patch(kind.crdPath(), "json-patch", patch).ok();
    kind.awaitServed(changed.integerAt("metadata", "generation"));
  }
}
