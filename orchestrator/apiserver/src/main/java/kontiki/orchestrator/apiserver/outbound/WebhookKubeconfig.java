package kontiki.orchestrator.apiserver.outbound;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.pki.ca.TextFiles;
import org.jspecify.annotations.Nullable;

/**
 * The server and client credentials from a webhook's kubeconfig file: those of the current context,
 * or the only ones in the file.
 *
 * @param url an https URL
 * @param serverName the name that the server's certificate must match; null for the URL's host
 * @param caPem the server's CAs in PEM; null for the host's CAs
 * @param certificate the client certificate in PEM; null for none
 * @param key its private key; null for none
 * @param token the bearer token; empty for none
 */
public record WebhookKubeconfig(
    String url,
    @Nullable String serverName,
    @Nullable String caPem,
    @Nullable String certificate,
    @Nullable String key,
    String token) {
  /**
   * Other fields are refused. If a misspelled CA were ignored, every public CA would be trusted.
   */
  private static final Set<String> CLUSTER_FIELDS =
      Set.of(
          "server",
          "tls-server-name",
          "insecure-skip-tls-verify",
          "certificate-authority",
          "certificate-authority-data",
          "disable-compression",
          "extensions");

  /**
   * Reads a kubeconfig file and the files it refers to.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static WebhookKubeconfig read(Path file) {
    JsonObject tree = parse(file);
    JsonObject context = findEntry(tree, "context", tree.string("current-context", ""));
    JsonObject cluster = findEntry(tree, "cluster", context.string("cluster", ""));
    JsonObject user = findEntry(tree, "user", context.string("user", ""));
    String url = cluster.string("server", "");
    if (!url.startsWith("https://")) {
      throw new IllegalArgumentException(file + ": a cluster with server: https://... is required");
    }
    if (cluster.bool("insecure-skip-tls-verify")) {
      throw new IllegalArgumentException(
          file + ": insecure-skip-tls-verify is not supported: set certificate-authority");
    }
    for (String key : cluster.keys()) {
      if (!CLUSTER_FIELDS.contains(key) && !"".equals(cluster.get(key))) {
        throw new IllegalArgumentException(
            file
                + ": the cluster's field "
                + key
                + " is unknown or not supported: correct or remove it");
      }
    }
    String token = inlineOrFile(file, user, "token", "tokenFile");
    return new WebhookKubeconfig(
        url,
        cluster.string("tls-server-name"),
        inlineOrFile(file, cluster, "certificate-authority-data", "certificate-authority"),
        inlineOrFile(file, user, "client-certificate-data", "client-certificate"),
        inlineOrFile(file, user, "client-key-data", "client-key"),
        token == null ? "" : token.strip());
  }

  /**
   * Returns an entry of {@code clusters}, {@code users} or {@code contexts}, or an empty object if
   * there is none.
   */
  static JsonObject findEntry(JsonObject tree, String kind, String name) {
    for (JsonObject each : tree.objects(kind + "s")) {
      JsonObject found = each.object(kind);
      if (found != null && (name.isEmpty() || name.equals(each.string("name", "")))) {
        return found;
      }
    }
    return new JsonObject();
  }

  /**
   * Returns the inline value, base64-decoded for a {@code -data} field, or else the content of the
   * referenced file.
   */
  static @Nullable String inlineOrFile(
      Path file, JsonObject object, String field, String fileField) {
    String inline = object.string(field, "");
    if (!inline.isEmpty()) {
      return field.endsWith("-data")
          ? new String(Base64.getMimeDecoder().decode(inline), StandardCharsets.UTF_8)
          : inline;
    }
    String name = object.string(fileField, "");
    if (name.isEmpty()) {
      return null;
    }
    try {
      return TextFiles.rejectNul(TextFiles.readPem(file.resolveSibling(name)), name);
    } catch (IOException e) {
      throw new IllegalArgumentException(file + ": " + fileField + " cannot be read: " + e, e);
    }
  }

  static JsonObject parse(Path file) {
    try {
      return Yaml.parseObject(Files.readAllBytes(file), JsonLimits.REQUEST, field -> {});
    } catch (IOException | TreeSyntaxException e) {
      throw new IllegalArgumentException(file + " is not a valid kubeconfig: " + e.getMessage(), e);
    }
  }
}
