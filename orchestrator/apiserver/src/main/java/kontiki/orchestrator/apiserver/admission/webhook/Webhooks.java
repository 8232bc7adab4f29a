package kontiki.orchestrator.apiserver.admission.webhook;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the webhooks of all configurations of one kind, and reloads them when a configuration
 * changes. Thread-safe.
 */
final class Webhooks {
  private static final Logger LOG = LoggerFactory.getLogger(Webhooks.class);

  private final WatchCache configurations;
  private volatile Read read = new Read(-1, List.of());

  private record Read(long changes, List<Webhook> webhooks) {}

  Webhooks(WatchCache configurations) {
    this.configurations = configurations;
  }

  /** Returns all webhooks, ordered by configuration name and then by position. */
  List<Webhook> all() {
    long changes = configurations.changes();
    Read known = read;
    if (known.changes() != changes) {
      // Load after reading the counter, so that a concurrent change only causes another reload on
      // the next call.
      known = new Read(changes, read(configurations.snapshot("").objects()));
      read = known;
    }
    return known.webhooks();
  }

  private static List<Webhook> read(List<CachedObject> configurations) {
    List<Webhook> webhooks = new ArrayList<>();
    for (CachedObject configuration : configurations) {
      int index = 0;
      for (JsonObject each : configuration.tree().objects("webhooks")) {
        try {
          webhooks.add(Webhook.of(configuration.name() + "/" + index++, each));
        } catch (IllegalArgumentException e) {
          LOG.warn(
              "ignoring invalid webhook configuration={} cause={}",
              configuration.name(),
              e.getMessage());
        }
      }
    }
    return List.copyOf(webhooks);
  }
}
