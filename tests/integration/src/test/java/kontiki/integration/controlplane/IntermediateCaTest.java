package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.pki.ca.CertificateSet.API_SERVER;
import static kontiki.pki.ca.CertificateSet.API_SERVER_NODE;
import static kontiki.pki.ca.CertificateSet.NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import kontiki.node.host.Main;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.bootstrap.join.DiscoveredCluster;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.UserKubeconfig;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.controllers.serviceaccount.RootCaBundle;
import kontiki.pki.ca.AuthorityFiles;
import kontiki.pki.ca.CertificateRequest;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.KeyPin;
import kontiki.pki.ca.KeyRequest;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.RequestSigner;
import kontiki.pki.ca.SignedText;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster whose five CAs are two levels below a company's root. */
class IntermediateCaTest {
  private static final Map<CertificateSet, String> SERVERS =
      Map.of(
          API_SERVER,
          "apiserver",
          API_SERVER_NODE,
          "n1",
          NODE,
          "n1",
          CertificateSet.STORE_CLIENT,
          "m1",
          CertificateSet.STORE_PEER,
          "m1");

  private static final String EC = "ec -pkeyopt group:P-256";
  private static final String CA = "-addext keyUsage=critical,keyCertSign,cRLSign";

  private static final String PYTHON =
      """
      import http.client, ssl, sys
      context = ssl.create_default_context(cafile=sys.argv[1])
      http.client.HTTPSConnection(sys.argv[2], context=context).connect()
      """;

  private static final String NODE_JS =
      """
      const [file, address] = process.argv.slice(1);
      const ca = require("fs").readFileSync(file);
      require("https").get("https://" + address, { ca }, () => process.exit(0));
      """;

  private static final String GO =
      """
      package main

      import ("crypto/tls"; "crypto/x509"; "log"; "os")

      func main() {
        bundle, _ := os.ReadFile(os.Args[1])
        roots := x509.NewCertPool()
        roots.AppendCertsFromPEM(bundle)
        if _, err := tls.Dial("tcp", os.Args[2], &tls.Config{RootCAs: roots}); err != nil {
          log.Fatal(err)
        }
      }
      """;

  @TempDir Path directory;
  private PkiDirectory pki;
  private Path root;

  @BeforeEach
  void importCas() throws Exception {
    issue("root", "rsa:2048", CA);
    issue("policy", "ed25519", CA + " -CA root.crt -CAkey root.key");
    root = directory.resolve("root.crt");
    pki = PkiDirectory.empty(directory.resolve("pki"));
    for (CertificateSet set : CertificateSet.values()) {
      importCa(pki, set, set.directory());
    }
    init(pki);
  }

  /** The CA's key identifier is not the SHA-1 hash that OpenSSL would choose. */
  private void importCa(PkiDirectory into, CertificateSet set, String name) throws Exception {
    issue(
        name,
        EC,
        CA
            + " -CA policy.crt -CAkey policy.key -addext subjectKeyIdentifier="
            + HexFormat.of().formatHex((name + " key").getBytes(UTF_8)));
    run("sh", "-c", "cat root.crt $0.crt policy.crt $0.key >$0.pem", name);
    pki(into, "import", set.directory(), "--authority", directory.resolve(name + ".pem") + "");
  }

  private void issue(String name, String keyType, String options) throws Exception {
    run(
        "openssl req -x509 -noenc -days 900 -subj /CN=%s -keyout %s.key -out %s.crt -newkey %s %s"
            .formatted(name, name, name, keyType, options)
            .split(" "));
  }

  private static void init(PkiDirectory in) {
    pki(in, "init", "--members", "m1", "--nodes", "n1");
  }

