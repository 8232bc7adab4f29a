package kontiki.base.metrics;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The sources of one metrics page. Each component has its own registry, so components that share a
 * process do not export each other's series. Thread-safe.
 */
public final class MetricsRegistry {
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final List<Consumer<MetricsWriter>> sources = new CopyOnWriteArrayList<>();

  /** Adds a source, which is called on the request thread of each scrape. */
  public MetricsRegistry add(Consumer<MetricsWriter> source) {
    sources.add(source);
    return this;
  }

  /** Returns the page in the Prometheus text format, with bucket bounds as Go writes them. */
  public String text() {
    MetricsWriter out = new MetricsWriter();
    sources.forEach(source -> source.accept(out));
    return MetricNumbers.withPlainValues(MetricNumbers.withGoBounds(out.text()));
  }
}
