package kontiki.pki.transport.internal.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpRequest;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import kontiki.base.net.HttpHead;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the JDK's HTTP client to one server through a {@link ProxyDialer}. That client cannot
 * use a SOCKS5 or HTTPS proxy, send a password to a proxy, or choose the name for SNI. So this
 * class serves as its HTTP proxy, on a loopback port that requires a random secret, and relays the
 * encrypted bytes. Thread-safe.
 */
public final class Tunnel implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Tunnel.class);
  private static final int HEAD_TIMEOUT_MILLIS = 10_000;
  private static final int MAX_CONNECTIONS = 1024;

  private final String secret = UUID.randomUUID().toString();
  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
  private final ProxyDialer dialer;
  private final URI origin;
  private final ServerSocket listener;
  private volatile @Nullable IOException dialFailure;

  private Tunnel(ProxyDialer dialer, URI origin) throws IOException {
    this.dialer = dialer;
    this.origin = origin;
    this.listener = new ServerSocket(0, MAX_CONNECTIONS, InetAddress.getLoopbackAddress());
  }

  /**
   * Starts to listen.
   *
   * @param serverName the name for SNI and certificate verification; null for the server's host
   * @param proxy null to connect directly
   */
  public static Tunnel open(URI server, @Nullable String serverName, @Nullable URI proxy)
      throws IOException {
    String host = serverName == null ? server.getHost() : serverName;
    URI origin;
    try {
      origin = new URI("https", null, host, ProxyDialer.port(server), null, null, null);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("'" + host + "' is not a valid server name", e);
    }
    Tunnel tunnel = new Tunnel(new ProxyDialer(server, proxy), origin);
    Thread.ofVirtual().name("tunnel").start(tunnel::acceptAll);
    return tunnel;
  }

  public ProxySelector proxySelector() {
    return ProxySelector.of((InetSocketAddress) listener.getLocalSocketAddress());
  }

  /** Addresses a request to the server's name. The JDK sends the secret only with CONNECT. */
  public HttpRequest route(HttpRequest request) {
    URI uri = request.uri();
    String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
    return HttpRequest.newBuilder(request, (_, _) -> true)
        .uri(URI.create(origin + uri.getRawPath() + query))
        .header("Proxy-Authorization", "Bearer " + secret)
        .build();
  }

  /** Returns why the latest attempt to reach the server failed, or null if it did not. */
  public @Nullable IOException dialFailure() {
    return dialFailure;
  }

  /** Returns a connected socket, before its TLS handshake. */
  public SSLSocket connect(SSLContext tls) throws IOException {
    return (SSLSocket)
        tls.getSocketFactory()
            .createSocket(dialer.dial(), origin.getHost(), origin.getPort(), true);
  }

  private void acceptAll() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        if (clients.size() < MAX_CONNECTIONS && clients.add(client) && !listener.isClosed()) {
          Thread.ofVirtual().name("tunnel").start(() -> serve(client));
        } else {
          client.close();
        }
      } catch (IOException e) {
        LOG.debug("cannot accept a tunnel connection: reason={}", e.toString());
      }
    }
  }

  private void serve(Socket client) {
    try (client) {
      client.setTcpNoDelay(true);
      client.setSoTimeout(HEAD_TIMEOUT_MILLIS);
      if (!HttpHead.read(client.getInputStream()).contains(secret)) {
        respond(client, "403 Forbidden");
        return;
      }
      client.setSoTimeout(0);
      // If dialing fails, the client's TLS handshake fails, so it knows that it has sent nothing.
      respond(client, "200 OK");
      try (Socket server = dial()) {
        Thread.ofVirtual().name("tunnel").start(() -> copy(client, server));
        copy(server, client);
      }
    } catch (IOException e) {
      LOG.debug("tunnel connection failed: reason={}", e.toString());
    } finally {
      clients.remove(client);
    }
  }

  private Socket dial() throws IOException {
    try {
      Socket server = dialer.dial();
      dialFailure = null;
      return server;
    } catch (IOException e) {
      dialFailure = e;
      throw e;
    }
  }

  private static void respond(Socket client, String status) throws IOException {
    client.getOutputStream().write(("HTTP/1.1 " + status + "\r\n\r\n").getBytes(US_ASCII));
  }

  /** Closes the destination at the end, which also stops the copy in the other direction. */
  private static void copy(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      LOG.debug("tunnel connection closed: reason={}", e.toString());
    }
  }

  /** Stops listening, and closes the relayed connections. */
  @Override
  public void close() {
    try {
      listener.close();
      for (Socket client : clients) {
        client.close();
      }
    } catch (IOException e) {
      LOG.debug("cannot close the tunnel: reason={}", e.toString());
    }
  }
}
