package kontiki.pki.transport;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Probes a server with one request on a new connection, to find out whether it is reachable and, if
 * not, at which stage it fails. Blocking and thread-safe.
 */
public final class ReachabilityProbe {

  private ReachabilityProbe() {}

  /** The reason why a server is unreachable. */
  public enum FailureReason {
    /** The connection was refused: nothing listens on the port, or a firewall rejects it. */
    REFUSED,
    /** The connection or the response timed out. */
    TIMEOUT,
    /** There is no route to the address, or no host has it. */
    NO_ROUTE,
    /** One side rejected the other's certificate. */
    CERTIFICATE,
    /** The connection closed before the response. */
    BROKEN
  }

  /**
   * The response of a reachable server.
   *
   * @param roundTrip the TCP connect time, which measures only the network
   */
  public record Response(int status, String body, Duration roundTrip) {}

  /** Thrown when a server is unreachable. */
  public static final class UnreachableException extends IOException {
    private static final long serialVersionUID = 1L;

    private final FailureReason reason;

    UnreachableException(FailureReason reason, Exception cause) {
      super(cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage());
      initCause(cause);
      this.reason = reason;
    }

    public FailureReason reason() {
      return reason;
    }
  }

  /**
   * Sends a GET request over mutual TLS.
   *
   * @param timeout the timeout for connecting, and again for each read of the response
   * @throws UnreachableException if there is no response
   */
  public static Response get(
      TlsIdentity identity, InetSocketAddress server, String path, Duration timeout)
      throws UnreachableException {
    try (Socket socket = new Socket()) {
      long start = System.nanoTime();
      connect(socket, server, timeout);
      Duration roundTrip = Duration.ofNanos(System.nanoTime() - start);
      return sendRequest(identity, socket, path, timeout, roundTrip);
    } catch (UnreachableException known) {
      throw known;
    } catch (SocketTimeoutException timedOut) {
      throw new UnreachableException(FailureReason.TIMEOUT, timedOut);
    } catch (SSLException refused) {
      throw new UnreachableException(
          FailureReason.CERTIFICATE, withExpiryReason(identity, refused));
    } catch (IOException broken) {
      throw new UnreachableException(FailureReason.BROKEN, broken);
    }
  }

  private static void connect(Socket socket, InetSocketAddress server, Duration timeout)
      throws IOException {
    try {
      socket.connect(server, (int) timeout.toMillis());
    } catch (SocketTimeoutException timedOut) {
      throw timedOut;
    } catch (ConnectException refused) {
      throw new UnreachableException(FailureReason.REFUSED, refused);
    } catch (IOException unknown) {
      throw new UnreachableException(FailureReason.NO_ROUTE, unknown);
    }
  }

  private static Response sendRequest(
      TlsIdentity identity, Socket socket, String path, Duration timeout, Duration roundTrip)
      throws IOException {
    InetSocketAddress server = (InetSocketAddress) socket.getRemoteSocketAddress();
    String host = server.getAddress().getHostAddress();
    String authority = (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + server.getPort();
    socket.setSoTimeout((int) timeout.toMillis());
    SSLSocket tlsSocket =
        (SSLSocket)
            identity
                .sslContext()
                .getSocketFactory()
                .createSocket(socket, host, server.getPort(), true);
    SSLParameters parameters = tlsSocket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    parameters.setApplicationProtocols(new String[] {"http/1.1"});
    tlsSocket.setSSLParameters(parameters);
    try (UpgradedConnection response =
        UpgradedConnection.handshake(
            tlsSocket,
            timeout,
            new UpgradedConnection.Request(
                "GET",
                URI.create("https://" + authority + path),
                Headers.of("connection", "close")))) {
      return new Response(
          response.status(), new String(response.readBody(), StandardCharsets.UTF_8), roundTrip);
    }
  }

  /** Reports an expired local certificate, which the server rejects without giving the reason. */
  private static Exception withExpiryReason(TlsIdentity identity, SSLException refused) {
    Optional<String> expired = identity.expired();
    return expired.isEmpty() ? refused : new SSLException(expired.get(), refused);
  }
}
