package kontiki.pki.ca.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import kontiki.pki.ca.CertificateRequest;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.IssuedCertificate;
import kontiki.pki.ca.KeyRequest;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiCliRunner;
import kontiki.pki.ca.PkiCliRunner.Outcome;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.RequestSigner;
import kontiki.pki.ca.Revocations;
import kontiki.pki.ca.internal.files.CrlStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates are revoked and stay revoked. */
class PkiRevokeCommandTest {
  private static final CertificateSet SET = CertificateSet.STORE_CLIENT;

  @TempDir Path tempDir;
  private PkiCliRunner cli;
  private Path crlFile;

  @BeforeEach
  void init() {
    cli = PkiCliRunner.init(tempDir.resolve("pki"));
    crlFile = Revocations.crlFile(cli.directory().caCertificate(SET));
  }

  private Path issue(String name) {
    Path out = tempDir.resolve(name);
    assertThat(cli.run("issue", "store-client", name, "--out", out).code()).isZero();
    return out.resolve(name + ".crt");
  }

  private Outcome verifyWithOpenssl(Path certificate) throws Exception {
    Path ca = cli.directory().caCertificate(SET);
    return PkiCliRunner.openssl(
        "verify", "-crl_check", "-x509_strict", "-CAfile", ca, "-CRLfile", crlFile, certificate);
  }

  private X509Certificate read(Path file) throws IOException {
    return Pem.certificates(Files.readString(file), file.toString()).getFirst();
  }

  @Test
  void revokesIssuedCertificates() throws Exception {
    Path eve = issue("eve");
    Path bob = issue("bob");
    Outcome revoked = cli.run("revoke", "store-client/eve");
    assertThat(revoked.code()).as(revoked.out()).isZero();
    assertThat(revoked.out()).startsWith("store-client: revoked eve (serial ");
    assertThat(verifyWithOpenssl(eve).out()).contains("certificate revoked");
    assertThat(verifyWithOpenssl(bob)).isEqualTo(new Outcome(0, bob + ": OK\n"));

    // The second CRL has both entries, keeps the first entry's date, and has a higher number.
    X509CRL first = Revocations.parse(Files.readAllBytes(crlFile), "first").getFirst();
    assertThat(cli.run("revoke", bob).code()).isZero();
    assertThat(cli.run("revoke", "store-client/eve").code()).isZero();
    X509CRL last = Revocations.parse(Files.readAllBytes(crlFile), "last").getFirst();
    assertThat(last.getRevokedCertificates()).hasSize(2);
    assertThat(last.getRevokedCertificate(read(eve)))
        .isEqualTo(first.getRevokedCertificate(read(eve)));
    assertThat(last.getExtensionValue("2.5.29.20"))
        .isNotEqualTo(first.getExtensionValue("2.5.29.20"));
    assertThat(cli.run("list").out()).containsPattern("eve +.*<revoked>");
    assertThat(cli.run("list", "--warn", "1d").code()).isZero();
    assertThat(cli.run("inspect", eve).out()).contains("warning: it was revoked on ");
    assertThat(cli.run("inspect", crlFile).out())
        .contains("a certificate revocation list, entries: 2", "set        store-client");
    assertThat(cli.run("verify").code()).isZero();
  }

  @Test
  void renewsClusterCertificateBeforeRevoking() throws Exception {
    Path file = cli.directory().certificate(SET, "kv");
    Path old = Files.copy(file, tempDir.resolve("old.crt"));
    Outcome revoked = cli.run("revoke", "store-client/kv");
    assertThat(revoked.out()).startsWith("store-client/kv: replaced, valid until ");
    assertThat(verifyWithOpenssl(old).code()).isNotZero();
    assertThat(verifyWithOpenssl(file).code()).isZero();
    assertThat(cli.run("verify").code()).isZero();
    // A revoked certificate that is still installed fails verification and is due for renewal.
    Files.copy(old, file, StandardCopyOption.REPLACE_EXISTING);
    assertThat(cli.run("verify").out()).contains("kv.crt: was revoked on ");
    assertThat(cli.run("list", "--warn", "1d").code()).isEqualTo(3);
    assertThat(cli.run("renew").out()).startsWith("store-client/kv: renewed");
  }

  private X509Certificate signCsr(String name, Instant at) {
    PkiDirectory pki = cli.directory();
    String request = KeyRequest.of(name, "users", List.of()).pem();
    String signed =
        new RequestSigner(pki.caCertificate(SET), pki.caKey(SET))
            .sign(
                CertificateRequest.parse(request), List.of("client auth"), Duration.ofHours(1), at);
    return Pem.certificates(signed, name).getFirst();
  }

  private boolean isRevoked(CertificateSet set, X509Certificate certificate) throws IOException {
    return new CrlStore(cli.directory()).revocationTime(set, certificate).isPresent();
  }

