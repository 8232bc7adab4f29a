package kontiki.node.kubelet.real;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import kontiki.node.cri.CriClient;
import kontiki.node.cri.pb.AuthConfig;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.cri.pb.PodSandboxConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests containerd pulls from a registry that is slow or hangs, depending on the repository name.
 */
@Tag("long")
class PullProgressTest {
  /** containerd writes downloaded data in chunks of this size. */
  private static final int CHUNK_BYTES = 1 << 20;

  private static final int CHUNKS = 40;
  private static final CountDownLatch FINISHED = new CountDownLatch(1);

  private static ContainerdNode node;
  private static HttpServer registry;
  private static String layerDigest;
  private static byte[] config;
  private static byte[] manifest;

  @BeforeAll
  static void start() throws Exception {
    String missing = ContainerdNode.missingPrerequisite();
    assumeTrue(missing.isEmpty(), "no containerd can be run here: " + missing);
    node = ContainerdNode.start();
    // All zeros is a valid empty tar archive.
    layerDigest = digest(new byte[CHUNKS * CHUNK_BYTES]);
    config =
        "{\"os\":\"linux\",\"rootfs\":{\"type\":\"layers\",\"diff_ids\":[\"%s\"]}}"
            .formatted(layerDigest)
            .getBytes(UTF_8);
    manifest =
        """
        {"schemaVersion":2,
         "config":{"mediaType":"application/vnd.oci.image.config.v1+json","digest":"%s","size":%d},
         "layers":[{"mediaType":"application/vnd.oci.image.layer.v1.tar","digest":"%s","size":%d}]}
        """
            .formatted(digest(config), config.length, layerDigest, CHUNKS * CHUNK_BYTES)
            .getBytes(UTF_8);
    registry = HttpServer.create(new InetSocketAddress(node.hostAddress(), 0), 0);
    registry.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    registry.createContext("/", PullProgressTest::serve);
    registry.start();
    Path hosts = Files.createDirectories(node.directory().resolve("certs.d/registry.test"));
    Files.writeString(
        hosts.resolve("hosts.toml"),
        "server = \"http://%s:%d\"\n[host]\n"
            .formatted(node.hostAddress(), registry.getAddress().getPort()));
  }

  @AfterAll
  static void stop() {
    FINISHED.countDown();
    if (registry != null) {
      registry.stop(0);
    }
    if (node != null) {
      node.close();
    }
  }

  private static String digest(byte[] bytes) throws Exception {
    return "sha256:" + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
  }

  private static void serve(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    try (exchange) {
      if (path.contains("/no-response/")) {
        FINISHED.await();
      } else if (path.endsWith(layerDigest)) {
        exchange.sendResponseHeaders(200, CHUNKS * CHUNK_BYTES);
        long pauseMillis = path.contains("/stalled-layer/") ? Long.MAX_VALUE : 100;
        for (int i = 0; i < CHUNKS && !FINISHED.await(pauseMillis, TimeUnit.MILLISECONDS); i++) {
          exchange.getResponseBody().write(new byte[CHUNK_BYTES]);
        }
      } else {
        byte[] body = path.contains("/manifests/") ? manifest : config;
        boolean head = exchange.getRequestMethod().equals("HEAD");
        exchange
            .getResponseHeaders()
            .add("Content-Type", "application/vnd.oci.image.manifest.v1+json");
        exchange.sendResponseHeaders(200, head ? -1 : body.length);
        exchange.getResponseBody().write(body, 0, head ? 0 : body.length);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private static String pull(String repository, Duration progressTimeout) {
    ImageSpec image = ImageSpec.newBuilder().setImage("registry.test/" + repository).build();
    try (CriClient client = CriClient.open(node.socket(), progressTimeout)) {
      return client.pullImage(
          image, AuthConfig.getDefaultInstance(), PodSandboxConfig.getDefaultInstance());
    }
  }

  /** One test, because the layer must not be on the node before the last pull. */
  @Test
  void stalledPullFailsButSlowPullOutlastsTimeout() throws Exception {
    for (String repository : new String[] {"no-response", "stalled-layer"}) {
      assertThatThrownBy(() -> pull(repository, Duration.ofSeconds(1)))
          .hasMessageContaining("the pull made no progress for 1 s");
    }
    assertThat(pull("slow", Duration.ofSeconds(3))).isEqualTo(digest(config));
  }
}
