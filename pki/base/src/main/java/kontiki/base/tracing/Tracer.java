package kontiki.base.tracing;

import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.resource.v1.Resource;
import io.opentelemetry.proto.trace.v1.ResourceSpans;
import io.opentelemetry.proto.trace.v1.ScopeSpans;
import io.opentelemetry.proto.trace.v1.Span.SpanKind;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Samples requests, and exports their spans in OTLP batches from a background thread. Spans are
 * dropped while the collector is down or slow, so tracing never delays a request. Thread-safe.
 */
public final class Tracer implements AutoCloseable {
  public static final int MILLION = 1_000_000;

  private static final int QUEUE_MAX = 2_048;
  private static final Duration BATCH_DELAY = Duration.ofMillis(250);
  private static final Pattern TRACEPARENT =
      Pattern.compile("00-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})");

  private final Resource resource;
  private final long samplesPerMillion;
  private final InstantSource clock;
  private final RandomGenerator random;
  private final BlockingQueue<io.opentelemetry.proto.trace.v1.Span> queue =
      new ArrayBlockingQueue<>(QUEUE_MAX);
  private final Thread thread;

  /**
   * @param random must be thread-safe
   * @param exporter sends a batch, with a timeout; must not throw
   */
  public Tracer(
      String serviceName,
      long samplesPerMillion,
      InstantSource clock,
      RandomGenerator random,
      Consumer<ExportTraceServiceRequest> exporter) {
    this.samplesPerMillion = samplesPerMillion;
    this.clock = clock;
    this.random = random;
    this.resource =
        Resource.newBuilder()
            .addAttributes(OtlpValues.attribute("service.name", serviceName))
            .addAttributes(OtlpValues.attribute("service.instance.id", newId()))
            .build();
    this.thread = Thread.ofVirtual().name("tracing").start(() -> run(exporter));
  }

  /**
   * Starts the span of an incoming request, or returns {@link Span#NONE} if it is not sampled.
   *
   * @param traceparent the header of a trusted client, which then decides; otherwise empty
   */
  public Span startServer(String name, String traceparent) {
    Matcher parent = TRACEPARENT.matcher(traceparent);
    if (parent.matches()) {
      boolean sampled = (HexFormat.fromHexDigits(parent.group(3)) & 1) != 0;
      return sampled
          ? Span.start(this, parent.group(1), parent.group(2), name, SpanKind.SPAN_KIND_SERVER)
          : Span.NONE;
    }
    return random.nextInt(MILLION) < samplesPerMillion
        ? Span.start(this, newId() + newId(), "", name, SpanKind.SPAN_KIND_SERVER)
        : Span.NONE;
  }

  String newId() {
    return HexFormat.of().toHexDigits(random.nextLong());
  }

  long epochNanos() {
    return Duration.between(Instant.EPOCH, clock.instant()).toNanos();
  }

  void enqueue(io.opentelemetry.proto.trace.v1.Span span) {
    var _ = queue.offer(span);
  }

  private void run(Consumer<ExportTraceServiceRequest> exporter) {
    try {
      while (true) {
        List<io.opentelemetry.proto.trace.v1.Span> batch = new ArrayList<>();
        batch.add(queue.take());
        Thread.sleep(BATCH_DELAY);
        queue.drainTo(batch);
        var spans =
            ResourceSpans.newBuilder()
                .setResource(resource)
                .addScopeSpans(ScopeSpans.newBuilder().addAllSpans(batch));
        exporter.accept(ExportTraceServiceRequest.newBuilder().addResourceSpans(spans).build());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
