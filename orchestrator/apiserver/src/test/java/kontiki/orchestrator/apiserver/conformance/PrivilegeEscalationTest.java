package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.TestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Users cannot exceed their RBAC permissions. */
@ExtendWith(ApiServerExtension.class)
class PrivilegeEscalationTest {
  private static final String GROUP = "rbac.authorization.k8s.io";

  /** Returns a client for a user with only these permissions in the test's namespace. */
  private static TestClient user(
      ApiFixture api, String name, String verbs, String group, String plural) throws Exception {
    api.create(
        api.namespacedPath(GROUP + "/v1/roles"),
        "'metadata':{'name':'%s'},'rules':[{'verbs':[%s],'apiGroups':['%s'],'resources':['%s']}]"
            .formatted(name, verbs, group, plural));
    api.create(
        api.namespacedPath(GROUP + "/v1/rolebindings"),
        "'metadata':{'name':'%s'},%s,'subjects':[{'apiGroup':'%s','kind':'User','name':'%s'}]"
            .formatted(name, role(name), GROUP, api.namespace() + name));
    return api.client().as(api.namespace() + name);
  }

  private static String role(String name) {
    return "'roleRef':{'apiGroup':'%s','kind':'Role','name':'%s'}".formatted(GROUP, name);
  }

  @Test
  void updatePermissionDoesNotAllowCreate(ApiFixture api) throws Exception {
    String leases = api.namespacedPath("coordination.k8s.io/v1/leases");
    String lease = "{'apiVersion':'coordination.k8s.io/v1','kind':'Lease','metadata':{'name':'l'}}";
    TestClient changer =
        user(api, "changer", "'get','patch','update'", "coordination.k8s.io", "leases");
    String applied = leases + "/l?fieldManager=m";
    assertThat(changer.patch(applied, "apply-patch", lease).rejected(403))
        .contains("cannot create");
    JsonObject object = Json.parseObject(lease.replace('\'', '"'));
    assertThat(changer.put(leases + "/l", object).rejected(403)).contains("cannot create");
    api.client().patch(applied, "apply-patch", lease).ok();
    changer.patch(applied, "apply-patch", lease).ok();
  }

  @Test
  void rejectsBindingToMissingRole(ApiFixture api) throws Exception {
    String bindings = api.namespacedPath(GROUP + "/v1/rolebindings");
    TestClient binder = user(api, "binder", "'create','update','get'", GROUP, "rolebindings");
    String binding = "{'metadata':{'name':'b'},%s}";
    binder.post(bindings, binding.formatted(role("later"))).rejected(404);
    binder.post(bindings, binding.formatted(role("binder"))).ok();
  }

  /** Charts and manifests create a role and its binding back to back. */
  @Test
  void bindsRoleImmediatelyAfterCreation(ApiFixture api) throws Exception {
    TestClient binder = user(api, "binder", "'create','get'", GROUP, "rolebindings");
    for (int i = 0; i < 50; i++) {
      String name = "new" + i;
      api.create(
          api.namespacedPath(GROUP + "/v1/roles"),
          "'metadata':{'name':'%s'},'rules':[{'verbs':['get'],'apiGroups':['%s'],'resources':['rolebindings']}]"
              .formatted(name, GROUP));
      binder
          .post(
              api.namespacedPath(GROUP + "/v1/rolebindings"),
              "{'metadata':{'name':'%s'},%s}".formatted(name, role(name)))
          .ok();
    }
  }

  /** Otherwise a foreground deletion would never complete. */
  @Test
  void removingBindingFinalizerIsNotEscalation(ApiFixture api) throws Exception {
    String bindings = api.namespacedPath(GROUP + "/v1/rolebindings");
    TestClient collector = user(api, "collector", "'patch','get'", GROUP, "rolebindings");
    api.create(
        bindings,
        "'metadata':{'name':'strong','finalizers':['example.com/x']},"
            + "'roleRef':{'apiGroup':'%s','kind':'ClusterRole','name':'admin'}".formatted(GROUP));
    String labels = "{'metadata':{'labels':{'a':'b'}}}";
    collector.patch(bindings + "/strong", "merge-patch", labels).rejected(403);
    collector.patch(bindings + "/strong", "merge-patch", "{'metadata':{'finalizers':null}}").ok();
  }

  @Test
  void syncsServiceAccountAndServiceAccountName(ApiFixture api) throws Exception {
    api.create(api.namespacedPath("v1/serviceaccounts"), "'metadata':{'name':'robot'}");
    String spec = "'spec':{'serviceAccount':'robot','containers':[{'name':'c','image':'i'}]}";
    JsonObject pod = api.create(api.namespacedPath("v1/pods"), "'metadata':{'name':'p'}," + spec);
    assertThat(pod.stringAt("spec", "serviceAccountName")).isEqualTo("robot");
    JsonObject workload =
        api.create(
            api.namespacedPath("apps/v1/deployments"),
            "'metadata':{'name':'d'},'spec':{'selector':{'matchLabels':{'a':'b'}},"
                + "'template':{'metadata':{'labels':{'a':'b'}},%s}}".formatted(spec));
    assertThat(workload.stringAt("spec", "template", "spec", "serviceAccountName"))
        .isEqualTo("robot");
  }

  /**
   * An aggregated role may gain any rule later, and a label can grant a powerful role to everyone.
   */
  @Test
  void aggregationRequiresEscalatePermission(ApiFixture api) throws Exception {
    String roles = "/apis/" + GROUP + "/v1/clusterroles";
    String name = api.namespace();
    String rights = "'rules':[{'verbs':['*'],'apiGroups':['%s'],'resources':['clusterroles']}]";
    api.create(roles, "'metadata':{'name':'%s'},".formatted(name) + rights.formatted(GROUP));
    api.create(
        "/apis/" + GROUP + "/v1/clusterrolebindings",
        "'metadata':{'name':'%1$s'},'roleRef':{'apiGroup':'%2$s','kind':'ClusterRole','name':'%1$s'},'subjects':[{'apiGroup':'%2$s','kind':'User','name':'%1$s'}]"
            .formatted(name, GROUP));
    TestClient writer = api.client().as(name);
    String gathering =
        "{'metadata':{'name':'%s-all'},'aggregationRule':{'clusterRoleSelectors':[{'matchLabels':{'a':'b'}}]}}"
            .formatted(name);
    writer.post(roles, gathering).ok();
    String rule =
        "{'rules':[{'verbs':['get','create','patch','update'],'apiGroups':['%s'],'resources':['clusterroles']}]}";
    api.client().patch(roles + "/" + name, "merge-patch", rule.formatted(GROUP)).ok();
    api.client()
        .await(
            roles, event -> event.toString().contains("\"get\",\"create\",\"patch\",\"update\""));
    assertThat(writer.post(roles, gathering.replace("-all", "-more")).rejected(403))
        .contains("not currently held");
    String label = "{'metadata':{'labels':{'rbac.authorization.k8s.io/aggregate-to-view':'true'}}}";
    writer.patch(roles + "/" + name + "-all", "merge-patch", label).rejected(403);
    writer.patch(roles + "/cluster-admin", "merge-patch", label).rejected(403);
    writer.patch(roles + "/" + name, "merge-patch", "{'metadata':{'labels':{'a':'b'}}}").ok();
  }
}
