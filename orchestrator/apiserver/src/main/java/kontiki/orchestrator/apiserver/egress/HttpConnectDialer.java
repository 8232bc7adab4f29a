package kontiki.orchestrator.apiserver.egress;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import kontiki.base.net.HttpHead;
import kontiki.pki.transport.DeadPeerDetection;
import kontiki.pki.transport.Dialer;
import kontiki.pki.transport.TlsIdentity;

/** Opens each connection with a CONNECT request to a proxy. Thread-safe. */
public final class HttpConnectDialer implements Dialer {
  private interface Transport {
    Connection open() throws IOException;
  }

  private final Transport transport;

  private HttpConnectDialer(Transport transport) {
    this.transport = transport;
  }

  public static Dialer unix(Path socket) {
    return new HttpConnectDialer(() -> {
      SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
      return new Connection(Channels.newInputStream(channel), Channels.newOutputStream(channel));
    });
  }

  /** Uses mutual TLS, and verifies that the proxy's certificate has the server name. */
  public static Dialer tls(URI proxy, TlsIdentity identity, String serverName) {
    return new HttpConnectDialer(() -> {
      SSLSocketFactory sockets = identity.sslContext().getSocketFactory();
      Socket plain = new Socket(proxy.getHost(), proxy.getPort());
      DeadPeerDetection.enable(plain);
      SSLSocket socket = (SSLSocket) sockets.createSocket(plain, serverName, proxy.getPort(), true);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      socket.setTcpNoDelay(true);
      return new Connection(socket.getInputStream(), socket.getOutputStream());
    });
  }

  @Override
  public Connection dial(String address) throws IOException {
    Connection connection = transport.open();
    try {
      connection
          .out()
          .write(
              ("CONNECT " + address + " HTTP/1.1\r\nHost: " + address + "\r\n\r\n")
                  .getBytes(StandardCharsets.US_ASCII));
      String status = HttpHead.read(connection.in()).lines().findFirst().orElse("");
      if (!status.matches("HTTP/1\\.[01] 200( .*)?")) {
        throw new IOException("the egress proxy responded with " + status);
      }
      return connection;
    } catch (IOException e) {
      connection.in().close();
      throw e;
    }
  }
}
