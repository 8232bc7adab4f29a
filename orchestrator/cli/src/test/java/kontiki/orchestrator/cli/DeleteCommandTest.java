package kontiki.orchestrator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfSignedCertificates;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Timeout(30)
class DeleteCommandTest {
  @TempDir Path directory;
  private final MemoryApi api = new MemoryApi(new SteppingClock(), new Random(1));
  private final Resource<Pod> pods = new ApiClient(api).resource(Pod.class).inNamespace("default");
  private final Pod pod =
      new PodBuilder()
          .withNewMetadata()
          .withName("web-0")
          .endMetadata()
          .withNewSpec()
          .endSpec()
          .build();

  @Test
  @Tag("long")
  void stopsWaitingWhenObjectIsRecreated() throws IOException {
    String uid = pods.create(pod).getMetadata().getUid();
    SelfSignedCertificates.Pair pair =
        SelfSignedCertificates.generate(
            CertificateSet.API_SERVER, List.of("127.0.0.1"), Instant.now());
    try (TlsServer server =
        TlsServer.builder()
            .listen(new InetSocketAddress("127.0.0.1", 0))
            .identity(TlsIdentity.ofPem(pair.certificates(), pair.key(), pair.certificates()))
            .clientAuth(TlsServer.ClientAuth.NONE)
            .http(this::serveAndRecreate)
            .start()) {
      Path kubeconfig =
          Files.writeString(
              directory.resolve("config"),
              """
              clusters: [{name: c, cluster: {server: "https://127.0.0.1:%d", certificate-authority: %s}}]
              users: [{name: u, user: {token: t}}]
              contexts: [{name: c, context: {cluster: c, user: u}}]
              current-context: c
              """
                  .formatted(
                      server.addresses().getFirst().getPort(),
                      Files.writeString(directory.resolve("ca.crt"), pair.certificates())));

      assertThat(
              new CommandLine(new DeleteCommand())
                  .execute("pods", "web-0", "--kubeconfig=" + kubeconfig))
          .isZero();
    }
    assertThat(pods.get("web-0").getMetadata().getUid()).isNotEqualTo(uid);
  }

  /** Serves a request, and recreates a deleted pod at once, as the StatefulSet controller does. */
  private void serveAndRecreate(HttpExchange exchange) throws IOException {
    byte[] body = exchange.body().readAllBytes();
    boolean isDelete = exchange.method().equals("DELETE");
    ApiRequest request =
        isDelete
            ? ApiRequest.of("DELETE", exchange.path(), "application/json", body)
            : ApiRequest.get(exchange.path());
    try (ApiTransport.Answer response = api.send(request)) {
      if (isDelete) {
        pods.create(pod);
      }
      exchange.respond(
          response.status(),
          Headers.of("content-type", "application/json"),
          response.body().readAllBytes());
    }
  }
}
