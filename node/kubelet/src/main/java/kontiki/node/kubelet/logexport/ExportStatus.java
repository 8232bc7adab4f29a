package kontiki.node.kubelet.logexport;

import io.fabric8.kubernetes.api.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import kontiki.base.metrics.MetricsWriter;
import kontiki.node.kubelet.logexport.Batch.Outcome;
import kontiki.node.kubelet.logexport.ExportException.Reason;
import kontiki.orchestrator.client.Events;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports on export in metrics, in Events on the Node and in the kubelet's log. The export thread
 * updates it, and any thread may call {@link #write}.
 */
final class ExportStatus {
  private static final Logger LOG = LoggerFactory.getLogger(ExportStatus.class);

  /** How often a warning with the same cause is repeated. */
  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(10);

  private static final String PREFIX = "kontiki_log_export_";

  private final Events events;
  private final Supplier<Optional<Node>> node;
  private final InstantSource clock;
  private final LongAdder sent = new LongAdder();
  private final LongAdder rejected = new LongAdder();
  private final LongAdder tooLarge = new LongAdder();
  private final LongAdder malformed = new LongAdder();
  private final LongAdder truncated = new LongAdder();
  private final LongAdder removedFiles = new LongAdder();
  private final Map<Reason, LongAdder> failures = new EnumMap<>(Reason.class);
  private final Map<Reason, Throttle> failureWarnings = new EnumMap<>(Reason.class);
  private final Throttle lineWarnings = new Throttle(WARNING_INTERVAL);
  private final Throttle fileWarnings = new Throttle(WARNING_INTERVAL);
  private boolean reportedSending;
  private volatile boolean failing;
  private volatile int backlogLogs;
  private volatile Optional<Instant> behindSince = Optional.empty();

  ExportStatus(Events events, Supplier<Optional<Node>> node, InstantSource clock) {
    this.events = events;
    this.node = node;
    this.clock = clock;
    for (Reason reason : Reason.values()) {
      failures.put(reason, new LongAdder());
    }
  }

  void reconfigured() {
    failureWarnings.clear();
    reportedSending = false;
    failing = false;
  }

  void sending(ExportConfig receiver) {
    if (!reportedSending) {
      reportedSending = true;
      LOG.info("event=log-export-sending receiver={}", receiver);
      node.get()
          .ifPresent(
              self -> events.normal(self, "LogExportSending", "Sending logs to " + receiver));
    }
  }

  /** Reports a failure that delays lines until {@link #recovered}. */
  void failed(ExportException failure) {
    failing = true;
    warn(failure);
  }

  void warn(ExportException failure) {
    failures.computeIfAbsent(failure.reason(), _ -> new LongAdder()).increment();
    Throttle throttle =
        failureWarnings.computeIfAbsent(failure.reason(), _ -> new Throttle(WARNING_INTERVAL));
    String subject =
        failure.reason() == Reason.CONFIGURATION
            ? "Log export is paused, because the Secret " + ExportSecretWatcher.KEY + " is invalid"
            : "Log export failed and will retry";
    if (warning(throttle, "LogExportFailed", subject + ": " + failure.getMessage())) {
      reportedSending &= failure.reason() == Reason.DISK;
    }
  }

  boolean isFailing() {
    return failing;
  }

  void recovered() {
    failing = false;
  }

  void delivered(LogChunk chunk, List<Outcome> outcomes) {
    int accepted = Collections.frequency(outcomes, Outcome.SENT);
    sent.add(accepted);
    rejected.add(Collections.frequency(outcomes, Outcome.REJECTED));
    tooLarge.add(Collections.frequency(outcomes, Outcome.TOO_LARGE));
    malformed.add(chunk.malformedLines);
    truncated.add(chunk.truncatedLines);
    droppedFiles(chunk.removedFiles);
    if (accepted < outcomes.size()) {
      warning(
          lineWarnings,
          "LogExportDropped",
          "The receiver rejected log lines for their content or size: check its log and its"
              + " limits");
    }
  }

  void droppedFiles(long count) {
    removedFiles.add(count);
    if (count > 0) {
      warning(
          fileWarnings,
          "LogExportDropped",
          "Log files were removed before they were sent: check the receiver, or keep more logs on"
              + " the node");
    }
  }

  void backlog(int logs, Optional<Instant> oldest) {
    backlogLogs = logs;
    behindSince = oldest;
  }

  /** Returns whether the warning was due. It waits for the Node, which the Event refers to. */
  private boolean warning(Throttle throttle, String reason, String message) {
    Optional<Node> self = node.get();
    if (self.isEmpty() || !throttle.tryAcquire(clock.instant())) {
      return false;
    }
    LOG.warn("event=log-export-warning reason={} message=\"{}\"", reason, message);
    events.warning(self.get(), reason, message);
    return true;
  }

  void write(MetricsWriter out) {
    out.counter(PREFIX + "sent_lines_total", "Log lines that the receiver accepted.", sent.sum());
    MetricsWriter.Family dropped =
        out.counter(PREFIX + "dropped_lines_total", "Log lines that will never be delivered.");
    dropped.sample(rejected.sum(), "reason", "rejected");
    dropped.sample(tooLarge.sum(), "reason", "too_large");
    dropped.sample(malformed.sum(), "reason", "malformed");
    out.counter(
        PREFIX + "dropped_files_total",
        "Log files that were removed before all their lines were sent.",
        removedFiles.sum());
    out.counter(
        PREFIX + "truncated_lines_total",
        "Log lines that were sent without their end.",
        truncated.sum());
    MetricsWriter.Family failed =
        out.counter(PREFIX + "failures_total", "Failed attempts, which are retried.");
    failures.forEach((reason, count) ->
        failed.sample(count.sum(), "reason", reason.name().toLowerCase(Locale.ROOT)));
    out.gauge(PREFIX + "failing", "1 while a failure delays log lines.", failing ? 1 : 0);
    out.gauge(PREFIX + "backlog_logs", "Container logs that have unsent lines.", backlogLogs);
    Instant now = clock.instant();
    out.gauge(
        PREFIX + "backlog_seconds",
        "How far export is behind in the slowest container log.",
        Math.max(0, Duration.between(behindSince.orElse(now), now).toSeconds()));
  }
}
