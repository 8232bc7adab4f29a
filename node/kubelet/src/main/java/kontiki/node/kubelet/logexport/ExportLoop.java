package kontiki.node.kubelet.logexport;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import kontiki.base.time.Backoff;
import kontiki.node.kubelet.logexport.Batch.Outcome;
import kontiki.node.kubelet.logexport.ExportException.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Reads a batch from the log files, sends it until every line has an outcome, and only then
 * advances the saved positions. It holds one batch in memory, and containers never wait for it. One
 * thread uses it.
 */
final class ExportLoop implements AutoCloseable {
  static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

  /** After a crash, the lines that were delivered within this time are sent again. */
  static final Duration SAVE_INTERVAL = Duration.ofSeconds(5);

  private record Destination(ExportConfig config, ReceiverClient client, Sender sender) {}

  /** The batch has the lines of the chunks, in their order. */
  private record Delivery(Map<LogCursor, LogChunk> chunks, Batch batch) {}

  private final LogExporter.Dependencies deps;
  private final ExportStatus status;
  private final PositionFile file;
  private final LogCursors cursors;
  private final Backoff backoff = new Backoff(POLL_INTERVAL, MAX_BACKOFF, new Random());
  private final Throttle refreshes = new Throttle(POLL_INTERVAL);
  private final Throttle saves = new Throttle(SAVE_INTERVAL);
  private final Throttle retries = new Throttle(Duration.ZERO);
  private Map<String, PositionFile.Entry> saved = Map.of();

  /** From the last valid configuration, so that losses are also counted during a pause. */
  private Predicate<String> namespaces = _ -> true;

  private @Nullable Destination destination;
  private @Nullable ExportException invalid;
  private @Nullable Delivery delivery;

  ExportLoop(LogExporter.Dependencies deps, ExportStatus status) {
    this.deps = deps;
    this.status = status;
    file = new PositionFile(deps.positionFile());
    try {
      saved = file.read();
    } catch (IOException damaged) {
      diskFailure("cannot read %s (%s), so the logs on the node are sent again", damaged);
    }
    cursors = new LogCursors(deps.logs(), deps.nodeName(), status, saved);
  }

  /** Applies the Secret's data. An invalid configuration pauses export. */
  void configure(Map<String, String> secret) {
    disconnect();
    status.reconfigured();
    try {
      ExportConfig config = ExportConfig.parse(secret);
      ReceiverClient client = new ReceiverClient(config, deps.services(), deps.clock());
      Sender sender = Sender.of(config, client, deps.nodeName(), deps.clock());
      destination = new Destination(config, client, sender);
      namespaces = config.namespaces();
    } catch (ExportException failure) {
      invalid = failure;
    }
  }

  /** Sends at most one batch, and returns the delay before the next call. */
  Duration sync() throws InterruptedException {
    Instant now = deps.clock().instant();
    if (refreshes.tryAcquire(now)) {
      cursors.refresh(namespaces, now);
    }
    if (invalid != null && retries.tryAcquire(now)) {
      status.failed(invalid);
      retries.delay(now, MAX_BACKOFF);
    }
    boolean progressed =
        destination != null && retries.tryAcquire(now) && deliver(destination, now);
    if (saves.tryAcquire(now)) {
      save();
    }
    return progressed && (delivery != null || cursors.hasLinesToRead())
        ? Duration.ZERO
        : POLL_INTERVAL;
  }

  private boolean deliver(Destination to, Instant now) throws InterruptedException {
    Delivery current = delivery == null ? read(now) : delivery;
    delivery = current;
    Optional<ExportException> blocked;
    try {
      blocked = sendPending(to.sender(), current.batch());
    } catch (ExportException failure) {
      status.failed(failure);
      retries.delay(
          deps.clock().instant(), Collections.max(List.of(backoff.next(), failure.retryAfter())));
      return false;
    }
    backoff.reset();
    blocked.ifPresent(status::failed);
    if (blocked.isPresent() || !current.batch().outcomes().contains(Outcome.PENDING)) {
      commit(current, now);
      delivery = null;
    }
    if (status.isFailing() && !cursors.hasPostponedLogs(now)) {
      status.recovered();
    }
    if (!status.isFailing() && current.batch().outcomes().contains(Outcome.SENT)) {
      status.sending(to.config());
    }
    return true;
  }

  private Delivery read(Instant now) {
    Map<LogCursor, LogChunk> chunks = cursors.read(now);
    List<ExportLine> lines = new ArrayList<>();
    chunks.values().forEach(chunk -> lines.addAll(chunk.lines));
    return new Delivery(chunks, Batch.of(lines));
  }

  private static Optional<ExportException> sendPending(Sender sender, Batch batch)
      throws ExportException, InterruptedException {
    int[] indexes =
        IntStream.range(0, batch.size())
            .filter(i -> batch.outcomes().get(i) == Outcome.PENDING)
            .toArray();
    Batch pending = Batch.of(IntStream.of(indexes).mapToObj(batch.lines()::get).toList());
    try {
      return indexes.length == 0 ? Optional.empty() : sender.send(pending);
    } finally {
      for (int i = 0; i < indexes.length; i++) {
        batch.outcomes().set(indexes[i], pending.outcomes().get(i));
      }
    }
  }

  /** Advances the logs whose lines all have an outcome, and postpones the others. */
  private void commit(Delivery done, Instant now) {
    int start = 0;
    for (Map.Entry<LogCursor, LogChunk> entry : done.chunks().entrySet()) {
      LogChunk chunk = entry.getValue();
      List<Outcome> outcomes = done.batch().outcomes().subList(start, start + chunk.lines.size());
      start += outcomes.size();
      if (outcomes.contains(Outcome.PENDING)) {
        cursors.postpone(entry.getKey(), now);
      } else {
        entry.getKey().commit(chunk);
        status.delivered(chunk, outcomes);
      }
    }
  }

  /** Export continues while the disk is full: only a restart would repeat lines. */
  private void save() {
    Map<String, PositionFile.Entry> positions = cursors.positions();
    if (!positions.equals(saved)) {
      try {
        file.write(positions);
        saved = positions;
      } catch (IOException failure) {
        diskFailure("cannot write %s (%s), so a restart would send lines again", failure);
      }
    }
  }

  private void diskFailure(String format, IOException cause) {
    status.warn(new ExportException(Reason.DISK, format.formatted(file.file(), cause)));
  }

  private void disconnect() {
    if (destination != null) {
      destination.client().close();
    }
    destination = null;
    invalid = null;
    delivery = null;
    cursors.rewindAll();
    backoff.reset();
    retries.reset();
    refreshes.reset();
  }

  @Override
  public void close() {
    disconnect();
    save();
  }
}
