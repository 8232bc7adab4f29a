package kontiki.kvstore.server.advisories;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import kontiki.kvstore.server.EtcdConfig;
import kontiki.kvstore.server.EtcdServer;
import kontiki.kvstore.server.TestCluster;
import kontiki.kvstore.server.front.HttpAccessPolicy;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiCommand;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Revocations;
import kontiki.pki.transport.Admission;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A member with separate TLS ports for gRPC, HTTP and metrics, and an HTTP port without TLS. */
class ListenersTest {
  private static final CertificateSet CLIENTS = CertificateSet.STORE_CLIENT;

  @TempDir static Path directory;
  private static EtcdServer server;
  private static TlsIdentity valid;
  private static TlsIdentity revoked;
  private static List<Integer> tlsPorts;
  private static int plainPort;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    TestCluster plan = new TestCluster(directory, 1);
    PkiDirectory pki = plan.pki();
    Path ca = pki.caCertificate(CLIENTS);
    valid = TlsIdentity.load(pki.certificate(CLIENTS, "kv"), pki.key(CLIENTS, "kv"), ca);
    pki(pki, "issue", "store-client", "eve", "--out", directory.toString());
    revoked = TlsIdentity.load(directory.resolve("eve.crt"), directory.resolve("eve.key"), ca);
    pki(pki, "revoke", "store-client/eve");
    // The CRL is moved so that it is found only through --client-crl-file.
    Path crl = Files.move(Revocations.crlFile(ca), directory.resolve("client.crl"));
    Path data = Files.createDirectory(directory.resolve("m1"));
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxrwxrwx"));

    Admission admission = new Admission(Optional.of(crl), List.of(), List.of());
    var certificates =
        new EtcdConfig.Certificates(
            pki.certificate(CLIENTS, "m1"), pki.key(CLIENTS, "m1"), ca, admission);
    server =
        EtcdServer.start(
            withPorts(plan.config(1), certificates),
            InstantSource.system(),
            Throwable::printStackTrace);
    assertThat(server.awaitReady(TestCluster.TIMEOUT)).isTrue();
    List<Integer> ports =
        server.clientAddresses().stream().map(InetSocketAddress::getPort).toList();
    tlsPorts = List.of(ports.get(0), ports.get(1), ports.get(3));
    plainPort = ports.get(2);
  }

  private static void pki(PkiDirectory pki, String... arguments) {
    Stream<String> all =
        Stream.concat(Stream.of(arguments), Stream.of("--dir", pki.root().toString()));
    assertThat(new CommandLine(new PkiCommand()).execute(all.toArray(String[]::new))).isZero();
  }

  private static EtcdConfig withPorts(EtcdConfig usual, EtcdConfig.Certificates client) {
    String tls = "https://127.0.0.1:0";
    return new EtcdConfig(
        usual.name(),
        usual.storage(),
        usual.cluster(),
        new EtcdConfig.Clients(
            usual.clients().listen(),
            usual.clients().advertise(),
            client,
            new EtcdConfig.HttpSettings(
                List.of(tls, "http://127.0.0.1:0"), List.of(tls), HttpAccessPolicy.DEFAULT)),
        usual.peers(),
        usual.raft(),
        usual.limits(),
        usual.services(),
        usual.corruption());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  /** CVE-2026-59818. */
  @Test
  void theCrlAppliesToEveryPort() throws IOException, InterruptedException {
    for (int port : tlsPorts) {
      HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port)).build();
      try (HttpsClient accepted = HttpsClient.create(valid);
          HttpsClient refused = HttpsClient.create(revoked)) {
        assertThat(accepted.send(request).statusCode()).isIn(404, 415);
        assertThatThrownBy(() -> refused.send(request)).isInstanceOf(IOException.class);
      }
    }
  }

  /** GHSA-5x4g-q5rc-36jp. */
  @Test
  void onlyCiphersWithForwardSecrecyAndAuthenticatedEncryptionAreAccepted() throws IOException {
    assertThat(handshake(".*")).matches("TLS_ECDHE_.*(GCM|POLY1305).*");
    assertThatThrownBy(() -> handshake("(?!TLS_ECDHE_.*(GCM|POLY1305)).*"))
        .isInstanceOf(SSLHandshakeException.class);
  }

  private static String handshake(String offered) throws IOException {
    var sockets = valid.sslContext().getSocketFactory();
    try (SSLSocket socket = (SSLSocket) sockets.createSocket("127.0.0.1", tlsPorts.get(1))) {
      socket.setEnabledProtocols(new String[] {"TLSv1.2"});
      socket.setEnabledCipherSuites(
          Stream.of(socket.getSupportedCipherSuites())
              .filter(suite -> suite.matches(offered))
              .toArray(String[]::new));
      socket.startHandshake();
      return socket.getSession().getCipherSuite();
    }
  }

  /** CVE-2018-1098 (a form of another site) and CVE-2018-1099 (DNS rebinding). */
  @Test
  void aWebPageCannotUseTheJsonGateway() throws IOException, InterruptedException {
    String own = "http://127.0.0.1:" + plainPort;
    try (HttpClient http = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
      HttpRequest.Builder put =
          HttpRequest.newBuilder(URI.create(own + "/v3/kv/put"))
              .version(HttpClient.Version.HTTP_1_1)
              .header("content-type", "text/plain")
              .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"aw==\"}"));
      var discard = HttpResponse.BodyHandlers.discarding();
      assertThat(http.send(put.build(), discard).statusCode()).isEqualTo(200);
      // After DNS rebinding, the page's origin is the host that it requests.
      for (String origin : List.of("https://site.invalid", "null", own)) {
        HttpRequest fromPage = put.copy().header("origin", origin).build();
        assertThat(http.send(fromPage, discard).statusCode()).as(origin).isEqualTo(403);
      }
    }
  }

  /** CVE-2020-15113. */
  @Test
  void aDataDirectoryThatAlreadyExistsIsMadePrivate() throws IOException {
    assertThat(Files.getPosixFilePermissions(directory.resolve("m1")))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }
}
