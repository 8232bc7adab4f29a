package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.LabeledMetric;
import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.MetricsWriter.Family;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.scheduler.SchedulingQueue.State;
import kontiki.orchestrator.scheduler.profile.SchedulerProfile;

/** The scheduler's metrics, with kube-scheduler's names, labels and buckets. Thread-safe. */
final class SchedulerMetrics {
  /** Pods that needed this many attempts or more share a series. */
  private static final int MAX_ATTEMPTS_LABEL = 15;

  private static final double[] ATTEMPT_BUCKETS = Histogram.exponentialBuckets(0.001, 15);

  /** The outcome of a scheduling attempt. */
  enum Result {
    SCHEDULED,
    UNSCHEDULABLE,
    ERROR;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final SchedulerInformers informers;
  private final InstantSource clock;
  private final List<String> preemptingProfiles;
  private final LabeledMetric<LongAdder> attempts =
      LabeledMetric.counter(
          "scheduler_schedule_attempts_total",
          "Scheduling attempts by result.",
          "profile",
          "result");
  private final LabeledMetric<Histogram> attemptDurations =
      LabeledMetric.seconds(
          "scheduler_scheduling_attempt_duration_seconds",
          "Time to select a node and bind the pod.",
          ATTEMPT_BUCKETS,
          "profile",
          "result");
  private final LabeledMetric<Histogram> podDurations =
      LabeledMetric.seconds(
          "scheduler_pod_scheduling_sli_duration_seconds",
          "Time from queueing a pod until it is bound.",
          Histogram.exponentialBuckets(0.01, 20),
          "attempts");
  private final Histogram algorithmDurations = Histogram.seconds(ATTEMPT_BUCKETS);
  private final Histogram volumeDurations = Histogram.seconds(ATTEMPT_BUCKETS);
  private final Histogram attemptsPerPod = Histogram.numbers(Histogram.exponentialBuckets(1, 5));
  private final Histogram victims = Histogram.numbers(Histogram.exponentialBuckets(1, 7));
  private final LongAdder preemptions = new LongAdder();

  SchedulerMetrics(
      SchedulerInformers informers, List<SchedulerProfile> profiles, InstantSource clock) {
    this.preemptingProfiles =
        profiles.stream().filter(SchedulerProfile::preempts).map(SchedulerProfile::name).toList();
    this.informers = informers;
    this.clock = MonotonicClock.of(clock);
    for (SchedulerProfile profile : profiles) {
      for (Result result : Result.values()) {
        attempts.labels(profile.name(), result.label());
        attemptDurations.labels(profile.name(), result.label());
      }
    }
    podDurations.labels("1");
  }

  /** Starts to measure an attempt for a pod that was just taken from the queue. */
  Attempt begin(Pod pod) {
    return new Attempt(Scheduler.schedulerNameOf(pod), informers.queue().attempts(Store.key(pod)));
  }

  /** One scheduling attempt. It is not counted if the pod is skipped, or waits for its volumes. */
  final class Attempt {
    private final long startNanos = System.nanoTime();
    private final AtomicBoolean finished = new AtomicBoolean();
    private final String profile;
    private final Optional<SchedulingQueue.Attempts> history;

    private Attempt(String profile, Optional<SchedulingQueue.Attempts> history) {
      this.profile = profile;
      this.history = history;
    }

    /** Records the algorithm's result, which finishes the attempt unless a node was selected. */
    void decided(ScheduleResult decision) {
      algorithmDurations.record(System.nanoTime() - startNanos);
      if (decision instanceof ScheduleResult.Preempting plan && !plan.victims().isEmpty()) {
        victims.record(plan.victims().size());
      }
      if (decision instanceof ScheduleResult.Failed) {
        finish(Result.ERROR);
      } else if (!(decision instanceof ScheduleResult.Scheduled)) {
        preemptions.add(preemptingProfiles.contains(profile) ? 1 : 0);
        finish(Result.UNSCHEDULABLE);
      }
    }

    void timeVolumeBinding(Runnable binding) {
      long start = System.nanoTime();
      binding.run();
      volumeDurations.record(System.nanoTime() - start);
    }

    /** Records the result. Only the first call counts. */
    void finish(Result result) {
      if (finished.compareAndSet(false, true)) {
        attempts.labels(profile, result.label()).increment();
        attemptDurations.labels(profile, result.label()).record(System.nanoTime() - startNanos);
        if (result == Result.SCHEDULED) {
          history.ifPresent(SchedulerMetrics.this::recordBoundPod);
        }
      }
    }
  }

  private void recordBoundPod(SchedulingQueue.Attempts history) {
    int count = history.count();
    attemptsPerPod.record(count);
    podDurations
        .labels(count < MAX_ATTEMPTS_LABEL ? Integer.toString(count) : MAX_ATTEMPTS_LABEL + "+")
        .record(Math.max(0, Duration.between(history.addedAt(), clock.instant()).toNanos()));
  }

  void write(MetricsWriter out) {
    attempts.write(out);
    attemptDurations.write(out);
    podDurations.write(out);
    out.histogram(
        "scheduler_scheduling_algorithm_duration_seconds",
        "Time to select a node.",
        algorithmDurations);
    out.histogram(
        "scheduler_volume_scheduling_duration_seconds",
        "Time to reserve a pod's volumes or request their provisioning.",
        volumeDurations,
        "operation",
        "bind");
    out.histogram("scheduler_pod_scheduling_attempts", "Attempts per bound pod.", attemptsPerPod);
    out.histogram("scheduler_preemption_victims", "Victims per preemption.", victims);
    out.counter(
        "scheduler_preemption_attempts_total",
        "Attempts in which no node fit and preemption was enabled.",
        preemptions.sum());
    Family pending = out.gauge("scheduler_pending_pods", "Pending pods by queue.");
    pending.sample(informers.queue().count(State.ACTIVE), "queue", "active");
    pending.sample(informers.queue().count(State.BACKOFF), "queue", "backoff");
    pending.sample(informers.queue().count(State.UNSCHEDULABLE), "queue", "unschedulable");
    pending.sample(informers.gatedPods(), "queue", "gated");
  }
}
