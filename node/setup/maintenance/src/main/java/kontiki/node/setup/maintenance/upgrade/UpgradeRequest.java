package kontiki.node.setup.maintenance.upgrade;

import io.fabric8.kubernetes.api.model.ConfigMap;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import kontiki.base.time.Poller;
import kontiki.node.setup.spec.KubeadmConfigMap;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;

/**
 * What {@code upgrade cluster} asks of the hosts. It is stored in a ConfigMap in kube-system, which
 * nodes can only read. Hosts compare its fields, and never run or download anything that they name.
 * Other releases read it too, so the keys must not change.
 *
 * @param id distinguishes it from earlier requests
 * @param release the release that must be installed on a host
 * @param node the host to upgrade; empty to ask every host for its state, which changes nothing
 */
record UpgradeRequest(String id, String release, String node) {
  static final String CONFIG_MAP = "kontiki-upgrade";

  /** Longer than the time that an upgrade gives a control plane to restart. */
  private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(4);

  /** Repeats idempotent requests while the API server restarts. */
  static <T> T retry(Supplier<T> requests) throws InterruptedException {
    return new Poller(RETRY_TIMEOUT, Duration.ofSeconds(1))
        .retry(
            requests::get,
            e -> e instanceof ApiException failed && (failed.isRetriable() || failed.isConflict()));
  }

  static UpgradeRequest create(String release, String node) {
    return new UpgradeRequest(UUID.randomUUID().toString(), release, node);
  }

  static Resource<ConfigMap> configMaps(ApiClient api) {
    return api.resource(ConfigMap.class).inNamespace(KubeadmConfigMap.NAMESPACE);
  }

  /** Returns the current request, if it is for this node or for all. */
  static Optional<UpgradeRequest> find(ApiClient api, String node) {
    return configMaps(api)
        .find(CONFIG_MAP)
        .map(UpgradeRequest::of)
        .filter(request -> request.node.isEmpty() || request.node.equals(node));
  }

  static UpgradeRequest of(ConfigMap map) {
    Map<String, String> data = map.getData();
    return new UpgradeRequest(
        data.getOrDefault("id", ""),
        data.getOrDefault("release", ""),
        data.getOrDefault("node", ""));
  }

  Map<String, String> data() {
    return Map.of("id", id, "release", release, "node", node);
  }
}
