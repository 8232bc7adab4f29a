package kontiki.orchestrator.apiserver;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Creates and deletes the namespaces of tenants as an administrator, and does the namespace
 * controller's work for Secrets and RoleBindings. A Secret's value is repeated in a label.
 */
public record TenantFixture(TestClient admin) {
  static final String RBAC = "/apis/rbac.authorization.k8s.io/v1";

  static String secrets(String namespace) {
    return "/api/v1/namespaces/" + namespace + "/secrets";
  }

  static long revision(JsonObject object) {
    return Long.parseLong(object.stringAt("metadata", "resourceVersion"));
  }

  /** Gives a user all rights in a new namespace. Returns the revision that created it. */
  public long create(String namespace, String owner) throws IOException, InterruptedException {
    String object =
        "{'metadata':{'name':'%s','labels':{'value':'%s'}}}"
            .formatted(namespace, owner.replace(':', '.'));
    long created = revision(admin.post("/api/v1/namespaces", object).ok());
    bind("/namespaces/" + namespace + "/rolebindings", "owner", "cluster-admin", owner);
    return created;
  }

  void bind(String collection, String name, String role, String user)
      throws IOException, InterruptedException {
    String binding =
        "{'metadata':{'name':'%s'},'roleRef':{'kind':'ClusterRole','name':'%s'},'subjects':[{'kind':'User','name':'%s'}]}";
    admin.post(RBAC + collection, binding.formatted(name, role, user)).ok();
    admin.awaitCaches();
  }

  /** Creates or changes a Secret, and returns the revision. */
  public long write(String namespace, String name, String value)
      throws IOException, InterruptedException {
    String secret =
        "{'apiVersion':'v1','kind':'Secret','metadata':{'name':'%1$s','labels':{'value':'%2$s'}},'stringData':{'key':'%2$s'}}";
    String path = secrets(namespace) + "/" + name + "?fieldManager=test";
    return revision(admin.patch(path, "apply-patch", secret.formatted(name, value)).ok());
  }

  public void delete(String namespace) throws IOException, InterruptedException {
    admin.delete(secrets(namespace)).ok();
    deleteWithoutSecrets(namespace);
  }

  void deleteWithoutSecrets(String namespace) throws IOException, InterruptedException {
    String path = "/api/v1/namespaces/" + namespace;
    admin.delete(RBAC + "/namespaces/" + namespace + "/rolebindings").ok();
    admin.put(path + "/finalize", admin.delete(path).ok().put("spec", new JsonObject())).ok();
    admin.get(path).rejected(404);
    admin.awaitCaches();
  }

  /** Returns the values in a list. */
  static List<String> values(JsonObject list) {
    return list.objects("items").stream().map(TenantFixture::value).toList();
  }

  private static String value(JsonObject object) {
    return object.stringAt("metadata", "labels", "value");
  }

  /** Returns at most this many events, such as "ADDED one" or "ERROR 410", and closes the watch. */
  static List<String> read(Stream<JsonObject> watch, int count) {
    try (watch) {
      return watch
          .limit(count)
          .map(event -> {
            JsonObject object = event.object("object");
            return event.get("type")
                + " "
                + (object.has("code") ? object.get("code") : value(object));
          })
          .toList();
    }
  }
}
