package kontiki.node.setup.supervisor;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.supervisor.HealthProbe.Outcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the health probes of one component and records their results. Confined to the
 * supervisor's thread, except for the prober, which runs one probe at a time.
 */
final class ComponentMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(ComponentMonitor.class);

  private static final Duration STARTING_PROBE_INTERVAL = Duration.ofMillis(250);
  private static final Duration HEALTHY_PROBE_INTERVAL = Duration.ofSeconds(20);
  private static final Duration UNHEALTHY_PROBE_INTERVAL = Duration.ofSeconds(2);

  final SupervisedComponent component;
  final ComponentStateMachine tracker;
  final HealthProber prober = new HealthProber();
  private Instant nextProbe = Instant.EPOCH;
  private boolean probeInFlight;

  ComponentMonitor(SupervisedComponent component, Instant now) {
    this.component = component;
    this.tracker = new ComponentStateMachine(now);
  }

  void onStarted(ProcessIdentity process, Instant now) {
    nextProbe = now;
    tracker.onStarted(process, now);
  }

  /** Returns whether a probe should start now. None starts until the last result is recorded. */
  boolean isProbeDue(Instant now) {
    return !probeInFlight && tracker.process().isPresent() && !now.isBefore(nextProbe);
  }

  /** Returns how long a running component needs no attention, unless a probe finishes. */
  Duration untilNextProbe(Instant now) {
    return probeInFlight
            || component.probe() instanceof HealthProbe.ProcessAlive
            || nextProbe.isAfter(now.plus(HEALTHY_PROBE_INTERVAL))
        ? HEALTHY_PROBE_INTERVAL
        : Duration.between(now, nextProbe);
  }

  void onProbeStarted() {
    probeInFlight = true;
  }

  /**
   * Records the result of probing a process.
   *
   * @return how long the process has been unresponsive, if that is long enough to kill it
   */
  Optional<Duration> onProbeResult(ProcessIdentity process, Outcome outcome, Instant now) {
    probeInFlight = false;
    if (tracker.process().filter(process::equals).isEmpty()) {
      return Optional.empty();
    }
    ComponentPhase before = tracker.phase();
    switch (outcome) {
      case Outcome.Healthy healthy -> tracker.onHealthy(now);
      case Outcome.Unready unready -> tracker.onUnready(unready.reason(), now);
      case Outcome.Unresponsive unresponsive -> tracker.onUnresponsive(unresponsive.reason(), now);
    }
    if (before != tracker.phase()) {
      LOG.info("component={} phase={}", component.name(), tracker.phase().label());
    }

    nextProbe =
        tracker.phase() == ComponentPhase.STARTING
            ? now.plus(STARTING_PROBE_INTERVAL)
            : outcome instanceof Outcome.Healthy
                ? nextHealthyProbe(now)
                : now.plus(UNHEALTHY_PROBE_INTERVAL);
    return tracker.hungFor(now);
  }

  /** All healthy components are probed together, so that each process wakes up only once. */
  private static Instant nextHealthyProbe(Instant now) {
    long interval = HEALTHY_PROBE_INTERVAL.toMillis();
    return Instant.ofEpochMilli((now.toEpochMilli() / interval + 1) * interval);
  }
}
