package kontiki.pki.ca;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import kontiki.pki.ca.AuthorityRotation.Phase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replication of CA changes from one host to another. */
class AuthorityFilesTest {
  private static final CertificateSet SET = CertificateSet.API_SERVER;

  @TempDir Path folder;
  private Cli here;
  private PkiDirectory there;

  @BeforeEach
  void begin() {
    here = Cli.init(folder.resolve("here"));
    there = PkiDirectory.empty(folder.resolve("there"));
    takeOver();
  }

  private void takeOver() {
    AuthorityFiles.read(here.directory(), SET).adopt(there, Instant.now());
  }

  /**
   * Simulates a control-plane host that was down in between. Its files must be usable after each
   * phase.
   */
  @Test
  void followsFromAnyPhaseToAnyOther() throws IOException {
    PkiDirectory.create(
        there.root(), ClusterPlan.of(List.of(), List.of(), List.of()), InstantSource.system());
    AuthorityRotation rotation =
        new AuthorityRotation(here.directory(), SET, InstantSource.system());
    Renewal renewal = new Renewal(there, InstantSource.system());
    for (int missed = 0; missed < Phase.values().length; missed++) {
      for (int phase = 0; phase <= missed; phase++) {
        rotation.run(rotation.phase());
      }
      takeOver();
      assertThat(AuthorityFiles.read(there, SET))
          .isEqualTo(AuthorityFiles.read(here.directory(), SET));
      renewal.outdated().forEach(renewal::renew);
      assertThat(renewal.outdated()).isEmpty();
      assertThat(PkiVerifier.verify(there, Instant.now())).isEmpty();
    }
  }

  @Test
  void onlyControlPlanesGetKeys() {
    AuthorityFiles shown = AuthorityFiles.read(here.directory(), SET).shown();
    PkiDirectory node = PkiDirectory.empty(folder.resolve("node"));
    shown.writeTo(node);
    assertThat(node.authority(SET)).hasSameTextualContentAs(here.directory().authority(SET));
    assertThat(node.authorityKey(SET)).doesNotExist();
    assertThat(AuthorityFiles.read(node, SET).digest()).isEqualTo(shown.digest());
    assertThat(shown.toString()).doesNotContain("BEGIN");
  }

  /** The CRL from the other host does not include the local revocation yet. */
  @Test
  void whatWasRevokedMeanwhileStaysSo() throws IOException {
    here.run("revoke", SET.directory(), "--serial", "a1");
    new Cli(there.root()).run("revoke", SET.directory(), "--serial", "b2");
    takeOver();
    String lists =
        new Cli(there.root()).run("inspect", Revocations.beside(there.authority(SET))).out();
    assertThat(lists).contains("a certificate revocation list, entries: 2", "a1 on ", "b2 on ");
    assertThat(AuthorityFiles.agreed(there, SET))
        .isEqualTo(AuthorityFiles.read(here.directory(), SET).digest())
        .isNotEqualTo(AuthorityFiles.read(there, SET).digest());
    assertThat(Files.exists(there.authorityKey(SET))).isTrue();
  }
}
