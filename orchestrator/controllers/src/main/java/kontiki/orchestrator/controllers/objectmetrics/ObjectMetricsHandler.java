package kontiki.orchestrator.controllers.objectmetrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpHandler;

/**
 * Streams the {@code kube_*} series to Prometheus. An inactive handler responds with an empty page,
 * so that its target stays up and no series appears twice. Thread-safe.
 */
public final class ObjectMetricsHandler implements HttpHandler {
  public static final String PATH = "/metrics/state";

  private static final int MAX_CONCURRENT_SCRAPES = 4;
  private static final int BUFFER_BYTES = 32 * 1024;
  private static final Headers TEXT =
      Headers.of("content-type", "text/plain; version=0.0.4; charset=utf-8");

  private final Supplier<Optional<ControllerSharedInformers>> source;
  private final Semaphore scrapes = new Semaphore(MAX_CONCURRENT_SCRAPES);

  /**
   * @param source returns synced informers if this process serves the series now
   */
  public ObjectMetricsHandler(Supplier<Optional<ControllerSharedInformers>> source) {
    this.source = source;
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    Optional<ControllerSharedInformers> cluster = source.get();
    if (cluster.isEmpty()) {
      exchange.respond(200, TEXT, new byte[0]);
    } else if (scrapes.tryAcquire()) {
      try {
        stream(exchange, cluster.get());
      } finally {
        scrapes.release();
      }
    } else {
      exchange.respond(
          429, MAX_CONCURRENT_SCRAPES + " scrapes are already running; try again later\n");
    }
  }

  private static void stream(HttpExchange exchange, ControllerSharedInformers cluster)
      throws IOException {
    boolean gzip = exchange.header("accept-encoding").orElse("").contains("gzip");
    OutputStream body = exchange.stream(200, gzip ? TEXT.with("content-encoding", "gzip") : TEXT);
    Writer out =
        new BufferedWriter(
            new OutputStreamWriter(gzip ? new FastGzipStream(body) : body, UTF_8), BUFFER_BYTES);
    new ObjectMetrics(cluster).write(out);
    // Not closed after a failure, because the client would take the partial page as complete.
    out.close();
  }

  private static final class FastGzipStream extends GZIPOutputStream {
    FastGzipStream(OutputStream out) throws IOException {
      super(out, BUFFER_BYTES);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
