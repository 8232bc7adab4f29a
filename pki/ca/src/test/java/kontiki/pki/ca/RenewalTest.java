package kontiki.pki.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.pki.ca.internal.inspect.PkiVerifier;
import kontiki.pki.ca.internal.x509.CertificateChecks;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Certificates are renewed on time, with the same names, from only their directory. */
class RenewalTest {
  private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");
  private static final int LEAVES = 16;

  @TempDir private Path tempDir;

  private PkiDirectory pki;

  @BeforeEach
  void create() {
    ClusterPlan plan =
        new ClusterPlan(
            List.of(new ClusterPlan.Member("m1", List.of("10.0.0.1", "fd00::1", "s.example.com"))),
            List.of(new ClusterPlan.NodePlan("n1", List.of("10.0.0.11"))),
            List.of("api.example.com"),
            "cluster.local",
            "10.96.0.1");
    pki = PkiDirectory.create(tempDir.resolve("pki"), plan, () -> BEGIN);
  }

  private Renewal after(Duration time) {
    return new Renewal(pki, () -> BEGIN.plus(time));
  }

  private static List<Renewal.Leaf> due(Renewal renewal) {
    return renewal.all().stream().filter(renewal::isDue).toList();
  }

  private X509Certificate certificate(Renewal.Leaf leaf) throws IOException {
    Path file = pki.certificate(leaf.set(), leaf.name());
    return Pem.certificates(Files.readString(file), file.toString()).getFirst();
  }

  @Test
  void isDueAfterTwoThirdsOfValidity() throws IOException {
    assertThat(due(after(Duration.ofDays(242)))).isEmpty();
    Renewal renewal = after(Duration.ofDays(244));
    assertThat(due(renewal)).hasSize(LEAVES);
    for (Renewal.Leaf leaf : due(renewal)) {
      X509Certificate before = certificate(leaf);
      Instant until = renewal.renew(leaf);
      X509Certificate now = certificate(leaf);
      assertThat(now.getNotAfter().toInstant())
          .isEqualTo(until)
          .isEqualTo(BEGIN.plus(Duration.ofDays(244 + 365)));
      assertThat(now.getSubjectX500Principal()).isEqualTo(before.getSubjectX500Principal());
      assertThat(Certificates.sans(now)).isEqualTo(Certificates.sans(before));
      assertThat(CertificateChecks.extendedKeyUsages(now))
          .isEqualTo(CertificateChecks.extendedKeyUsages(before));
      assertThat(now.getPublicKey()).isNotEqualTo(before.getPublicKey());
    }
    assertThat(due(renewal)).isEmpty();
    assertThat(PkiVerifier.verify(pki, BEGIN.plus(Duration.ofDays(600)))).isEmpty();
  }

  @Test
  void postdatedCertificateIsDueUnlessClockIsBeforeItsCa() {
    Renewal.Leaf leaf = new Renewal.Leaf(CertificateSet.STORE_CLIENT, "kv");
    after(Duration.ofDays(100)).renew(leaf);

    assertThat(due(after(Duration.ofDays(1)))).containsExactly(leaf);
    assertThat(due(after(Duration.ofDays(-1)))).isEmpty();
  }

  /** Exact to the second, however often the certificate is renewed. */
  @Test
  void renewalKeepsValidityPeriod() {
    Renewal renewal = after(Duration.ofDays(1));
    Renewal.Leaf leaf = new Renewal.Leaf(CertificateSet.STORE_CLIENT, "kv");
    for (long seconds : new long[] {60, 61, 62, 63, 1199, 1200, 1201, 3600, 86_400 * 400L}) {
      Instant until = renewal.renew(leaf, Optional.of(Duration.ofSeconds(seconds)));
      assertThat(until).isEqualTo(BEGIN.plus(Duration.ofDays(1)).plusSeconds(seconds));
      assertThat(renewal.renew(leaf)).isEqualTo(until);
      assertThat(renewal.renew(leaf)).isEqualTo(until);
      assertThat(renewal.isDue(leaf)).isFalse();
    }
  }

