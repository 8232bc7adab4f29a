package kontiki.kvstore.server.metrics;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.MetricsWriter.Family;
import kontiki.kvstore.api.pb.ClusterGrpc;
import org.jspecify.annotations.Nullable;

/** One gRPC method's call metrics. Recording is lock-free and does not allocate. Thread-safe. */
public final class GrpcMethodMetrics {
  private static final Status.Code[] CODES = Status.Code.values();

  private final LongAdder started = new LongAdder();
  private final LongAdder received = new LongAdder();
  private final LongAdder sent = new LongAdder();
  private final LongAdder[] handled = new LongAdder[CODES.length];
  private final Histogram handling = Histogram.defaultSeconds();
  private final OutcomeHistograms requestDurations = OutcomeHistograms.exponential(0.001, 14);
  private final LabeledCounter failureReasons = new LabeledCounter();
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

  public void handled(Status status, long nanos) {
    handled[status.getCode().ordinal()].increment();
    requestDurations.record(status.isOk(), nanos);
    if (!status.isOk() && isPromotion()) {
      failureReasons.increment(
          Objects.requireNonNullElse(status.getDescription(), goName(status.getCode())));
    }
    handling.record(nanos);
    if (operationDuration != null) {
      operationDuration.record(nanos);
    }
  }

  private boolean isPromotion() {
    return method
        .getFullMethodName()
        .equals(ClusterGrpc.getMemberPromoteMethod().getFullMethodName());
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
    if (method.getType() == MethodDescriptor.MethodType.UNARY) {
      requestDurations.write(
          out,
          "etcd_server_request_duration_seconds",
          "Time from the start of a request to its response.",
          "type",
          requestType());
    }
    if (isPromotion()) {
      out.counter(
          "etcd_server_learner_promote_successes",
          "Number of promotion requests to this member that succeeded.",
          handled[Status.Code.OK.ordinal()].sum());
      failureReasons.write(
          out.counter(
              "etcd_server_learner_promote_failures",
              "Number of promotion requests to this member that failed."),
          "Reason");
    }
  }

  /** Returns etcd's name for the request, which differs from the method's in a few cases. */
  private String requestType() {
    return String.valueOf(method.getBareMethodName())
        .replaceFirst("^(User|Role)", "Auth$1")
        .replaceFirst("^Compact$", "Compaction");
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
