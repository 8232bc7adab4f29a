package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests CEL validation rules in CRDs. The tests follow Kubernetes' CustomResourceValidationRules
 * e2e tests and use their names.
 */
class CrdValidationRulesTest {
  private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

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

  private static String crd(String plural, String rule) {
    return ("{'apiVersion':'apiextensions.k8s.io/v1','kind':'CustomResourceDefinition',"
                + "'metadata':{'name':'%1$s.rules.example.com'},'spec':{'group':'rules.example.com',"
                + "'scope':'Namespaced','names':{'plural':'%1$s','kind':'%1$sk'},'versions':[{'name':'v1',"
                + "'served':true,'storage':true,'schema':{'openAPIV3Schema':{'type':'object','properties':{"
                + "'spec':{'type':'object','x-kubernetes-validations':[{'rule':'%2$s'}],'properties':{"
                + "'x':{'type':'integer'},'y':{'type':'integer'},"
                + "'list':{'type':'array','maxItems':1000,'items':{'type':'integer'}}}}}}}}]}}")
        .formatted(plural, rule);
  }

  /** Creates a CRD and returns the path of its objects once they are served. */
  private static String createCrd(String plural, String rule) throws Exception {
    client.post(CRDS, crd(plural, rule)).ok();
    client.await(
        CRDS + "?fieldSelector=metadata.name%3D" + plural + ".rules.example.com",
        event -> event.toString().contains("\"InitialNamesAccepted\""));
    return "/apis/rules.example.com/v1/namespaces/default/" + plural;
  }

  private static String object(String plural, String spec) {
    return "{'apiVersion':'rules.example.com/v1','kind':'%sk','metadata':{'name':'a'},'spec':{%s}}"
        .formatted(plural, spec);
  }

  @Test
  @DisplayName(
      "CustomResourceValidationRules MUST NOT fail validation for create of a custom resource that"
          + " satisfies the x-kubernetes-validations rules")
  void createsValidObjects() throws Exception {
    String path = createCrd("good", "self.x + self.y > 0");
    client.post(path, object("good", "'x':1,'y':0")).ok();
  }

  @Test
  @DisplayName(
      "CustomResourceValidationRules MUST fail validation for create of a custom resource that does"
          + " not satisfy the x-kubernetes-validations rules")
  void rejectsInvalidObjects() throws Exception {
    String path = createCrd("bad", "self.x + self.y > 0");
    assertThat(client.post(path, object("bad", "'x':0,'y':0")).rejected(422))
        .isEqualTo(
            "badk.rules.example.com \"a\" is invalid: spec: Invalid value: failed rule: self.x +"
                + " self.y > 0");
  }

  @Test
  @DisplayName(
      "CustomResourceValidationRules MUST fail create of a custom resource definition that contains"
          + " a x-kubernetes-validations rule that refers to a property that do not exist")
  void rejectsRulesWithUnknownProperties() throws Exception {
    assertThat(client.post(CRDS, crd("lost", "self.z == 1")).rejected(422))
        .contains("undefined field 'z'");
  }

  @Test
  @DisplayName(
      "CustomResourceValidationRules MUST fail create of a custom resource definition that contains"
          + " an x-kubernetes-validations rule that contains a syntax error")
  void rejectsRulesWithSyntaxErrors() throws Exception {
    assertThat(client.post(CRDS, crd("odd", "self = 42")).rejected(422)).contains("Syntax error");
  }

  @Test
  @DisplayName(
      "CustomResourceValidationRules MUST fail create of a custom resource definition that contains"
          + " an x-kubernetes-validations rule that exceeds the estimated cost limit")
  void rejectsRulesOverEstimatedCostLimit() throws Exception {
    String cube = "self.list.all(a, self.list.all(b, self.list.all(c, a + b + c >= 0)))";
    assertThat(client.post(CRDS, crd("wide", cube)).rejected(422))
        .contains("estimated rule cost exceeds budget");
  }

  @Test
  @DisplayName(
      "CustomResourceValidationRules MUST fail create of a custom resource that exceeds the runtime"
          + " cost limit for x-kubernetes-validations rule execution")
  void rejectsObjectsOverRuntimeCostLimit() throws Exception {
    String path = createCrd("costs", "self.list.all(a, self.list.all(b, a + b >= 0))");
    JsonArray list = new JsonArray();
    for (long i = 0; i < 1_000; i++) {
      list.append(i);
    }
    String large = object("costs", "'list':" + list);
    assertThat(client.post(path, large).rejected(422)).contains("call cost exceeds limit");
  }

  @Test
  @DisplayName(
      "CustomResourceValidationRules MUST fail update of a custom resource that does not satisfy a"
          + " x-kubernetes-validations transition rule")
  void enforcesTransitionRules() throws Exception {
    String path = createCrd("turns", "self.x >= oldSelf.x");
    client.post(path, object("turns", "'x':2")).ok();
    client.patch(path + "/a", "merge-patch", "{'spec':{'x':3}}").ok();
    assertThat(client.patch(path + "/a", "merge-patch", "{'spec':{'x':1}}").rejected(422))
        .contains("failed rule: self.x >= oldSelf.x");
  }
}
