package kontiki.orchestrator.apiserver.proxying;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.Locale;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.Relay;
import kontiki.pki.transport.ResponseBody;
import kontiki.pki.transport.UpgradedConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams bytes between a client and a backend. At most one buffer is held, so a slow side applies
 * backpressure to the other. Stateless.
 */
public final class StreamCopier {
  private static final Logger LOG = LoggerFactory.getLogger(StreamCopier.class);
  private static final int BUFFER_BYTES = 16 * 1024;

  private StreamCopier() {}

  /** Returns a publisher that streams the client's request body. */
  public static BodyPublisher requestBody(ApiRequest request) {
    HttpExchange exchange = request.exchange();
    String length = exchange.header("content-length").orElse("");
    boolean isRead = request.method().equals("GET") || request.method().equals("HEAD");
    if (length.equals("0") || (isRead && length.isEmpty())) {
      return BodyPublishers.noBody();
    }
    BodyPublisher body = BodyPublishers.ofInputStream(exchange::body);
    return length.matches("\\d{1,18}")
        ? BodyPublishers.fromPublisher(body, Long.parseLong(length))
        : body;
  }

  /**
   * Streams the backend's response to the client, and aborts it if the backend fails.
   *
   * @param from closed when the client disconnects, which may be the only way the stream ever stops
   */
  public static void copyResponse(ApiRequest request, int status, Headers headers, InputStream from)
      throws IOException {
    HttpExchange client = request.exchange();
    ResponseBody to = request.stream(status, headers);
    client.onClose(() -> closeAsync(from));
    byte[] buffer = new byte[BUFFER_BYTES];
    for (int read = read(from, buffer, client); read >= 0; read = read(from, buffer, client)) {
      to.write(buffer, 0, read);
      to.flush();
    }
  }

  private static int read(InputStream from, byte[] buffer, HttpExchange client) throws IOException {
    try {
      return from.read(buffer);
    } catch (IOException e) {
      client.abort();
      throw e;
    }
  }

  /**
   * Relays an upgraded connection in any protocol until either side closes it. If the backend
   * rejected the upgrade, its response is forwarded instead.
   */
  public static void relayUpgrade(ApiRequest request, UpgradedConnection server)
      throws IOException, InterruptedException {
    if (!server.isUpgraded()) {
      forwardUpgradeRejection(request, server);
      return;
    }
    Headers.Builder responseHeaders =
        ProxyHeaderFilter.responseHeaders(server.headers()).add("connection", "Upgrade");
    server
        .headers()
        .first("upgrade")
        .ifPresent(protocol -> responseHeaders.add("upgrade", protocol));
    Relay.run(request.exchange(), request.upgrade(responseHeaders.build()), server);
  }

  /** Returns the error for a backend redirect, which a client would follow with its credentials. */
  public static StatusException redirectError() {
    return ApiErrors.badGateway(
        "the backend attempted to redirect this request, which is not permitted");
  }

  /** Forwards the backend's rejection of an upgrade to the client. Redirects are not forwarded. */
  public static void forwardUpgradeRejection(ApiRequest request, UpgradedConnection server)
      throws IOException {
    if (server.status() < 400) {
      throw ApiErrors.badGateway("invalid upgrade response: status code " + server.status());
    }
    byte[] body;
    try {
      body = server.readBody();
    } catch (IOException e) {
      throw ApiErrors.badGateway("invalid upgrade response: " + e.getMessage());
    }
    Headers.Builder headers = Headers.builder();
    ProxyHeaderFilter.responseHeaders(server.headers())
        .build()
        .forEach((name, value) -> {
          if (!name.equals("content-length")) {
            headers.add(name, value);
          }
        });
    request.respond(server.status(), headers.build(), body);
  }

  /** Closes a resource that is no longer needed, logging any failure. */
  public static void closeQuietly(Closeable closeable) {
    try {
      closeable.close();
    } catch (IOException e) {
      LOG.debug("close failed cause={}", e.getMessage());
    }
  }

  /** Closes a resource on another thread, for event loops that must not block. */
  public static void closeAsync(Closeable closeable) {
    Thread.startVirtualThread(() -> closeQuietly(closeable));
  }

  /** Returns whether the client requests a protocol upgrade. */
  public static boolean isUpgrade(ApiRequest request) {
    return request.exchange().headers().all("connection").stream()
            .anyMatch(line -> line.toLowerCase(Locale.ROOT).contains("upgrade"))
        && !request.header("upgrade").isEmpty();
  }

  /**
   * Returns the headers of {@code collected} plus the upgrade headers, to open a connection for
   * {@link #relayUpgrade}.
   */
  public static Headers upgradeHeaders(HttpRequest request, String protocol) {
    Headers.Builder headers = Headers.builder().add("connection", "Upgrade");
    request.headers().map().forEach((name, values) -> values.forEach(v -> headers.add(name, v)));
    return headers.add("upgrade", protocol).build();
  }
}
