package kontiki.pki.transport;

import static kontiki.pki.transport.KeyTypesTest.getWithBoringSsl;
import static kontiki.pki.transport.KeyTypesTest.server;
import static kontiki.pki.transport.KeyTypesTest.uri;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A certificate that cannot serve is refused at startup, and does not replace one that can. */
class UnusableCertificateTest {
  @TempDir Path tempDir;
  private OpensslCertificate ca;
  private OpensslCertificate installed;
  private TlsIdentity identity;

  @BeforeEach
  void createIdentity() throws Exception {
    ca = OpensslCertificate.ca(tempDir, "P-256");
    installed = ca.issue("P-256");
    identity = installed.trusting(ca);
  }

  private void install(OpensslCertificate next) throws IOException {
    Files.move(next.key(), installed.key(), StandardCopyOption.ATOMIC_MOVE);
    Files.move(next.chain(), installed.chain(), StandardCopyOption.ATOMIC_MOVE);
  }

  private void assertReloadRefuses(OpensslCertificate next, String reason) throws Exception {
    var before = identity.certificateChain();
    var log = new ListAppender<ILoggingEvent>();
    var logger = (Logger) LoggerFactory.getLogger(TlsIdentity.class);
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    try (TlsServer server = server(identity)) {
      install(next);
      assertThat(identity.reload()).isFalse();
      assertThat(log.list).anyMatch(event -> event.getFormattedMessage().contains(reason));
      assertThat(identity.certificateChain()).isEqualTo(before);
      assertThat(getWithBoringSsl(ca.issue("P-256").trusting(ca), uri("localhost", server)))
          .isEqualTo("ok");
    } finally {
      logger.detachAppender(log);
    }
  }

  private void assertStartRefuses(String reason) {
    assertThatThrownBy(() -> server(installed.trusting(ca)).close())
        .isInstanceOf(PkiException.class)
        .hasMessageStartingWith(installed.chain() + ": " + reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"secp256k1", "brainpoolP256r1", "P-224", "rsa:512"})
  void refusesUnsupportedKeys(String type) throws Exception {
    assertReloadRefuses(ca.issue(type), "TLS does not support this");
    assertStartRefuses("TLS does not support this");
  }

  /** The public key that the file embeds still matches the certificate. */
  @Test
  void refusesCorruptKey() throws Exception {
    OpensslCertificate next = ca.issue("P-256");
    byte[] encoded = Pem.privateKey(next.key()).getEncoded();
    encoded[50] ^= 1;
    var corrupt = KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(encoded));
    Files.writeString(next.key(), Pem.encode(corrupt));
    assertReloadRefuses(next, "TLS cannot load the certificate or its key");
    assertStartRefuses("TLS cannot load the certificate or its key");
  }

  @Test
  void refusesKeyThatMayNotSign() throws Exception {
    assertReloadRefuses(ca.issue("P-256", "keyUsage=keyAgreement"), "a TLS handshake fails");
    assertStartRefuses("a TLS handshake fails");
  }

  @Test
  void keepsCertificateIfNoCipherSuiteFitsTheNewKey() throws Exception {
    identity =
        identity.restrictedTo(
            new TlsParameters(
                List.of(TlsParameters.TLS_1_2),
                List.of("TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256")));
    assertReloadRefuses(ca.issue("rsa:2048"), "a TLS handshake fails");
  }

  @Test
  void keepsCertificateIfTheNewOneIsOnlyForClients() throws Exception {
    assertReloadRefuses(ca.issue("P-256", "extendedKeyUsage=clientAuth"), "lacks serverAuth");
  }

  private OpensslCertificate issuedAt(Instant time) {
    PkiDirectory pki =
        TestPki.create(tempDir.resolve("pki"), InstantSource.fixed(time)).directory();
    return new OpensslCertificate(
        pki.certificate(CertificateSet.API_SERVER, "apiserver"),
        pki.key(CertificateSet.API_SERVER, "apiserver"));
  }

  @ParameterizedTest
  @ValueSource(ints = {-400, 1})
  void keepsCertificateIfTheNewOneIsNotValidNow(int days) throws Exception {
    assertReloadRefuses(issuedAt(Instant.now().plus(Duration.ofDays(days))), "is valid only from");
  }

  @Test
  void reloadsCertificateOnceItIsValid() throws Exception {
    // Certificates are backdated by five minutes.
    install(issuedAt(Instant.now().plus(Duration.ofMinutes(5)).plusSeconds(3)));
    var next = Pem.certificates(installed.chain());
    Instant deadline = Instant.now().plus(Duration.ofMinutes(1));
    while (!identity.reload()) {
      assertThat(Instant.now()).isBefore(deadline);
      Thread.yield();
    }
    assertThat(identity.certificateChain()).isEqualTo(next);
    next.getFirst().checkValidity();
  }

  /** Go's clients accept an RSA certificate whose key usage lacks signatures. */
  @Test
  void reloadsEveryUsableKey() throws Exception {
    try (TlsServer server = server(identity)) {
      install(ca.issue("rsa:2048", "keyUsage=keyEncipherment"));
      assertThat(identity.reload()).isTrue();
      for (String type : List.of("ed25519", "P-521", "rsa:2048", "P-384")) {
        install(ca.issue(type));
        // The server may have reloaded already, to check its open connections.
        identity.reload();
        assertThat(identity.certificateChain()).isEqualTo(Pem.certificates(installed.chain()));
        assertThat(getWithBoringSsl(installed.trusting(ca), uri("localhost", server)))
            .isEqualTo("ok");
      }
    }
  }
}
