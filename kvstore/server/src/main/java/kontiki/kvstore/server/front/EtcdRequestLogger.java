package kontiki.kvstore.server.front;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.RequestId;
import kontiki.kvstore.api.pb.ElectionGrpc;
import kontiki.kvstore.api.pb.LockGrpc;
import kontiki.kvstore.server.telemetry.EtcdRequestTrace;
import kontiki.kvstore.server.telemetry.LogRateLimiter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one line per unary request with the caller's {@link RequestId}, at debug level. As in etcd,
 * a slow request is logged as a warning, which also names the slowest step. Lines are formatted
 * only if they are logged. Thread-safe.
 */
public final class EtcdRequestLogger {
  /** Slow requests come in bursts, so lines beyond this rate are only counted. */
  static final int SLOW_LINES_PER_SECOND = 10;

  private static final Logger LOG = LoggerFactory.getLogger("kontiki.kvstore.access");

  private final long slowNanos;
  private final LogRateLimiter slowLines = new LogRateLimiter(SLOW_LINES_PER_SECOND);

  /**
   * A completed request.
   *
   * @param id null if the caller sent none
   * @param request null if none was received
   * @param response null if none was sent
   */
  record Call(
      MethodDescriptor<?, ?> method,
      @Nullable String id,
      @Nullable Object request,
      @Nullable Object response,
      Status.Code code,
      EtcdRequestTrace trace) {}

  /**
   * @param slowThreshold requests that take longer are logged as warnings
   */
  public EtcdRequestLogger(Duration slowThreshold) {
    this.slowNanos = slowThreshold.toNanos();
  }

  /** Returns whether a call of this duration should be logged. */
  boolean shouldLog(long nanos) {
    return nanos > slowNanos || LOG.isDebugEnabled();
  }

  /** Takes the start and completion times, both from {@link System#nanoTime}. */
  void logCompleted(Call call, long started, long now) {
    long nanos = now - started;
    if (nanos > slowNanos && !isLongBlocking(call.method)) {
      int suppressed = slowLines.tryAcquire(now);
      if (suppressed >= 0) {
        LOG.warn(
            "request took too long {} {}limit_ms={} left_out={}",
            line(call, nanos),
            EtcdRequestLogFormatter.formatSteps(call.request, call.trace, now),
            TimeUnit.NANOSECONDS.toMillis(slowNanos),
            suppressed);
      }
    } else if (LOG.isDebugEnabled()) {
      LOG.debug(line(call, nanos));
    }
  }

  /** Lock and election calls are expected to block. */
  private static boolean isLongBlocking(MethodDescriptor<?, ?> method) {
    String service = method.getServiceName();
    return LockGrpc.SERVICE_NAME.equals(service) || ElectionGrpc.SERVICE_NAME.equals(service);
  }

  private static String line(Call call, long nanos) {
    return EtcdRequestLogFormatter.format(
        call.id, call.method.getFullMethodName(), call.request, call.response, call.code, nanos);
  }
}
