package kontiki.orchestrator.scheduler;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.device.ResourceClaims;
import kontiki.orchestrator.scheduler.dra.ClaimBinder;
import kontiki.orchestrator.scheduler.dra.DeviceInformers;
import kontiki.orchestrator.scheduler.dra.PodClaims;
import kontiki.orchestrator.scheduler.dra.SearchRateLimiter;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.plugin.ClusterEvent;
import kontiki.orchestrator.scheduler.profile.SchedulerProfile;
import org.jspecify.annotations.Nullable;

/**
 * Connects dynamic resource allocation to the scheduling queue. Only the scheduling thread may use
 * it.
 */
final class DeviceScheduler {
  private static final Duration SYNC_RETRY_DELAY = Duration.ofSeconds(1);

  /** A lost write causes no event, and only another attempt cancels it. */
  private static final Duration CLAIM_RETRY_DELAY = Duration.ofSeconds(30);

  /** The first search loads classes, which a busy host must not turn into an unschedulable pod. */
  private static final Duration FIRST_SEARCH_TIME = Duration.ofSeconds(3);

  final DeviceInformers informers;
  final ClaimBinder binder;
  private final SearchRateLimiter limiter = new SearchRateLimiter();
  private final SchedulingQueue queue;
  private final InstantSource clock;
  private boolean hasSearched;

  DeviceScheduler(
      ApiClient client, SchedulerInformers cluster, Executor executor, InstantSource clock) {
    this.queue = cluster.queue();
    this.clock = clock;
    this.informers = new DeviceInformers(cluster.informers(), new Requeuer(queue));
    this.binder = new ClaimBinder(client, informers, executor, clock);
  }

  private record Requeuer(SchedulingQueue queue) implements DeviceInformers.Listener {
    @Override
    public void devicesChanged() {
      queue.onClusterEvent(ClusterEvent.DEVICES);
    }

    @Override
    public void claimChanged(String key) {
      String namespace = Store.namespaceOf(key);
      queue.requeuePods(pod ->
          namespace.equals(pod.getMetadata().getNamespace())
              && ResourceClaims.keysOf(pod).contains(key));
    }
  }

  /** Starts an attempt for a pod that needs devices, or requeues the pod and returns null. */
  @Nullable PodClaims begin(PodInfo pod, SchedulerProfile profile) {
    Instant start = now();
    Duration delay = binder.prepare() ? limiter.delay(pod.namespace(), start) : SYNC_RETRY_DELAY;
    if (delay.isPositive()) {
      queue.requeueAfter(pod.key(), delay);
      return null;
    }
    BooleanSupplier mustYield =
        () -> queue.hasWork() && (hasSearched || now().isAfter(start.plus(FIRST_SEARCH_TIME)));
    PodClaims claims =
        new PodClaims(pod, informers, profile.settings().devices(), clock, mustYield);
    if (claims.isWaiting()) {
      queue.markUnschedulable(pod.key(), new QueueingHints(Set.of(), List.of()), CLAIM_RETRY_DELAY);
      return null;
    }
    return claims;
  }

  /** Charges an attempt to the pod's namespace. */
  void finish(PodClaims claims) {
    limiter.charge(claims, now());
    hasSearched |= claims.hasSearched();
  }

  private Instant now() {
    return MonotonicClock.of(clock).instant();
  }
}
