package kontiki.pki.ca.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiCliRunner;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Revocations;
import kontiki.pki.ca.internal.files.CaRotation.Phase;
import kontiki.pki.ca.internal.files.CaRotation.Step;
import kontiki.pki.ca.internal.inspect.PkiVerifier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** CA rotation completes wherever it is interrupted. */
@Tag("long")
class CaRotationTest {
  private static final CertificateSet SET = CertificateSet.STORE_PEER;

  @TempDir Path tempDir;

  private static X509Certificate ca(PkiDirectory pki) throws IOException {
    List<X509Certificate> bundle = new CaStore(pki).bundle(SET);
    assertThat(bundle).hasSize(1);
    return bundle.getFirst();
  }

  /** At any moment, a reader of the files must find a leaf certificate that all peers trust. */
  private static void assertConsistent(PkiDirectory pki) throws IOException {
    assertThat(PkiVerifier.verify(pki, Instant.now())).isEmpty();
  }

  private static List<Step> steps(PkiDirectory pki) {
    CaRotation rotation = new CaRotation(pki, SET, InstantSource.system());
    return Arrays.stream(Phase.values()).flatMap(one -> rotation.steps(one).stream()).toList();
  }

  @Test
  void resumesAfterCrashAtEachStep() throws IOException {
    int steps = steps(PkiCliRunner.init(tempDir.resolve("pki")).directory()).size();
    for (int crash = 0; crash <= steps; crash++) {
      PkiCliRunner cli = PkiCliRunner.init(tempDir.resolve("pki-" + crash));
      PkiDirectory pki = cli.directory();
      cli.run("revoke", "store-peer", "--serial", "1");
      X509Certificate old = ca(pki);
      for (Step step : steps(pki).subList(0, crash)) {
        step.apply();
      }
      CaRotation second = new CaRotation(pki, SET, InstantSource.system());
      Phase phase = second.phase();
      second.run(phase);
      while (phase != Phase.DROP) {
        assertConsistent(pki);
        phase = second.phase();
        second.run(phase);
      }
      assertConsistent(pki);
      assertThat(ca(pki)).as("after step %d", crash).isNotEqualTo(old);
      assertThat(pki.caCertificate(SET).resolveSibling("next")).doesNotExist();
      assertThat(Revocations.crlFile(pki.caCertificate(SET))).doesNotExist();
    }
  }

  @Test
  void commandKeepsOldCaWhileIssuedCertificatesNeedIt() throws IOException {
    PkiCliRunner cli = PkiCliRunner.init(tempDir.resolve("pki"));
    X509Certificate old = ca(cli.directory());
    assertThat(cli.run("issue", "store-peer", "m9", "--san", "m9", "--out", tempDir).code())
        .isZero();
    assertThat(cli.run("rotate", "store-peer").out())
        .contains(
            "store-peer: both the old and the new CA are trusted\n",
            "store-peer: all certificates were reissued by the new CA\n",
            "have a certificate from the old CA: m9: ");
    assertThat(new CaStore(cli.directory()).bundle(SET)).hasSize(2).contains(old);
    assertThat(cli.run("rotate", "store-peer", "--step").out())
        .isEqualTo("store-peer: the old CA is no longer trusted\n");
    assertThat(ca(cli.directory())).isNotEqualTo(old);
    assertConsistent(cli.directory());
    assertThat(Files.exists(cli.root().resolve("store-peer/next"))).isFalse();
  }

  @Test
  void replacedAndRevokedCertificatesDoNotNeedOldCa() throws IOException {
    PkiCliRunner cli = PkiCliRunner.init(tempDir.resolve("pki"));
    assertThat(cli.run("issue", "apiserver", "alice", "--out", tempDir).code()).isZero();
    assertThat(cli.run("issue", "apiserver", "bob", "--out", tempDir).code()).isZero();
    assertThat(cli.run("revoke", "apiserver/bob").code()).isZero();
    assertThat(cli.run("rotate", "apiserver").out()).contains("from the old CA: alice: ");

    assertThat(
            cli.run(
                    "issue",
                    "apiserver",
                    "alice",
                    "--out",
                    Files.createDirectory(tempDir.resolve("new")))
                .code())
        .isZero();

    assertThat(cli.run("rotate", "apiserver").out()).contains("the old CA is no longer trusted");
  }

  @Test
  void repeatingLastPhaseStartsNoRotation() {
    PkiCliRunner cli = PkiCliRunner.init(tempDir.resolve("pki"));
    for (int phase = 1; phase <= 3; phase++) {
      assertThat(cli.run("rotate", "store-peer", "--phase", phase).code()).isZero();
    }

    assertThat(cli.run("rotate", "store-peer", "--phase", 3).out())
        .contains("the next phase is 1, which starts a new rotation");
    assertThat(cli.root().resolve("store-peer/next")).doesNotExist();
  }
}
