package kontiki.pki.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiCommand;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Revocations;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The effect of {@code kontiki pki revoke} on a running server. */
@Timeout(60)
class RevokedClientsTest {
  private static final CertificateSet SET = CertificateSet.API_SERVER;

  @TempDir Path tempDir;
  private TestPki pki;
  private Path crlFile;
  private TlsIdentity eve;
  private TlsServer server;

  @BeforeEach
  void start() throws IOException {
    pki = TestPki.create(tempDir.resolve("pki"));
    crlFile = Revocations.crlFile(pki.directory().caCertificate(SET));
    run("issue", "apiserver", "eve", "--out", tempDir.toString());
    eve =
        TlsIdentity.load(
            tempDir.resolve("eve.crt"),
            tempDir.resolve("eve.key"),
            pki.directory().caCertificate(SET));
    server =
        TlsServer.builder()
            .listen(new InetSocketAddress("127.0.0.1", 0))
            .identity(pki.server())
            .http(exchange -> exchange.respond(200, "ok"))
            .start();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private void run(String... words) {
    String[] all = new String[words.length + 2];
    System.arraycopy(words, 0, all, 0, words.length);
    all[words.length] = "--dir";
    all[words.length + 1] = pki.directory().root().toString();
    assertThat(new CommandLine(new PkiCommand()).execute(all)).isZero();
  }

  private boolean canConnect(TlsIdentity client) throws InterruptedException {
    URI uri = URI.create("https://localhost:" + server.addresses().getFirst().getPort());
    try (HttpsClient https = HttpsClient.create(client);
        InputStream body = https.send(HttpRequest.newBuilder(uri).build()).body()) {
      return body.read() == 'o';
    } catch (IOException e) {
      return false;
    }
  }

  private void awaitRejected(TlsIdentity client) throws InterruptedException {
    long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
    while (canConnect(client)) {
      assertThat(System.nanoTime()).as("still accepted").isLessThan(deadline);
    }
  }

  @Test
  void runningServerReloadsCrl() throws Exception {
    assertThat(canConnect(eve)).isTrue();
    run("revoke", "apiserver/eve");
    awaitRejected(eve);
    assertThat(canConnect(pki.admin())).isTrue();
  }

  @Test
  void damagedOrDeletedCrlDoesNotReadmitClients() throws Exception {
    run("revoke", "apiserver/eve");
    awaitRejected(eve);
    String good = Files.readString(crlFile);
    TestPki untrusted = TestPki.create(tempDir.resolve("stranger"));
    assertThat(
            new CommandLine(new PkiCommand())
                .execute(
                    "revoke",
                    "apiserver",
                    "--serial",
                    "1",
                    "--dir",
                    untrusted.directory().root().toString()))
        .isZero();
    String foreign =
        Files.readString(Revocations.crlFile(untrusted.directory().caCertificate(SET)));
    TlsIdentity own = pki.server();
    for (String bad : new String[] {"", "nonsense", foreign}) {
      Files.writeString(crlFile, bad);
      assertThat(own.reload()).isFalse();
      assertThatThrownBy(() -> own.trustManager().checkClientTrusted(chain(), "EC"))
          .hasMessageContaining("the certificate of CN=eve was revoked on ");
      // A server that starts now cannot know which certificates are revoked, so it fails to start.
      assertThatThrownBy(pki::server)
          .isInstanceOf(PkiException.class)
          .hasMessageContaining(crlFile.toString());
    }
    Files.delete(crlFile);
    assertThat(own.reload()).isFalse();
    assertThatThrownBy(() -> own.trustManager().checkClientTrusted(chain(), "EC"))
        .hasMessageContaining("was revoked on ");
    Files.writeString(crlFile, good);
    assertThat(own.reload()).isTrue();
    assertThat(canConnect(eve)).isFalse();
  }

  private X509Certificate[] chain() {
    return eve.certificateChain().toArray(X509Certificate[]::new);
  }

  /** A CRL belongs to its CA. Once the CA is replaced, the CRL is no longer required. */
  @Test
  void crlCanBeRemovedWithItsCa() throws Exception {
    run("revoke", "apiserver/eve");
    TlsIdentity own = pki.server();
    TestPki young = TestPki.create(tempDir.resolve("young"));
    Files.delete(crlFile);
    for (Path each :
        new Path[] {
          Path.of("apiserver/apiserver.key"),
          Path.of("apiserver/apiserver.crt"),
          Path.of("apiserver/ca.crt")
        }) {
      Files.copy(
          young.directory().root().resolve(each),
          pki.directory().root().resolve(each),
          StandardCopyOption.REPLACE_EXISTING);
    }
    assertThat(own.reload()).isTrue();
    assertThat(own.trustAnchors()).isEqualTo(young.server().trustAnchors());
  }
}
