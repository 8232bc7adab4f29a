package kontiki.orchestrator.client;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;

/** Serves a process's metrics in the Prometheus text format. Thread-safe. */
public final class MetricsPage {
  public static final String PATH = "/metrics";

  private MetricsPage() {}

  /** Responds with all metrics in the registry. */
  public static void respond(HttpExchange exchange, PrometheusRegistry registry)
      throws IOException {
    PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
    ByteArrayOutputStream page = new ByteArrayOutputStream();
    writer.write(page, registry.scrape());
    exchange.respond(200, Headers.of("content-type", writer.getContentType()), page.toByteArray());
  }
}
