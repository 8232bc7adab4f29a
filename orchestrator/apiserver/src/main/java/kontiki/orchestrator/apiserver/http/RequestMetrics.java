package kontiki.orchestrator.apiserver.http;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import kontiki.orchestrator.apiserver.registry.ObjectPatcher;
import kontiki.pki.transport.internal.metrics.Histogram;
import kontiki.pki.transport.internal.metrics.MetricNumbers;
import kontiki.pki.transport.internal.metrics.MetricsWriter;
import kontiki.pki.transport.internal.metrics.MetricsWriter.Family;
import kontiki.pki.transport.internal.metrics.ProcessMetrics;

/**
 * Records request counts and latencies by verb, resource and code, under the metric names that
 * Kubernetes uses. Thread-safe.
 */
public final class RequestMetrics {
  /** The maximum number of label sets. Further requests are counted by verb only. */
  static final int SERIES_MAX = 4_096;

  private static final double[] BUCKETS = {
    0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 2, 5, 10, 30, 60
  };

  /** The labels of a request series. */
  private record Labels(
      String group,
      String resource,
      String scope,
      String subresource,
      String verb,
      String version) {
    static Labels of(ApiRequest request) {
      RequestInfo info = request.info();
      String verb = verb(request);
      return info.resourceRequest()
          ? new Labels(
              info.group(), info.resource(), scope(info), info.subresource(), verb, info.version())
          : new Labels("", "", "", "", verb, "");
    }

    /** Drops the labels whose values clients control. */
    Labels verbOnly() {
      return new Labels("", "", "", "", verb, "");
    }

    private static String scope(RequestInfo info) {
      if (!info.name().isEmpty()) {
        return "resource";
      }
      return info.namespace().isEmpty() ? "cluster" : "namespace";
    }

    /** Returns the HTTP method, or LIST, WATCH or APPLY for those operations. */
    private static String verb(ApiRequest request) {
      return switch (request.info().verb()) {
        case "watch" -> "WATCH";
        case "list" -> "LIST";
        case "patch" ->
            request.header("content-type").equals(ObjectPatcher.APPLY_PATCH) ? "APPLY" : "PATCH";
        default ->
            switch (request.method()) {
              case "GET", "HEAD" -> "GET";
              case "POST", "PUT", "PATCH", "DELETE" -> request.method();
              default -> "other";
            };
      };
    }

    String[] pairs() {
      return new String[] {
        "component", "apiserver",
        "group", group,
        "resource", resource,
        "scope", scope,
        "subresource", subresource,
        "verb", verb,
        "version", version
      };
    }
  }

  private static final class Series {
    final Histogram durations = Histogram.seconds(BUCKETS);
    final Map<Integer, LongAdder> byCode = new ConcurrentHashMap<>();
  }

  private final Map<Labels, Series> series = new ConcurrentHashMap<>();
  private final Map<Labels, Long> longRunning = new ConcurrentHashMap<>();
  private final LongAdder readOnlyInFlight = new LongAdder();
  private final LongAdder mutatingInFlight = new LongAdder();
  private final List<Consumer<MetricsWriter>> extraSources = new CopyOnWriteArrayList<>();

  /** Counts a request as in flight until closed. */
  interface InFlightRequest extends AutoCloseable {
    @Override
    void close();
  }

  /** Marks a request as in flight. Long-running requests are counted per label set. */
  InFlightRequest begin(ApiRequest request) {
    RequestInfo info = request.info();
    if (info.isLongRunning()) {
      Labels labels = limitCardinality(longRunning, Labels.of(request));
      longRunning.merge(labels, 1L, Long::sum);
      return () ->
          longRunning.computeIfPresent(
              labels, (_, open) -> open > 1 || succeeded(request) ? Long.valueOf(open - 1) : null);
    }
    LongAdder open = info.isMutating() ? mutatingInFlight : readOnlyInFlight;
    open.increment();
    return open::decrement;
  }

  /** The labels of an unsuccessful request may be arbitrary and must not be retained. */
  private static boolean succeeded(ApiRequest request) {
    return request.status() > 0 && request.status() < 400;
  }

  void recordCompletion(ApiRequest request, long nanos) {
    Labels labels = Labels.of(request);
    boolean known = succeeded(request) || series.containsKey(labels);
    Series entry =
        series.computeIfAbsent(
            known ? limitCardinality(series, labels) : labels.verbOnly(), _ -> new Series());
    entry.byCode.computeIfAbsent(request.status(), key -> new LongAdder()).increment();
    if (!request.info().isLongRunning()) {
      entry.durations.record(nanos);
    }
  }

  private static Labels limitCardinality(Map<Labels, ?> all, Labels labels) {
    return all.size() < SERIES_MAX || all.containsKey(labels) ? labels : labels.verbOnly();
  }

  /** Adds another source of metrics. */
  public RequestMetrics with(Consumer<MetricsWriter> source) {
    extraSources.add(source);
    return this;
  }

  /** Returns the metrics in Prometheus text format. */
  public String text() {
    MetricsWriter out = new MetricsWriter();
    Family inFlight = out.gauge("apiserver_current_inflight_requests", "Requests in progress.");
    inFlight.sample(mutatingInFlight.sum(), "request_kind", "mutating");
    inFlight.sample(readOnlyInFlight.sum(), "request_kind", "readOnly");
    Family open = out.gauge("apiserver_longrunning_requests", "Open long-running requests.");
    longRunning.forEach((labels, count) -> open.sample(count, labels.pairs()));
    Family completed = out.counter("apiserver_request_total", "Completed requests by status code.");
    series.forEach((labels, entry) -> {
      String[] pairs = labels.pairs();
      entry.byCode.forEach((code, count) ->
          completed.sample(count.sum(), MetricsWriter.concat(pairs, "code", code.toString())));
      out.histogram(
          "apiserver_request_duration_seconds", "Request latency.", entry.durations, pairs);
    });
    ProcessMetrics.write(out);
    if (ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads) {
      out.counter(
          "jvm_memory_allocated_bytes_total",
          "Bytes allocated on the heap.",
          threads.getTotalThreadAllocatedBytes());
    }
    extraSources.forEach(source -> source.accept(out));
    return MetricNumbers.withPlainValues(out.text());
  }
}
