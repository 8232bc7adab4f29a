package kontiki.kvstore.server.raft.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kontiki.base.metrics.MetricsWriter;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.raft.PeerMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointFetcherTest {
  private static final long SELF = 1;
  private static final long LEADER = 2;
  private static final long OTHER = 3;

  @TempDir Path directory;
  private final List<PeerMessage> toOther = new ArrayList<>();
  private MvccStore store;
  private CheckpointProvider checkpoints;
  private Path incoming;
  private int requests;
  private int opened;
  private final SnapshotMetrics metrics = new SnapshotMetrics();

  @BeforeEach
  void open() throws IOException {
    store =
        new MvccStore(
            RocksEngine.open(directory.resolve("db"), RocksSettings.TINY), new HeaderIds(1, 2));
    checkpoints = new CheckpointProvider(directory.resolve("checkpoints"), fault -> {});
    incoming = Files.createDirectory(directory.resolve("incoming"));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void retriesEveryLostResponse() throws IOException, InterruptedException {
    fetch();
    assertThat(opened).as("the request is retried after its response is lost").isEqualTo(2);
    try (MvccStore fetched =
        new MvccStore(RocksEngine.open(incoming, RocksSettings.TINY), new HeaderIds(1, 2))) {
      assertThat(fetched.state()).isEqualTo(store.state());
    }
    assertThat(toOther)
        .containsExactly(
            new PeerMessage.FetchingSnapshot(false), new PeerMessage.FetchingSnapshot(true));
  }

  @Test
  void doesNotRetryRejectedRequest() {
    assertThatThrownBy(() ->
            new CheckpointFetcher(
                    (_, _) -> {
                      requests++;
                      return CompletableFuture.failedFuture(new IOException("no space"));
                    },
                    LEADER,
                    List.of(),
                    () -> false)
                .fetchInto(incoming))
        .hasRootCauseMessage("no space");
    assertThat(requests).isOne();
  }

  @Test
  void retriesUnreachableMemberOnlyUntilThereIsANewLeader() {
    CheckpointFetcher.PeerRequester unreachable =
        (_, _) -> {
          requests++;
          return CompletableFuture.failedFuture(new ConnectException());
        };
    var fetcher = new CheckpointFetcher(unreachable, LEADER, List.of(), () -> requests >= 2);
    assertThatThrownBy(() -> fetcher.fetchInto(incoming))
        .hasCauseInstanceOf(ConnectException.class);
    assertThat(requests).isEqualTo(2);
  }

  @Test
  void doesNotStartDownloadThatWouldFillTheDisk() throws IOException {
    long free = Files.getFileStore(incoming).getUsableSpace();
    var manifest = new CheckpointManifest(1, List.of(new CheckpointManifest.File("a", 2 * free)));
    List<PeerMessage> sent = new ArrayList<>();
    CheckpointFetcher.PeerRequester leader =
        (_, message) -> {
          sent.add(message);
          return CompletableFuture.completedFuture(ByteBuffer.wrap(manifest.encode()));
        };
    var fetcher = new CheckpointFetcher(leader, LEADER, List.of(), () -> false);
    assertThatThrownBy(() -> fetcher.fetchInto(incoming))
        .isInstanceOf(CheckpointFetcher.NoSpaceException.class);
    assertThat(incoming).isEmptyDirectory();
    assertThat(sent)
        .containsExactly(new PeerMessage.CheckpointOpen(), new PeerMessage.CheckpointClose(1));
  }

  @Test
  void downloadIsTimed() throws IOException, InterruptedException {
    fetch();
    assertThat(metricsText())
        .contains(
            "etcd_snap_db_save_total_duration_seconds_count 1\n",
            "etcd_snap_db_fsync_duration_seconds_count 1\n",
            "etcd_server_snapshot_apply_in_progress_total 0");
  }

  private String metricsText() {
    MetricsWriter out = new MetricsWriter();
    metrics.write(out);
    return out.text();
  }

  private void fetch() throws IOException, InterruptedException {
    CheckpointFetcher fetcher =
        new CheckpointFetcher(
            (member, message) -> {
              assertThat(metricsText()).contains("etcd_server_snapshot_apply_in_progress_total 1");
              if (member == OTHER) {
                toOther.add(message);
                return new CompletableFuture<>();
              }
              ByteBuffer response = ByteBuffer.wrap(respond(message));
              return requests++ % 2 == 0
                  ? CompletableFuture.failedFuture(new ClosedChannelException())
                  : CompletableFuture.completedFuture(response);
            },
            LEADER,
            List.of(OTHER),
            () -> true);
    metrics.download(fetcher, incoming);
  }

  private byte[] respond(PeerMessage message) {
    return switch (message) {
      case PeerMessage.CheckpointOpen _ -> {
        opened++;
        yield checkpoints.open(SELF, store).encode();
      }
      case PeerMessage.CheckpointRead read -> checkpoints.read(read);
      case PeerMessage.CheckpointClose _ -> {
        checkpoints.close(SELF);
        yield new byte[0];
      }
      default -> throw new AssertionError(message);
    };
  }
}
