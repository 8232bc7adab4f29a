package kontiki.orchestrator.apiserver.logs;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import kontiki.orchestrator.logs.LogItem;
import kontiki.orchestrator.logs.LogItemReader;
import kontiki.orchestrator.logs.LogOrigin;
import kontiki.orchestrator.logs.LogRecord;
import kontiki.orchestrator.logs.NodeLogRequest;

/**
 * Reads one kubelet's response on its own thread, and passes on only what the request allows. It
 * stops reading while {@link #BUFFER_BYTES} of its items have not been released. Thread-safe.
 */
final class NodeLogStream {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int SMALL_ITEM_BYTES = 1024;
  private static final int MAX_WARNINGS = 20;
  private static final int MAX_WARNING_LENGTH = 512;

  /**
   * An item, which the receiver must release. The last one is {@link LogItem.End}, also after a
   * failure.
   */
  record Event(NodeLogStream stream, LogItem item, int bytes) {
    void release() {
      stream.buffer.release(bytes);
    }
  }

  private final String node;
  private final NodeLogRequest request;
  private final Consumer<Event> events;
  private final Semaphore buffer = new Semaphore(BUFFER_BYTES);
  private final Thread thread;
  private volatile long lastItemNanos = System.nanoTime();
  private volatile long lastRecordNanos = System.nanoTime();
  private volatile boolean waitingForBuffer;
  private int warnings;

  NodeLogStream(
      String node,
      NodeLogRequest request,
      KubeletLogClient client,
      Duration timeout,
      Consumer<Event> events) {
    this.node = node;
    this.request = request;
    this.events = events;
    this.thread = Thread.ofVirtual().name("log-search").unstarted(() -> run(client, timeout));
  }

  String node() {
    return node;
  }

  void start() {
    thread.start();
  }

  /** Closes the connection. The stream then fails like one that the kubelet closed. */
  void cancel() {
    thread.interrupt();
  }

  /** How long the kubelet has sent nothing although there was room for it. */
  Duration idleTime() {
    return timeSince(lastItemNanos);
  }

  /** Like {@link #idleTime}, but progress items do not reset it. */
  Duration timeWithoutRecords() {
    return timeSince(lastRecordNanos);
  }

  private Duration timeSince(long nanos) {
    return Duration.ofNanos(waitingForBuffer ? 0 : System.nanoTime() - nanos);
  }

  boolean isBufferFull() {
    return waitingForBuffer;
  }

  private void run(KubeletLogClient client, Duration timeout) {
    try (InputStream body =
        client.post(node, NodeLogRequest.SEARCH_PATH, request.toJson(), timeout)) {
      LogItemReader reader = new LogItemReader(body);
      for (LogItem item = reader.next(); !(item instanceof LogItem.End); item = reader.next()) {
        accept(item);
      }
    } catch (IOException | InterruptedException | RuntimeException failure) {
      events.accept(new Event(this, client.warning(node, failure), 0));
    } finally {
      events.accept(new Event(this, new LogItem.End(), 0));
    }
  }

  private void accept(LogItem item) throws InterruptedException {
    if (item instanceof LogRecord line && isRequested(line)) {
      LogOrigin origin = line.origin().withNode(node);
      send(
          new LogRecord(line.time(), origin, line.stream(), line.message(), line.truncated()),
          (int) Math.min(line.heapBytes(), BUFFER_BYTES));
    } else if (item instanceof LogItem.Warning warning && warnings < MAX_WARNINGS) {
      warnings++;
      String text = warning.message();
      text = text.substring(0, Math.min(text.length(), MAX_WARNING_LENGTH));
      send(new LogItem.Warning(warning.reason(), node, text), SMALL_ITEM_BYTES);
    } else if (item instanceof LogItem.Progress) {
      send(item, SMALL_ITEM_BYTES);
    }
  }

  /** The pod's name is checked too, because the caller's right may be limited to it. */
  private boolean isRequested(LogRecord line) {
    LogOrigin origin = line.origin();
    String pod = request.query().pod();
    return request.scope().includes(origin.namespace(), origin.namespaceUid())
        && (pod.isEmpty() || pod.equals(origin.pod()))
        && request.query().includes(line.time());
  }

  private void send(LogItem item, int bytes) throws InterruptedException {
    boolean full = !buffer.tryAcquire(bytes);
    if (full) {
      waitingForBuffer = true;
      buffer.acquire(bytes);
    }
    lastItemNanos = System.nanoTime();
    if (full || item instanceof LogRecord) {
      lastRecordNanos = lastItemNanos;
    }
    waitingForBuffer = false;
    events.accept(new Event(this, item, bytes));
  }
}
