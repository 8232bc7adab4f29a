package kontiki.pki.ca.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiCliRunner;
import kontiki.pki.ca.PkiCliRunner.Outcome;
import kontiki.pki.ca.internal.inspect.CertificateDescriber;
import kontiki.pki.ca.internal.inspect.TrustedCaSets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Issuing, inspecting and exporting certificates for users and external programs. */
class PkiIssueCommandTest {
  @TempDir Path tempDir;
  private PkiCliRunner cli;

  @BeforeEach
  void init() {
    cli = PkiCliRunner.init(tempDir.resolve("pki"));
  }

  private Path issue(String set, String name, Object... more) {
    Object[] words = new Object[5 + more.length];
    System.arraycopy(new Object[] {"issue", set, name, "--out", tempDir}, 0, words, 0, 5);
    System.arraycopy(more, 0, words, 5, more.length);
    Outcome issued = cli.run(words);
    assertThat(issued.code()).as(issued.out()).isZero();
    return tempDir.resolve(name + ".crt");
  }

  @Test
  void issuesUserCertificateThatOpensslVerifies() throws Exception {
    Path alice = issue("apiserver", "alice", "--group", "dev,ops", "--life", "30d");
    Path ca = cli.directory().caCertificate(CertificateSet.API_SERVER);
    assertThat(
            PkiCliRunner.openssl(
                "verify", "-x509_strict", "-purpose", "sslclient", "-CAfile", ca, alice))
        .isEqualTo(new Outcome(0, alice + ": OK\n"));
    assertThat(PkiCliRunner.openssl("x509", "-noout", "-subject", "-in", alice).out())
        .isEqualTo("subject=O = dev, O = ops, CN = alice\n");
    assertThat(PkiCliRunner.openssl("x509", "-noout", "-checkend", 29 * 86400, "-in", alice).code())
        .isZero();
    assertThat(PkiCliRunner.openssl("x509", "-noout", "-checkend", 31 * 86400, "-in", alice).code())
        .isOne();
    Path key = tempDir.resolve("alice.key");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
        .isEqualTo("rw-------");
    assertThat(cli.run("list").out()).containsPattern("alice +.* 29d +kontiki-apiserver-ca");
    assertThat(cli.run("issue", "apiserver", "alice", "--out", tempDir).out())
        .isEqualTo("error: " + alice + ": already exists: move it away, or choose another name\n");
  }

