package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.server.raft.RaftSettings;
import kontiki.pki.transport.HttpsClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the limits derived from --max-request-bytes. */
class EtcdLimitOptionsTest {
  @TempDir Path directory;

  @Test
  void fragmentSizeIsRequestLimitPlusOverhead() {
    EtcdLimitOptions options = new EtcdLimitOptions();
    assertThat(options.watch().fragmentBytes()).isEqualTo(2 << 20);
    options.maxRequestBytes = Integer.MAX_VALUE;
    assertThat(options.watch().fragmentBytes()).isGreaterThan(2 << 20);
    RaftSettings raft = new RaftOptions().settings(3, options.maxRequestBytes());
    assertThat(raft.peerLimits().maxFrameBytes()).isGreaterThan(raft.maxEntryBytes());
  }

  @Test
  void worksWithMaximumRequestLimit() throws IOException, InterruptedException {
    EtcdLimitOptions options = new EtcdLimitOptions();
    options.maxRequestBytes = Integer.MAX_VALUE;
    try (TestCluster cluster = new TestCluster(directory, 1).with(options.limits())) {
      cluster.startAll();
      try (KvClient client = cluster.client(1);
          HttpsClient http = HttpsClient.createHttp1(cluster.clientIdentity())) {
        client.put(ByteString.copyFromUtf8("k"), ByteString.copyFrom(new byte[3 << 20]));
        HttpRequest count =
            HttpRequest.newBuilder(cluster.endpoint(1).resolve("/v3/kv/range"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"aw==\",\"count_only\":true}"))
                .build();
        assertThat(http.send(count, BodyHandlers.ofString()).body()).contains("\"count\":\"1\"");
      }
    }
  }
}
