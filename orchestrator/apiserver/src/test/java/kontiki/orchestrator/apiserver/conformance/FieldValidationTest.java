package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.orchestrator.apiserver.TestClient;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the errors and warnings for unknown and duplicate fields. */
@ExtendWith(ApiServerExtension.class)
class FieldValidationTest {
  private static final String STRICT = "?fieldManager=test&fieldValidation=Strict";

  private static final String DEPLOYMENT =
      "{'apiVersion':'apps/v1','kind':'Deployment','metadata':{'name':'my-dep'%s},'spec':{%s"
          + "'selector':{'matchLabels':{'app':'nginx'}},'template':{'metadata':{'labels':{'app':'nginx'}},"
          + "'spec':{'containers':[{'name':'nginx','image':'nginx:latest'}]}}}}";

  private static final String SCHEMA =
      "'type':'object','properties':{'spec':{'type':'object',%s'properties':{'foo':{'type':'string'},"
          + "'template':{'type':'object','x-kubernetes-embedded-resource':true,'properties':{"
          + "'metadata':{'type':'object','properties':{'name':{'type':'string'}}},"
          + "'spec':{'type':'object'}}},'ports':{'type':'array','x-kubernetes-list-type':'map',"
          + "'x-kubernetes-list-map-keys':['containerPort','protocol'],'items':{'type':'object',"
          + "'required':['containerPort','protocol'],'properties':{'containerPort':{'type':'integer'},"
          + "'protocol':{'type':'string'},'name':{'type':'string'}}}}}}}";

  private static final String PORTS =
      """
        ports:
        - name: x
          containerPort: 80
          protocol: TCP
      """;

  private static TestCrd createCrd(ApiFixture api, String schema) throws Exception {
    return TestCrd.of(api, "Foo").create(TestCrd.version("v1", true, schema));
  }

  /** Applies an object in YAML with additional metadata and fields. */
  private static TestClient.Response apply(TestCrd kind, String metadata, String fields)
      throws Exception {
    String head = "\napiVersion: %s/v1\nkind: %s\nmetadata:\n  name: mytest\n%sspec:\n%s";
    return kind.api()
        .client()
        .patch(
            kind.path("v1") + "/mytest" + STRICT,
            "apply-patch",
            head.formatted(kind.group(), kind.name(), metadata, fields + PORTS));
  }

  @Test
  @DisplayName("FieldValidation should detect unknown and duplicate fields of a typed object")
  void validatesBuiltInKind(ApiFixture api) throws Exception {
    String fields = "'unknownField':'foo','unknownField':'bar','replicas':2,'replicas':3,";
    String body = DEPLOYMENT.formatted("", fields);
    String problems = "unknown field \"spec.unknownField\", duplicate field \"spec.replicas\"";
    assertThat(
            api.client()
                .post(api.namespacedPath("apps/v1/deployments") + STRICT, body)
                .rejected(400))
        .isEqualTo(
            "Deployment in version \"v1\" cannot be handled as a Deployment: strict decoding error:"
                + " "
                + problems);
    TestClient.Response warned = api.client().post(api.namespacedPath("apps/v1/deployments"), body);
    assertThat(warned.ok().integerAt("spec", "replicas")).isEqualTo(3);
    assertThat(warned.warnings().lines()).hasSize(2);
  }

  @Test
  @DisplayName("FieldValidation should detect unknown metadata fields of a typed object")
  void validatesBuiltInMetadata(ApiFixture api) throws Exception {
    String body = DEPLOYMENT.formatted(",'unknownMeta':'foo'", "");
    assertThat(
            api.client()
                .post(api.namespacedPath("apps/v1/deployments") + STRICT, body)
                .rejected(400))
        .endsWith("strict decoding error: unknown field \"metadata.unknownMeta\"");
  }

  @Test
  @DisplayName("FieldValidation should create/apply a valid CR for CRD with validation schema")
  void acceptsValidCustomResource(ApiFixture api) throws Exception {
    TestCrd kind = createCrd(api, SCHEMA.formatted(""));
    assertThat(apply(kind, "", "  foo: foo1\n").ok().stringAt("spec", "foo")).isEqualTo("foo1");
  }

  @Test
  @DisplayName(
      "FieldValidation should create/apply a CR with unknown fields for CRD with no validation"
          + " schema")
  void acceptsCustomResourceWithoutSchema(ApiFixture api) throws Exception {
    TestCrd kind = createCrd(api, TestCrd.PERMISSIVE_SCHEMA);
    assertThat(apply(kind, "", "  unknown: uk1\n").ok().stringAt("spec", "unknown"))
        .isEqualTo("uk1");
  }

  @Test
  @DisplayName(
      "FieldValidation should create/apply an invalid CR with extra properties for CRD with"
          + " validation schema")
  void rejectsInvalidCustomResource(ApiFixture api) throws Exception {
    TestCrd kind = createCrd(api, SCHEMA.formatted(""));
    assertThat(apply(kind, "", "  foo: foo1\n  unknownField: a\n").rejected(500))
        .isEqualTo(
            "failed to create typed patch object (%s/mytest; %s/v1, Kind=%s): .spec.unknownField: field not declared in schema"
                .formatted(api.namespace(), kind.group(), kind.name()));
    String twice = kind.object("v1", "a", ",'spec':{'foo':'1','foo':'2','bar':'3'}");
    assertThat(api.client().post(kind.path("v1") + STRICT, twice).rejected(400))
        .endsWith(
            "strict decoding error: duplicate field \"spec.foo\", unknown field \"spec.bar\"");
  }

  @Test
  @DisplayName(
      "FieldValidation should detect unknown metadata fields in both the root and embedded object"
          + " of a CR")
  void validatesCustomResourceMetadata(ApiFixture api) throws Exception {
    TestCrd kind = createCrd(api, SCHEMA.formatted("'x-kubernetes-preserve-unknown-fields':true,"));
    String template =
        "  template:\n    apiVersion: foo/v1\n    kind: Sub\n    metadata:\n"
            + "      unknownSubMeta: unknown\n      name: subobject\n";
    assertThat(apply(kind, "  unknownMeta: unknown\n", template).rejected(500))
        .contains(".metadata.unknownMeta: field not declared in schema")
        .contains(".spec.template.metadata.unknownSubMeta: field not declared in schema");
  }

  @Test
  @DisplayName("FieldValidation should detect duplicates in a CR when preserving unknown fields")
  void detectsDuplicateFields(ApiFixture api) throws Exception {
    TestCrd kind = createCrd(api, SCHEMA.formatted("'x-kubernetes-preserve-unknown-fields':true,"));
    assertThat(apply(kind, "", "  unknown: uk1\n  foo: foo1\n  foo: foo2\n").rejected(400))
        .endsWith("line 9: key \"foo\" already set in map");
  }
}
