package kontiki.kvstore.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.scheduling.TaskScheduler;
import kontiki.kvstore.server.simulation.SimulatedProcess;
import kontiki.kvstore.server.simulation.SimulationClock;
import kontiki.kvstore.server.simulation.SingleThreadEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sendsRequestedProgressWhenUnsyncedWatcherIsCompactedOrCanceled(boolean cancel) {
    var clock = new SimulationClock(1);
    var client = new RecordingClient(new LinkedBlockingQueue<>());
    Command put = new Command.Put(PutRequest.newBuilder().setKey(ANY.getKey()).build());
    try (var store = new MvccStore(new SingleThreadEngine(), IDS);
        var hub =
            new WatchHub(WatchLimits.DEFAULT, IDS, () -> store, new SimulatedProcess(clock))) {
      store.apply(
          0,
          1,
          new Entry(new Entry.Origin(1, 1, 1), 0, List.of(put, put, new Command.Compact(3))),
          false);
      hub.start();
      ServerWatchStream stream = hub.open(client);
      hub.create(stream, ANY);
      hub.create(stream, ANY.toBuilder().setWatchId(7).setStartRevision(1).build());
      hub.progress(stream);
      if (cancel) {
        hub.cancel(stream, 7);
      }
      clock.advance(10);
      assertThat(client.received()).last().isEqualTo(WatchResponses.progress(IDS.header(3, 1)));
    }
  }

  private static Object firstResponse(WatchHub hub) throws InterruptedException {
    RecordingClient inbox = new RecordingClient(new LinkedBlockingQueue<>());
    hub.create(hub.open(inbox), ANY);
    return inbox.received().poll(20, TimeUnit.SECONDS);
  }
}
