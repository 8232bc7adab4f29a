package kontiki.node.setup.cli.monitoring;

import java.time.Duration;
import java.util.Optional;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.PatchType;

/** A service account that may read all metrics. Creating it again changes nothing. */
record MonitoringAccount(String namespace, String name) {
  static final String ROLE = "kontiki:monitoring";

  private static final String RBAC = "rbac.authorization.k8s.io";

  /** As long as a CA, because nothing renews the token of a Prometheus outside the cluster. */
  private static final Duration TOKEN_LIFETIME = Duration.ofDays(3650);

  /** Parses {@code NAMESPACE:NAME}; empty if the text has another form. */
  static Optional<MonitoringAccount> parse(String text) {
    String[] parts = text.split(":", -1);
    return parts.length == 2
            && Names.dnsLabel(parts[0]).isEmpty()
            && Names.dnsSubdomain(parts[1]).isEmpty()
        ? Optional.of(new MonitoringAccount(parts[0], parts[1]))
        : Optional.empty();
  }

  /** Creates the service account if it is missing, and binds the role to it. */
  void create(ApiClient api) {
    apply(api, collection("serviceaccounts"), object("v1", "ServiceAccount", name));
    JsonObject subject =
        JsonObject.of("kind", "ServiceAccount", "namespace", namespace, "name", name);
    apply(
        api,
        "/apis/" + RBAC + "/v1/clusterrolebindings/",
        object(RBAC + "/v1", "ClusterRoleBinding", ROLE + ":" + this)
            .put("roleRef", JsonObject.of("apiGroup", RBAC, "kind", "ClusterRole", "name", ROLE))
            .put("subjects", JsonArray.of(subject)));
  }

  /**
   * Returns a new token. It is bound to an empty Secret, so that deleting the Secret revokes it.
   */
  String token(ApiClient api) {
    String secret = name + "-token";
    apply(api, collection("secrets"), object("v1", "Secret", secret));
    JsonObject spec =
        JsonObject.of(
            "expirationSeconds",
            TOKEN_LIFETIME.toSeconds(),
            "boundObjectRef",
            JsonObject.of("apiVersion", "v1", "kind", "Secret", "name", secret));
    byte[] body =
        Json.write(object("authentication.k8s.io/v1", "TokenRequest", name).put("spec", spec));
    String path = collection("serviceaccounts") + name + "/token";
    byte[] response = api.send(ApiRequest.of("POST", path, "application/json", body));
    return Json.parseObject(response).ensureObject("status").string("token", "");
  }

  private String collection(String plural) {
    return "/api/v1/namespaces/" + namespace + "/" + plural + "/";
  }

  private static JsonObject object(String apiVersion, String kind, String name) {
    return JsonObject.of(
        "apiVersion", apiVersion, "kind", kind, "metadata", JsonObject.of("name", name));
  }

  private static void apply(ApiClient api, String collection, JsonObject object) {
    String path =
        collection + object.stringAt("metadata", "name") + "?fieldManager=kontiki-monitoring";
    api.send(ApiRequest.of("PATCH", path, PatchType.APPLY.contentType(), Json.write(object)));
  }

  @Override
  public String toString() {
    return namespace + ":" + name;
  }
}
