package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests CEL admission policies on in-memory storage. Tests that correspond to a Kubernetes
 * conformance test use its name.
 */
class AdmissionPolicyTest {
  private static final String GROUP = "/apis/admissionregistration.k8s.io/v1/";
  private static final String VALIDATING = GROUP + "validatingadmissionpolicies";
  private static final String MUTATING = GROUP + "mutatingadmissionpolicies";
  private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
  private static final String MAPS = "/api/v1/namespaces/default/configmaps";

  @TempDir static Path directory;

  private static TestApiServer server;
  private static TestClient client;

  @BeforeAll
  static void start() throws IOException {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    client = new TestClient(server);
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  @AfterEach
  void cleanUp() throws Exception {
    for (String plural :
        new String[] {
          "validatingadmissionpolicybindings",
          "mutatingadmissionpolicybindings",
          "validatingadmissionpolicies",
          "mutatingadmissionpolicies"
        }) {
      client.delete(GROUP + plural).ok();
    }
  }

  private static String constraints(String group, String plural) {
    return ("'matchConstraints':{'resourceRules':[{'apiGroups':['%s'],'apiVersions':['v1'],"
            + "'operations':['CREATE','UPDATE','DELETE'],'resources':['%s']}]}")
        .formatted(group, plural);
  }

  private static void policy(String kind, String name, String spec) throws Exception {
    String plural = kind.equals("Validating") ? VALIDATING : MUTATING;
    client
        .post(
            plural,
            ("{'apiVersion':'admissionregistration.k8s.io/v1','kind':'%sAdmissionPolicy',"
                    + "'metadata':{'name':'%s'},'spec':{%s}}")
                .formatted(kind, name, spec))
        .ok();
  }

  private static void bind(String kind, String policy, String more) throws Exception {
    String plural = kind.equals("Validating") ? VALIDATING : MUTATING;
    client
        .post(
            plural.replace("policies", "policybindings"),
            ("{'apiVersion':'admissionregistration.k8s.io/v1','kind':'%sAdmissionPolicyBinding',"
                    + "'metadata':{'name':'%s-binding'},'spec':{'policyName':'%s'%s}}")
                .formatted(kind, policy, policy, more))
        .ok();
  }

  /** Waits until the server's cache has the latest write, as clients must. */
  private static void awaitDenial(String path, String object) throws Exception {
    for (int i = 0; i < 1_000; i++) {
      if (client.post(path + "?dryRun=All", object).code() != 201) {
        return;
      }
    }
    throw new AssertionError("the policy has no effect");
  }

  private static String deployment(String name, int replicas) {
    return ("{'apiVersion':'apps/v1','kind':'Deployment','metadata':{'name':'%s'},'spec':{'replicas':%d,"
                + "'selector':{'matchLabels':{'app':'a'}},'template':{'metadata':{'labels':{'app':'a'}},"
                + "'spec':{'containers':[{'name':'a','image':'a'}]}}}}")
        .formatted(name, replicas);
  }

  private static String map(String name, String data) {
    return "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'%s'},'data':{%s}}"
        .formatted(name, data);
  }

  @Test
  @DisplayName("ValidatingAdmissionPolicy should validate against a Deployment")
  void validatesDeployments() throws Exception {
    policy(
        "Validating",
        "replicated",
        constraints("apps", "deployments")
            + ",'validations':[{'expression':'object == null || object.spec.replicas > 1',"
            + "'message':'wants replicas > 1','reason':'Invalid'}]");
    bind("Validating", "replicated", ",'validationActions':['Deny']");
    awaitDenial(DEPLOYMENTS, deployment("marker", 1));
    client.post(DEPLOYMENTS, deployment("two", 2)).ok();
    assertThat(client.post(DEPLOYMENTS, deployment("one", 1)).rejected(422))
        .isEqualTo(
            "deployments.apps \"one\" is forbidden: ValidatingAdmissionPolicy 'replicated' with"
                + " binding 'replicated-binding' denied request: wants replicas > 1");
    client.patch(DEPLOYMENTS + "/two", "merge-patch", "{'spec':{'replicas':1}}").rejected(422);
    client.delete(DEPLOYMENTS + "/two").ok();
  }

  @Test
  @DisplayName("ValidatingAdmissionPolicy should allow expressions to refer variables.")
  void expressionsUseVariables() throws Exception {
    policy(
        "Validating",
        "variables",
        constraints("apps", "deployments")
            + ",'variables':[{'name':'replicas','expression':'object.spec.replicas'},"
            + "{'name':'oddReplicas','expression':'variables.replicas % 2 == 1'}],"
            + "'validations':[{'expression':'variables.replicas > 1'},"
            + "{'expression':'variables.oddReplicas'}]");
    bind("Validating", "variables", ",'validationActions':['Deny']");
    awaitDenial(DEPLOYMENTS, deployment("marker", 1));
    assertThat(client.post(DEPLOYMENTS, deployment("even", 2)).rejected(422))
        .endsWith("denied request: failed expression: variables.oddReplicas");
    client.post(DEPLOYMENTS, deployment("odd", 3)).ok();
  }

  @Test
  void bindingsSupplyParamsAndActions() throws Exception {
    client.post(MAPS, map("limits", "'most':'2'")).ok();
    policy(
        "Validating",
        "limited",
        constraints("", "configmaps")
            + ",'paramKind':{'apiVersion':'v1','kind':'ConfigMap'},"
            + "'matchConditions':[{'name':'made','expression':'request.operation == \\'CREATE\\''},"
            + "{'name':'others','expression':'request.name != params.metadata.name'}],"
            + "'validations':[{'expression':'size(object.data) <= int(params.data.most)',"
            + "'messageExpression':'\\'at most \\' + params.data.most'}]");
    String reference =
        ",'paramRef':{'name':'limits','namespace':'default','parameterNotFoundAction':'Deny'}";
    bind("Validating", "limited", reference + ",'validationActions':['Deny']");
    String large = map("large", "'a':'','b':'','c':''");
    awaitDenial(MAPS, large);
    assertThat(client.post(MAPS, large).rejected(422)).endsWith("denied request: at most 2");
    client.post(MAPS, map("small", "'a':''")).ok();
    client.patch(MAPS + "/small", "merge-patch", "{'data':{'b':'','c':''}}").ok();
    String binding = GROUP + "validatingadmissionpolicybindings/limited-binding";
    client.patch(binding, "merge-patch", "{'spec':{'validationActions':['Warn','Audit']}}").ok();
    awaitWarning(large);
    client.delete(MAPS + "/limits").ok();
    assertThat(client.post(MAPS, large).rejected(422))
        .contains("failed to configure binding: no params found");
  }

  private static void awaitWarning(String object) throws Exception {
    for (int i = 0; i < 1_000; i++) {
      var response = client.post(MAPS + "?dryRun=All", object);
      if (response.code() == 201) {
        assertThat(response.warnings())
            .contains("Validation failed for ValidatingAdmissionPolicy 'limited'", "at most 2");
        return;
      }
    }
    throw new AssertionError("the binding still denies requests");
  }

  @Test
  void rejectsMalformedPolicies() throws Exception {
    String refused =
        client
            .post(
                VALIDATING,
                "{'apiVersion':'admissionregistration.k8s.io/v1','kind':'ValidatingAdmissionPolicy',"
                    + "'metadata':{'name':'bad'},'spec':{"
                    + constraints("", "pods")
                    + ",'validations':[{'expression':'object.spec ==='},{'expression':'1'}]}}")
            .rejected(422);
    assertThat(refused)
        .contains("spec.validations[0].expression: Invalid value", "Syntax error")
        .contains("must evaluate to bool but got int");
  }

  @Test
  @DisplayName("MutatingAdmissionPolicy should mutate a Deployment")
  void mutatesDeployments() throws Exception {
    policy(
        "Mutating",
        "scaled",
        constraints("apps", "deployments")
            + ",'reinvocationPolicy':'Never','mutations':[{'patchType':'ApplyConfiguration',"
            + "'applyConfiguration':{'expression':'Object{metadata: Object.metadata{annotations:"
            + " {\\'mutated-by\\': \\'policy\\'}}, spec: Object.spec{replicas:"
            + " object.spec.replicas + 100}}'}}]");
    bind("Mutating", "scaled", "");
    JsonObject made = awaitMutation(deployment("scaled", 1), "101", "spec", "replicas");
    assertThat(made.at("metadata", "annotations", "mutated-by")).isEqualTo("policy");
    assertThat(made.listAt("spec", "template", "spec", "containers")).hasSize(1);
  }

  @Test
  @DisplayName("MutatingAdmissionPolicy should mutate a Deployment with annotations")
  void mutatesAnnotations() throws Exception {
    policy(
        "Mutating",
        "annotated",
        constraints("apps", "deployments")
            + ",'reinvocationPolicy':'IfNeeded','mutations':[{'patchType':'JSONPatch','jsonPatch':{'expression':'[JSONPatch{op:"
            + " \\'add\\', path: \\'/metadata/annotations\\', value: {}}, JSONPatch{op: \\'add\\',"
            + " path: \\'/metadata/annotations/\\' + jsonpatch.escapeKey(\\'a.b/c\\'), value:"
            + " \\'d\\'}]'}}]");
    bind("Mutating", "annotated", "");
    awaitMutation(deployment("annotated", 1), "d", "metadata", "annotations", "a.b/c");
  }

  private static JsonObject awaitMutation(String object, String value, String... path)
      throws Exception {
    for (int i = 0; i < 1_000; i++) {
      JsonObject made = client.post(DEPLOYMENTS + "?dryRun=All", object).ok();
      if (value.equals(String.valueOf(made.at(path)))) {
        return made;
      }
    }
    throw new AssertionError("the policy has no effect");
  }

  @Test
  void statusReportsTypeCheckWarnings() throws Exception {
    String spec =
        constraints("apps", "deployments")
            + ",'variables':[{'name':'wanted','expression':'object.spec.replicas'}],'validations':[{'expression':'object.spec.replicaCount"
            + " > 1'},{'expression':'variables.wanted >"
            + " \\'1\\'','messageExpression':'object.spec.paused'},{'expression':'object.spec.template.spec.containers.all(c,"
            + " c.image != \\'\\')'}]";
    policy("Validating", "typed", spec.replace(",'messageExpression':'object.spec.paused'", ""));
    JsonObject status = awaitTypeChecked("typed", 1);
    List<JsonObject> warnings = status.objectAt("typeChecking").objects("expressionWarnings");
    assertThat(warnings)
        .extracting(each -> each.string("fieldRef"))
        .containsExactly("spec.validations[0].expression", "spec.validations[1].expression");
    assertThat(warnings.getFirst().string("warning"))
        .isEqualTo(
            "apps/v1, Kind=Deployment: ERROR: <input>:1:12: undefined field 'replicaCount'\n"
                + " | object.spec.replicaCount > 1\n | ...........^\n");
    assertThat(warnings.getLast().string("warning"))
        .contains("found no matching overload for '_>_' applied to '(int, string)'");
    String fixed =
        "[{'op':'replace','path':'/spec/validations','value':[{'expression':'variables.wanted >"
            + " 1'}]}]";
    client.patch(VALIDATING + "/typed", "json-patch", fixed).ok();
    assertThat(awaitTypeChecked("typed", 2).objectAt("typeChecking").isEmpty()).isTrue();
  }

  /** Returns a policy's status once it reflects the given generation. */
  private static JsonObject awaitTypeChecked(String name, long generation) throws Exception {
    JsonObject event =
        client.await(
            VALIDATING + "?fieldSelector=metadata.name%3D" + name,
            each ->
                Long.valueOf(generation)
                    .equals(each.integerAt("object", "status", "observedGeneration")));
    return event.objectAt("object", "status");
  }
}
