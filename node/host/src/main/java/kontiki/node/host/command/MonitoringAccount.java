package kontiki.node.host.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import kontiki.node.host.machine.ConditionPoller;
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
  private static final Duration TOKEN_TIMEOUT = Duration.ofSeconds(60);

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
   * Returns a token that is valid until its Secret is deleted, and creates the Secret if needed.
   */
  String token(ApiClient api) throws IOException {
    String secretName = name + "-token";
    JsonObject secret =
        object("v1", "Secret", secretName).put("type", "kubernetes.io/service-account-token");
    secret
        .ensureObject("metadata")
        .put("annotations", JsonObject.of("kubernetes.io/service-account.name", name));
    apply(api, collection("secrets"), secret);
    String path = collection("secrets") + secretName;
    if (!ConditionPoller.until(TOKEN_TIMEOUT, () -> !readToken(api, path).isEmpty())) {
      throw new IOException(
          "the Secret %s/%s got no token within %d s: check that the controller manager is running"
              .formatted(namespace, secretName, TOKEN_TIMEOUT.toSeconds()));
    }
    return readToken(api, path);
  }

  private static String readToken(ApiClient api, String path) {
    JsonObject secret = Json.parseObject(api.send(ApiRequest.get(path)));
    byte[] token = Base64.getDecoder().decode(secret.ensureObject("data").string("token", ""));
    return new String(token, StandardCharsets.UTF_8);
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
