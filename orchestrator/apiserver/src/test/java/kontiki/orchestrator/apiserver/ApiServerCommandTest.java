package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApiServerCommandTest {
  @TempDir Path directory;

  @Test
  void liveButNotReadyWithoutDatastore() throws Exception {
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      URI store = URI.create("https://127.0.0.1:" + notListening.getLocalPort());
      try (TestApiServer server =
              TestApiServer.withStoreAt(directory, EtcdProcess.createPki(directory), store);
          TestClient client = new TestClient(server)) {
        assertThat(client.text("/livez")).isEqualTo("ok");
        assertThat(client.text("/readyz")).contains("[-]etcd failed");
        // envtest sends its first request as soon as /healthz succeeds.
        assertThat(client.text("/healthz")).contains("[-]poststarthook/bootstrap failed");
        // These failures are part of startup, and do not use up the error budget.
        assertThat(client.text("/readyz/etcd")).contains("[-]etcd failed");
        assertThat(
                client
                    .text("/metrics")
                    .lines()
                    .filter(line -> line.startsWith("apiserver_request_total")))
            .isNotEmpty()
            .noneMatch(line -> line.contains("code=\"500\""));
      }
    }
  }
}
