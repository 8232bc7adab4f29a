package kontiki.kvstore.server.front;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.RequestId;
import kontiki.kvstore.api.pb.ElectionGrpc;
import kontiki.kvstore.api.pb.LockGrpc;
import kontiki.kvstore.server.telemetry.Trace;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one line per unary request with the caller's {@link RequestId}, at debug level. As in etcd,
 * a slow request is logged as a warning, which also names the slowest step. Lines are formatted
 * only if they are logged. Thread-safe.
 */
public final class RequestLog {
  /** Slow requests come in bursts, so lines beyond this rate are only counted. */
  static final int SLOW_LINES_PER_SECOND = 10;

  private static final Logger LOG = LoggerFactory.getLogger("kontiki.kvstore.access");

  private final long slowNanos;
  private final LineBudget slowLines = new LineBudget(SLOW_LINES_PER_SECOND);

  /**
   * A completed request.
   *
   * @param id null if the caller sent none
   * @param request null if none was received
   * @param answer null if none was sent
   */
  record Call(
      MethodDescriptor<?, ?> method,
      @Nullable String id,
      @Nullable Object request,
      @Nullable Object answer,
      Status.Code code,
      Trace trace) {}

  /**
   * @param slow requests that take longer are logged as warnings
   */
  public RequestLog(Duration slow) {
    this.slowNanos = slow.toNanos();
  }

  /** Returns whether a call of this duration should be logged. */
  boolean wants(long nanos) {
    return nanos > slowNanos || LOG.isDebugEnabled();
  }

  /**
   * @param now the completion time; like {@code started}, from {@link System#nanoTime}
   */
  void ended(Call call, long started, long now) {
    long nanos = now - started;
    if (nanos > slowNanos && !waits(call.method)) {
      int leftOut = slowLines.take(now);
      if (leftOut >= 0) {
        LOG.warn(
            "request took too long {} {}limit_ms={} left_out={}",
            line(call, nanos),
            RequestLine.steps(call.request, call.trace, now),
            TimeUnit.NANOSECONDS.toMillis(slowNanos),
            leftOut);
      }
    } else if (LOG.isDebugEnabled()) {
      LOG.debug(line(call, nanos));
    }
  }

  /** Lock and election calls are expected to block. */
  private static boolean waits(MethodDescriptor<?, ?> method) {
    String service = method.getServiceName();
    return LockGrpc.SERVICE_NAME.equals(service) || ElectionGrpc.SERVICE_NAME.equals(service);
  }

  private static String line(Call call, long nanos) {
    return RequestLine.of(
        call.id, call.method.getFullMethodName(), call.request, call.answer, call.code, nanos);
  }
}
