package kontiki.base.tracing;

import com.google.protobuf.ByteString;
import io.opentelemetry.proto.trace.v1.Span.SpanKind;
import io.opentelemetry.proto.trace.v1.Status;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An OpenTelemetry span, which is exported when it is closed. One thread uses it, but any thread
 * may start its children.
 */
public final class Span implements AutoCloseable {
  /** The span of work that is not sampled. Its methods do nothing. */
  public static final Span NONE = new Span(null, "", "");

  /** The span of the request that the current thread serves. */
  public static final ScopedValue<Span> CURRENT = ScopedValue.newInstance();

  private static final int TEXT_MAX = 512;

  private final @Nullable Recording recording;
  private final String traceId;
  private final String id;

  private record Recording(Tracer tracer, io.opentelemetry.proto.trace.v1.Span.Builder message) {}

  private Span(@Nullable Recording recording, String traceId, String id) {
    this.recording = recording;
    this.traceId = traceId;
    this.id = id;
  }

  /** The IDs are hexadecimal, and that of the parent is empty for a root span. */
  static Span start(Tracer tracer, String traceId, String parentId, String name, SpanKind kind) {
    String id = tracer.newId();
    var message =
        io.opentelemetry.proto.trace.v1.Span.newBuilder()
            .setTraceId(ByteString.fromHex(traceId))
            .setSpanId(ByteString.fromHex(id))
            .setParentSpanId(ByteString.fromHex(parentId))
            .setNameBytes(ByteString.copyFromUtf8(truncate(name)))
            .setKind(kind)
            .setStartTimeUnixNano(tracer.epochNanos());
    return new Span(new Recording(tracer, message), traceId, id);
  }

  /** Starts a child of the current span, for a call to another server. */
  public static Span startClient(String name) {
    Span parent = CURRENT.orElse(NONE);
    return parent.recording == null
        ? NONE
        : start(
            parent.recording.tracer, parent.traceId, parent.id, name, SpanKind.SPAN_KIND_CLIENT);
  }

  /** Sets an attribute, which is an integer or text. */
  public void set(String key, Object value) {
    if (recording != null) {
      recording.message.addAttributes(
          value instanceof Number number
              ? OtlpValues.attribute(key, number.longValue())
              : OtlpValues.attribute(key, truncate(value.toString())));
    }
  }

  public void markFailed() {
    if (recording != null) {
      recording.message.setStatus(Status.newBuilder().setCode(Status.StatusCode.STATUS_CODE_ERROR));
    }
  }

  /** Adds the W3C Trace Context header to an outgoing request. */
  public void propagate(BiConsumer<String, String> headers) {
    if (recording != null) {
      headers.accept("traceparent", "00-" + traceId + "-" + id + "-01");
    }
  }

  private static String truncate(String text) {
    return text.substring(0, Math.min(text.length(), TEXT_MAX));
  }

  @Override
  public void close() {
    if (recording != null) {
      Tracer tracer = recording.tracer;
      tracer.enqueue(recording.message.setEndTimeUnixNano(tracer.epochNanos()).build());
    }
  }
}
