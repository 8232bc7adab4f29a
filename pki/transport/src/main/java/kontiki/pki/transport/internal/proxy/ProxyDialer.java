package kontiki.pki.transport.internal.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import kontiki.base.net.HttpHead;
import kontiki.base.tls.HostCas;
import kontiki.pki.transport.DeadPeerDetection;
import org.jspecify.annotations.Nullable;

/**
 * Opens TCP connections to one server, directly or through a proxy. The proxy resolves the server's
 * name. Immutable.
 */
public final class ProxyDialer {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  // RFC 1928 and RFC 1929.
  private static final byte SOCKS_VERSION = 5;
  private static final byte NO_AUTHENTICATION = 0;
  private static final byte PASSWORD = 2;
  private static final byte PASSWORD_VERSION = 1;
  private static final byte CONNECT = 1;
  private static final byte IPV4 = 1;
  private static final byte DOMAIN_NAME = 3;
  private static final int MAX_FIELD_BYTES = 255;

  private final URI server;
  private final @Nullable URI proxy;

  /**
   * @param proxy null to connect directly
   * @throws IllegalArgumentException if the proxy's URL has no host or an unsupported scheme
   */
  public ProxyDialer(URI server, @Nullable URI proxy) {
    if (proxy != null && (proxy.getHost() == null || !UrlPort.hasKnownScheme(proxy))) {
      throw new IllegalArgumentException(
          "the proxy URL must be http://HOST, https://HOST or socks5://HOST");
    }
    this.server = server;
    this.proxy = proxy;
  }

  /** Returns the scheme, name and port by which a client addresses the server. */
  public static URI origin(URI server, @Nullable String serverName) {
    String host = serverName == null ? server.getHost() : serverName;
    try {
      return new URI("https", null, host, UrlPort.of(server), null, null, null);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("'" + host + "' is not a valid server name", e);
    }
  }

  /** Returns a socket whose next bytes go to the server, without a read timeout. */
  Socket dial() throws IOException {
    Socket socket = dial(TIMEOUT);
    socket.setSoTimeout(0);
    return socket;
  }

  /** Returns a socket that has the timeout for reads too. An interrupt closes it. */
  public Socket dial(Duration timeout) throws IOException {
    URI first = proxy == null ? server : proxy;
    Socket socket = SocketChannel.open().socket();
    try {
      int millis = (int) Math.max(1, timeout.toMillis());
      socket.connect(new InetSocketAddress(first.getHost(), UrlPort.of(first)), millis);
      socket.setTcpNoDelay(true);
      DeadPeerDetection.enable(socket);
      socket.setSoTimeout(millis);
      if (proxy != null && proxy.getScheme().equals("https")) {
        socket = tlsSocket(socket, proxy);
      }
      if (proxy != null && proxy.getScheme().equals("socks5")) {
        socksConnect(socket, proxy.getUserInfo());
      } else if (proxy != null) {
        httpConnect(socket, proxy.getUserInfo());
      }
      return socket;
    } catch (IOException e) {
      socket.close();
      String hop = proxy == null ? "" : "proxy " + first.getHost() + ":" + UrlPort.of(first) + ": ";
      throw (IOException) new ConnectException(hop + reason(e, timeout)).initCause(e);
    }
  }

  private static String reason(IOException e, Duration timeout) {
    return switch (e) {
      case SocketTimeoutException _ -> "no connection within " + timeout.toSeconds() + " s";
      case UnknownHostException _ -> "cannot resolve the host name";
      default -> e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    };
  }

  /** The proxy is verified with the default CAs, and never sees the client certificate. */
  private static Socket tlsSocket(Socket tcp, URI proxy) throws IOException {
    SSLContext context;
    try {
      context = HostCas.defaultContext();
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot set up TLS: " + e.getMessage(), e);
    }
    SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(tcp, proxy.getHost(), UrlPort.of(proxy), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    return socket;
  }

  private void httpConnect(Socket socket, @Nullable String userInfo) throws IOException {
    String target = server.getHost() + ":" + UrlPort.of(server);
    String request = "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n";
    if (userInfo != null) {
      byte[] credentials = (userInfo.contains(":") ? userInfo : userInfo + ":").getBytes(UTF_8);
      request +=
          "Proxy-Authorization: Basic " + Base64.getEncoder().encodeToString(credentials) + "\r\n";
    }
    socket.getOutputStream().write((request + "\r\n").getBytes(UTF_8));
    String status = HttpHead.read(socket.getInputStream()).lines().findFirst().orElse("");
    if (!status.matches("HTTP/1\\.[01] 2\\d\\d( .*)?")) {
      throw new IOException("CONNECT failed: " + status.replaceAll("[^ -~]", "?"));
    }
  }

  private void socksConnect(Socket socket, @Nullable String userInfo) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    socket
        .getOutputStream()
        .write(
            userInfo == null
                ? new byte[] {SOCKS_VERSION, 1, NO_AUTHENTICATION}
                : new byte[] {SOCKS_VERSION, 2, NO_AUTHENTICATION, PASSWORD});
    if (in.readByte() != SOCKS_VERSION) {
      throw new IOException("not a SOCKS5 proxy");
    }
    byte method = in.readByte();
    if (method == PASSWORD && userInfo != null) {
      socksAuthenticate(socket, in, userInfo.split(":", 2));
    } else if (method != NO_AUTHENTICATION) {
      throw new IOException("authentication is required");
    }
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.writeBytes(new byte[] {SOCKS_VERSION, CONNECT, 0, DOMAIN_NAME});
    writeField(request, server.getHost().replaceAll("[\\[\\]]", ""));
    new DataOutputStream(request).writeShort(UrlPort.of(server));
    request.writeTo(socket.getOutputStream());

    byte[] reply = new byte[4];
    in.readFully(reply);
    if (reply[1] != 0) {
      throw new IOException("CONNECT failed with SOCKS5 error " + reply[1]);
    }
    int addressBytes = reply[3] == DOMAIN_NAME ? in.readUnsignedByte() : reply[3] == IPV4 ? 4 : 16;
    in.readFully(new byte[addressBytes + Short.BYTES]);
  }

  private static void socksAuthenticate(Socket socket, DataInputStream in, String[] userAndPassword)
      throws IOException {
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.write(PASSWORD_VERSION);
    writeField(request, userAndPassword[0]);
    writeField(request, userAndPassword.length > 1 ? userAndPassword[1] : "");
    request.writeTo(socket.getOutputStream());
    in.skipNBytes(1);
    if (in.readByte() != 0) {
      throw new IOException("wrong user name or password");
    }
  }

  private static void writeField(ByteArrayOutputStream out, String text) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    if (bytes.length > MAX_FIELD_BYTES) {
      throw new IOException("SOCKS5 limits names and passwords to " + MAX_FIELD_BYTES + " bytes");
    }
    out.write(bytes.length);
    out.writeBytes(bytes);
  }
}
