package kontiki.orchestrator.component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfSignedCertificates;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class SecureServingFlagsTest {
  private static final String OPEN = "--authorization-always-allow-paths=/healthz,/readyz,/livez";

  @TempDir Path directory;

  @Command
  private static final class Flags {
    @Mixin HealthFlags health = new HealthFlags();
    @Mixin SecureServingFlags serving = new SecureServingFlags();
  }

  private Optional<TlsServer> serve(int kubernetesPort, String... arguments) throws IOException {
    Flags flags = CommandLine.populateCommand(new Flags(), arguments);
    Health checks = new Health();
    return flags.serving.serve(
        flags.health,
        checks,
        "kube-scheduler",
        kubernetesPort,
        new ComponentMetrics().handlers(checks));
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private int getWithoutCertificate(int port, String path) throws Exception {
    try (HttpsClient client =
        HttpsClient.create(TlsIdentity.trusting(directory.resolve("kube-scheduler.crt")))) {
      return client
          .send(
              HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path)).build(),
              HttpResponse.BodyHandlers.discarding())
          .statusCode();
    }
  }

  @Test
  void kubeadmProbesNeedNoCertificate() throws Exception {
    int port = freePort();
    try (TlsServer _ =
        serve(port, "--authorization-kubeconfig=missing.conf", "--cert-dir=" + directory)
            .orElseThrow()) {
      assertThat(getWithoutCertificate(port, "/livez")).isEqualTo(200);
      assertThat(getWithoutCertificate(port, "/metrics")).isEqualTo(500);
    }
  }

  @Test
  void onlyTheListedPathsAreOpen() throws Exception {
    int port = freePort();
    try (TlsServer _ =
        serve(0, "--secure-port=" + port, OPEN + ",/metrics/*", "--cert-dir=" + directory)
            .orElseThrow()) {
      assertThat(getWithoutCertificate(port, "/metrics/slis")).isEqualTo(200);
      assertThat(getWithoutCertificate(port, "/metrics")).isEqualTo(403);
    }
  }

  @Test
  void clientCaAloneRequiresCertificate() throws Exception {
    int port = freePort();
    String ca = "--client-ca-file=" + directory.resolve("kube-scheduler.crt");
    try (TlsServer _ =
        serve(0, "--secure-port=" + port, ca, "--cert-dir=" + directory).orElseThrow()) {
      assertThatThrownBy(() -> getWithoutCertificate(port, "/livez"))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void servesNothingWithoutPort() throws IOException {
    assertThat(serve(1)).isEmpty();
    assertThat(serve(1, OPEN)).isEmpty();
  }

  @Test
  void refusesRestrictionThatItCannotEnforce() {
    assertThatThrownBy(() -> serve(1, "--authorization-always-allow-paths=/healthz"))
        .hasMessageContaining("must include /healthz,/livez,/readyz");
    assertThatThrownBy(() -> serve(1, "--secure-port=1")).hasMessageContaining("--client-ca-file");
  }

  @Test
  void servesStatusPagesWithTheCommandsFlags() throws Exception {
    int port = freePort();
    try (TlsServer _ =
            serve(0, "--secure-port=" + port, OPEN + ",/flagz", "--cert-dir=" + directory)
                .orElseThrow();
        HttpsClient client =
            HttpsClient.create(TlsIdentity.trusting(directory.resolve("kube-scheduler.crt")))) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/flagz")).build();
      assertThat(client.send(request, HttpResponse.BodyHandlers.ofString()).body())
          .contains("kube-scheduler flagz", "secure-port=" + port);
      assertThat(getWithoutCertificate(port, "/statusz")).isEqualTo(403);
    }
  }

  @Test
  void rejectsExpiredCertificateAfterTheHandshake() throws Exception {
    var pair =
        SelfSignedCertificates.generate(
            CertificateSet.API_SERVER, List.of("127.0.0.1"), Instant.now());
    var expired =
        SelfSignedCertificates.generate(CertificateSet.API_SERVER, List.of("a"), Instant.EPOCH);
    // This handshake accepts any certificate, as an earlier one accepted one that was still valid.
    TlsIdentity accepting =
        TlsIdentity.withoutVerification(
            Files.writeString(directory.resolve("a.crt"), pair.certificates()),
            Files.writeString(directory.resolve("a.key"), pair.key()));
    int port = freePort();
    try (TlsServer _ =
            TlsServer.builder()
                .listen(new InetSocketAddress("127.0.0.1", port))
                .identity(accepting)
                .http(exchange -> HealthFlags.handle(exchange, new Health(), Map.of()))
                .start();
        HttpsClient client =
            HttpsClient.create(
                TlsIdentity.ofPem(expired.certificates(), expired.key(), pair.certificates()))) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/livez")).build();
      assertThat(client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
          .isEqualTo(401);
    }
  }
}
