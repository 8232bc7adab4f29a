package kontiki.node.kubelet.pressure;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Toleration;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import kontiki.node.cri.CriException;
import kontiki.node.kubelet.Rounds;
import kontiki.node.kubelet.plan.PodOrigin;
import kontiki.node.kubelet.plan.StatusFacts;
import kontiki.node.kubelet.pod.EarlyEnd;
import kontiki.node.kubelet.pod.NodeGate;
import kontiki.node.kubelet.pressure.PressurePlan.Breach;
import kontiki.node.kubelet.runtime.PodResources;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks for node pressure every {@link #PERIOD}, on one virtual thread. Under pressure it first
 * removes unused containers and images if that can help, then evicts pods one at a time. Pods that
 * exceed their ephemeral storage limits are evicted regardless of pressure. Any thread may read the
 * node conditions.
 */
public final class Evictor implements NodeGate, AutoCloseable {
  static final Duration PERIOD = Duration.ofSeconds(10);

  /** The check interval while resources are being reclaimed. */
  private static final Duration SHORT_PERIOD = Duration.ofSeconds(1);

  /** How long to wait for an evicted pod to stop before evicting the next. */
  private static final Duration LEAVING_PATIENCE = Duration.ofSeconds(30);

  /** How long an eviction for disk space waits for large volumes to be counted. */
  static final Duration COUNT_TIMEOUT = Duration.ofSeconds(30);

  /** A hard eviction threshold allows no graceful termination. */
  private static final long HARD_GRACE_SECONDS = 1;

  private static final String REASON = "Evicted";
  private static final Logger LOG = LoggerFactory.getLogger(Evictor.class);

  private final PressureSettings settings;
  private final Figures figures;
  private final Relief relief;
  private final InstantSource clock;
  private final Rounds rounds = new Rounds("evictor", this::round);

  /** UIDs of pods that were evicted for node pressure and have not terminated yet. */
  private final Set<String> ended = new LinkedHashSet<>();

  /** UIDs of pods that were evicted for exceeding a storage limit and have not terminated yet. */
  private final Set<String> beyondLimits = new LinkedHashSet<>();

  private Instant endedAt = Instant.MIN;
  private @Nullable Instant countingSince;
  private volatile PressurePlan plan = PressurePlan.NONE;

  /** Provides node and pod stats. Each call reads fresh values. */
  public interface Figures {
    /** Returns the current observation of each signal, omitting signals that cannot be measured. */
    Map<Signal, Supply> supplies();

    /** Returns the usage of the non-terminal pods that match the filter. */
    List<PodUse> pods(Predicate<Pod> which);

    /** Whether large volumes are still being counted, so that pods may use more than reported. */
    boolean isCounting();
  }

  /** The actions that reclaim resources under pressure. */
  public interface Relief {
    /** Removes the containers of terminated pods, and unused images. */
    void removeUnused();

    void end(Pod pod, EarlyEnd end);
  }

  public Evictor(PressureSettings settings, Figures figures, Relief relief, InstantSource clock) {
    this.settings = settings;
    this.figures = figures;
    this.relief = relief;
    this.clock = clock;
  }

  /** Starts monitoring. The node conditions are initialized when this returns. */
  public void start() {
    look();
    rounds.start();
  }

  @Override
  public void close() {
    rounds.close();
  }

  /** Returns the node's current pressure conditions. */
  public Set<Pressure> pressures() {
    return plan.pressures();
  }

  @Override
  public Optional<StatusFacts.Waiting> refusal(Pod pod) {
    Set<Pressure> now = pressures();
    if (now.isEmpty() || PodOrigin.isCritical(pod)) {
      return Optional.empty();
    }
    boolean onlyMemory = now.equals(EnumSet.of(Pressure.MEMORY));
    if (onlyMemory
        && (PodResources.qos(pod.getSpec()) != PodResources.Qos.BEST_EFFORT || bearsIt(pod))) {
      return Optional.empty();
    }
    String names = now.stream().map(Pressure::condition).collect(Collectors.joining(" "));
    return Optional.of(
        new StatusFacts.Waiting(REASON, "The node had condition: [" + names + "]. "));
  }

  private static boolean bearsIt(Pod pod) {
    return Objects.requireNonNullElse(pod.getSpec().getTolerations(), List.<Toleration>of())
        .stream()
        .anyMatch(one ->
            (one.getEffect() == null
                    || one.getEffect().isEmpty()
                    || one.getEffect().equals("NoSchedule"))
                && ("node.kubernetes.io/memory-pressure".equals(one.getKey())
                    || "Exists".equals(one.getOperator())
                        && (one.getKey() == null || one.getKey().isEmpty())));
  }

  /** Runs one check and returns the delay until the next. */
  Duration round() {
    look();
    try {
      if (endedBeyondLimits()) {
        return SHORT_PERIOD;
      }
      if (plan.worst().filter(this::isRelieved).isPresent()) {
        return SHORT_PERIOD;
      }
      countingSince = null;
      Instant now = clock.instant();
      return plan.due(now).isBefore(now.plus(PERIOD)) ? SHORT_PERIOD : PERIOD;
    } catch (CriException | UncheckedIOException failure) {
      LOG.warn("event=reclaim-failed error={}", failure.toString());
      return PERIOD;
    }
  }

  private void look() {
    Set<Pressure> before = pressures();
    try {
      plan = plan.next(settings, figures.supplies(), clock.instant());
    } catch (CriException | UncheckedIOException unknown) {
      LOG.warn("event=pressure-check-failed error={}", unknown.toString());
    }
    if (!before.equals(pressures())) {
      LOG.warn("event=pressure-changed before={} now={}", before, pressures());
    }
  }

  /** Reclaims resources for a crossed threshold, and returns whether to check again soon. */
  private boolean isRelieved(Breach breach) {
    // A count that finishes during the next call may be missing from its result.
    boolean wasCounting = figures.isCounting();
    List<PodUse> pods = figures.pods(_ -> true);
    ended.retainAll(pods.stream().map(Evictor::uid).toList());
    if (!ended.isEmpty() && clock.instant().isBefore(endedAt.plus(LEAVING_PATIENCE))) {
      return true;
    }
    if (breach.signal().pressure() == Pressure.DISK) {
      relief.removeUnused();
      if (breach.isOver(figures.supplies())
          || waitsForCounts(wasCounting || figures.isCounting())) {
        return true;
      }
    }
    Optional<PodUse> victim =
        Victims.of(breach.signal(), pods).stream()
            .filter(use -> !ended.contains(uid(use)))
            .findFirst();
    if (victim.isEmpty()) {
      // Memory can run out within seconds.
      return breach.signal() == Signal.MEMORY;
    }
    String message = Victims.message(breach, victim.get());
    long grace = breach.threshold().isHard() ? HARD_GRACE_SECONDS : settings.softGraceSeconds();
    end(victim.get().pod(), new StatusFacts.Waiting(REASON, message), grace);
    ended.add(uid(victim.get()));
    endedAt = clock.instant();
    return true;
  }

  /** With an incomplete count, a pod that uses less could be evicted first. */
  private boolean waitsForCounts(boolean counting) {
    Instant now = clock.instant();
    countingSince = counting ? Objects.requireNonNullElse(countingSince, now) : null;
    return countingSince != null && now.isBefore(countingSince.plus(COUNT_TIMEOUT));
  }

  /**
   * Evicts the pods that exceed their ephemeral storage limits, and returns whether there were any.
   */
  private boolean endedBeyondLimits() {
    List<PodUse> limited = figures.pods(pod -> DiskLimits.has(pod) && !PodOrigin.isCritical(pod));
    beyondLimits.retainAll(limited.stream().map(Evictor::uid).toList());
    boolean any = false;
    for (PodUse use : limited) {
      Optional<String> breach = DiskLimits.breach(use);
      if (breach.isPresent() && beyondLimits.add(uid(use))) {
        any = true;
        end(use.pod(), new StatusFacts.Waiting(REASON, breach.get(), true), HARD_GRACE_SECONDS);
      }
    }
    return any;
  }

  private void end(Pod pod, StatusFacts.Waiting why, long graceSeconds) {
    LOG.warn(
        "pod={}/{} event=evicted reason={}",
        pod.getMetadata().getNamespace(),
        pod.getMetadata().getName(),
        why.message());
    relief.end(pod, new EarlyEnd(why, graceSeconds));
  }

  private static String uid(PodUse use) {
    return use.pod().getMetadata().getUid();
  }
}
