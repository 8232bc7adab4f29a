package kontiki.node.kubelet.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.logs.LogQuery;
import kontiki.orchestrator.logs.LogScope;
import kontiki.orchestrator.logs.NodeLogRequest;
import kontiki.pki.transport.HttpsClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a kubelet serves a deleted pod's logs to the readers of its own namespace. */
class DeletedPodLogsTest {
  @TempDir private Path directory;

  private static String createNamespace(ApiClient client) {
    Namespace namespace =
        new NamespaceBuilder().withNewMetadata().withName("default").endMetadata().build();
    return client.resource(Namespace.class).create(namespace).getMetadata().getUid();
  }

  private static String post(KubeletUnderTest kubelet, String path, String namespaceUid)
      throws IOException, InterruptedException {
    LogScope scope = LogScope.of(Map.of("default", namespaceUid));
    byte[] body = new NodeLogRequest("user", scope, LogQuery.parse(Map.of())).toJson();
    HttpRequest request =
        HttpRequest.newBuilder(kubelet.address(path))
            .POST(HttpRequest.BodyPublishers.ofByteArray(body))
            .build();
    try (HttpsClient https = HttpsClient.create(kubelet.apiServer());
        InputStream response = https.send(request).body()) {
      return new String(response.readAllBytes(), UTF_8);
    }
  }

  @Test
  void searchesAndPurgesLogOfDeletedPodAfterRestart() throws Exception {
    try (FakeNode node = FakeNode.start(directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      String uid = createNamespace(kubelet.client());
      Pod pod = node.ready("web", FakeNode.container().build());
      Path logs = kubelet.config().logDir().resolve("default_web_" + pod.getMetadata().getUid());
      Files.writeString(logs.resolve("c/0.log"), Instant.now() + " stdout F hello\n");
      String search = NodeLogRequest.SEARCH_PATH;
      KubeletUnderTest.await(() -> "no line", () -> post(kubelet, search, uid).contains("hello"));
      kubelet.delete("web");
      KubeletUnderTest.await(() -> "the logs are not archived", () -> Files.notExists(logs));
      kubelet.restart();
      assertThat(post(kubelet, search, uid)).contains("hello");
      assertThat(post(kubelet, search, "later")).doesNotContain("hello");
      assertThat(post(kubelet, NodeLogRequest.PURGE_PATH, uid)).contains("\"files\":1");
      assertThat(post(kubelet, search, uid)).doesNotContain("hello");
      assertThat(kubelet.text("/metrics"))
          .containsPattern("evicted_bytes_total\\{reason=\"purge\"} [1-9]");
    }
  }

  @Test
  void podOfEarlierNamespaceDoesNotGetTheNewUid() throws IOException {
    NodeLogsFixture node = new NodeLogsFixture(directory);
    try (ApiClient client = new ApiClient(new MemoryApi(node.clock(), new Random(1)))) {
      Pod earlier = NodeLogsFixture.pod("default", "web");
      var _ = node.store().prepare(earlier.getMetadata(), "c", 0);
      Pod unsaved = NodeLogsFixture.pod("default", "web");
      unsaved.getMetadata().setUid(null);
      unsaved.getMetadata().setAnnotations(Map.of("kubernetes.io/config.mirror", "uid-web"));
      Pod later = client.resource(Pod.class).inNamespace("default").create(unsaved);
      var _ = node.store().prepare(later.getMetadata(), "c", 0);
      var resolver = new NamespaceUidResolver(node.store(), client, List::of, node.clock());
      resolver.resolveDuePods();
      String uid = createNamespace(client);
      node.clock().advance(Duration.ofSeconds(1));
      resolver.resolveDuePods();
      assertThat(node.store().list())
          .map(log -> log.pod().uid() + "=" + log.pod().namespaceUid())
          .containsExactlyInAnyOrder("uid-web=", later.getMetadata().getUid() + "=" + uid);
    }
  }
}
