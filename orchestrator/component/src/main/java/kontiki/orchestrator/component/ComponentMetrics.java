package kontiki.orchestrator.component;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import kontiki.base.Internal;
import kontiki.base.KubernetesVersion;
import kontiki.base.metrics.BuildInfoMetrics;
import kontiki.base.metrics.HealthCheckMetrics;
import kontiki.base.metrics.JvmProcessMetrics;
import kontiki.base.metrics.MetricsRegistry;
import kontiki.base.metrics.RestClientMetrics;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpHandler;

/**
 * The metrics of one component. Its registry starts with the series that all components export:
 * those of the process, the version, and the requests to the API server. Thread-safe.
 */
@Internal
public final class ComponentMetrics {
  private static final String PATH = "/metrics";

  private final RestClientMetrics requests = new RestClientMetrics();
  private final MetricsRegistry registry =
      new MetricsRegistry()
          .add(JvmProcessMetrics::write)
          .add(out -> BuildInfoMetrics.write(out, KubernetesVersion.GIT_VERSION))
          .add(requests::write);

  public MetricsRegistry registry() {
    return registry;
  }

  /** Returns a client that records its requests. Closing it closes the given client. */
  public ApiClient instrument(ApiClient client) {
    return new ApiClient(new RecordingTransport(client, requests));
  }

  /** Exports whether the process is the leader. As in Kubernetes, only if it takes a lease. */
  public void addLeaderElection(ElectedProcess<?> process, ElectedProcess.Settings settings) {
    if (settings.elect()) {
      registry.add(out ->
          out.gauge(
              "leader_election_master_status",
              "1 if this process holds the lease, otherwise 0.",
              process.holdsLease() ? 1 : 0,
              "name",
              settings.lease()));
    }
  }

  /** Responds with a registry's page. The caller must have authorized the request. */
  public static void respond(MetricsRegistry page, HttpExchange exchange) {
    byte[] text = page.text().getBytes(StandardCharsets.UTF_8);
    exchange.respond(200, Headers.of("content-type", MetricsRegistry.CONTENT_TYPE), text);
  }

  /** Returns the handlers of {@code /metrics} and {@code /metrics/slis}, by path. */
  public Map<String, HttpHandler> handlers(Health health) {
    return Map.of(
        PATH,
        exchange -> respond(registry, exchange),
        HealthCheckMetrics.PATH,
        health::respondWithMetrics);
  }

  /**
   * Like {@link #handlers(Health)}, with the series of another registry at the end of {@code
   * /metrics}. Their bucket bounds keep the Java notation, on which existing queries may depend.
   */
  public Map<String, HttpHandler> handlers(Health health, PrometheusRegistry additional) {
    HttpHandler page =
        exchange -> {
          ByteArrayOutputStream text = new ByteArrayOutputStream();
          text.writeBytes(registry.text().getBytes(StandardCharsets.UTF_8));
          PrometheusTextFormatWriter.create().write(text, additional.scrape());
          exchange.respond(
              200, Headers.of("content-type", MetricsRegistry.CONTENT_TYPE), text.toByteArray());
        };
    return Map.of(PATH, page, HealthCheckMetrics.PATH, health::respondWithMetrics);
  }

  private record RecordingTransport(ApiClient client, RestClientMetrics requests)
      implements ApiTransport {
    @Override
    public Answer send(ApiRequest request) {
      long startNanos = System.nanoTime();
      int status = RestClientMetrics.NO_RESPONSE;
      try {
        Answer response = client.raw(request);
        status = response.status();
        return response;
      } finally {
        requests.record(host(), request.method(), status, System.nanoTime() - startNanos);
      }
    }

    /** Returns the host and port of the server's URL, without any user name or path. */
    private String host() {
      String url = server();
      int scheme = url.indexOf("://");
      int start = scheme < 0 ? 0 : scheme + "://".length();
      int path = url.indexOf('/', start);
      String authority = url.substring(start, path < 0 ? url.length() : path);
      return authority.substring(authority.lastIndexOf('@') + 1);
    }

    @Override
    public String server() {
      return client.server();
    }

    @Override
    public void close() {
      client.close();
    }
  }
}
