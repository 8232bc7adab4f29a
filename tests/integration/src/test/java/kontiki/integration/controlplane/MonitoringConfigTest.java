package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.node.host.Main;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.component.Health;
import kontiki.orchestrator.component.HealthFlags;
import kontiki.orchestrator.component.SecureServingFlags;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.HttpHandler;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Tests {@code kontiki monitoring config}, and what its token may read. */
@ExtendWith(SharedControlPlaneExtension.class)
class MonitoringConfigTest {
  @TempDir Path directory;

  @Command
  private static final class Flags {
    @Mixin HealthFlags health = new HealthFlags();
    @Mixin SecureServingFlags serving = new SecureServingFlags();
  }

  @Test
  void tokenReadsMetricsAndNothingElse(TestControlPlane plane) throws Exception {
    String config = createCredentials(plane);
    String server = KubeConfig.load(plane.adminKubeconfig()).server().toString();
    String token = Files.readString(directory.resolve("token"));
    TlsIdentity client = TlsIdentity.trusting(directory.resolve("ca.crt"));

    assertThat(config)
        .contains("url: " + server + "/metrics/targets", "/token")
        .doesNotContain(token);
    assertThat(Files.getPosixFilePermissions(directory.resolve("token")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(status(client, server + "/metrics/targets", token)).isEqualTo(200);
    assertThat(status(client, server + "/api/v1/nodes/a/proxy/pods", token)).isEqualTo(403);
    assertThat(createCredentials(plane)).isEqualTo(config);
  }

  @Test
  void componentDelegatesAccessToTheApiServer(TestControlPlane plane) throws Exception {
    createCredentials(plane);
    String token = Files.readString(directory.resolve("token"));
    PkiDirectory pki = plane.pki();
    Path ca = pki.caCertificate(CertificateSet.NODE);
    Path certificate = pki.certificate(CertificateSet.NODE, PkiDirectory.HEALTH);
    Path key = pki.key(CertificateSet.NODE, PkiDirectory.HEALTH);
    Flags flags =
        CommandLine.populateCommand(
            new Flags(),
            "--authorization-kubeconfig=" + plane.adminKubeconfig(),
            "--tls-cert-file=" + certificate,
            "--tls-private-key-file=" + key,
            "--client-ca-file=" + ca);
    HttpHandler page = exchange -> exchange.respond(200, "");
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    String url = "https://127.0.0.1:" + port;
    TlsIdentity anonymous = TlsIdentity.trusting(ca);

    try (TlsServer _ =
        flags
            .serving
            .serve(
                flags.health, new Health(), "test", port, Map.of("/metrics", page, "/other", page))
            .orElseThrow()) {
      assertThat(status(anonymous, url + "/metrics", token)).isEqualTo(200);
      assertThat(status(anonymous, url + "/other", token)).isEqualTo(403);
      assertThat(status(anonymous, url + "/metrics", "invalid")).isEqualTo(401);
      assertThat(status(anonymous, url + "/metrics", "")).isEqualTo(401);
      assertThat(status(anonymous, url + "/livez", "")).isEqualTo(200);
      assertThat(status(TlsIdentity.load(certificate, key, ca), url + "/metrics", ""))
          .isEqualTo(200);
    }
  }

  @Test
  void configurationForAPodNeedsNoCluster() {
    assertThat(run(0, "--list-only", "--job=etcd,kube-dns"))
        .startsWith("- ")
        .contains("https://kubernetes.default.svc/metrics/targets?job=etcd&job=kube-dns")
        .contains("/var/run/secrets/kubernetes.io/serviceaccount/token");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--job=other", "--server=http://a", "--service-account=a/b"})
  void rejectsInvalidFlag(String flag) {
    assertThat(run(2, flag)).isEmpty();
  }

  private String createCredentials(TestControlPlane plane) throws Exception {
    return run(0, "--kubeconfig=" + plane.adminKubeconfig(), "--credentials-dir=" + directory);
  }

  private static String run(int exitCode, String... flags) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    String[] words =
        Stream.concat(Stream.of("monitoring", "config"), Stream.of(flags)).toArray(String[]::new);
    assertThat(Main.run(new PrintWriter(out, true), new PrintWriter(err, true), words))
        .as(err.toString())
        .isEqualTo(exitCode);
    return out.toString();
  }

  private static int status(TlsIdentity identity, String url, String token) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
    if (!token.isEmpty()) {
      request.header("authorization", "Bearer " + token);
    }
    try (HttpsClient client = HttpsClient.create(identity)) {
      return client.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
    }
  }
}
