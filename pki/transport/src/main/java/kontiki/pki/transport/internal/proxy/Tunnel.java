package kontiki.pki.transport.internal.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import kontiki.base.net.HttpHead;
import kontiki.pki.transport.Dialer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the JDK's HTTP client to servers through a {@link Dialer}. That client cannot use a
 * SOCKS5 or HTTPS proxy, send a password to a proxy, or choose the name for SNI. So this class
 * serves as its HTTP proxy, on a loopback port that requires a random secret, and relays the bytes.
 * A connection without TLS must be used for one request only. Thread-safe.
 */
public final class Tunnel implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Tunnel.class);
  private static final int HEAD_TIMEOUT_MILLIS = 10_000;
  private static final int MAX_CONNECTIONS = 16_384;
  private static final int DIAL_TIMEOUT_SECONDS = 30;

  /** Replaces CONNECT in {@link #connect}, which can read the reason for a failure. */
  private static final String OWN_METHOD = "DIAL";

  private final String secret = UUID.randomUUID().toString();
  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
  private final Dialer dialer;
  private final @Nullable URI origin;
  private final ServerSocket listener;
  private volatile @Nullable IOException dialFailure;

  private Tunnel(Dialer dialer, @Nullable URI origin) throws IOException {
    this.dialer = dialer;
    this.origin = origin;
    this.listener = new ServerSocket(0, MAX_CONNECTIONS, InetAddress.getLoopbackAddress());
  }

  /**
   * Starts a tunnel to one server.
   *
   * @param serverName the name for SNI and certificate verification; null for the server's host
   * @param proxy null to connect directly
   */
  public static Tunnel open(URI server, @Nullable String serverName, @Nullable URI proxy)
      throws IOException {
    URI origin = ProxyDialer.origin(server, serverName);
    ProxyDialer dialer = new ProxyDialer(server, proxy);
    return start(
        _ -> {
          Socket socket = dialer.dial();
          return new Dialer.Connection(socket.getInputStream(), socket.getOutputStream());
        },
        origin);
  }

  /** Starts a tunnel to any server. */
  public static Tunnel open(Dialer dialer) throws IOException {
    return start(dialer, null);
  }

  private static Tunnel start(Dialer dialer, @Nullable URI origin) throws IOException {
    Tunnel tunnel = new Tunnel(dialer, origin);
    Thread.ofVirtual().name("tunnel").start(tunnel::acceptAll);
    return tunnel;
  }

  public ProxySelector proxySelector() {
    return ProxySelector.of((InetSocketAddress) listener.getLocalSocketAddress());
  }

  /** Adds the secret, which the server never sees, and addresses a request to the server's name. */
  public HttpRequest route(HttpRequest request) {
    URI uri = request.uri();
    String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
    return HttpRequest.newBuilder(request, (_, _) -> true)
        .uri(origin == null ? uri : URI.create(origin + uri.getRawPath() + query))
        .setHeader("Proxy-Authorization", "Bearer " + secret)
        .build();
  }

  /** Returns whether the tunnel leads to any server, and so belongs to no single client. */
  public boolean isShared() {
    return origin == null;
  }

  /** Returns why the latest attempt to reach the server failed, or null if it did not. */
  public @Nullable IOException dialFailure() {
    return isShared() ? null : dialFailure;
  }

  /** Returns a socket whose next bytes go to the server, with TLS if the URL has it. */
  public Socket connect(URI url, SSLContext tls) throws IOException {
    URI server = origin == null ? url : origin;
    Socket socket = new Socket(listener.getInetAddress(), listener.getLocalPort());
    try {
      socket.setTcpNoDelay(true);
      socket
          .getOutputStream()
          .write(
              (OWN_METHOD + " " + address(server) + " " + secret + "\r\n\r\n").getBytes(US_ASCII));
      String[] status = HttpHead.read(socket.getInputStream()).strip().split(" ", 3);
      if (!status[1].equals("200")) {
        throw new ConnectException(status[2]);
      }
      return server.getScheme().equals("https")
          ? tls.getSocketFactory().createSocket(socket, server.getHost(), UrlPort.of(server), true)
          : socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static String address(URI url) {
    return url.getHost() + ":" + UrlPort.of(url);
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
      String head = HttpHead.read(client.getInputStream());
      if (!head.contains(secret)) {
        respond(client, "403 Forbidden");
        return;
      }
      client.setSoTimeout(0);
      relay(client, head);
    } catch (IOException e) {
      LOG.debug("tunnel connection failed: reason={}", e.toString());
    } finally {
      clients.remove(client);
    }
  }

  private void relay(Socket client, String head) throws IOException {
    String[] request = head.split(" ", 3);
    URI plainUrl = request[1].startsWith("http://") ? URI.create(request[1]) : null;
    Dialer.Connection server;
    try {
      server = dial(plainUrl == null ? request[1] : address(plainUrl));
    } catch (IOException e) {
      // After 200, the client's TLS handshake fails, so it knows that it has sent nothing.
      boolean readsDialFailure = !isShared() && !request[0].equals(OWN_METHOD);
      respond(client, readsDialFailure ? "200 OK" : "502 " + reason(e));
      if (plainUrl != null) {
        client.getOutputStream().write(reason(e).getBytes(US_ASCII));
      }
      return;
    }
    try (InputStream fromServer = server.in()) {
      if (plainUrl == null) {
        respond(client, "200 OK");
      } else {
        String path = request[1].substring(("http://" + plainUrl.getRawAuthority()).length());
        String rest = request[2].replaceAll("(?i)\r\nProxy-Authorization:[^\r]*", "");
        server
            .out()
            .write((request[0] + " " + path + " " + rest).getBytes(StandardCharsets.ISO_8859_1));
      }
      InputStream fromClient = client.getInputStream();
      Thread.ofVirtual().name("tunnel").start(() -> copy(fromClient, server.out()));
      copy(fromServer, client.getOutputStream());
    }
  }

  private Dialer.Connection dial(String address) throws IOException {
    Future<?> timeout =
        ForkJoinPool.commonPool()
            .schedule(Thread.currentThread()::interrupt, DIAL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    try {
      Dialer.Connection server = dialer.dial(address);
      dialFailure = null;
      return server;
    } catch (IOException e) {
      IOException previous = dialFailure;
      dialFailure = e;
      if (isShared() && (previous == null || !reason(previous).equals(reason(e)))) {
        LOG.warn("event=egress-failed address={} error={}", address, reason(e));
      }
      throw e;
    } finally {
      timeout.cancel(false);
    }
  }

  private static String reason(IOException e) {
    return Objects.requireNonNullElse(e.getMessage(), e.toString()).replaceAll("[^ -~]", "?");
  }

  private static void respond(Socket client, String status) throws IOException {
    client.getOutputStream().write(("HTTP/1.1 " + status + "\r\n\r\n").getBytes(US_ASCII));
  }

  /** Closes the destination at the end, which also stops the copy in the other direction. */
  private static void copy(InputStream from, OutputStream to) {
    try (to) {
      from.transferTo(to);
    } catch (IOException e) {
      LOG.debug("tunnel connection closed: reason={}", e.toString());
    }
  }

  /** Stops listening, and closes the relayed connections. */
  @Override
  public void close() {
    try (dialer) {
      listener.close();
      for (Socket client : clients) {
        client.close();
      }
    } catch (IOException e) {
      LOG.debug("cannot close the tunnel: reason={}", e.toString());
    }
  }
}
