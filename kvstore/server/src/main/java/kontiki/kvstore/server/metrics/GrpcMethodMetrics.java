package kontiki.kvstore.server.metrics;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import kontiki.pki.transport.internal.metrics.Histogram;
import kontiki.pki.transport.internal.metrics.MetricsWriter;
import kontiki.pki.transport.internal.metrics.MetricsWriter.Family;
import org.jspecify.annotations.Nullable;

/** One gRPC method's call metrics. Recording is lock-free and does not allocate. Thread-safe. */
public final class GrpcMethodMetrics {
  private static final Status.Code[] CODES = Status.Code.values();

  private final LongAdder started = new LongAdder();
  private final LongAdder received = new LongAdder();
  private final LongAdder sent = new LongAdder();
  private final LongAdder[] handled = new LongAdder[CODES.length];
  private final Histogram handling = Histogram.defaultSeconds();
  private final MethodDescriptor<?, ?> method;
  private final @Nullable Histogram operationDuration;

  /**
   * @param operationDuration an additional histogram for call durations, or null
   */
  GrpcMethodMetrics(MethodDescriptor<?, ?> method, @Nullable Histogram operationDuration) {
    this.operationDuration = operationDuration;
    this.method = method;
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

  boolean isInProgress() {
    long completed = Arrays.stream(handled).mapToLong(LongAdder::sum).sum();
    return started.sum() > completed;
  }

  void write(MetricsWriter out) {
    String[] labels = {
      "grpc_method", String.valueOf(method.getBareMethodName()),
      "grpc_service", String.valueOf(method.getServiceName()),
      "grpc_type", type(method.getType())
    };
    out.counter("grpc_server_started_total", "Number of RPCs started.", started.sum(), labels);
    out.counter(
        "grpc_server_msg_received_total",
        "Number of gRPC messages received.",
        received.sum(),
        labels);
    out.counter("grpc_server_msg_sent_total", "Number of gRPC messages sent.", sent.sum(), labels);
    out.histogram(
        "grpc_server_handling_seconds",
        "Time from the start of an RPC to its completion.",
        handling,
        labels);
    Family completed =
        out.counter("grpc_server_handled_total", "Number of RPCs completed, by status code.");
    for (Status.Code code : CODES) {
      completed.sample(
          handled[code.ordinal()].sum(), MetricsWriter.concat(labels, "grpc_code", goName(code)));
    }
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
