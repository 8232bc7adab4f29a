package kontiki.orchestrator.apiserver.audit;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.MetricsWriter.Family;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.audit.AuditConfiguration.Mode;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes audit events, one per line, and forwards them to the webhook if there is one. Dropped
 * events are counted and reported in the server log. The mode decides whether requests then
 * proceed. Thread-safe.
 */
public final class AuditLog implements AutoCloseable {
  /** The number of events buffered in batch mode, as in Kubernetes. */
  static final int BUFFER_SIZE = 10_000;

  private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

  /** How long close waits for the final events of requests that have already been answered. */
  private static final long SHUTDOWN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final Path STANDARD_OUTPUT = Path.of("-");
  private static final byte[] SHUTDOWN_MARKER = {};

  private final Mode mode;
  private final boolean logEnabled;
  private final @Nullable AuditWebhook webhook;
  private final @Nullable RotatingFile file;
  private final ReentrantLock lock = new ReentrantLock();
  private final BlockingQueue<byte[]> buffer = new ArrayBlockingQueue<>(BUFFER_SIZE);
  private final @Nullable Thread writer;
  private final LongAdder events = new LongAdder();
  private final LongAdder errors = new LongAdder();
  private volatile boolean failing;
  private final Condition idle = lock.newCondition();
  private int inFlight;

  /**
   * @param log null if events only go to the webhook
   * @param webhook null if events only go to the log; closed with this object
   * @throws IOException if the file cannot be written
   */
  AuditLog(
      AuditConfiguration.@Nullable File log, @Nullable AuditWebhook webhook, InstantSource clock)
      throws IOException {
    this.mode = log == null ? Mode.BLOCKING : log.mode();
    this.logEnabled = log != null;
    this.webhook = webhook;
    if (log == null || log.path().equals(STANDARD_OUTPUT)) {
      this.file = null;
    } else {
      Path directory = log.path().toAbsolutePath().getParent();
      if (directory != null) {
        Files.createDirectories(directory);
      }
      this.file =
          new RotatingFile(
              log.path(),
              new RotatingFile.Limits(log.maxBytes(), log.maxBackups(), log.maxAge()),
              clock);
    }
    this.writer =
        mode == Mode.BATCH ? Thread.ofVirtual().name("audit-log").start(this::drain) : null;
  }

  /** Returns whether requests must be rejected when they cannot be audited. */
  boolean isStrict() {
    return mode == Mode.BLOCKING_STRICT;
  }

  /** Registers a request that will write more events. */
  void requestStarted() {
    lock.lock();
    inFlight++;
    lock.unlock();
  }

  /** Unregisters a request after its last event. */
  void requestFinished() {
    lock.lock();
    inFlight--;
    if (inFlight == 0) {
      idle.signalAll();
    }
    lock.unlock();
  }

  private void awaitInFlight() throws InterruptedException {
    lock.lock();
    try {
      long left = SHUTDOWN_TIMEOUT_NANOS;
      while (inFlight > 0 && left > 0) {
        left = idle.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * @return false if the event was dropped
   */
  boolean write(JsonObject event) {
    byte[] json = Json.write(event);
    if (webhook != null) {
      webhook.offer(json);
    }
    if (!logEnabled) {
      events.increment();
      return true;
    }
    byte[] line = Arrays.copyOf(json, json.length + 1);
    line[json.length] = '\n';
    if (mode != Mode.BATCH) {
      return append(line);
    }
    if (buffer.offer(line)) {
      return true;
    }
    recordDropped("the disk is too slow: the buffer of " + BUFFER_SIZE + " events is full");
    return false;
  }

  private boolean append(byte[] line) {
    lock.lock();
    try {
      if (file != null) {
        file.write(line);
      } else {
        OutputStream out = System.out;
        out.write(line);
        out.flush();
      }
      events.increment();
      if (failing) {
        failing = false;
        LOG.info("audit logging has recovered");
      }
      return true;
    } catch (IOException e) {
      recordDropped(String.valueOf(e.getMessage()));
      return false;
    } finally {
      lock.unlock();
    }
  }

  /** Counts every dropped event, but logs only once until a write succeeds again. */
  private void recordDropped(String cause) {
    errors.increment();
    if (!failing) {
      failing = true;
      LOG.error(
          "dropping audit events cause=\"{}\" requests={}",
          cause,
          isStrict() ? "refused" : "served");
    }
  }

  private void drain() {
    try {
      byte[] line = buffer.take();
      while (line != SHUTDOWN_MARKER) {
        append(line);
        line = buffer.take();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void writeMetrics(MetricsWriter out) {
    out.counter("apiserver_audit_event_total", "Number of audit events.", events.sum());
    Family failed =
        out.counter("apiserver_audit_error_total", "Audit events that were not written.");
    failed.sample(errors.sum(), "plugin", "log");
    if (webhook != null) {
      failed.sample(webhook.errors(), "plugin", "webhook");
    }
  }

  /** Waits for in-flight requests and flushes the buffered events. */
  @Override
  public void close() {
    try {
      awaitInFlight();
      if (writer != null) {
        buffer.put(SHUTDOWN_MARKER);
        writer.join();
      }
      if (file != null) {
        file.close();
      }
      if (webhook != null) {
        webhook.close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      recordDropped(String.valueOf(e.getMessage()));
    }
  }
}
