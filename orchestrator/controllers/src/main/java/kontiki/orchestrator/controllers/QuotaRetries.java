package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaStatus;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import org.jspecify.annotations.Nullable;

/**
 * Retries a key that was refused as soon as a quota in its namespace has more room. Thread-safe.
 */
final class QuotaRetries implements WorkLoop.Reconcile<String> {
  private static final Duration SECOND_ATTEMPT = Duration.ofSeconds(1);

  private final WorkQueue<String> queue;
  private final WorkLoop.Reconcile<String> delegate;
  private final NavigableSet<String> refused = new ConcurrentSkipListSet<>();

  QuotaRetries(
      Informer<ResourceQuota> quotas,
      WorkQueue<String> queue,
      WorkLoop.Reconcile<String> delegate) {
    this.queue = queue;
    this.delegate = delegate;
    quotas.handler(
        ResourceHandler.of(
            _ -> {},
            (old, quota) -> {
              if (mayHaveMoreRoom(old.getStatus(), quota.getStatus())) {
                retry(quota);
              }
            },
            this::retry));
  }

  @Override
  public @Nullable Duration reconcile(String key) throws InterruptedException {
    refused.remove(key);
    try {
      return delegate.reconcile(key);
    } catch (ApiException e) {
      if (e.isForbidden()) {
        refused.add(key);
      }
      throw e;
    }
  }

  /** Tries twice, since the API server may see the quota later than this process. */
  private void retry(ResourceQuota quota) {
    String prefix = quota.getMetadata().getNamespace() + "/";
    for (String key : refused.subSet(prefix, prefix + Character.MAX_VALUE)) {
      queue.add(key);
      queue.addAfter(key, SECOND_ATTEMPT);
    }
  }

  private static boolean mayHaveMoreRoom(
      @Nullable ResourceQuotaStatus old, @Nullable ResourceQuotaStatus now) {
    return old == null
        || now == null
        || !old.getHard().equals(now.getHard())
        || !used(old).growthSince(used(now)).isEmpty();
  }

  private static Amounts used(ResourceQuotaStatus status) {
    JsonObject amounts = new JsonObject();
    status.getUsed().forEach((name, amount) -> amounts.put(name, amount.toString()));
    return Amounts.of(amounts);
  }
}
