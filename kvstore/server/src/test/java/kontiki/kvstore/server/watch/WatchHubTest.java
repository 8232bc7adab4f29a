package kontiki.kvstore.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.scheduling.TaskScheduler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchHubTest {
  private static final HeaderIds IDS = new HeaderIds(1, 2);
  private static final WatchCreateRequest ANY =
      WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

  @TempDir Path directory;

  /** Records the responses that a client receives, and the final status of its stream. */
  private record RecordingClient(BlockingQueue<Object> received) implements WatchSink {
    @Override
    public boolean ready() {
      return true;
    }

    @Override
    public void send(MessageLite response) {
      received.add(response);
    }

    @Override
    public void end(Status status) {
      received.add(status.getCode());
    }
  }

  @Test
  void storeReplacementClosesOneStreamNotAllWatches() throws InterruptedException {
    AtomicBoolean away = new AtomicBoolean();
    try (MvccStore store =
            new MvccStore(RocksEngine.open(directory.resolve("db"), RocksSettings.TINY), IDS);
        WatchHub hub =
            new WatchHub(
                WatchLimits.DEFAULT,
                IDS,
                () -> {
                  if (away.get()) {
                    throw new StoreClosedException();
                  }
                  return store;
                },
                TaskScheduler.system())) {
      hub.start();
      away.set(true);
      assertThat(firstResponse(hub)).isEqualTo(Status.Code.UNAVAILABLE);
      away.set(false);
      assertThat(firstResponse(hub))
          .isInstanceOfSatisfying(
              WatchResponse.class, response -> assertThat(response.getCreated()).isTrue());
    }
  }

  private static Object firstResponse(WatchHub hub) throws InterruptedException {
    RecordingClient inbox = new RecordingClient(new LinkedBlockingQueue<>());
    hub.create(hub.open(inbox), ANY);
    return inbox.received().poll(20, TimeUnit.SECONDS);
  }
}
