package kontiki.orchestrator.apiserver.advisories;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.orchestrator.apiserver.TestClient;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A request reaches only the objects that it was authorized for, however its path is written. */
class AuthorizationScopeTest extends SharedApiServerTestBase {
  private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  private static final String GROUP = "/apis/example.com/v1";

  /** A user with full access to the default namespace and none outside it. */
  private TestClient tenant;

  @BeforeAll
  void createObjects() throws Exception {
    createCrd("zones", "Zone", "Cluster");
    createCrd("notes", "Note", "Namespaced");
    createCrd("keys", "Key", "Namespaced");
    String object = "{'apiVersion':'example.com/v1','kind':'%s','metadata':{'name':'hidden'}}";
    admin.post(GROUP + "/zones", object.formatted("Zone")).ok();
    admin.post(GROUP + "/namespaces/default/keys", object.formatted("Key")).ok();
    namespace("victim", "");
    tenant = bind("tenant", "ClusterRole", "cluster-admin");
  }

  private void createCrd(String plural, String kind, String scope) throws Exception {
    String crd =
        """
        {'metadata':{'name':'%1$s.example.com'},'spec':{'group':'example.com','scope':'%3$s',
         'names':{'plural':'%1$s','kind':'%2$s'},'versions':[{'name':'v1','served':true,
         'storage':true,'schema':{'openAPIV3Schema':{'type':'object'}}}]}}
        """;
    admin.post(CRDS, crd.formatted(plural, kind, scope)).ok();
    admin.await(
        CRDS + "?fieldSelector=metadata.name%3D" + plural + ".example.com",
        event -> event.toString().contains("InitialNamesAccepted"));
  }

  /** CVE-2019-11247. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        GROUP + "/namespaces/default/zones/hidden",
        GROUP + "/namespaces/default/zones",
        RBAC + "/namespaces/default/clusterroles/view",
        DEFAULT + "/namespaces/victim",
        DEFAULT + "/namespaces/victim/status",
        DEFAULT + "/namespaces"
      })
  void namespacedRoleDoesNotReachClusterScopedObjects(String path) throws Exception {
    tenant.get(path).rejected(404);
    tenant.patch(path, "merge-patch", "{'metadata':{'labels':{'a':'b'}}}").rejected(404);
    tenant.delete(path).rejected(404);
  }

  /** CVE-2019-11247: the name in the path is authorized, and the one in the body is written. */
  @Test
  void bodyNameMustMatchAuthorizedName() throws Exception {
    tenant.get(DEFAULT).ok();
    tenant.post(DEFAULT, "{'metadata':{'name':'created'}}").rejected(405);
    tenant.post(DEFAULT + "/namespaces", "{'metadata':{'name':'created'}}").rejected(404);
    String created = "{'apiVersion':'v1','kind':'Namespace','metadata':{'name':'created'}}";
    tenant.patch(DEFAULT + "?fieldManager=a", "apply-patch", created).rejected(400);
    tenant.patch(DEFAULT, "merge-patch", created).rejected(400);
    admin.get("/api/v1/namespaces/created").rejected(404);
  }

  /** CVE-2019-11247: the same for the namespace in the body. */
  @Test
  void bodyNamespaceMustMatchAuthorizedNamespace() throws Exception {
    String maps = DEFAULT + "/configmaps";
    String moved =
        "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'a','namespace':'victim'}}";
    tenant.post(maps, moved).rejected(400);
    tenant.patch(maps + "/a?fieldManager=a", "apply-patch", moved);
    tenant.post(maps, "{'metadata':{'name':'b'}}").ok();
    tenant.patch(maps + "/b", "merge-patch", "{'metadata':{'namespace':'victim'}}");
    assertThat(admin.get("/api/v1/configmaps").ok().objects("items"))
        .extracting(map -> map.stringAt("metadata", "namespace"))
        .contains("default")
        .doesNotContain("victim");
  }

  /** CVE-2022-3162 for a watch: the name in the path must narrow it. */
  @Test
  void watchByNameReturnsNoOtherObject() throws Exception {
    admin.post(DEFAULT + "/secrets", "{'metadata':{'name':'a-secret'}}").ok();
    admin.post(DEFAULT + "/secrets", "{'metadata':{'name':'mine'}}").ok();
    admin.await(DEFAULT + "/secrets", event -> event.toString().contains("mine"));
    TestClient user =
        userWith(
            "watcher",
            "{'apiGroups':[''],'resources':['secrets'],'verbs':['watch'],'resourceNames':['mine']}");
    assertThat(user.watch("/api/v1/watch/namespaces/default/secrets/mine?timeoutSeconds=1"))
        .filteredOn(event -> !event.string("type", "").equals("BOOKMARK"))
        .extracting(event -> event.stringAt("object", "metadata", "name"))
        .containsExactly("mine");
    assertThat(tenant.await("/api/v1/watch/namespaces/default", _ -> true).toString())
        .contains("\"name\":\"default\"");
  }

  /** CVE-2022-3162 and CVE-2015-5305: dots in a path must not traverse the datastore's keys. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "/namespaces/../notes",
        "/namespaces/%2e%2e/notes",
        "/namespaces/..%2fkeys/notes",
        "/namespaces/default/notes/..%2f..%2fkeys%2fdefault%2fhidden",
        "/notes?fieldSelector=metadata.namespace%3D..%2fkeys"
      })
  void dotsInPathDoNotReachAnotherResource(String path) throws Exception {
    assertThat(admin.get(GROUP + "/keys").ok().toString()).contains("\"uid\"");
    assertThat(admin.get(GROUP + path).body().toString()).doesNotContain("\"uid\"");
  }

  /** CVE-2015-5305. */
  @ParameterizedTest
  @ValueSource(strings = {"..", "../victim/role", "a%2fb"})
  void nameMustBeOnePathSegment(String name) throws Exception {
    String role = "{'metadata':{'name':'%s'}}".formatted(name);
    assertThat(admin.post(RBAC + "/namespaces/default/roles", role).rejected(422))
        .contains("metadata.name");
  }

  /** CVE-2021-25740: manually written endpoints could route a gateway into another namespace. */
  @ParameterizedTest
  @ValueSource(strings = {"edit", "admin"})
  void defaultRolesCannotWriteEndpoints(String role) throws Exception {
    String rules = admin.get(RBAC + "/clusterroles/system:aggregate-to-" + role).ok().toString();
    assertThat(rules).contains("create").doesNotContain("endpoint");
  }
}
