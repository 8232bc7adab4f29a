package kontiki.orchestrator.federation.api;

import static kontiki.orchestrator.federation.api.ObjectFields.base64;

import java.nio.file.Path;
import java.util.Base64;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.KubeConfig;

/**
 * What one cluster needs to join a hub. It includes the CA, so the first connection is verified.
 *
 * @param user the common name of the client certificate that the token may request
 * @param bearerToken a short-lived service account token; never logged
 */
public record JoinToken(
    String cluster, String user, String server, String caPem, String bearerToken) {

  /** Throws IllegalArgumentException, without the text, if it is not a token. */
  public static JoinToken parse(String text) {
    try {
      JsonObject json = Json.parseObject(Base64.getDecoder().decode(text.replaceAll("\\s", "")));
      return new JoinToken(
          FederationNames.checkName(json.stringOrEmpty("cluster")),
          json.stringOrEmpty("user"),
          json.stringOrEmpty("server"),
          json.stringOrEmpty("ca"),
          json.stringOrEmpty("token"));
    } catch (IllegalArgumentException | TreeSyntaxException e) {
      throw new IllegalArgumentException(
          "the join token is malformed or incomplete; create one with 'kontiki federation token'");
    }
  }

  public String encode() {
    return base64(
        Json.writeText(
            JsonObject.of(
                "cluster",
                cluster,
                "user",
                user,
                "server",
                server,
                "ca",
                caPem,
                "token",
                bearerToken)));
  }

  public KubeConfig kubeconfig() {
    JsonObject config =
        JsonObject.of("current-context", "hub")
            .put("contexts", entry("context", JsonObject.of("cluster", "hub", "user", "hub")))
            .put(
                "clusters",
                entry(
                    "cluster",
                    JsonObject.of("server", server, "certificate-authority-data", base64(caPem))))
            .put("users", entry("user", JsonObject.of("token", bearerToken)));
    return KubeConfig.parse(Yaml.write(config), Path.of(""));
  }

  private static JsonArray entry(String key, JsonObject value) {
    return JsonArray.of(JsonObject.of("name", "hub", key, value));
  }

  @Override
  public String toString() {
    return "JoinToken[cluster=" + cluster + "]";
  }
}
