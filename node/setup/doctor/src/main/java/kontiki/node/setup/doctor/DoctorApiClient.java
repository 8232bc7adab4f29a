package kontiki.node.setup.doctor;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;

/** Sends JSON requests to the API server with a short timeout. Thread-safe. */
final class DoctorApiClient implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ClusterSpec spec;
  private final Optional<KubeConfig> userKubeconfig;
  private volatile @Nullable ApiClient client;

  DoctorApiClient(ClusterSpec spec, Optional<KubeConfig> userKubeconfig) {
    this.spec = spec;
    this.userKubeconfig = userKubeconfig;
  }

  /** Must be called before any request. */
  void connect() throws IOException {
    KubeConfig config;
    if (userKubeconfig.isPresent()) {
      config = userKubeconfig.get();
    } else if (spec.hasControlPlane()) {
      config =
          new KubeconfigGenerator(PkiDirectory.open(spec.layout().pki()), spec.network())
              .reloadingAdmin();
    } else {
      config = KubeconfigGenerator.hostKubeconfig(spec);
    }
    client = ApiClient.connect(config, "kontiki-doctor");
  }

  /** Returns whether the client has admin credentials. A worker has only its kubelet's. */
  boolean isAdmin() {
    return userKubeconfig.isPresent() || spec.hasControlPlane();
  }

  String server() {
    return Objects.requireNonNull(client).server();
  }

  JsonObject get(String path) {
    return send(ApiRequest.get(path));
  }

  /** Returns a list as the server's table. */
  JsonObject table(String path) {
    return send(
        ApiRequest.get(path).withHeader("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io"));
  }

  List<JsonObject> list(String path) {
    return get(path).objects("items");
  }

  JsonObject create(String path, JsonObject object) {
    return send(ApiRequest.of("POST", path, "application/json", Json.write(object)));
  }

  /** Deletes an object. Also succeeds if it is already gone or being deleted. */
  void delete(String path) {
    try {
      send(ApiRequest.of("DELETE", path, "application/json", Json.write(JsonObject.of())));
    } catch (ApiException failed) {
      if (!failed.isNotFound() && !failed.isConflict()) {
        throw failed;
      }
    }
  }

  private JsonObject send(ApiRequest request) {
    return Json.parseObject(Objects.requireNonNull(client).send(request.withTimeout(TIMEOUT)));
  }

  static String name(JsonObject object) {
    return object.stringOrEmpty("metadata", "name");
  }

  static boolean isReady(JsonObject node) {
    return node.objectOrEmpty("status").objects("conditions").stream()
        .anyMatch(one ->
            one.stringOrEmpty("type").equals("Ready")
                && one.stringOrEmpty("status").equals("True"));
  }

  @Override
  public void close() {
    ApiClient open = client;
    if (open != null) {
      open.close();
    }
  }
}
