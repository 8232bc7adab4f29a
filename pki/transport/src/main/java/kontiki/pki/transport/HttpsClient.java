package kontiki.pki.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import kontiki.pki.transport.internal.proxy.Tunnel;
import org.jspecify.annotations.Nullable;

/**
 * The standard HTTP client: HTTP/2 over mutual TLS, with streaming bodies. After its identity
 * changes, the next request uses a new connection with the new certificates; requests in progress
 * are unaffected.
 *
 * <p>Thread-safe; meant to be shared and reused.
 */
public final class HttpsClient implements HttpRequester, AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private final TlsIdentity identity;
  private final boolean http2;
  private final @Nullable ServerVerification server;
  private final @Nullable Tunnel tunnel;
  private @Nullable JdkHttpClient current;
  private @Nullable SSLContext context;
  private boolean closed;

  private HttpsClient(TlsIdentity identity, boolean http2, @Nullable ServerVerification server) {
    this(identity, http2, server, null);
  }

  private HttpsClient(
      TlsIdentity identity,
      boolean http2,
      @Nullable ServerVerification server,
      @Nullable Tunnel tunnel) {
    this.tunnel = tunnel;
    this.identity = identity;
    this.http2 = http2;
    this.server = server;
  }

  /** Creates a client that prefers HTTP/2. */
  public static HttpsClient create(TlsIdentity identity) {
    return new HttpsClient(identity, true, null);
  }

  /** Creates a client that uses only HTTP/1.1, with one connection per concurrent request. */
  public static HttpsClient createHttp1(TlsIdentity identity) {
    return new HttpsClient(identity, false, null);
  }

  /** Creates a client for one external server, verified as specified, not by the identity's CAs. */
  public static HttpsClient createForServer(TlsIdentity identity, ServerVerification server) {
    return new HttpsClient(identity, true, server);
  }

  /**
   * Creates a client that sends all requests to one server, through a proxy or under another name.
   *
   * @param serverName the name for SNI, the Host header and certificate verification; null for the
   *     server's host
   * @param proxy an {@code http}, {@code https} or {@code socks5} URL, which may have a user name
   *     and password; null to connect directly
   * @throws IllegalArgumentException if the name or the proxy's URL is invalid
   */
  public static HttpsClient createTunneled(
      TlsIdentity identity, URI server, @Nullable String serverName, @Nullable URI proxy) {
    try {
      return new HttpsClient(identity, true, null, Tunnel.open(server, serverName, proxy));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on a loopback port: " + e.getMessage(), e);
    }
  }

  /** Returns a client with the same TLS settings that uses the route. Call it on a new client. */
  public HttpsClient via(EgressRoute route) {
    return route.tunnel == null ? this : new HttpsClient(identity, http2, server, route.tunnel);
  }

  @Override
  public HttpResponse<InputStream> send(HttpRequest request)
      throws IOException, InterruptedException {
    return send(request, HttpResponse.BodyHandlers.ofInputStream());
  }

  /** Like {@link #send}, with a custom body handler. */
  public <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> body)
      throws IOException, InterruptedException {
    if (tunnel == null) {
      DeadPeerDetection.enable(request.uri());
    }
    try {
      return client(request.uri()).send(route(request), body);
    } catch (ConnectException | HttpTimeoutException unreachable) {
      throw unreachable;
    } catch (IOException failure) {
      IOException dialFailure = tunnel == null ? null : tunnel.dialFailure();
      if (dialFailure != null && failure instanceof SSLHandshakeException) {
        throw dialFailure;
      }
      // The server's alert does not say why it rejected the certificate, and a reset may arrive
      // first.
      Optional<String> expired = identity.expired();
      if (expired.isEmpty()) {
        throw failure;
      }
      SSLException explained = new SSLException(expired.get());
      explained.initCause(failure);
      throw explained;
    }
  }

  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, HttpResponse.BodyHandler<T> body) {
    if (tunnel == null) {
      // It looks up the server's name, which may block.
      Thread.startVirtualThread(() -> DeadPeerDetection.enable(request.uri()));
    }
    try {
      return client(request.uri()).sendAsync(route(request), body);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private HttpRequest route(HttpRequest request) {
    return tunnel == null ? request : tunnel.route(request);
  }

  @Override
  public UpgradedConnection upgrade(UpgradedConnection.Request request) throws IOException {
    SSLContext tls = server == null ? identity.sslContext() : identity.sslContextFor(server);
    SSLParameters parameters = parameters(tls);
    parameters.setApplicationProtocols(new String[] {"http/1.1"});
    if (server == null || server.name() == null) {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    SSLSocket socket =
        (SSLSocket)
            (tunnel == null
                ? tls.getSocketFactory().createSocket()
                : tunnel.connect(request.uri(), tls));
    socket.setSSLParameters(parameters);
    return UpgradedConnection.open(socket, CONNECT_TIMEOUT, request);
  }

  private synchronized HttpClient client(URI uri) throws IOException {
    if (closed) {
      throw new IOException("the client is closed");
    }
    if (!"https".equals(uri.getScheme())) {
      throw new IllegalArgumentException("'" + uri + "' is not an https address");
    }
    SSLContext latest = identity.sslContext();
    JdkHttpClient client = current;
    if (client == null || latest != context) {
      // Do not shut down the previous client: another thread may be about to send with it. It stops
      // once it is unreferenced and its requests have completed.
      client =
          new JdkHttpClient(
              HttpClient.newBuilder()
                  .sslContext(server == null ? latest : identity.sslContextFor(server))
                  .sslParameters(parameters(latest))
                  .version(http2 ? HttpClient.Version.HTTP_2 : HttpClient.Version.HTTP_1_1)
                  .connectTimeout(CONNECT_TIMEOUT)
                  .followRedirects(HttpClient.Redirect.NEVER)
                  .proxy(tunnel == null ? HttpClient.Builder.NO_PROXY : tunnel.proxySelector()));
      current = client;
      context = latest;
    }
    return client.get();
  }

  /** Sets SNI if the server's name differs from its address. */
  private SSLParameters parameters(SSLContext tls) {
    SSLParameters parameters = tls.getDefaultSSLParameters();
    String name = server == null ? null : server.name();
    if (name != null) {
      parameters.setServerNames(List.of(new SNIHostName(name)));
    }
    return parameters;
  }

  /** Aborts all requests in progress, and makes later ones fail. */
  @Override
  public synchronized void close() {
    closed = true;
    if (current != null) {
      current.close();
      current = null;
    }
    if (tunnel != null && !tunnel.isShared()) {
      tunnel.close();
    }
  }
}
