package kontiki.orchestrator.apiserver.admission.policy;

import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.api.cel.TypeChecking;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.ResyncMetrics;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.StorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Type-checks each ValidatingAdmissionPolicy against the kinds it matches and writes the warnings
 * to its status, once per generation. Runs on its own thread. Safe to run in several API servers at
 * once.
 */
public final class PolicyTypeCheckController implements AutoCloseable {
  private static final long RETRY_MILLIS = 1_000;
  private static final long IDLE_MILLIS = 60_000;
  private static final Logger LOG = LoggerFactory.getLogger(PolicyTypeCheckController.class);

  private final ResourceRegistry registry;
  private final WatchCacheUpdater feed;
  private final StoredResource policies;
  private final ResyncMetrics resyncs;
  private final Thread thread = Thread.ofVirtual().name("policy-types").unstarted(this::run);

  public PolicyTypeCheckController(ResourceRegistry registry, WatchCacheUpdater feed) {
    this.registry = registry;
    this.feed = feed;
    this.policies = registry.resource("validatingadmissionpolicies.admissionregistration.k8s.io");
    this.resyncs = policies.cache().measureResyncs("validatingadmissionpolicy-status");
  }

  public void writeMetrics(MetricsWriter out) {
    resyncs.write(out);
  }

  public void start() {
    thread.start();
  }

  private void run() {
    try {
      while (!feed.await(0, IDLE_MILLIS)) {
        LOG.debug("waiting for caches to sync");
      }
      while (true) {
        resyncs.syncStarted();
        WatchCache.Snapshot state = policies.cache().snapshot("");
        boolean upToDate = true;
        for (CachedObject each : state.objects()) {
          upToDate &= syncStatus(each);
        }
        resyncs.syncFinished(!upToDate);
        WatchCache.Cursor cursor = policies.cache().cursorAfter(state.revision());
        if (cursor != null) {
          cursor.poll(upToDate ? IDLE_MILLIS : RETRY_MILLIS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Updates the policy's status if needed and returns whether it is now up to date. */
  private boolean syncStatus(CachedObject policy) {
    JsonObject tree = policy.tree();
    Long generation = tree.integerAt("metadata", "generation");
    if (generation == null || generation.equals(tree.integerAt("status", "observedGeneration"))) {
      return true;
    }
    JsonObject result = TypeChecking.of(tree.ensureObject("spec"), registry.catalog());
    try {
      registry
          .writer()
          .guaranteedUpdate(
              ResourceCall.internal(policies, "", policy.name()).ofSubresource("status"),
              old -> withTypeChecking(old, generation, result));
      return true;
    } catch (StorageException | StatusException e) {
      LOG.warn(
          "failed to update type checking status policy={} cause={}",
          policy.name(),
          e.getMessage());
      return false;
    }
  }

  /** Leaves the policy unchanged if it has a newer generation, which is checked next. */
  private static JsonObject withTypeChecking(
      JsonObject policy, Long generation, JsonObject result) {
    if (generation.equals(ObjectMetadataAccessor.of(policy).integer("generation"))) {
      JsonObject status = policy.ensureObject("status");
      status.put("observedGeneration", generation);
      status.put("typeChecking", result.deepCopy());
    }
    return policy;
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
