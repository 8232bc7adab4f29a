package kontiki.pki.ca.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiCliRunner;
import kontiki.pki.ca.PkiCliRunner.Outcome;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Importing an operator's CA, with and without its key. */
@Tag("long")
class PkiImportCommandTest {
  @TempDir Path tempDir;

  /** Creates a CA with openssl, on a different curve than Kontiki uses. */
  private Path createCa(String name) throws IOException, InterruptedException {
    Path certificate = tempDir.resolve(name + ".crt");
    Object[] words = {
      "req",
      "-x509",
      "-newkey",
      "ec",
      "-pkeyopt",
      "ec_paramgen_curve:P-384",
      "-nodes",
      "-days",
      900,
      "-subj",
      "/C=DE/O=Corp/CN=" + name,
      "-keyout",
      tempDir.resolve(name + ".key"),
      "-out",
      certificate
    };
    assertThat(PkiCliRunner.openssl(words).code()).isZero();
    return certificate;
  }

  private static Outcome init(PkiCliRunner cli) {
    return cli.run("init", "--members", "m1");
  }

  private static void succeeds(Outcome outcome) {
    assertThat(outcome.code()).as(outcome.out()).isZero();
  }

  @Test
  void signsWithImportedCa() throws Exception {
    Path corp = createCa("corp");
    Path key = tempDir.resolve("corp.key");
    PkiCliRunner cli = new PkiCliRunner(tempDir.resolve("pki"));
    assertThat(cli.run("import", "store-peer", "--authority", corp, "--key", key))
        .isEqualTo(new Outcome(0, "store-peer: imported CA CN=corp,O=Corp,C=DE\n"));
    succeeds(init(cli));
    Path member = cli.directory().certificate(CertificateSet.STORE_PEER, "m1");
    assertThat(PkiCliRunner.openssl("verify", "-CAfile", corp, member).out())
        .isEqualTo(member + ": OK\n");
    succeeds(cli.run("verify"));
    assertThat(cli.run("import", "node", "--authority", corp, "--key", key).out())
        .contains("the set already has a different CA");
    PkiCliRunner second = new PkiCliRunner(tempDir.resolve("second"));
    assertThat(second.run("import", "store-peer", "--authority", corp).code()).isZero();
    assertThat(second.run("import", "node", "--authority", corp).out())
        .contains("this CA is already used by the set store-peer");
  }

  @Test
  void signsWithImportedEd25519Ca() throws Exception {
    Path corp = tempDir.resolve("corp.crt");
    Path key = tempDir.resolve("corp.key");
    String generate =
        "req -x509 -newkey ed25519 -nodes -days 900 -subj /CN=corp -keyout %s -out %s";
    succeeds(PkiCliRunner.openssl((Object[]) generate.formatted(key, corp).split(" ")));
    PkiCliRunner cli = new PkiCliRunner(tempDir.resolve("pki"));
    succeeds(cli.run("import", "store-peer", "--authority", corp, "--key", key));
    succeeds(init(cli));
    succeeds(cli.run("revoke", "store-peer/m1"));
    Path member = cli.directory().certificate(CertificateSet.STORE_PEER, "m1");
    Path crl = member.resolveSibling("ca.crl");
    succeeds(
        PkiCliRunner.openssl("verify", "-CAfile", corp, "-crl_check", "-CRLfile", crl, member));
    succeeds(cli.run("verify"));
  }

  @Test
  void supportsExternalCaWithoutKey() throws Exception {
    PkiCliRunner elsewhere = PkiCliRunner.init(tempDir.resolve("elsewhere"));
    PkiDirectory there = elsewhere.directory();
    CertificateSet set = CertificateSet.STORE_PEER;
    PkiCliRunner cli = new PkiCliRunner(tempDir.resolve("pki"));
    assertThat(cli.run("import", "store-peer", "--authority", there.caCertificate(set)).out())
        .contains("it is external");
    Outcome refused = init(cli);
    assertThat(refused.code()).isOne();
    assertThat(refused.out())
        .contains(
            "must issue these certificates: m1 (missing): import each with `kontiki pki import");
    Outcome wrong =
        cli.run(
            "import",
            "store-peer/m1",
            "--certificate",
            there.certificate(CertificateSet.STORE_CLIENT, "m1"),
            "--key",
            there.key(CertificateSet.STORE_CLIENT, "m1"));
    assertThat(wrong.out()).contains("cannot be used for m1: wrong extended key usage");
    Outcome brought =
        cli.run(
            "import",
            "store-peer/m1",
            "--certificate",
            there.certificate(set, "m1"),
            "--key",
            there.key(set, "m1"));
    assertThat(brought.out()).startsWith("store-peer/m1: imported, valid until ");
    succeeds(init(cli));
    succeeds(cli.run("verify"));
    String elsewhereOnPurpose = "the CA is external and its key is not on this host";
    assertThat(cli.run("renew", "store-peer/m1").out()).contains(elsewhereOnPurpose);
    assertThat(cli.run("revoke", "store-peer", "--serial", "1").out()).contains(elsewhereOnPurpose);
    assertThat(cli.run("issue", "store-peer", "m2", "--san", "m2", "--out", tempDir).out())
        .contains(elsewhereOnPurpose);
    assertThat(tempDir.resolve("m2.key")).doesNotExist();
  }

  @Test
  void rejectsInvalidCa() throws Exception {
    PkiDirectory there = PkiCliRunner.init(tempDir.resolve("elsewhere")).directory();
    PkiCliRunner cli = new PkiCliRunner(tempDir.resolve("pki"));
    Path leaf = there.certificate(CertificateSet.NODE, "n1");
    assertThat(cli.run("import", "node", "--authority", leaf).out())
        .contains("cannot be used as a CA: it is not allowed to sign certificates");
    Path ca = there.caCertificate(CertificateSet.NODE);
    Path other = there.caKey(CertificateSet.STORE_PEER);
    assertThat(cli.run("import", "node", "--authority", ca, "--key", other).out())
        .contains("the key does not match CN=kontiki-node-ca");
    assertThat(cli.run("import", "node").code()).isEqualTo(2);
    assertThat(Files.exists(cli.root().resolve("node"))).isFalse();
  }

  @Test
  void rotationWarnsThatItReplacesImportedCa() throws Exception {
    Path corp = createCa("corp");
    PkiCliRunner cli = new PkiCliRunner(tempDir.resolve("pki"));
    succeeds(
        cli.run("import", "store-peer", "--authority", corp, "--key", tempDir.resolve("corp.key")));
    succeeds(init(cli));

    assertThat(cli.run("rotate", "store-peer", "--step").out())
        .contains("was imported", "self-signed");
    succeeds(cli.run("rotate", "store-peer"));
    succeeds(cli.run("verify"));
  }
}
