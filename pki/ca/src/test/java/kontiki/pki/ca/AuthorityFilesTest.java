package kontiki.pki.ca;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import kontiki.pki.ca.internal.files.CaRotation;
import kontiki.pki.ca.internal.files.CaRotation.Phase;
import kontiki.pki.ca.internal.inspect.PkiVerifier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replication of CA changes from one host to another. */
class AuthorityFilesTest {
  private static final CertificateSet SET = CertificateSet.API_SERVER;

  @TempDir Path tempDir;
  private PkiCliRunner source;
  private PkiDirectory replica;

  @BeforeEach
  void setUp() {
    source = PkiCliRunner.init(tempDir.resolve("here"));
    replica = PkiDirectory.empty(tempDir.resolve("there"));
    replicate();
  }

  private void replicate() {
    AuthorityFiles.read(source.directory(), SET).adopt(replica, Instant.now());
  }

  /**
   * Simulates a control-plane host that was down in between. Its files must be usable after each
   * phase.
   */
  @Test
  void replicatesBetweenAnyTwoRotationPhases() throws IOException {
    PkiDirectory.create(
        replica.root(), ClusterPlan.of(List.of(), List.of(), List.of()), InstantSource.system());
    CaRotation rotation = new CaRotation(source.directory(), SET, InstantSource.system());
    Renewal renewal = new Renewal(replica, InstantSource.system());
    for (int missed = 0; missed < Phase.values().length; missed++) {
      for (int phase = 0; phase <= missed; phase++) {
        rotation.run(rotation.phase());
      }
      replicate();
      assertThat(AuthorityFiles.read(replica, SET))
          .isEqualTo(AuthorityFiles.read(source.directory(), SET));
      renewal.outdated().forEach(renewal::renew);
      assertThat(renewal.outdated()).isEmpty();
      assertThat(PkiVerifier.verify(replica, Instant.now())).isEmpty();
    }
  }

  @Test
  void onlyControlPlaneHostsGetKeys() {
    AuthorityFiles shown = AuthorityFiles.read(source.directory(), SET).shown();
    PkiDirectory node = PkiDirectory.empty(tempDir.resolve("node"));
    shown.writeTo(node);
    assertThat(node.caCertificate(SET))
        .hasSameTextualContentAs(source.directory().caCertificate(SET));
    assertThat(node.caKey(SET)).doesNotExist();
    assertThat(AuthorityFiles.read(node, SET).digest()).isEqualTo(shown.digest());
    assertThat(shown.toString()).doesNotContain("BEGIN");
  }

  /** The CRL from the other host does not include the local revocation yet. */
  @Test
  void keepsConcurrentRevocations() throws IOException {
    source.run("revoke", SET.directory(), "--serial", "a1");
    new PkiCliRunner(replica.root()).run("revoke", SET.directory(), "--serial", "b2");
    replicate();
    String lists =
        new PkiCliRunner(replica.root())
            .run("inspect", Revocations.crlFile(replica.caCertificate(SET)))
            .out();
    assertThat(lists).contains("a certificate revocation list, entries: 2", "a1 on ", "b2 on ");
    assertThat(AuthorityFiles.agreed(replica, SET))
        .isEqualTo(AuthorityFiles.read(source.directory(), SET).digest())
        .isNotEqualTo(AuthorityFiles.read(replica, SET).digest());
    assertThat(Files.exists(replica.caKey(SET))).isTrue();
  }
}