  private static void pki(PkiDirectory in, String... arguments) {
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output, true);
    List<String> words = new ArrayList<>(List.of("pki"));
    words.addAll(List.of(arguments));
    words.addAll(List.of("--dir", in.root().toString()));
    assertThat(Main.run(out, out, words.toArray(String[]::new))).as(output.toString()).isZero();
  }

  private void run(String... command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as("%s: %s", List.of(command), output).isZero();
  }

  private static TlsIdentity identity(PkiDirectory in, CertificateSet set) {
    String name = SERVERS.get(set);
    return TlsIdentity.load(in.certificate(set, name), in.key(set, name), in.caCertificate(set));
  }

  private Path file(String bundle) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "bundle", ".pem"), bundle);
  }

  /** Connects with curl and Java, and with the commands, which get the bundle and the address. */
  private void connect(TlsIdentity identity, Path bundle, String[]... commands) throws Exception {
    KeyStore anchors = KeyStore.getInstance("JKS");
    anchors.load(null, null);
    for (X509Certificate ca : Pem.certificates(bundle)) {
      anchors.setCertificateEntry(KeyPin.of(ca), ca);
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(anchors);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    try (TlsServer server =
            TlsServer.builder()
                .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .identity(identity)
                .clientAuth(TlsServer.ClientAuth.OPTIONAL)
                .http(exchange -> exchange.respond(200, "ok"))
                .start();
        HttpClient java = HttpClient.newBuilder().sslContext(context).build()) {
      String address = "127.0.0.1:" + server.addresses().getFirst().getPort();
      HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + address)).build();
      assertThat(java.send(request, HttpResponse.BodyHandlers.ofString()).body()).startsWith("ok");
      run("curl", "-sSf", "--noproxy", "*", "--cacert", bundle.toString(), "https://" + address);
      for (String[] command : commands) {
        run(
            Stream.concat(Stream.of(command), Stream.of(bundle + "", address))
                .toArray(String[]::new));
      }
    }
  }

  @Test
  @Tag("long")
  void clientsOfEveryLanguageVerifyEveryServer() throws Exception {
    Files.writeString(directory.resolve("client.go"), GO);
    run("go", "build", "client.go");
    String[][] clients = {{"./client"}, {"python3", "-c", PYTHON}, {"node", "-e", NODE_JS}};
    for (CertificateSet set : CertificateSet.values()) {
      connect(identity(pki, set), root, clients);
      connect(identity(pki, set), file(pki.bundleForClients(set)), clients);
    }
  }

  @Test
  void onlyTheSetsOwnCaIsTrustedForClientsAndPeers() throws Exception {
    List<X509Certificate> issuers = Pem.certificates(directory.resolve("apiserver.pem"));
    issue("sibling", EC, CA + " -CA policy.crt -CAkey policy.key");
    for (String issuer : List.of("root", "policy", "sibling", "apiserver")) {
      issue(
          "eve",
          EC,
          "-addext basicConstraints=CA:FALSE -CA %s.crt -CAkey %s.key".formatted(issuer, issuer));
      X509Certificate[] chain =
          Stream.of(
                  Pem.certificates(directory.resolve("eve.crt")),
                  Pem.certificates(directory.resolve(issuer + ".crt")),
                  List.of(issuers.getLast(), issuers.getFirst()))
              .flatMap(List::stream)
              .distinct()
              .toArray(X509Certificate[]::new);
      for (CertificateSet set : CertificateSet.values()) {
        var trust = identity(pki, set).trustManager();
        if (set.directory().equals(issuer)) {
          trust.checkClientTrusted(chain, "EC");
          trust.checkServerTrusted(chain, "UNKNOWN");
        } else {
          assertThatThrownBy(() -> trust.checkClientTrusted(chain, "EC"))
              .isInstanceOf(CertificateException.class);
          assertThatThrownBy(() -> trust.checkServerTrusted(chain, "UNKNOWN"))
              .isInstanceOf(CertificateException.class);
        }
      }
    }
  }

  @Test
  void nodesVerifyOnlyEachOthersSignatures() throws Exception {
    Path ca = pki.caCertificate(NODE);
    String own = SignedText.sign("text", pki.certificate(NODE, "n1"), pki.key(NODE, "n1"));
    String other =
        SignedText.sign(
            "text", pki.certificate(API_SERVER_NODE, "n1"), pki.key(API_SERVER_NODE, "n1"));

    assertThat(SignedText.verify("text", own, ca, Instant.now())).contains("n1");
    assertThatThrownBy(() -> SignedText.verify("text", other, ca, Instant.now()))
        .isInstanceOf(PkiException.class);
  }

  /** A backup and the join of a control plane both use the bundle. */
  @Test
  void chainSurvivesRestoreAndRenewal() throws Exception {
    PkiDirectory restored = PkiDirectory.empty(directory.resolve("restored"));
    ControlPlaneCertBundle.write(ControlPlaneCertBundle.read(pki), restored);
    init(restored);
    pki(restored, "renew", "--all");
    pki(restored, "verify");

    for (CertificateSet set : CertificateSet.values()) {
      connect(identity(restored, set), root);
      assertThat(restored.caCertificate(set)).hasSameTextualContentAs(pki.caCertificate(set));
    }
  }

  @Test
  void workerTrustsOnlyTheClustersCaAndServesTheChain() throws Exception {
    DiscoveredCluster cluster = DiscoveredCluster.of(admin(pki).yaml());
    assertThat(cluster.caPem()).isEqualTo(Files.readString(pki.caCertificate(API_SERVER)));

    PkiDirectory worker = PkiDirectory.empty(directory.resolve("worker"));
    AuthorityFiles.read(pki, API_SERVER_NODE).shown().writeTo(worker);
    KeyRequest request = KeyRequest.of("system:node:n1", "system:nodes", List.of("127.0.0.1"));
    String signed =
        new RequestSigner(pki.caCertificate(API_SERVER_NODE), pki.caKey(API_SERVER_NODE))
            .sign(
                CertificateRequest.parse(request.pem()),
                List.of("digital signature", "server auth"),
                Duration.ofDays(1),
                Instant.now());
    worker.install(API_SERVER_NODE, "n1", signed, request);

    connect(identity(worker, API_SERVER_NODE), root);
    assertThat(identity(worker, API_SERVER_NODE).trustAnchors()).hasSize(1);
  }

  private static KubeConfig admin(PkiDirectory in) throws IOException {
    NetworkSpec network =
        new NetworkSpec(
            "n1",
            "127.0.0.1",
            "127.0.0.1:6443",
            List.of(),
            "10.244.0.0/16",
            "10.96.0.0/16",
            "cluster.local");
    return new KubeconfigGenerator(in, network).admin();
  }

  @Test
  void clientsGetTheRootUntilRotationRemovesTheCa() throws Exception {
    PkiDirectory follower = PkiDirectory.empty(directory.resolve("follower"));
    String rootPem = Files.readString(root);
    AuthorityFiles imported = AuthorityFiles.read(pki, API_SERVER);
    assertThat(RootCaBundle.watching(pki.caCertificate(API_SERVER)).pem()).contains(rootPem);
    for (int phase = 1; phase <= 3; phase++) {
      String before = admin(pki).connection().authority().pem();
      assertThat(before).contains(rootPem);

      pki(pki, "rotate", "apiserver", "--phase", phase + "");
      AuthorityFiles.read(pki, API_SERVER).writeTo(follower);

      connect(identity(pki, API_SERVER), file(before));
      assertThat(follower.bundleForClients(API_SERVER)).isEqualTo(pki.bundleForClients(API_SERVER));
      assertThat(Files.readString(pki.caCertificate(API_SERVER))).doesNotContain(rootPem);
    }
    assertThat(Pem.certificates(admin(pki).connection().authority().pem(), "admin")).hasSize(1);
    assertThat(imported.isNewerThan(AuthorityFiles.read(pki, API_SERVER))).isFalse();
    assertThat(follower.caCertificate(API_SERVER).resolveSibling("ca.chain")).doesNotExist();
  }

  @Test
  void kubeconfigOfAnotherClusterUnderTheSameRootIsKept() throws Exception {
    PkiDirectory other = PkiDirectory.empty(directory.resolve("other"));
    importCa(other, API_SERVER, "other");
    init(other);
    Path file = directory.resolve("kubeconfig");
    admin(other).write(file);

    new UserKubeconfig(file).renewCopy(admin(pki));

    assertThat(file).hasContent(admin(other).yaml());
  }
}
