package kontiki.node.proxy.dns;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.objects.settings.CoreDnsCustomConfig;
import kontiki.orchestrator.objects.settings.KubeDnsConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the ConfigMaps that configure the node's DNS server. It does not report their invalid
 * entries: the controller manager does that once for all nodes. Thread-safe.
 */
final class DnsConfigWatcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DnsConfigWatcher.class);

  private final Consumer<DnsSettings> listener;
  private final List<Informer<ConfigMap>> informers;
  private final Lock lock = new ReentrantLock();

  /** The data in effect, by ConfigMap. */
  @GuardedBy("lock")
  private final Map<String, Map<String, String>> applied = new HashMap<>();

  /**
   * Reads the ConfigMaps and starts watching them.
   *
   * @param listener gets each change in order, and must not block
   */
  DnsConfigWatcher(ApiClient api, Consumer<DnsSettings> listener) {
    this.listener = listener;
    Resource<ConfigMap> configMaps = api.resource(ConfigMap.class).inNamespace("kube-system");
    this.informers =
        Stream.of(KubeDnsConfig.NAME, CoreDnsCustomConfig.NAME)
            .map(name -> watch(configMaps, name))
            .toList();
  }

  private Informer<ConfigMap> watch(Resource<ConfigMap> configMaps, String name) {
    Consumer<ConfigMap> update =
        configMap -> update(name, Objects.requireNonNullElse(configMap.getData(), Map.of()));
    try {
      configMaps.find(name).ifPresent(update);
    } catch (ApiException e) {
      // The API server is down or still starting; the informer retries.
      LOG.warn("cannot read the DNS settings yet, using the defaults: reason={}", e.getMessage());
    }
    return Informer.of(configMaps, ListOptions.fields("metadata.name=" + name))
        .handler(
            ResourceHandler.of(
                update, (_, configMap) -> update.accept(configMap), _ -> update(name, Map.of())))
        .start();
  }

  /**
   * A key with a syntax error keeps its value, so that one typo does not remove all its entries.
   */
  private void update(String name, Map<String, String> data) {
    Set<String> unreadable =
        name.equals(KubeDnsConfig.NAME)
            ? KubeDnsConfig.parse(data).unreadable()
            : CoreDnsCustomConfig.parse(data).unreadable();
    lock.lock();
    try {
      Map<String, String> previous = data(name);
      Map<String, String> next = new HashMap<>(data);
      unreadable.forEach(key -> next.compute(key, (_, _) -> previous.get(key)));
      if (!next.equals(previous)) {
        applied.put(name, next);
        listener.accept(DnsSettings.of(data(KubeDnsConfig.NAME), data(CoreDnsCustomConfig.NAME)));
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private Map<String, String> data(String name) {
    return applied.getOrDefault(name, Map.of());
  }

  @Override
  public void close() {
    informers.forEach(Informer::close);
  }
}