  @Test
  void findsCertificatesFromCsrsByName() throws Exception {
    X509Certificate eve = signCsr("eve", Instant.now());
    X509Certificate bob = signCsr("bob", Instant.now());
    assertThat(cli.run("revoke", "store-client/eve").code()).isZero();
    assertThat(isRevoked(SET, eve)).isTrue();
    assertThat(isRevoked(SET, bob)).isFalse();
  }

  /** An expired certificate may still have an open connection. */
  @Test
  void keepsCopiesForADayAfterTheirExpiry() throws Exception {
    signCsr("eve", Instant.now());
    for (int hours : new int[] {24, 26}) {
      Instant later = Instant.now().plus(Duration.ofHours(hours));
      signCsr("bob", later);
      assertThat(IssuedCertificate.read(cli.directory(), SET, Instant.now()))
          .filteredOn(one -> one.name().equals("eve"))
          .hasSize(hours == 24 ? 1 : 0);
    }
  }

  @Test
  void revokesEarlierAdminCertificatesButNotTheReplacement() throws Exception {
    CertificateSet set = CertificateSet.API_SERVER;
    Path file = cli.directory().certificate(set, "admin");
    X509Certificate earlier = read(file);
    assertThat(cli.run("renew", "apiserver/admin").code()).isZero();
    X509Certificate current = read(file);
    assertThat(cli.run("revoke", "apiserver/kubernetes-admin").code()).isZero();
    assertThat(isRevoked(set, earlier)).isTrue();
    assertThat(isRevoked(set, current)).isTrue();
    assertThat(isRevoked(set, read(file))).isFalse();
  }

  @Test
  void failsForATrustedCaThatTheCrlDoesNotCover() throws Exception {
    Path bundle = cli.directory().caCertificate(SET);
    String other = Files.readString(cli.directory().caCertificate(CertificateSet.NODE));
    Files.writeString(bundle, Files.readString(bundle) + other);
    Path eve = tempDir.resolve("eve.crt");
    assertThat(cli.run("issue", "node", "eve", "--out", tempDir).code()).isZero();
    Outcome revoked = cli.run("revoke", eve);
    assertThat(revoked.code()).isOne();
    assertThat(revoked.out()).contains("is from CN=kontiki-node-ca").doesNotContain("revoked eve");
  }

  @Test
  void revokesBySerialNumber() throws Exception {
    Path eve = issue("eve");
    String serial = read(eve).getSerialNumber().toString(16);
    assertThat(cli.run("revoke", "store-client", "--serial", serial).code()).isZero();
    assertThat(verifyWithOpenssl(eve).code()).isNotZero();
    assertThat(cli.run("revoke", "store-client", "--serial", "xyz").code()).isEqualTo(2);
  }

  @Test
  void rejectsInvalidTargets() throws Exception {
    Path eve = issue("eve");
    assertThat(cli.run("revoke", "store-client/nobody").out()).contains("not issued by any CA");
    assertThat(cli.run("revoke", cli.directory().caCertificate(SET)).out()).contains("is a CA");
    Files.delete(cli.directory().caKey(SET));
    assertThat(cli.run("revoke", eve).out()).contains("the CA key is missing");
    assertThat(crlFile).doesNotExist();
  }

  /** A damaged or foreign CRL must be reported and never overwritten. */
  @Test
  void neverLosesRevocations() throws Exception {
    Path eve = issue("eve");
    assertThat(cli.run("revoke", "store-client/eve").code()).isZero();
    String good = Files.readString(crlFile);
    Path bundle = cli.directory().caCertificate(SET);
    List<X509Certificate> cas = List.of(read(bundle));
    PkiCliRunner other = PkiCliRunner.init(tempDir.resolve("other"));
    assertThat(other.run("revoke", "store-client", "--serial", "1").code()).isZero();
    String foreign = Files.readString(Revocations.crlFile(other.directory().caCertificate(SET)));
    for (String bad : List.of("", "nonsense", good.substring(0, good.length() / 2), foreign)) {
      Files.writeString(crlFile, bad);
      assertThatThrownBy(() -> Revocations.of(bundle, cas))
          .isInstanceOf(PkiException.class)
          .hasMessageStartingWith(crlFile.toString());
      assertThat(cli.run("revoke", eve).code()).isOne();
      assertThat(Files.readString(crlFile)).isEqualTo(bad);
      assertThat(cli.run("verify").out()).contains(crlFile.toString());
    }
  }

  @Test
  void crlIsValidUntilCaExpires() throws Exception {
    issue("eve");
    assertThat(cli.run("revoke", "store-client/eve").code()).isZero();
    X509CRL made = Revocations.parse(Files.readAllBytes(crlFile), "list").getFirst();
    assertThat(made.getNextUpdate().toInstant()).isAfter(Instant.now().plus(Duration.ofDays(3600)));
  }
}
