package kontiki.pki.ca;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import kontiki.pki.ca.AuthorityRotation.Phase;
import kontiki.pki.ca.AuthorityRotation.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** CA rotation completes wherever it is interrupted. */
class RotateTest {
  private static final CertificateSet SET = CertificateSet.STORE_PEER;

  @TempDir Path folder;

  private static X509Certificate authority(PkiDirectory pki) throws IOException {
    List<X509Certificate> bundle = new Authorities(pki).bundle(SET);
    assertThat(bundle).hasSize(1);
    return bundle.getFirst();
  }

  /** At any moment, a reader of the files must find a leaf certificate that all peers trust. */
  private static void requireWhole(PkiDirectory pki) throws IOException {
    assertThat(PkiVerifier.verify(pki, Instant.now())).isEmpty();
  }

  private static List<Step> steps(PkiDirectory pki) {
    AuthorityRotation rotation = new AuthorityRotation(pki, SET, InstantSource.system());
    return Arrays.stream(Phase.values()).flatMap(one -> rotation.steps(one).stream()).toList();
  }

  @Test
  void goesOnAfterACrashAtEachStep() throws IOException {
    int steps = steps(Cli.init(folder.resolve("pki")).directory()).size();
    for (int crash = 0; crash <= steps; crash++) {
      Cli cli = Cli.init(folder.resolve("pki-" + crash));
      PkiDirectory pki = cli.directory();
      cli.run("revoke", "store-peer", "--serial", "1");
      X509Certificate old = authority(pki);
      for (Step step : steps(pki).subList(0, crash)) {
        step.make();
      }
      AuthorityRotation second = new AuthorityRotation(pki, SET, InstantSource.system());
      Phase phase = second.phase();
      second.run(phase);
      while (phase != Phase.DROP) {
        requireWhole(pki);
        phase = second.phase();
        second.run(phase);
      }
      requireWhole(pki);
      assertThat(authority(pki)).as("after step %d", crash).isNotEqualTo(old);
      assertThat(pki.authority(SET).resolveSibling("next")).doesNotExist();
      assertThat(Revocations.beside(pki.authority(SET))).doesNotExist();
    }
  }

  @Test
  void theCommandLeavesNobodyBehind() throws IOException {
    Cli cli = Cli.init(folder.resolve("pki"));
    X509Certificate old = authority(cli.directory());
    assertThat(cli.run("issue", "store-peer", "m9", "--san", "m9", "--out", folder).code())
        .isZero();
    assertThat(cli.run("rotate", "store-peer").out())
        .contains(
            "store-peer: both the old and the new CA are trusted\n",
            "store-peer: all certificates were reissued by the new CA\n",
            "have a certificate from the old CA: m9: ");
    assertThat(new Authorities(cli.directory()).bundle(SET)).hasSize(2).contains(old);
    assertThat(cli.run("rotate", "store-peer", "--step").out())
        .isEqualTo("store-peer: the old CA is no longer trusted\n");
    assertThat(authority(cli.directory())).isNotEqualTo(old);
    requireWhole(cli.directory());
    assertThat(Files.exists(cli.root().resolve("store-peer/next"))).isFalse();
  }
}
