package kontiki.orchestrator.apiserver.http;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import kontiki.orchestrator.apiserver.registry.ObjectPatcher;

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
  private static final double NANOS_PER_SECOND = 1e9;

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

    @Override
    public String toString() {
      return "component=\"apiserver\""
          + label("group", group)
          + label("resource", resource)
          + label("scope", scope)
          + label("subresource", subresource)
          + label("verb", verb)
          + label("version", version);
    }

    private static String label(String name, String value) {
      String escaped = value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
      return "," + name + "=\"" + escaped + "\"";
    }
  }

  private static final class Series {
    final LongAdder[] buckets = new LongAdder[BUCKETS.length];
    final LongAdder count = new LongAdder();
    final LongAdder nanos = new LongAdder();
    final Map<Integer, LongAdder> byCode = new ConcurrentHashMap<>();

    Series() {
      Arrays.setAll(buckets, i -> new LongAdder());
    }
  }

  private final Map<Labels, Series> series = new ConcurrentHashMap<>();
  private final Map<Labels, Long> longRunning = new ConcurrentHashMap<>();
  private final LongAdder readOnlyInFlight = new LongAdder();
  private final LongAdder mutatingInFlight = new LongAdder();
  private final List<Supplier<String>> extraSources = new CopyOnWriteArrayList<>();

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
    if (request.info().isLongRunning()) {
      return;
    }
    entry.count.increment();
    entry.nanos.add(nanos);
    for (int i = 0; i < BUCKETS.length; i++) {
      if (nanos <= BUCKETS[i] * NANOS_PER_SECOND) {
        entry.buckets[i].increment();
      }
    }
  }

  private static Labels limitCardinality(Map<Labels, ?> all, Labels labels) {
    return all.size() < SERIES_MAX || all.containsKey(labels) ? labels : labels.verbOnly();
  }

  /** Adds another source of metrics in the same text format. */
  public RequestMetrics with(Supplier<String> source) {
    extraSources.add(source);
    return this;
  }

  /** Returns the metrics in Prometheus text format. */
  public String text() {
    StringBuilder out = new StringBuilder(4096);
    Map<String, Series> sorted = new TreeMap<>();
    series.forEach((labels, entry) -> sorted.put(labels.toString(), entry));
    out.append("# TYPE apiserver_current_inflight_requests gauge\n");
    gauge(
        out,
        "apiserver_current_inflight_requests",
        "request_kind=\"mutating\"",
        mutatingInFlight.sum());
    gauge(
        out,
        "apiserver_current_inflight_requests",
        "request_kind=\"readOnly\"",
        readOnlyInFlight.sum());
    out.append("# TYPE apiserver_longrunning_requests gauge\n");
    longRunning.forEach(
        (labels, open) -> gauge(out, "apiserver_longrunning_requests", labels.toString(), open));
    out.append("# TYPE apiserver_request_total counter\n");
    sorted.forEach((labels, entry) ->
        new TreeMap<>(entry.byCode)
            .forEach((code, count) ->
                out.append("apiserver_request_total{code=\"")
                    .append(code)
                    .append("\",")
                    .append(labels)
                    .append("} ")
                    .append(count.sum())
                    .append('\n')));
    out.append("# TYPE apiserver_request_duration_seconds histogram\n");
    sorted.forEach((labels, entry) -> histogram(out, labels, entry));
    ProcessMetrics.write(out);
    extraSources.forEach(source -> out.append(source.get()));
    return out.toString();
  }

  private static void gauge(StringBuilder out, String name, String labels, long value) {
    out.append(name).append('{').append(labels).append("} ").append(value).append('\n');
  }

  private static void histogram(StringBuilder out, String labels, Series entry) {
    String name = "apiserver_request_duration_seconds";
    for (int i = 0; i < BUCKETS.length; i++) {
      out.append(name).append("_bucket{").append(labels).append(",le=\"").append(BUCKETS[i]);
      out.append("\"} ").append(entry.buckets[i].sum()).append('\n');
    }
    out.append(name).append("_bucket{").append(labels).append(",le=\"+Inf\"} ");
    out.append(entry.count.sum()).append('\n');
    out.append(name).append("_sum{").append(labels).append("} ");
    out.append(entry.nanos.sum() / NANOS_PER_SECOND).append('\n');
    out.append(name).append("_count{").append(labels).append("} ");
    out.append(entry.count.sum()).append('\n');
  }
}
