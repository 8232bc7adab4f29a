package kontiki.pki.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import kontiki.pki.ca.CertificateRequest.NameKind;
import kontiki.pki.ca.internal.inspect.PkiVerifier;
import kontiki.pki.ca.internal.x509.LeafCertificateSpec;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the PKI commands, and checks their output with openssl. */
@Tag("long")
class PkiCommandTest {
  @TempDir Path tempDir;
  private Path root;
  private PkiDirectory pki;

  private record Outcome(int code, String out) {}

  @BeforeEach
  void init() {
    root = tempDir.resolve("pki");
    Outcome made =
        run(
            "init",
            "--dir",
            root.toString(),
            "--members",
            "m1=10.0.0.1+s.example.com,m2",
            "--nodes",
            "n1=10.0.0.11",
            "--api-server-san",
            "10.0.0.1,api.example.com");
    assertThat(made)
        .isEqualTo(
            new Outcome(
                0, root + ": 5 CAs, 18 certificates and the service-account key are created\n"));
    pki = PkiDirectory.open(root);
  }

  private static Outcome run(String... arguments) {
    StringWriter out = new StringWriter();
    CommandLine line = new CommandLine(new PkiCommand());
    line.setOut(new PrintWriter(out));
    line.setErr(new PrintWriter(out));
    line.setExecutionExceptionHandler((failure, command, parsed) -> {
      out.append("error: ").append(failure.getMessage()).append('\n');
      return 1;
    });
    return new Outcome(line.execute(arguments), out.toString());
  }

  private Outcome verify() {
    return run("verify", "--dir", root.toString());
  }

  /** Returns the reported problems, without the directory prefix. */
  private List<String> problems() {
    Outcome found = verify();
    assertThat(found.code).isEqualTo(found.out.contains("keys are valid") ? 0 : 1);
    return found.out.lines().map(line -> line.replace(root + "/", "")).toList();
  }

  @Test
  void listsInKubeadmFormat() {
    Outcome listed = run("list", "--dir", root.toString());
    assertThat(listed.code).isZero();
    List<String> lines = listed.out.lines().toList();
    assertThat(lines.getFirst())
        .matches("CERTIFICATE +EXPIRES +RESIDUAL TIME +CERTIFICATE AUTHORITY +SET");
    assertThat(lines)
        .anyMatch(line ->
            line.matches(
                "admin +[A-Z][a-z]{2} \\d\\d, \\d{4} \\d\\d:\\d\\d UTC +364d"
                    + " +kontiki-apiserver-ca +apiserver"))
        .anyMatch(line -> line.matches("kontiki-node-ca +.* UTC +9y +node"))
        .hasSize(1 + 18 + 1 + 1 + 5);
  }

  @Test
  void newDirectoryPassesVerification() {
    assertThat(verify())
        .isEqualTo(new Outcome(0, root + ": all certificates and keys are valid\n"));
  }

  @Test
  void reportsOneLinePerProblem() throws IOException {
    Files.setPosixFilePermissions(
        pki.key(CertificateSet.NODE, "n1"), PosixFilePermissions.fromString("rw-r--r--"));
    Files.delete(pki.key(CertificateSet.STORE_PEER, "m2"));
    Files.copy(
        pki.certificate(CertificateSet.API_SERVER, "proxy"),
        pki.certificate(CertificateSet.API_SERVER_NODE, "n1"),
        StandardCopyOption.REPLACE_EXISTING);
    Files.delete(pki.serviceAccountPublicKey());
    assertThat(problems())
        .containsExactly(
            "store-peer/m2.key: is missing",
            "apiserver-node/n1.key: does not match "
                + pki.certificate(CertificateSet.API_SERVER_NODE, "n1")
                    .toString()
                    .replace(root + "/", ""),
            "apiserver-node/n1.crt: does not chain to the set's CA: "
                + "Path does not chain with any of the trust anchors",
            "apiserver-node/n1.crt: its extended key usage is not that of a server",
            "apiserver-node/n1.crt: has no subject alternative name: clients will reject it",
            "node/n1.key: can be read by others (rw-r--r--): chmod 600 it",
            "service-account.pub: is missing");
  }

  @Test
  void reportsExpiredCertificates() throws IOException {
    Instant later = Instant.now().plus(Duration.ofDays(400));
    assertThat(PkiVerifier.verify(pki, later))
        .hasSize(18)
        .allMatch(line -> line.contains("expired on"));
    Instant early = Instant.now().minus(Duration.ofDays(2));
    assertThat(PkiVerifier.verify(pki, early))
        .hasSize(23)
        .allMatch(line -> line.contains("check this host's clock"));
  }

  @Test
  void reportsInvalidInput() {
    assertThat(run("verify", "--dir", tempDir.resolve("none").toString()))
        .isEqualTo(
            new Outcome(
                1,
                "error: "
                    + tempDir.resolve("none")
                    + ": no such directory: create it with `kontiki pki init`\n"));
    assertThat(run("init", "--dir", root.toString(), "--members", "M1").out)
        .startsWith("error: member name 'M1' is not a DNS name");
    assertThat(run("init", "--dir", root.toString(), "--members", "m1=").code).isEqualTo(2);
    assertThat(run("init", "--help").out).contains("--members", "kontiki pki init --dir pki");
  }

