package kontiki.orchestrator.client;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.internal.kubeconfig.ExecPlugin;
import kontiki.pki.ca.YamlFiles;
import org.jspecify.annotations.Nullable;

/**
 * All settings of a kubeconfig context, including those that {@link Connection} cannot express.
 *
 * @param cluster the cluster entry
 * @param user the user entry
 */
record ContextSettings(Connection connection, JsonObject cluster, JsonObject user) {
  private static final String SERVER_NAME = "tls-server-name";
  private static final String PROXY_URL = "proxy-url";

  /** Reads the entries of a context, in which paths are already resolved. */
  static ContextSettings of(
      Map<String, Object> context,
      Map<String, Object> clusterEntry,
      Map<String, Object> userEntry) {
    JsonObject cluster = tree(clusterEntry);
    JsonObject user = tree(userEntry);
    String clusterName = "cluster " + context.get("cluster");
    String userName = "user " + context.get("user");
    if (user.get("auth-provider") != null) {
      throw new IllegalArgumentException(
          userName + " sets auth-provider, which is not supported; use an exec credential plugin");
    }
    if (!user.string("as", "").isEmpty()) {
      throw new IllegalArgumentException(
          userName
              + " sets as, but impersonation is not supported; use that user's own credentials");
    }
    Object skipVerify = cluster.get("insecure-skip-tls-verify");
    if (skipVerify != null && !YamlFiles.isFalse(skipVerify)) {
      throw new IllegalArgumentException(
          clusterName + " sets insecure-skip-tls-verify, which is not supported");
    }
    PemSource ca = pem(cluster, "certificate-authority");
    if (ca == null) {
      throw new IllegalArgumentException(clusterName + " has no certificate-authority");
    }
    PemSource certificate = pem(user, "client-certificate");
    PemSource key = pem(user, "client-key");
    if ((certificate == null) != (key == null)) {
      throw new IllegalArgumentException(
          userName + " must set both client-certificate and client-key, or neither");
    }
    String tokenFile = string(user, "tokenFile");
    Connection connection =
        new Connection(
            server(cluster, clusterName),
            ca,
            certificate,
            key,
            string(user, "token"),
            tokenFile == null ? null : Path.of(tokenFile),
            context.get("namespace") instanceof String name && !name.isEmpty() ? name : "default");
    return new ContextSettings(connection, cluster, user);
  }

  private static JsonObject tree(Map<?, ?> mapping) {
    JsonObject object = new JsonObject();
    mapping.forEach((key, value) -> object.put(String.valueOf(key), treeValue(value)));
    return object;
  }

  private static @Nullable Object treeValue(@Nullable Object value) {
    if (value instanceof List<?> list) {
      JsonArray array = new JsonArray();
      list.forEach(item -> array.append(treeValue(item)));
      return array;
    }
    if (value instanceof Integer number) {
      return number.longValue();
    }
    return value instanceof Map<?, ?> mapping ? tree(mapping) : value;
  }

  private static URI server(JsonObject cluster, String name) {
    String server = string(cluster, "server");
    if (server == null || !server.startsWith("https://")) {
      throw new IllegalArgumentException(
          name + " has server " + server + "; only https is supported");
    }
    return URI.create(server.endsWith("/") ? server.substring(0, server.length() - 1) : server);
  }

  private static @Nullable PemSource pem(JsonObject from, String field) {
    String data = string(from, field + "-data");
    if (data != null) {
      try {
        return PemSource.Inline.of(Base64.getMimeDecoder().decode(data));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(field + "-data is not valid base64", e);
      }
    }
    String path = string(from, field);
    return path == null ? null : new PemSource.File(Path.of(path));
  }

  private static @Nullable String string(JsonObject from, String field) {
    String text = from.string(field, "");
    return text.isEmpty() ? null : text;
  }

  /** Returns the connection, or throws if it would lose a setting. */
  Connection plainConnection() {
    if (usesPlugin() || serverName() != null || proxy() != null) {
      throw new IllegalArgumentException(
          "this client does not support a credential plugin, proxy-url or tls-server-name;"
              + " use a context without them");
    }
    return connection;
  }

  @Nullable String serverName() {
    return string(cluster, SERVER_NAME);
  }

  @Nullable URI proxy() {
    String url = cluster.string(PROXY_URL, "");
    try {
      return url.isEmpty() ? null : URI.create(url);
    } catch (IllegalArgumentException e) {
      // The cause would print the proxy's password.
      throw new IllegalArgumentException(PROXY_URL + " is not a valid URL");
    }
  }

  /** As in kubectl, a token or certificate in the kubeconfig takes precedence over the plugin. */
  private boolean usesPlugin() {
    return user.get("exec") != null
        && connection.token() == null
        && connection.tokenFile() == null
        && connection.certificate() == null;
  }

  @Nullable ExecPlugin newPlugin() throws IOException {
    if (!usesPlugin()) {
      return null;
    }
    return new ExecPlugin(user.objectOrEmpty("exec"), clusterInfo(), InstantSource.system());
  }

  /** Returns the {@code spec.cluster} of an ExecCredential. */
  private JsonObject clusterInfo() throws IOException {
    byte[] ca = connection.authority().pem().getBytes(StandardCharsets.US_ASCII);
    JsonObject info =
        JsonObject.of(
            "server",
            cluster.get("server"),
            "certificate-authority-data",
            Base64.getEncoder().encodeToString(ca));
    cluster.forEach((field, value) -> {
      if (field.equals(SERVER_NAME) || field.equals(PROXY_URL)) {
        info.put(field, value);
      }
    });
    for (JsonObject extension : cluster.objects("extensions")) {
      if (extension.string("name", "").equals("client.authentication.k8s.io/exec")) {
        info.put("config", extension.get("extension"));
      }
    }
    return info;
  }

  @Override
  public String toString() {
    return connection.toString();
  }
}
