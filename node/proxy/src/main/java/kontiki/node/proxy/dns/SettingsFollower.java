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

/** Keeps a node's name server to the ConfigMap {@code kube-dns} of kube-system. */
final class SettingsFollower implements AutoCloseable {
  private static final String NAMESPACE = "kube-system";
  private static final String NAME = "kube-dns";

  private static final Logger LOG = LoggerFactory.getLogger(SettingsFollower.class);

  private final Consumer<DnsSettings> dns;
  private @Nullable Informer<ConfigMap> informer;

  private SettingsFollower(Consumer<DnsSettings> dns) {
    this.dns = dns;
  }

  /** Reads it, and follows it; without such a ConfigMap there is nothing to keep to. */
  static SettingsFollower start(ApiClient api, Consumer<DnsSettings> dns) {
    SettingsFollower follower = new SettingsFollower(dns);
    Resource<ConfigMap> maps = api.resource(ConfigMap.class).inNamespace(NAMESPACE);
    try {
      maps.find(NAME).ifPresent(follower::take);
    } catch (ApiException refused) {
      // The API server is down or still starting; the informer retries.
      LOG.warn(
          "DNS has no settings until the API server shows them to this node: reason={}",
          refused.getMessage());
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

  /** One that makes no sense changes nothing: the names of others are needed meanwhile. */
  private void take(ConfigMap map) {
    try {
      dns.accept(DnsSettings.of(Optional.ofNullable(map.getData()).orElse(Map.of())));
    } catch (IllegalArgumentException wrong) {
      LOG.warn(
          "the settings of DNS stay as they were: the ConfigMap {}/{} is wrong: {}",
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
