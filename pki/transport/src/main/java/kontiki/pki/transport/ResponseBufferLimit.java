package kontiki.pki.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Limits the direct memory of all streamed responses that wait for their clients. Beyond the limit,
 * it aborts those whose clients have read nothing for the longest time. Thread-safe.
 */
final class ResponseBufferLimit {
  /** By default, the JVM allows as much direct memory as heap. */
  static final ResponseBufferLimit OF_PROCESS =
      new ResponseBufferLimit(Runtime.getRuntime().maxMemory() / 4);

  /** A response that holds at most this much need not be reported. */
  static final int MAX_UNCOUNTED_BYTES = 16 << 10;

  private final long maxBytes;

  /** In the order in which their clients last read. */
  @GuardedBy("this")
  private final SequencedMap<HttpServerExchangeTransport, Long> responses = new LinkedHashMap<>();

  @GuardedBy("this")
  private long totalBytes;

  private ResponseBufferLimit(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Records that a response has grown to this size. Does not block. */
  void grew(HttpServerExchangeTransport response, long bytes) {
    List<HttpServerExchangeTransport> slowest = new ArrayList<>();
    synchronized (this) {
      Long before = responses.put(response, bytes);
      totalBytes += bytes - (before == null ? 0 : before);
      while (totalBytes > maxBytes) {
        var first = responses.pollFirstEntry();
        totalBytes -= first.getValue();
        slowest.add(first.getKey());
      }
    }
    slowest.forEach(HttpServerExchangeTransport::abort);
  }

  /** Records that only this much of a response is left, because the rest was sent or dropped. */
  synchronized void shrank(HttpServerExchangeTransport response, long bytes) {
    Long before = responses.remove(response);
    if (before == null) {
      return;
    }
    totalBytes -= before;
    if (bytes > MAX_UNCOUNTED_BYTES) {
      responses.put(response, bytes);
      totalBytes += bytes;
    }
  }
}
