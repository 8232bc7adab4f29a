package kontiki.kvstore.server.metrics;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import kontiki.kvstore.server.telemetry.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The call metrics of one gRPC method. Recording is lock-free and does not allocate. Thread-safe.
 */
public final class GrpcMethodMetrics {
  private static final Status.Code[] CODES = Status.Code.values();

  final LongAdder started = new LongAdder();
  final LongAdder received = new LongAdder();
  final LongAdder sent = new LongAdder();
  final LongAdder[] handled = new LongAdder[CODES.length];

  /** Uses the default buckets of the Prometheus clients. */
  final Histogram handling =
      Histogram.seconds(0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10);

  final String labels;
  private final @Nullable Histogram operationDuration;

  /**
   * @param operationDuration an additional histogram for call durations, or null
   */
  GrpcMethodMetrics(MethodDescriptor<?, ?> method, @Nullable Histogram operationDuration) {
    this.operationDuration = operationDuration;
    this.labels =
        "grpc_method=\""
            + method.getBareMethodName()
            + "\",grpc_service=\""
            + method.getServiceName()
            + "\",grpc_type=\""
            + type(method.getType())
            + '"';
    for (int i = 0; i < handled.length; i++) {
      handled[i] = new LongAdder();
    }
  }

  public void started() {
    started.increment();
  }

  public void received() {
    received.increment();
  }

  public void sent() {
    sent.increment();
  }

  public void handled(Status.Code code, long nanos) {
    handled[code.ordinal()].increment();
    handling.record(nanos);
    if (operationDuration != null) {
      operationDuration.record(nanos);
    }
  }

  /** Returns the labels for {@code handled[i]}. */
  String labels(int i) {
    return "grpc_code=\"" + goName(CODES[i]) + "\"," + labels;
  }

  private static String type(MethodDescriptor.MethodType type) {
    return switch (type) {
      case UNARY -> "unary";
      case CLIENT_STREAMING -> "client_stream";
      case SERVER_STREAMING -> "server_stream";
      case BIDI_STREAMING, UNKNOWN -> "bidi_stream";
    };
  }

  /** Returns the Go spelling of a code, such as {@code InvalidArgument} or {@code Canceled}. */
  private static String goName(Status.Code code) {
    StringBuilder name = new StringBuilder();
    for (String word : code.name().split("_", -1)) {
      name.append(
          code == Status.Code.OK
              ? word
              : word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT));
    }
    return name.toString().replace("Cancelled", "Canceled");
  }
}