  @Test
  void opensslVerifiesCertificates() throws Exception {
    for (CertificateSet set : CertificateSet.values()) {
      for (String name : PkiVerifier.leafNames(pki, set)) {
        Path leaf = pki.certificate(set, name);
        for (boolean server : new boolean[] {true, false}) {
          LeafCertificateSpec.Use use = LeafCertificateSpec.use(set, name);
          Outcome verdict =
              openssl(
                  "verify",
                  "-x509_strict",
                  "-purpose",
                  server ? "sslserver" : "sslclient",
                  "-CAfile",
                  pki.caCertificate(set).toString(),
                  leaf.toString());
          boolean allowed = server ? use.server : use.client;
          assertThat(verdict.code == 0).as(leaf + " " + verdict.out).isEqualTo(allowed);
        }
        String ofKey = openssl("pkey", "-pubout", "-in", pki.key(set, name).toString()).out;
        String ofLeaf = openssl("x509", "-pubkey", "-noout", "-in", leaf.toString()).out;
        assertThat(ofKey).isEqualTo(ofLeaf);
      }
    }
    String text =
        openssl(
                "x509",
                "-noout",
                "-text",
                "-in",
                pki.certificate(CertificateSet.STORE_CLIENT, "m1").toString())
            .out;
    assertThat(text)
        .contains("DNS:m1", "IP Address:10.0.0.1", "DNS:s.example.com", "IP Address:127.0.0.1")
        .contains("X509v3 Authority Key Identifier", "X509v3 Subject Key Identifier")
        .contains("NIST CURVE: P-256");
  }

  private String request(String... more) throws Exception {
    Path request = tempDir.resolve("eve.csr");
    List<String> command = new ArrayList<>();
    command.addAll(List.of("req", "-new", "-newkey", "rsa:2048", "-nodes"));
    command.addAll(List.of("-keyout", tempDir.resolve("eve.key") + "", "-out", request + ""));
    command.addAll(List.of("-subj", "/O=dev/O=ops/CN=eve"));
    command.addAll(List.of(more));
    assertThat(openssl(command.toArray(String[]::new)).code).isZero();
    return Files.readString(request);
  }

  @Test
  void signsOpensslCsr() throws Exception {
    CertificateRequest request =
        CertificateRequest.parse(request("-addext", "subjectAltName=DNS:a.b,IP:10.0.0.7"));
    assertThat(request.commonName()).isEqualTo("eve");
    assertThat(request.organizations()).containsExactly("dev", "ops");
    assertThat(request.nameKinds()).containsExactly(NameKind.DNS, NameKind.IP);
    CertificateSet set = CertificateSet.API_SERVER;
    RequestSigner signer = new RequestSigner(pki.caCertificate(set), pki.caKey(set));
    List<String> usages = List.of("digital signature", "client auth");
    Path signed = tempDir.resolve("eve.crt");
    Files.writeString(signed, signer.sign(request, usages, Duration.ofHours(1), Instant.now()));
    assertThat(
            openssl(
                "verify",
                "-x509_strict",
                "-purpose",
                "sslclient",
                "-CAfile",
                pki.caCertificate(set) + "",
                signed + ""))
        .isEqualTo(new Outcome(0, signed + ": OK\n"));
    assertThat(openssl("x509", "-noout", "-text", "-in", signed + "").out)
        .contains("O = dev, O = ops, CN = eve", "DNS:a.b, IP Address:10.0.0.7", "CA:FALSE")
        .containsPattern("Key Usage: critical\\s+Digital Signature\n")
        .containsPattern("Extended Key Usage:\\s+TLS Web Client Authentication\n");
    assertThat(openssl("x509", "-noout", "-checkend", "3700", "-in", signed + "").code).isOne();
    assertThatThrownBy(
            () -> signer.sign(request, List.of("flying"), Duration.ofHours(1), Instant.now()))
        .hasMessageContaining("flying");
    assertThatThrownBy(() -> CertificateRequest.parse("no PEM")).isInstanceOf(PkiException.class);
  }

  /** Keys in the older PKCS#1 and SEC 1 formats, as openssl writes them. */
  @Test
  void readsLegacyOpensslKeyFormats() throws Exception {
    Path ec = tempDir.resolve("ec.pem");
    assertThat(openssl("ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", ec + "").code)
        .isZero();
    assertThat(Files.readString(ec)).contains("BEGIN EC PRIVATE KEY");
    Path ecPublic = tempDir.resolve("ec.pub");
    openssl("pkey", "-in", ec + "", "-pubout", "-out", ecPublic + "");
    assertThat(
            Pem.matches(
                Pem.publicKey(Files.readString(ecPublic), "pub"),
                Pem.privateKey(Files.readString(ec), "ec")))
        .isTrue();
    Path rsa = tempDir.resolve("rsa.pem");
    openssl("genrsa", "-traditional", "-out", rsa + "", "2048");
    assertThat(Files.readString(rsa)).contains("BEGIN RSA PRIVATE KEY");
    assertThat(Pem.privateKey(Files.readString(rsa), "rsa").getAlgorithm()).isEqualTo("RSA");
  }

  private static Outcome openssl(String... arguments) throws Exception {
    Assumptions.assumeTrue(
        Files.isExecutable(Path.of("/usr/bin/openssl")), "openssl is not installed here");
    String[] command = new String[arguments.length + 1];
    command[0] = "/usr/bin/openssl";
    System.arraycopy(arguments, 0, command, 1, arguments.length);
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Outcome(process.waitFor(), out);
  }
}
