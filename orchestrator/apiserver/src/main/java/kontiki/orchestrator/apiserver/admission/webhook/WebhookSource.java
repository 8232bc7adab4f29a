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
final class WebhookSource {
  private static final Logger LOG = LoggerFactory.getLogger(WebhookSource.class);

  private final WatchCache configurations;
  private volatile Snapshot snapshot = new Snapshot(-1, List.of());

  private record Snapshot(long changes, List<AdmissionWebhook> webhooks) {}

  WebhookSource(WatchCache configurations) {
    this.configurations = configurations;
  }

  /** Returns all webhooks, ordered by configuration name and then by position. */
  List<AdmissionWebhook> all() {
    long changes = configurations.changes();
    Snapshot current = snapshot;
    if (current.changes() != changes) {
      // Load after reading the counter, so that a concurrent change only causes another reload on
      // the next call.
      current = new Snapshot(changes, load(configurations.all()));
      snapshot = current;
    }
    return current.webhooks();
  }

  private static List<AdmissionWebhook> load(List<CachedObject> configurations) {
    List<AdmissionWebhook> webhooks = new ArrayList<>();
    for (CachedObject configuration : configurations) {
      int index = 0;
      for (JsonObject each : configuration.tree().objects("webhooks")) {
        try {
          webhooks.add(AdmissionWebhook.of(configuration.name() + "/" + index++, each));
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
