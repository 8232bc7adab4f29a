package kontiki.node.host.supervise;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.supervise.Probe.Finding;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the health probes of one component and records their results. Confined to the
 * supervisor's thread, except for the prober, which runs one probe at a time.
 */
final class Watched {
  private static final Logger LOG = LoggerFactory.getLogger(Watched.class);

  private static final Duration WHILE_STARTING = Duration.ofMillis(150);
  private static final Duration WHILE_WELL = Duration.ofSeconds(5);
  private static final Duration WHILE_NOT = Duration.ofSeconds(2);

  final Component component;
  final Tracker tracker;
  final Prober prober = new Prober();
  private Instant nextQuestion = Instant.EPOCH;
  private boolean isAsked;

  Watched(Component component, Instant now) {
    this.component = component;
    this.tracker = new Tracker(now);
  }

  void runs(ProcessIdentity process, Instant now) {
    nextQuestion = now;
    tracker.runs(process, now);
  }

  /**
   * Returns whether a probe should start now. None starts until the previous result has been
   * recorded.
   */
  boolean isToBeAsked(Instant now) {
    return !isAsked && tracker.process().isPresent() && !now.isBefore(nextQuestion);
  }

  void asked() {
    isAsked = true;
  }

  /**
   * Records the result of probing a process.
   *
   * @return how long the process has been unresponsive, if that is long enough to kill it
   */
  Optional<Duration> take(ProcessIdentity process, Finding finding, Instant now) {
    isAsked = false;
    if (tracker.process().filter(process::equals).isEmpty()) {
      return Optional.empty();
    }
    Phase before = tracker.phase();
    switch (finding) {
      case Finding.Well well -> tracker.isHealthy(now);
      case Finding.Unready unready -> tracker.isNotHealthy(unready.reason(), now);
      case Finding.Silent silent -> tracker.isSilent(silent.reason(), now);
    }
    if (before != tracker.phase()) {
      LOG.info("component={} phase={}", component.name(), tracker.phase().word());
    }
    Duration pause = finding instanceof Finding.Well ? WHILE_WELL : WHILE_NOT;
    nextQuestion = now.plus(tracker.phase() == Phase.STARTING ? WHILE_STARTING : pause);
    return tracker.hangs(now);
  }
}
