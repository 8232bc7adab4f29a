package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import kontiki.orchestrator.apiserver.KubectlRunner;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the kubectl commands that report on the whole server. */
@ExtendWith(ApiServerExtension.class)
class KubectlClusterCommandsTest {
  @Test
  @DisplayName(
      "Kubectl client Kubectl api-versions should check if v1 is in available api versions")
  void apiVersions(ApiFixture api) throws Exception {
    assertThat(api.kubectl().run("api-versions").ok().output().lines()).contains("v1", "apps/v1");
  }

  @Test
  @DisplayName(
      "Kubectl client Kubectl cluster-info should check if Kubernetes control plane services is"
          + " included in cluster-info")
  void clusterInfo(ApiFixture api) throws Exception {
    api.kubectl()
        .run("cluster-info")
        .ok()
        .outputContains("Kubernetes control plane", "is running at", api.server().url());
  }

  @Test
  @DisplayName("Kubectl client Kubectl version should check is all data is printed")
  void versions(ApiFixture api) throws Exception {
    api.kubectl().run("version").ok().outputContains("Client Version", "Server Version");
  }

  /** Starts kubectl proxy and passes on its first line of output. */
  private interface ProxyAction {
    void accept(String firstLine) throws Exception;
  }

  private static void whileProxying(ApiFixture api, String option, ProxyAction use)
      throws Exception {
    KubectlRunner kubectl = api.kubectl();
    Process proxy =
        new ProcessBuilder(
                kubectl.kubectl().toString(),
                "--kubeconfig=" + kubectl.kubeconfig(),
                "proxy",
                option)
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output = proxy.inputReader()) {
      use.accept(output.readLine());
    } finally {
      proxy.destroy();
      proxy.waitFor();
    }
  }

  @Test
  @DisplayName("Kubectl client Proxy server should support proxy with --port 0")
  void proxyOnRandomPort(ApiFixture api) throws Exception {
    whileProxying(
        api,
        "--port=0",
        output -> {
          String address = output.replace("Starting to serve on ", "");
          try (HttpClient client =
              HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + address + "/api/")).build();
            assertThat(client.send(request, HttpResponse.BodyHandlers.ofString()).body())
                .contains("\"APIVersions\"");
          }
        });
  }

  @Test
  @DisplayName("Kubectl client Proxy server should support --unix-socket=/path")
  void proxyOnUnixSocket(ApiFixture api) throws Exception {
    Path socket = api.directory().resolve(api.namespace() + ".socket");
    whileProxying(
        api,
        "--unix-socket=" + socket,
        _ -> {
          try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.connect(UnixDomainSocketAddress.of(socket));
            String request = "GET /api/ HTTP/1.0\r\nHost: localhost\r\n\r\n";
            channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII)));
            ByteBuffer response = ByteBuffer.allocate(16 * 1024);
            while (channel.read(response) >= 0 && response.hasRemaining()) {
              continue;
            }
            assertThat(new String(response.array(), 0, response.position(), StandardCharsets.UTF_8))
                .contains("\"APIVersions\"");
          }
        });
  }
}