  @Test
  void neverValidCertificateIsRenewedAsValid() {
    Renewal renewal = after(Duration.ofDays(1));
    Renewal.Leaf leaf = new Renewal.Leaf(CertificateSet.STORE_CLIENT, "kv");
    Instant gone = renewal.renew(leaf, Optional.of(Duration.ofDays(-2)));
    assertThat(gone).isBefore(BEGIN);
    assertThat(renewal.renew(leaf)).isEqualTo(BEGIN.plus(Duration.ofDays(366)));
  }

  /** The new key is written first, so a crash after that leaves it with the old certificate. */
  @Test
  void resumesInterruptedRenewal() throws IOException {
    Path other = pki.key(CertificateSet.STORE_PEER, "m1");
    Path key = pki.key(CertificateSet.NODE, "n1");
    Files.copy(other, key, StandardCopyOption.REPLACE_EXISTING);
    Renewal renewal = after(Duration.ofDays(1));
    Renewal.Leaf leaf = new Renewal.Leaf(CertificateSet.NODE, "n1");
    assertThat(due(renewal)).containsExactly(leaf);
    renewal.renew(leaf);
    assertThat(due(renewal)).isEmpty();
    assertThat(PkiVerifier.verify(pki, BEGIN.plus(Duration.ofDays(2)))).isEmpty();
  }

  @Test
  void skipsCertificateThatExpiresWithItsCa() {
    Renewal late = after(Duration.ofDays(3600));
    late.all().forEach(late::renew);
    assertThat(due(after(Duration.ofDays(3640)))).isEmpty();
  }

  @Test
  void changesNothingWithoutCaKey() throws IOException {
    Path key = pki.caKey(CertificateSet.STORE_PEER);
    Files.delete(key);
    Renewal.Leaf leaf = new Renewal.Leaf(CertificateSet.STORE_PEER, "m1");
    X509Certificate before = certificate(leaf);
    assertThatThrownBy(() -> after(Duration.ZERO).renew(leaf))
        .isInstanceOf(PkiException.class)
        .hasMessageStartingWith(key + ": the CA key is missing");
    assertThat(certificate(leaf)).isEqualTo(before);
  }

  private String run(int code, String... arguments) {
    StringWriter out = new StringWriter();
    CommandLine line = new CommandLine(new PkiCommand());
    line.setOut(new PrintWriter(out));
    line.setErr(new PrintWriter(out));
    line.setExecutionExceptionHandler((failure, command, parsed) -> {
      out.append("error: ").append(failure.getMessage()).append('\n');
      return 1;
    });
    List<String> words = new ArrayList<>(List.of("renew", "--dir", pki.root().toString()));
    words.addAll(List.of(arguments));
    assertThat(line.execute(words.toArray(String[]::new))).as(out.toString()).isEqualTo(code);
    return out.toString();
  }

  @Test
  void commandRenewsNamedCertificates() throws IOException {
    assertThat(run(0, "store-client/kv", "store-client/m1"))
        .matches(
            "store-client/kv: renewed, valid until [^\n"
                + "]+\n"
                + "store-client/m1: renewed, valid until .+\n");
    assertThat(run(0, "--all").lines()).hasSize(LEAVES);
    assertThat(run(0)).isEqualTo(pki.root() + ": no certificate is due for renewal\n");
    run(0, "store-client/kv", "--life", "1d");
    Renewal.Leaf kv = new Renewal.Leaf(CertificateSet.STORE_CLIENT, "kv");
    assertThat(certificate(kv).getNotAfter().toInstant())
        .isBefore(Instant.now().plus(Duration.ofDays(2)));
    assertThat(run(1, "store-client/none")).contains("none.crt: no such certificate");
    assertThat(run(1, "store-client/ca")).contains("ca.crt: no such certificate");
    assertThat(run(2, "kv")).contains("'kv' is not of the form SET/NAME");
    assertThat(run(2, "--all", "store-client/kv"))
        .contains("cannot be combined with certificate names");
  }
}
