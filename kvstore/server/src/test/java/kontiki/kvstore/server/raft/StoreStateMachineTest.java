package kontiki.kvstore.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kontiki.base.metrics.Histogram;
import kontiki.kvstore.mvcc.Applied;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.mvcc.rocks.EngineException;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.peer.FollowerCommitNotifier;
import kontiki.kvstore.server.raft.proposal.EntrySubmitter;
import kontiki.kvstore.server.raft.proposal.ProposalResult;
import kontiki.kvstore.server.raft.proposal.Proposer;
import kontiki.kvstore.server.raft.proposal.ProposerLimits;
import kontiki.kvstore.server.raft.read.AppliedIndexTracker;
import kontiki.kvstore.server.raft.storage.StoreDirectory;
import kontiki.kvstore.server.scheduling.TaskScheduler;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls the state machine the way Ratis does while a snapshot is installed. */
class StoreStateMachineTest implements ApplyListener {
  private static final HeaderIds IDS = new HeaderIds(1, 2);
  private static final RoleInfoProto FOLLOWER =
      RoleInfoProto.newBuilder()
          .setFollowerInfo(
              FollowerInfoProto.newBuilder()
                  .setLeaderInfo(
                      ServerRpcProto.newBuilder()
                          .setId(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("3")))))
          .build();

  /** The state machine only needs the server's ID. */
  private static final RaftServer NAMED =
      (RaftServer)
          Proxy.newProxyInstance(
              RaftServer.class.getClassLoader(),
              new Class<?>[] {RaftServer.class},
              (_, _, _) -> RaftPeerId.valueOf("2"));

  @TempDir Path directory;
  private final List<Throwable> faults = new ArrayList<>();
  private RaftStorage storage;
  private StoreStateMachine machine;
  private long offered;

  @BeforeEach
  void start() throws IOException {
    storage =
        RaftStorage.newBuilder()
            .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
            .setDirectory(directory.resolve("raft").toFile())
            .setOption(
                Files.exists(directory.resolve("raft"))
                    ? RaftStorage.StartupOption.RECOVER
                    : RaftStorage.StartupOption.FORMAT)
            .build();
    storage.initialize();
    StoreDirectory files =
        new StoreDirectory(
            directory,
            RocksSettings.TINY,
            IDS,
            Histogram.seconds(Histogram.exponentialBuckets(1, 2)),
            faults::add);
    machine =
        new StoreStateMachine(
            files,
            new Proposer(
                new NoOpSubmitter(),
                ProposerLimits.DEFAULT,
                InstantSource.system(),
                TaskScheduler.system()),
            new AppliedIndexTracker(),
            new FollowerCommitNotifier(System::nanoTime),
            this,
            (_, into) -> offer(into));
    machine.initialize(NAMED, RaftGroupId.randomId(), storage);
  }

  @AfterEach
  void close() throws IOException {
    machine.markClosing();
    machine.close();
    storage.close();
  }

  @Test
  void oldStateStaysReadableAndNewStateIsComplete() throws IOException {
    apply(5);
    try (StoreView old = machine.store().view()) {
      take(20);
      assertThat(applied()).isEqualTo(20);
      assertThat(old.state().appliedIndex()).isEqualTo(5);
      assertThat(old.leases()).isEmpty();
      take(30);
    }
    apply(31);
    close();
    start();
    assertThat(applied()).isEqualTo(31);
    assertThat(faults).isEmpty();
  }

  @Test
  void ignoresSnapshotOlderThanLocalState() throws IOException {
    apply(5);
    fetch(20);
    apply(40);
    reload();
    assertThat(applied()).isEqualTo(40);
    assertThat(machine.getLastAppliedTermIndex()).isEqualTo(TermIndex.valueOf(1, 40));
    assertThat(machine.getLatestSnapshot().getIndex()).isEqualTo(40);
    close();
    start();
    assertThat(applied()).isEqualTo(40);
  }

  @Test
  void usesSnapshotFetchedByOlderRelease() throws IOException {
    apply(5);
    fetch(20);
    close();
    Files.move(directory.resolve("db.incoming"), directory.resolve("db.new"));
    start();
    assertThat(applied()).isEqualTo(20);
  }

  @Test
  void reportsFaultIfStateCannotBeOpened() throws IOException {
    fetch(20);
    machine.pause();
    Files.delete(directory.resolve("db.1/CURRENT"));
    Files.createDirectory(directory.resolve("db.1/CURRENT"));
    assertThatThrownBy(machine::reinitialize).isInstanceOf(EngineException.class);
    assertThat(faults).hasSize(1).first().isInstanceOf(EngineException.class);
  }

  @Test
  void reportsFaultIfRatisClosesUnexpectedly() {
    machine.close();
    assertThat(faults).hasSize(1);
  }

  private void apply(long last) {
    for (long index = applied() + 1; index <= last; index++) {
      machine.notifyTermIndexUpdated(1, index);
    }
  }

  private long applied() {
    return machine.store().state().appliedIndex();
  }

  private void take(long index) throws IOException {
    fetch(index);
    reload();
  }

  private void fetch(long index) {
    offered = index;
    assertThat(
            machine
                .notifyInstallSnapshotFromLeader(FOLLOWER, TermIndex.valueOf(1, index))
                .join()
                .getIndex())
        .isEqualTo(index);
  }

  private void reload() throws IOException {
    machine.pause();
    machine.reinitialize();
  }

  /** Prepares the snapshot of another member. */
  private CompletableFuture<TermIndex> offer(StoreDirectory files) {
    try (MvccStore other =
        new MvccStore(RocksEngine.open(files.newIncoming(), RocksSettings.TINY), IDS)) {
      var _ = other.skip(offered, 1);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
    return CompletableFuture.completedFuture(files.incomingPosition());
  }

  @Override
  public void applied(Entry entry, Applied applied, long nanos) {}

  @Override
  public void onStoreReplaced(MvccStore store) {}

  @Override
  public void onLeaderReady() {}

  @Override
  public void onNotLeader() {}

  @Override
  public void fault(Throwable failure) {
    faults.add(failure);
  }

  /** These tests propose nothing. */
  private static final class NoOpSubmitter implements EntrySubmitter {
    @Override
    public RaftStatus role() {
      return new RaftStatus(1, 3, 2, false);
    }

    @Override
    public CompletableFuture<ProposalResult> submit(byte[] entry, RaftStatus role) {
      return CompletableFuture.completedFuture(ProposalResult.NOT_PROPOSED);
    }
  }
}
