package kontiki.node.kubelet.logexport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import kontiki.node.kubelet.files.FastGzipOutputStream;

/** Sends batches in one protocol. One thread uses it. */
abstract sealed class Sender permits BulkSender, OtlpSender {
  /** Bounds the requests for one batch. The lines that are left stay pending. */
  static final int MAX_REQUESTS = 64;

  static final int PAYLOAD_TOO_LARGE = 413;
  private static final int GZIP_BUFFER_BYTES = 16 * 1024;

  /** The result of one request. */
  sealed interface Result {
    /** Every line has its outcome. */
    record Done() implements Result {}

    /** The request was refused for its size or for some line, so each half is sent alone. */
    record Split(Batch.Outcome ofSingleLine) implements Result {}

    /**
     * The request failed for some line, or because the receiver is broken. It is split too, but no
     * line is dropped unless another one is accepted.
     */
    record Failed(ExportException failure) implements Result {}

    /** The receiver works, but cannot take the pending lines until an operator acts. */
    record Blocked(ExportException failure) implements Result {}
  }

  /** Writes a request body. */
  interface Body {
    void writeTo(OutputStream out) throws IOException;
  }

  static Sender of(ExportConfig config, ReceiverClient client, String node, InstantSource clock) {
    return switch (config.protocol()) {
      case BULK -> new BulkSender(client, config.index(), node);
      case OTLP -> new OtlpSender(client, node, clock);
    };
  }

  /** Sends the batch in one request, and records the outcomes. */
  abstract Result request(Batch batch) throws ExportException, InterruptedException;

  /**
   * Sends the batch, and records the outcomes, also of the requests before a failure.
   *
   * @return a failure that affects only the pending lines, such as a closed index
   * @throws ExportException if the receiver takes no lines at present
   */
  final Optional<ExportException> send(Batch batch) throws ExportException, InterruptedException {
    Optional<ExportException> blocked = Optional.empty();
    Optional<ExportException> failed = Optional.empty();
    List<Batch> failedParts = new ArrayList<>();
    Deque<Batch> parts = new ArrayDeque<>(List.of(batch));
    for (int requests = 0; requests < MAX_REQUESTS && !parts.isEmpty(); requests++) {
      Batch part = parts.pop();
      int earlierRequests = requests;
      switch (request(part)) {
        case Result.Done() -> {}
        case Result.Blocked(ExportException failure) -> blocked = Optional.of(failure);
        case Result.Split(Batch.Outcome outcome) when isDropped(part, outcome, earlierRequests) ->
            part.setAll(outcome);
        case Result.Failed(ExportException failure)
            when isDropped(part, Batch.Outcome.REJECTED, earlierRequests) -> {
          failed = Optional.of(failure);
          failedParts.add(part);
        }
        case Result.Split _, Result.Failed _ -> {
          parts.push(part.part(part.size() / 2, part.size()));
          parts.push(part.part(0, part.size() / 2));
        }
      }
    }
    if (failed.isPresent() && !batch.outcomes().contains(Batch.Outcome.SENT)) {
      return failed;
    }
    failedParts.forEach(part -> part.setAll(Batch.Outcome.REJECTED));
    return blocked;
  }

  /**
   * Half of the requests are enough to find one rejected line. If there are many, a container's
   * lines are dropped together, so that the search does not hold up other containers.
   */
  private static boolean isDropped(Batch part, Batch.Outcome outcome, int requests) {
    LogOrigin origin = part.lines().getFirst().origin();
    return part.size() == 1
        || (outcome == Batch.Outcome.REJECTED
            && requests >= MAX_REQUESTS / 2
            && part.lines().stream().allMatch(line -> line.origin().equals(origin)));
  }

  static byte[] gzip(Body body) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new FastGzipOutputStream(bytes, GZIP_BUFFER_BYTES)) {
      body.writeTo(out);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes.toByteArray();
  }
}
