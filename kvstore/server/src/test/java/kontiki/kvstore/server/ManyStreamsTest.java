package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchGrpc;
import kontiki.kvstore.api.pb.WatchRequest;
import kontiki.kvstore.api.pb.WatchResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients that open one stream per watch, all on one connection. */
class ManyStreamsTest {
  private static final int STREAMS = 5_000;
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  @TempDir Path directory;

  @Test
  void connectionAcceptsUnlimitedStreams() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1)) {
      CountDownLatch created = new CountDownLatch(STREAMS);
      CountDownLatch notified = new CountDownLatch(STREAMS);
      for (int i = 0; i < STREAMS; i++) {
        WatchGrpc.newStub(client.channel())
            .watch(new CountingObserver(created, notified))
            .onNext(
                WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
                    .build());
      }
      assertThat(created.await(60, TimeUnit.SECONDS)).as("%s", created).isTrue();
      client.put(KEY, KEY);
      assertThat(notified.await(60, TimeUnit.SECONDS)).as("%s", notified).isTrue();
    }
  }

  private record CountingObserver(CountDownLatch created, CountDownLatch notified)
      implements StreamObserver<WatchResponse> {
    @Override
    public void onNext(WatchResponse response) {
      (response.getCreated() ? created : notified).countDown();
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }
}
