package kontiki.orchestrator.apiserver.advisories;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.orchestrator.apiserver.TestClient;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A small request cannot cost the API server much CPU or memory. */
class RequestCostTest extends SharedApiServerTestBase {
  private static final String MAPS = DEFAULT + "/configmaps";
  private static final String MAP = MAPS + "/target";
  private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

  @BeforeAll
  void createTarget() throws Exception {
    admin.post(MAPS, "{'metadata':{'name':'target'},'data':{'a':'b'}}").ok();
  }

  private static String times(int count, String item) {
    return String.join(",", Collections.nCopies(count, item));
  }

  /** CVE-2019-1002100. */
  @Test
  void limitsJsonPatchOperationsAndSize() throws Exception {
    String many = times(10_001, "{'op':'test','path':'/data/a','value':'b'}");
    assertThat(admin.patch(MAP, "json-patch", "[" + many + "]").rejected(400))
        .contains("maximum operations");

    String list = "{'op':'add','path':'/x','value':[" + times(50_000, "0") + "]},";
    String doubling = times(40, "{'op':'copy','from':'/x','path':'/x/-'}");
    assertThat(admin.patch(MAP, "json-patch", "[" + list + doubling + "]").rejected(422))
        .contains("exceeding the limit");

    String thereAndBack =
        "{'op':'move','from':'/x','path':'/data/x'},{'op':'move','from':'/data/x','path':'/x'}";
    assertThat(
            admin
                .patch(MAP, "json-patch", "[" + list + times(100, thereAndBack) + "]")
                .rejected(422))
        .contains("exceeding the limit");
  }

  /** Like CVE-2019-1002100: the escalation check tries each combination in a rule. */
  @Test
  void duplicateRuleItemsDoNotMultiplyEscalationCheck() throws Exception {
    TestClient user =
        userWith("owner", "{'apiGroups':['*'],'resources':['roles'],'verbs':['create']}");
    String role =
        "{'metadata':{'name':'repeated'},'rules':[{'apiGroups':[%s],'resources':[%s],'verbs':[%s]}]}"
            .formatted(times(20_000, "''"), times(20_000, "'roles'"), times(20_000, "'create'"));
    user.post(RBAC + "/namespaces/default/roles?dryRun=All", role).ok();
  }

  /** CVE-2019-11253: each level repeats the one before it, so that the last has 8^12 items. */
  @Test
  void yamlAliasesCannotMultiply() throws Exception {
    StringBuilder yaml = new StringBuilder("apiVersion: v1\nkind: ConfigMap\nl0: &l0 [x]\n");
    for (int level = 1; level <= 12; level++) {
      yaml.append("l%1$d: &l%1$d [%2$s]\n".formatted(level, times(8, "*l" + (level - 1))));
    }
    assertYamlRejected(yaml.toString());
  }

  /** CVE-2019-11254 and GHSA-74fp-r6jw-h4mp. */
  @Test
  void limitsYamlAndJsonNesting() throws Exception {
    String brackets = "[".repeat(100_000) + "]".repeat(100_000);
    assertYamlRejected("kind: ConfigMap\ndata: " + brackets);
    assertYamlRejected("kind: ConfigMap\ndata:\n" + "- ".repeat(100_000) + "x");
    assertThat(admin.post(MAPS, "{'data':" + brackets + "}").rejected(400)).contains("deep");
    assertThat(admin.patch(MAP, "json-patch", brackets).rejected(400)).contains("deep");
  }

  private void assertYamlRejected(String yaml) throws Exception {
    String limit = "(?s).*(deep|alias|more than).*";
    assertThat(admin.send("POST", MAPS, "application/yaml", yaml).rejected(400)).matches(limit);
    assertThat(admin.patch(MAP + "?fieldManager=a", "apply-patch", yaml).rejected(400))
        .matches(limit);
  }

  /** CVE-2021-3121: a field's length is larger than the message. */
  @Test
  void rejectsProtobufLengthBeyondMessage() throws Exception {
    // Every byte of the two-byte character has its high bit set, so the length does not end there.
    for (int pairs = 0; pairs <= 5; pairs++) {
      String body = "k8s\0\022" + "\u07ff".repeat(pairs) + "\177";
      admin.send("POST", MAPS, "application/vnd.kubernetes.protobuf", body).rejected(400);
    }
  }

  /** CVE-2020-8552: RBAC ignores the version, so a user who may watch can invent versions. */
  @Test
  void clientCannotAddMetricSeries() throws Exception {
    TestClient user = userWith("viewer", "{'apiGroups':[''],'resources':['*'],'verbs':['*']}");
    user.get("/api/made-up/namespaces/default/pods").rejected(404);
    user.get("/api/made-up/namespaces/default/pods?watch=true").rejected(404);
    user.get(DEFAULT + "/made-up/a/log").rejected(404);
    assertThat(admin.text("/metrics"))
        .contains("apiserver_request_total")
        .doesNotContain("made-up");
  }

  /** CVE-2026-124275, as far as it is described: a CRD crashed the API server. */
  @Test
  void rejectsOverlyComplexCrd() throws Exception {
    String rule = "{'type':'object','x-kubernetes-validations':[{'rule':'%s'}]}";
    String pattern = "{'type':'object','properties':{'a':{'type':'string','pattern':'%s'}}}";
    String[] schemas = {
      rule.formatted("(".repeat(20_000) + "true" + ")".repeat(20_000)),
      rule.formatted("!".repeat(20_000) + "1"),
      rule.formatted("1" + "+1".repeat(20_000)),
      rule.formatted("self" + ".a".repeat(20_000)),
      pattern.formatted("((((a{99}){99}){99}){99}){99}"),
      pattern.formatted("(".repeat(50_000) + ")".repeat(50_000)),
      "{'type':'object','properties':{'a':{'$ref':'#'}}}"
    };
    String crd =
        """
        {'metadata':{'name':'things.example.com'},'spec':{'group':'example.com','scope':'Cluster',
         'names':{'plural':'things','kind':'Thing'},'versions':[{'name':'v1','served':true,
         'storage':true,'schema':{'openAPIV3Schema':%s}}]}}
        """;
    for (String schema : schemas) {
      assertThat(admin.post(CRDS + "?dryRun=All", crd.formatted(schema)).code())
          .as(schema.substring(0, Math.min(90, schema.length())))
          .isEqualTo(422);
    }
    admin.post(CRDS + "?dryRun=All", crd.formatted(rule.formatted("true"))).ok();
  }

  @Test
  void truncatesWarningsSoClientsCanReadResponse() throws Exception {
    String unknown =
        IntStream.range(0, 2000)
            .mapToObj(i -> "'field" + i + "':1")
            .collect(Collectors.joining(","));
    TestClient.Response response =
        admin.post(
            "/api/v1/namespaces/default/configmaps",
            "{'metadata':{'name':'warned'}," + unknown + "}");
    response.ok();
    assertThat(response.warnings()).contains("field0").hasSizeLessThan(8000);
  }
}