  @Test
  void issuesKubeconfigWithDefaultNamespace() throws Exception {
    Path file = tempDir.resolve("bob.yaml");
    Object[] issue = {
      "issue",
      "apiserver",
      "bob",
      "--kubeconfig",
      file,
      "-n",
      "shop",
      "--server",
      "https://10.0.0.5:6443"
    };

    assertThat(cli.run(issue).code()).isZero();

    assertThat(file).content().contains("namespace: shop", "server: https://10.0.0.5:6443");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(cli.run(issue).out()).contains("already exists");
    assertThat(cli.run("revoke", "apiserver/bob").out()).containsOnlyOnce("revoked bob");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          apiserver --role r -n a                                         | requires --kubeconfig
          apiserver --kubeconfig F                                        | requires --server
          apiserver --kubeconfig F --out d                                | cannot be used with
          node --kubeconfig F                                             | the set apiserver
          apiserver --kubeconfig F --clusterrole edit                     | add --namespace
          apiserver --kubeconfig F -n A/b                                 | is not valid
          apiserver --kubeconfig F -n a --role r --clusterrole c          | use either
          apiserver --kubeconfig F -n a --role r --server https://a.test  | does not belong to a control plane
          """)
  void issuesNothingForInvalidKubeconfigFlags(String flags, String message) {
    Path file = tempDir.resolve("bob.yaml");

    Outcome refused =
        cli.run((Object[]) ("issue " + flags.replace(" F", " " + file) + " bob").split(" "));

    assertThat(refused.code()).isNotZero();
    assertThat(refused.out().lines().findFirst().orElseThrow()).contains(message);
    assertThat(file).doesNotExist();
    assertThat(cli.run("list").out()).doesNotContain("bob");
  }

  @Test
  void issuesServerCertificateFromCsr() throws Exception {
    Path request = tempDir.resolve("cache.csr");
    Path key = tempDir.resolve("own.key");
    PkiCliRunner.openssl(
        "req",
        "-new",
        "-newkey",
        "rsa:2048",
        "-nodes",
        "-subj",
        "/CN=root",
        "-keyout",
        key,
        "-out",
        request);
    Path cache =
        issue("node", "cache", "--san", "cache.example.com,10.0.0.9", "--request", request);
    assertThat(tempDir.resolve("cache.key")).doesNotExist();
    assertThat(
            PkiCliRunner.openssl(
                "x509", "-noout", "-subject", "-ext", "subjectAltName", "-in", cache))
        .extracting(Outcome::out)
        .asString()
        .contains("CN = cache", "DNS:cache.example.com, IP Address:10.0.0.9");
    assertThat(PkiCliRunner.openssl("x509", "-noout", "-pubkey", "-in", cache).out())
        .isEqualTo(PkiCliRunner.openssl("pkey", "-pubout", "-in", key).out());
  }

  @Test
  void reportsInvalidArguments() {
    assertThat(cli.run("issue", "apiserver", "x", "--use", "server"))
        .extracting(Outcome::code, Outcome::out)
        .satisfies(both -> assertThat(both.toString()).contains("2", "specify them with --san"));
    assertThat(cli.run("issue", "people", "x").out())
        .contains("'people' is not one of store-peer, ");
    assertThat(cli.run("issue", "node", "x", "--life", "soon").out())
        .contains("'soon' is not a duration such as 12h");
  }

  @Test
  void exportsPkcs12AndKubeconfig() throws Exception {
    Path alice = issue("apiserver", "alice", "--group", "dev");
    Path secret = Files.writeString(tempDir.resolve("secret"), "correct horse\nsecond line\n");
    Path store = tempDir.resolve("alice.p12");
    Outcome exported = cli.run("export", alice, "--pkcs12", store, "--passphrase-file", secret);
    assertThat(exported)
        .isEqualTo(new Outcome(0, store + ": alice, in the group dev, with the CA of apiserver\n"));
    KeyStore read = KeyStore.getInstance(store.toFile(), "correct horse".toCharArray());
    assertThat(Collections.list(read.aliases())).containsExactlyInAnyOrder("kontiki", "kontiki-ca");
    Outcome seen =
        PkiCliRunner.openssl(
            "pkcs12", "-in", store, "-passin", "pass:correct horse", "-noenc", "-info");
    assertThat(seen.code()).as(seen.out()).isZero();
    assertThat(seen.out()).contains("subject=O = dev, CN = alice", "BEGIN PRIVATE KEY");
    assertThat(cli.run("inspect", store, "--passphrase-file", secret).out())
        .contains("alice, in the group dev", "a private key: RSA, 2048 bits")
        .doesNotContain("warning");
    Files.writeString(secret, "wrong");
    assertThat(cli.run("inspect", store, "--passphrase-file", secret).out())
        .contains("check the passphrase");

    Path config = tempDir.resolve("alice.kubeconfig");
    assertThat(cli.run("export", alice, "--kubeconfig", config).out())
        .contains("--kubeconfig requires --server");
    cli.run("export", alice, "--kubeconfig", config, "--server", "https://10.0.0.5:6443");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(config)))
        .isEqualTo("rw-------");
    assertThat(cli.run("inspect", config).out())
        .contains(
            "cluster alice at https://10.0.0.5:6443", "user alice", "alice, in the group dev");
    assertThat(
            cli.run(
                    "export",
                    "store-client/kv",
                    "--kubeconfig",
                    tempDir.resolve("x"),
                    "--server",
                    "https://a")
                .out())
        .contains("a kubeconfig needs a certificate of the set apiserver");
    assertThat(tempDir.resolve("x")).doesNotExist();
  }

  @Test
  void inspectDescribesFileAndItsProblems() throws Exception {
    Path crt = tempDir.resolve("self.crt");
    Path key = tempDir.resolve("self.key");
    PkiCliRunner.openssl(
        "req",
        "-x509",
        "-newkey",
        "rsa:1024",
        "-nodes",
        "-days",
        3,
        "-subj",
        "/CN=old",
        "-addext",
        "extendedKeyUsage=serverAuth",
        "-addext",
        "basicConstraints=critical,CA:FALSE",
        "-keyout",
        key,
        "-out",
        crt);
    assertThat(cli.run("inspect", crt).out())
        .contains(
            "subject    old\n",
            "issuer     self-signed\n",
            "usage      server\n",
            "set        none",
            "warning: its key is too short: 1024 bits",
            "warning: it is self-signed",
            "warning: it is a server certificate without SANs")
        .doesNotContain("expires soon");
    X509Certificate read = Pem.certificates(Files.readString(crt), "self").getFirst();
    Instant late = read.getNotAfter().toInstant().minus(Duration.ofHours(5));
    assertThat(new CertificateDescriber(TrustedCaSets.NONE, late).warnings(read))
        .contains("it expires soon: in 5h");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(cli.run("inspect", key).out()).contains("a private key: RSA", "chmod 600 " + key);
    Path der = tempDir.resolve("self.der");
    PkiCliRunner.openssl("x509", "-in", crt, "-outform", "DER", "-out", der);
    assertThat(cli.run("inspect", der).out()).contains("subject    old\n");
    Path seven = tempDir.resolve("chain.p7b");
    Path admin = cli.directory().certificate(CertificateSet.API_SERVER, "admin");
    Path ca = cli.directory().caCertificate(CertificateSet.API_SERVER);
    PkiCliRunner.openssl("crl2pkcs7", "-nocrl", "-certfile", admin, "-certfile", ca, "-out", seven);
    assertThat(cli.run("inspect", seven).out())
        .contains("certificate 1 of 2", "system:masters", "apiserver (this is its CA)");
    Path request = tempDir.resolve("r.csr");
    PkiCliRunner.openssl(
        "req",
        "-new",
        "-key",
        key,
        "-subj",
        "/O=dev/CN=eve",
        "-addext",
        "subjectAltName=DNS:a.b",
        "-out",
        request);
    assertThat(cli.run("inspect", request).out())
        .contains("a certificate signing request", "eve, in the group dev", "SANs       a.b");
    assertThat(cli.run("inspect", Files.writeString(tempDir.resolve("t"), "hello")))
        .extracting(Outcome::code, Outcome::out)
        .satisfies(both -> assertThat(both.toString()).contains("1", "no certificate, CSR"));
  }

  @Test
  void warnsBeforeExpiry() throws IOException {
    assertThat(cli.run("list", "--warn", "30d").code()).isZero();
    issue("store-client", "short", "--life", "10d");
    assertThat(cli.run("list", "--warn", "9d").code()).isZero();
    Outcome alarmed = cli.run("list", "--warn", "30d", "-o", "json");
    assertThat(alarmed.code()).isEqualTo(3);
    assertThat(alarmed.out())
        .contains("warning: store-client/short expires on ")
        .contains("{\"set\":\"store-client\",\"kind\":\"issued\",\"name\":\"short\",");
    assertThat(cli.run("list").code()).isZero();
    Files.delete(cli.directory().certificate(CertificateSet.NODE, "n1"));
    assertThat(cli.run("list", "--warn", "1d").out()).contains("warning: node/n1 is missing");
  }
}
