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

/**
 * Watches the {@code kube-dns} ConfigMap in kube-system and passes its settings to the node's DNS
 * server.
 */
final class SettingsFollower implements AutoCloseable {
  private static final String NAMESPACE = "kube-system";
  private static final String NAME = "kube-dns";

  private static final Logger LOG = LoggerFactory.getLogger(SettingsFollower.class);

  private final Consumer<DnsSettings> dns;
  private @Nullable Informer<ConfigMap> informer;

  private SettingsFollower(Consumer<DnsSettings> dns) {
    this.dns = dns;
  }

  /** Reads the ConfigMap and starts watching it. The defaults apply while it does not exist. */
  static SettingsFollower start(ApiClient api, Consumer<DnsSettings> dns) {
    SettingsFollower follower = new SettingsFollower(dns);
    Resource<ConfigMap> maps = api.resource(ConfigMap.class).inNamespace(NAMESPACE);
    try {
      maps.find(NAME).ifPresent(follower::take);
    } catch (ApiException refused) {
      // The API server is down or still starting; the informer retries.
      LOG.warn(
          "cannot read the DNS settings yet, using the defaults: reason={}", refused.getMessage());
    }
    follower.informer =
        Informer.of(maps, ListOptions.fields("metadata.name=" + NAME))
            .handler(follower.handler())
            .start();
    return follower;
  }

  private ResourceHandler<ConfigMap> handler() {
    return new ResourceHandler<>() {
      @Override
      public void added(ConfigMap map) {
        take(map);
      }

      @Override
      public void updated(ConfigMap old, ConfigMap map) {
        take(map);
      }

      @Override
      public void deleted(ConfigMap map) {
        dns.accept(DnsSettings.NONE);
      }
    };
  }

  /** Ignores an invalid ConfigMap, so that external names keep resolving. */
  private void take(ConfigMap map) {
    try {
      dns.accept(DnsSettings.of(Optional.ofNullable(map.getData()).orElse(Map.of())));
    } catch (IllegalArgumentException wrong) {
      LOG.warn(
          "keeping the previous DNS settings: the ConfigMap {}/{} is invalid: {}",
          NAMESPACE,
          NAME,
          wrong.getMessage());
    }
  }

  @Override
  public void close() {
    if (informer != null) {
      informer.close();
    }
  }
}
