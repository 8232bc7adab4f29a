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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches the {@code kube-system/kube-dns} ConfigMap and configures the node's DNS server. */
final class DnsConfigWatcher implements AutoCloseable {
  private static final String NAMESPACE = "kube-system";
  private static final String NAME = "kube-dns";

  private static final Logger LOG = LoggerFactory.getLogger(DnsConfigWatcher.class);

  private final Consumer<DnsSettings> listener;
  private @Nullable Informer<ConfigMap> informer;

  private DnsConfigWatcher(Consumer<DnsSettings> listener) {
    this.listener = listener;
  }

  /** Reads the ConfigMap and starts watching it. The defaults apply while it does not exist. */
  static DnsConfigWatcher start(ApiClient api, Consumer<DnsSettings> listener) {
    DnsConfigWatcher watcher = new DnsConfigWatcher(listener);
    Resource<ConfigMap> configMaps = api.resource(ConfigMap.class).inNamespace(NAMESPACE);
    try {
      configMaps.find(NAME).ifPresent(watcher::update);
    } catch (ApiException e) {
      // The API server is down or still starting; the informer retries.
      LOG.warn("cannot read the DNS settings yet, using the defaults: reason={}", e.getMessage());
    }
    watcher.informer =
        Informer.of(configMaps, ListOptions.fields("metadata.name=" + NAME))
            .handler(watcher.handler())
            .start();
    return watcher;
  }

  private ResourceHandler<ConfigMap> handler() {
    return ResourceHandler.of(
        this::update, (_, configMap) -> update(configMap), _ -> listener.accept(DnsSettings.NONE));
  }

  /** Ignores an invalid ConfigMap, so that external names keep resolving. */
  private void update(ConfigMap configMap) {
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

  @Override
  public void close() {
    if (informer != null) {
      informer.close();
    }
  }
}
