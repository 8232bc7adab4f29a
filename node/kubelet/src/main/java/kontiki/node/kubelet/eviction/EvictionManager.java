package kontiki.node.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.TaintBuilder;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import kontiki.base.metrics.MetricsWriter;
import kontiki.base.time.MonotonicClock;
import kontiki.node.cri.CriException;
import kontiki.node.kubelet.eviction.PressureState.ThresholdBreach;
import kontiki.node.kubelet.node.PodAdmitHandler;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodKillRequest;
import kontiki.node.kubelet.plan.PodStatusInputs;
import kontiki.node.kubelet.plan.StaticMirrorCriticalPods;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.pressure.PressureCondition;
import kontiki.node.kubelet.pressure.SignalObservation;
import kontiki.node.kubelet.settings.EvictionSettings;
import kontiki.node.kubelet.usage.VolumeUsageTracker.Overgrown;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.Tolerations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks for node pressure every {@link #PERIOD}, on one virtual thread. Under pressure it first
 * frees disk space if that can help, then evicts pods one at a time. Pods that exceed their
 * ephemeral storage limits are evicted regardless of pressure. Any thread may read the node
 * conditions.
 */
public final class EvictionManager implements PodAdmitHandler {
  static final Duration PERIOD = Duration.ofSeconds(10);

  /** The check interval while resources are being reclaimed. */
  private static final Duration SHORT_PERIOD = Duration.ofSeconds(1);

  /** How long to wait for an evicted pod to stop before evicting the next. */
  private static final Duration POD_CLEANUP_TIMEOUT = Duration.ofSeconds(30);

  /** How long an eviction for disk space waits for large volumes to be counted. */
  static final Duration COUNT_TIMEOUT = Duration.ofSeconds(30);

  /** A hard eviction threshold allows no graceful termination. */
  private static final long HARD_GRACE_SECONDS = 1;

  private static final Taint MEMORY_PRESSURE_TAINT =
      new TaintBuilder()
          .withKey("node.kubernetes.io/memory-pressure")
          .withEffect("NoSchedule")
          .build();

  private static final String VOLUME_DISK_SIGNAL = "volumefs.available";
  private static final String REASON = "Evicted";
  private static final Logger LOG = LoggerFactory.getLogger(EvictionManager.class);

  private final EvictionSettings settings;
  private final StatsSource stats;
  private final OvergrownVolumes volumes;
  private final VolumeEvictions volumeEvictions = new VolumeEvictions();
  private final ResourceReclaimer reclaimer;
  private final InstantSource clock;

  /** UIDs of pods that were evicted for node pressure and have not terminated yet. */
  private final Set<String> evicted = new LinkedHashSet<>();

  /** UIDs of pods that were evicted for exceeding a storage limit and have not terminated yet. */
  private final Set<String> evictedOverLimit = new LinkedHashSet<>();

  /**
   * UIDs of pods that were evicted for filling the volumes' own disk and have not unmounted yet.
   */
  private final Set<String> evictedForVolume = new HashSet<>();

  private final Map<String, Long> evictionsBySignal = new ConcurrentHashMap<>();

  /** The deletions of volumes whose results have not been read yet. */
  private final Map<EvictionSignal, CompletableFuture<Boolean>> deletions =
      new EnumMap<>(EvictionSignal.class);

  private Instant lastEvictionAt = Instant.MIN;
  private @Nullable Instant countingSince;
  private volatile PressureState plan = PressureState.NONE;

  /** Provides node and pod stats. Each call reads fresh values. */
  public interface StatsSource {
    /** Returns the current observation of each signal, omitting signals that cannot be measured. */
    Map<EvictionSignal, SignalObservation> observations();

    /** Returns what is on the disk that a disk signal measures. */
    Set<DiskContent> contentOf(EvictionSignal signal);

    /** Returns the usage of the matching non-terminal pods, counting only this disk content. */
    List<PodUsage> pods(Predicate<Pod> filter, Set<DiskContent> counted);

    /** Whether large volumes are still being counted, so that pods may use more than reported. */
    boolean isCounting();
  }

  /** The actions that reclaim resources under pressure. */
  public interface ResourceReclaimer {
    /** Frees the oldest deleted volume on the signal's file system. False if none is left. */
    boolean freeDeletedVolume(EvictionSignal signal);

    /** Evicts a part of the log archive, and returns false if there is nothing to evict. */
    boolean shrinkLogArchive();

    /** Removes containers of finished pods and archives their logs. False if none is left. */
    boolean freeFinishedPods();

    /** Returns whether to wait for the space of removed images before anything else is freed. */
    boolean removeUnusedImages();

    void evict(Pod pod, PodKillRequest termination);
  }

  public EvictionManager(
      EvictionSettings settings,
      StatsSource stats,
      OvergrownVolumes volumes,
      ResourceReclaimer reclaimer,
      InstantSource clock) {
    this.settings = settings;
    this.stats = stats;
    this.volumes = volumes;
    this.reclaimer = reclaimer;
    this.clock = MonotonicClock.of(clock);
    Arrays.stream(EvictionSignal.values())
        .forEach(signal -> evictionsBySignal.put(signal.apiName(), 0L));
    EphemeralStorageLimits.SIGNALS.forEach(signal -> evictionsBySignal.put(signal, 0L));
  }

  public void writeMetrics(MetricsWriter out) {
    evictionsBySignal.forEach((signal, count) ->
        out.untyped("kubelet_evictions", "Evicted pods.", count, "eviction_signal", signal));
  }

  /** Returns the node's current pressure conditions. */
  public Set<PressureCondition> pressures() {
    return plan.pressures();
  }

  @Override
  public Optional<PodStatusInputs.StatusReason> admissionFailure(Pod pod) {
    Set<PressureCondition> now = pressures();
    if (now.isEmpty() || StaticMirrorCriticalPods.isCritical(pod)) {
      return Optional.empty();
    }
    boolean onlyMemory = now.equals(EnumSet.of(PressureCondition.MEMORY));
    if (onlyMemory
        && (PodCgroupResourceCalculator.qos(pod.getSpec())
                != PodCgroupResourceCalculator.Qos.BEST_EFFORT
            || Tolerations.tolerated(MEMORY_PRESSURE_TAINT, pod.getSpec().getTolerations()))) {
      return Optional.empty();
    }
    String names = now.stream().map(PressureCondition::condition).collect(Collectors.joining(" "));
    return Optional.of(
        new PodStatusInputs.StatusReason(REASON, "The node had condition: [" + names + "]. "));
  }

  /** Runs one check and returns the delay until the next. */
  public Duration synchronize() {
    updateConditions();
    try {
      if (plan.worst().isEmpty()) {
        volumeEvictions.reset();
      }
      if (evictPodsOverLimit() || evictPodsThatFillTheVolumeDisk()) {
        return SHORT_PERIOD;
      }
      if (plan.worst().filter(this::reclaim).isPresent()) {
        return SHORT_PERIOD;
      }
      countingSince = null;
      deletions.values().removeIf(CompletableFuture::isDone);
      Instant now = clock.instant();
      return plan.nextDeadline(now).isBefore(now.plus(PERIOD)) ? SHORT_PERIOD : PERIOD;
    } catch (CriException | UncheckedIOException | CompletionException failure) {
      LOG.warn("event=reclaim-failed error={}", failure.toString());
      return PERIOD;
    }
  }

  /** Updates the pressure conditions without reclaiming anything. */
  public void updateConditions() {
    Set<PressureCondition> before = pressures();
    try {
      plan = plan.next(settings, stats.observations(), clock.instant());
    } catch (CriException | UncheckedIOException unknown) {
      LOG.warn("event=pressure-check-failed error={}", unknown.toString());
    }
    if (!before.equals(pressures())) {
      LOG.warn("event=pressure-changed before={} now={}", before, pressures());
    }
  }

  /** Reclaims resources for a crossed threshold, and returns whether to check again soon. */
  private boolean reclaim(ThresholdBreach breach) {
    // A count that finishes during the next call may be missing from its result.
    boolean wasCounting = stats.isCounting() || volumes.isCounting();
    List<Overgrown> overgrown = volumes.on(breach.signal());
    boolean isDisk = breach.signal().pressure() == PressureCondition.DISK;
    Set<DiskContent> content = isDisk ? stats.contentOf(breach.signal()) : Set.of();
    List<PodUsage> pods = stats.pods(_ -> true, content);
    evicted.retainAll(pods.stream().map(EvictionManager::uid).toList());
    if (!evicted.isEmpty() && clock.instant().isBefore(lastEvictionAt.plus(POD_CLEANUP_TIMEOUT))) {
      return true;
    }
    boolean hasWriter =
        pods.stream()
            .anyMatch(pod ->
                VolumeEvictions.volumeOf(pod, overgrown).isPresent()
                    && !evicted.contains(uid(pod)));
    if (isDisk
        && (freeDiskSpace(breach, content)
            || shouldWaitForVolumeCounts(
                !hasWriter && (wasCounting || stats.isCounting() || volumes.isCounting())))) {
      return true;
    }
    List<PodUsage> ranked =
        EvictionRanking.rank(breach.signal(), pods).stream()
            .filter(usage -> !evicted.contains(uid(usage)))
            .toList();
    Optional<PodUsage> victim = volumeEvictions.choose(breach, ranked, overgrown);
    if (victim.isEmpty()) {
      // Memory can run out within seconds.
      return breach.signal().pressure() == PressureCondition.MEMORY;
    }
    String message =
        EvictionRanking.message(breach, victim.get())
            + VolumeEvictions.volumeOf(victim.get(), overgrown)
                .map(volume -> "Its " + volume.describe() + ". ")
                .orElse("");
    long grace = breach.threshold().isHard() ? HARD_GRACE_SECONDS : settings.softGraceSeconds();
    evict(
        breach.signal().apiName(),
        victim.get().pod(),
        new PodStatusInputs.StatusReason(REASON, message),
        grace);
    evicted.add(uid(victim.get()));
    lastEvictionAt = clock.instant();
    return true;
  }

  /**
   * Frees what can be fetched again before what cannot, and the data of deleted PVCs last.
   *
   * @return whether that was enough, or there is more to free in the next check
   */
  private boolean freeDiskSpace(ThresholdBreach breach, Set<DiskContent> content) {
    // Their containers keep their images in use.
    if (reclaimer.freeFinishedPods()) {
      return true;
    }
    if (content.contains(DiskContent.IMAGES) && reclaimer.removeUnusedImages()) {
      return true;
    }
    while (!breach.isResolved(stats.observations())) {
      if (!content.contains(DiskContent.LOGS_AND_VOLUMES) || !reclaimer.shrinkLogArchive()) {
        return freeDeletedVolumes(breach);
      }
    }
    return true;
  }

  /** Returns whether deleted volumes have freed enough, or one is still being removed. */
  private boolean freeDeletedVolumes(ThresholdBreach breach) {
    do {
      CompletableFuture<Boolean> deletion =
          deletions.computeIfAbsent(breach.signal(), this::startDeletion);
      if (!deletion.isDone()) {
        return true;
      }
      deletions.remove(breach.signal(), deletion);
      if (!deletion.join()) {
        return false;
      }
    } while (!breach.isResolved(stats.observations()));
    return true;
  }

  /** Waits only briefly: a large volume can take minutes, and memory may run out meanwhile. */
  private CompletableFuture<Boolean> startDeletion(EvictionSignal signal) {
    Instant deadline = clock.instant().plus(SHORT_PERIOD);
    CompletableFuture<Boolean> deletion =
        CompletableFuture.supplyAsync(
            () -> reclaimer.freeDeletedVolume(signal), Thread::startVirtualThread);
    while (!deletion.isDone() && clock.instant().isBefore(deadline)) {
      deletion
          .copy()
          .completeOnTimeout(false, SHORT_PERIOD.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
    return deletion;
  }

  /** With an incomplete count, a pod that uses less could be evicted first. */
  private boolean shouldWaitForVolumeCounts(boolean counting) {
    Instant now = clock.instant();
    countingSince = counting ? Objects.requireNonNullElse(countingSince, now) : null;
    return countingSince != null && now.isBefore(countingSince.plus(COUNT_TIMEOUT));
  }

  /** Evicts pods over their ephemeral storage limits, and returns whether there were any. */
  private boolean evictPodsOverLimit() {
    List<PodUsage> limited =
        stats.pods(
            pod ->
                EphemeralStorageLimits.hasLimits(pod) && !StaticMirrorCriticalPods.isCritical(pod),
            EnumSet.allOf(DiskContent.class));
    evictedOverLimit.retainAll(limited.stream().map(EvictionManager::uid).toList());
    boolean any = false;
    for (PodUsage usage : limited) {
      Optional<EphemeralStorageLimits.Violation> breach = EphemeralStorageLimits.violation(usage);
      if (breach.isPresent() && evictedOverLimit.add(uid(usage))) {
        any = true;
        evict(
            breach.get().signal(),
            usage.pod(),
            new PodStatusInputs.StatusReason(REASON, breach.get().message(), true),
            HARD_GRACE_SECONDS);
      }
    }
    return any;
  }

  /**
   * Evicts the pods of overgrown volumes from a disk that only volumes use, if it is nearly full.
   */
  private boolean evictPodsThatFillTheVolumeDisk() {
    List<Overgrown> overgrown = volumes.fillingTheirOwnDisk();
    Set<String> uids = new HashSet<>();
    overgrown.forEach(volume -> uids.addAll(volume.podUids()));
    evictedForVolume.retainAll(uids);
    if (uids.isEmpty()) {
      return false;
    }
    boolean any = false;
    // A pod that waits for the volume stays, or its controller would replace it again and again.
    Predicate<Pod> isWriter =
        pod ->
            uids.contains(pod.getMetadata().getUid()) && !StaticMirrorCriticalPods.isCritical(pod);
    for (PodUsage usage : stats.pods(isWriter, Set.of())) {
      if (!usage.containers().isEmpty() && evictedForVolume.add(uid(usage))) {
        any = true;
        String message =
            "The disk of the node's volumes is nearly full, and the pod's %s. "
                .formatted(VolumeEvictions.volumeOf(usage, overgrown).orElseThrow().describe());
        evict(
            VOLUME_DISK_SIGNAL,
            usage.pod(),
            new PodStatusInputs.StatusReason(REASON, message),
            HARD_GRACE_SECONDS);
      }
    }
    return any;
  }

  private void evict(
      String signal, Pod pod, PodStatusInputs.StatusReason reason, long graceSeconds) {
    evictionsBySignal.merge(signal, 1L, Long::sum);
    LOG.warn("pod={} event=evicted reason={}", Store.key(pod), reason.message());
    reclaimer.evict(pod, new PodKillRequest(reason, graceSeconds));
  }

  private static String uid(PodUsage usage) {
    return usage.pod().getMetadata().getUid();
  }
}
