package kontiki.pki.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import kontiki.pki.ca.PkiCliRunner.Outcome;
import kontiki.pki.ca.internal.files.CaStore;
import kontiki.pki.ca.internal.files.KeyPairLoader;
import kontiki.pki.ca.internal.inspect.TlsServerProbe;
import kontiki.pki.ca.internal.x509.LeafCertificateSpec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code kontiki pki verify --connect} against valid and misconfigured servers. */
@Timeout(60)
class PkiVerifyConnectTest {
  private static final char[] NO_PASSWORD = {};

  @TempDir Path tempDir;
  private PkiCliRunner cli;

  @BeforeEach
  void create() {
    cli = PkiCliRunner.init(tempDir.resolve("pki"));
  }

  /** Handles an accepted connection. */
  private interface ConnectionHandler {
    void handle(Socket client) throws IOException;
  }

  /** A loopback server that runs until it is closed. */
  private record Server(ServerSocket socket) implements AutoCloseable {
    static Server open(ServerSocket socket, ConnectionHandler manner) {
      Thread.ofVirtual()
          .start(() -> {
            while (!socket.isClosed()) {
              try (Socket client = socket.accept()) {
                manner.handle(client);
              } catch (IOException gone) {
                // The client has disconnected, or the test is over.
                continue;
              }
            }
          });
      return new Server(socket);
    }

    int port() {
      return socket.getLocalPort();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  private static ServerSocket plain() throws IOException {
    return new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
  }

  /** Presents a certificate and requests a client certificate of the same set. */
  private Server server(CertificateSet set, X509Certificate own, CertificateKeyPair keyPair)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry("own", keyPair.key(), NO_PASSWORD, new X509Certificate[] {own});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, NO_PASSWORD);
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry("authority", new CaStore(cli.directory()).bundle(set).getFirst());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    SSLServerSocket socket =
        (SSLServerSocket)
            context
                .getServerSocketFactory()
                .createServerSocket(0, 5, InetAddress.getLoopbackAddress());
    socket.setNeedClientAuth(true);
    return Server.open(socket, client -> ((SSLSocket) client).startHandshake());
  }

  private Server server(CertificateSet set, String name)
      throws IOException, GeneralSecurityException {
    CertificateKeyPair keyPair = KeyPairLoader.load(set.directory() + "/" + name, cli.directory());
    return server(set, keyPair.chain().getFirst(), keyPair);
  }

  /** Presents a different certificate for the API server's key, issued by the same CA. */
  private Server serverWithModifiedCertificate(List<String> names, Instant at)
      throws IOException, GeneralSecurityException {
    CertificateSet set = CertificateSet.API_SERVER;
    CertificateKeyPair keyPair = KeyPairLoader.load("apiserver/apiserver", cli.directory());
    LeafCertificateSpec plan =
        new LeafCertificateSpec(
            set, "apiserver", "kube-apiserver", List.of(), LeafCertificateSpec.Use.SERVER, names);
    X509Certificate own =
        new CaStore(cli.directory())
            .load(set, Instant.now())
            .issue(plan, keyPair.chain().getFirst().getPublicKey(), Duration.ofDays(1), at);
    return server(set, own, keyPair);
  }

  private Outcome verify(String host, int port) {
    return cli.run("verify", "--connect", host + ":" + port);
  }

  @Test
  void showsServerChainAndTrustingSets() throws Exception {
    try (Server server = server(CertificateSet.API_SERVER, "apiserver")) {
      Outcome seen = verify("localhost", server.port());
      assertThat(seen.out())
          .startsWith("localhost:" + server.port() + ": TLSv1.3\na certificate\n")
          .contains("kube-apiserver")
          .contains("the server requests a client certificate issued by CN=kontiki-apiserver-ca\n")
          .contains("\napiserver: trusted\n")
          .contains("\nnode: not trusted: it is signed by a different CA\n");
      assertThat(seen.code()).isZero();
    }
  }

  @Test
  void reportsWhyServerIsNotTrusted() throws Exception {
    Instant before = Instant.now().minus(Duration.ofDays(3));
    try (Server expired = serverWithModifiedCertificate(List.of("localhost"), before);
        Server other = serverWithModifiedCertificate(List.of("elsewhere.example"), Instant.now());
        Server client = server(CertificateSet.API_SERVER, "admin")) {
      assertNotTrusted(expired, "apiserver: not trusted: it expired on ");
      assertNotTrusted(other, "apiserver: not trusted: it is not valid for localhost");
      assertNotTrusted(client, "apiserver: not trusted: it is not a server certificate");
    }
  }

  private void assertNotTrusted(Server server, String reason) {
    Outcome seen = verify("localhost", server.port());
    assertThat(seen.out()).contains(reason).doesNotContain(": trusted");
    assertThat(seen.code()).isEqualTo(1);
  }

  @Test
  void reportsNonTlsServer() throws Exception {
    byte[] greeting = "220 mail.example ready\r\n".getBytes(StandardCharsets.US_ASCII);
    try (Server mail = Server.open(plain(), client -> client.getOutputStream().write(greeting));
        Server silent = Server.open(plain(), client -> client.getInputStream().readAllBytes())) {
      assertThat(verify("127.0.0.1", mail.port()).out())
          .startsWith("error: 127.0.0.1:" + mail.port() + ": does not speak TLS: ");
      Duration moment = Duration.ofMillis(200);
      assertThatThrownBy(() -> TlsServerProbe.probe("127.0.0.1", silent.port(), moment))
          .isInstanceOf(PkiException.class)
          .hasMessageStartingWith(
              "127.0.0.1:"
                  + silent.port()
                  + ": accepts connections but does not respond to the TLS handshake");
    }
  }

  @Test
  void reportsUnreachableServer() throws Exception {
    int port;
    try (ServerSocket closed = plain()) {
      port = closed.getLocalPort();
    }
    assertThat(verify("127.0.0.1", port).out())
        .isEqualTo("error: 127.0.0.1:" + port + ": cannot be reached: Connection refused\n");
    assertThat(cli.run("verify", "--connect", "localhost").code()).isEqualTo(2);
    assertThat(cli.run("verify", "--connect", "localhost:99999").out())
        .contains("'localhost:99999' is not of the form HOST:PORT");
  }
}
