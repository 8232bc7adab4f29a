package kontiki.node.proxy.dns;

import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches the {@code kube-system/kube-dns} ConfigMap and configures the node's DNS server. */
final class DnsConfigWatcher {
  private static final String NAMESPACE = "kube-system";
  private static final String NAME = "kube-dns";

  private static final Logger LOG = LoggerFactory.getLogger(DnsConfigWatcher.class);

  private DnsConfigWatcher() {}

  /** Reads the ConfigMap and starts watching it. The defaults apply while it does not exist. */
  static Informer<ConfigMap> start(ApiClient api, Consumer<DnsSettings> listener) {
    Consumer<ConfigMap> update = configMap -> update(configMap, listener);
    Resource<ConfigMap> configMaps = api.resource(ConfigMap.class).inNamespace(NAMESPACE);
    try {
      configMaps.find(NAME).ifPresent(update);
    } catch (ApiException e) {
      // The API server is down or still starting; the informer retries.
      LOG.warn("cannot read the DNS settings yet, using the defaults: reason={}", e.getMessage());
    }
    return Informer.of(configMaps, ListOptions.fields("metadata.name=" + NAME))
        .handler(
            ResourceHandler.of(
                update,
                (_, configMap) -> update.accept(configMap),
                _ -> listener.accept(DnsSettings.NONE)))
        .start();
  }

  /** Ignores an invalid ConfigMap, so that external names keep resolving. */
  private static void update(ConfigMap configMap, Consumer<DnsSettings> listener) {
    try {
      listener.accept(DnsSettings.of(Optional.ofNullable(configMap.getData()).orElse(Map.of())));
    } catch (IllegalArgumentException e) {
      LOG.warn(
          "keeping the previous DNS settings: the ConfigMap {}/{} is invalid: {}",
          NAMESPACE,
          NAME,
          e.getMessage());
    }
  }
}
