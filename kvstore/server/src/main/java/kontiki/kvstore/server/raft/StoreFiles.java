package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreState;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.failpoint.Failpoint;
import kontiki.kvstore.server.failpoint.Failpoints;
import kontiki.kvstore.server.telemetry.Histogram;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the member's store and installs snapshots from other members. Each state has its own
 * directory ({@link StateFolders}), and {@code db.incoming} holds a download in progress. The old
 * state is kept until its last reader is done. A crash at any point leaves a complete state.
 */
final class StoreFiles {
  private static final Logger LOG = LoggerFactory.getLogger(StoreFiles.class);

  private final Path incoming;
  private final RocksSettings settings;
  private final HeaderIds ids;
  private final Histogram written;
  private final Path directory;
  private final Consumer<? super Throwable> onDamage;

  /**
   * @param written records the latency of each storage engine write
   * @param onDamage called if files of the open storage engine turn out to be corrupt
   */
  StoreFiles(
      Path directory,
      RocksSettings settings,
      HeaderIds ids,
      Histogram written,
      Consumer<? super Throwable> onDamage) {
    this.written = written;
    this.onDamage = onDamage;
    this.directory = directory;
    this.incoming = directory.resolve("db.incoming");
    this.settings = settings;
    this.ids = ids;
  }

  /** Deletes what a crash left behind. Must be called before anything is opened. */
  void clean() throws IOException {
    Directories.delete(incoming);
    for (Path old : StateFolders.older(directory)) {
      Directories.delete(old);
    }
  }

  /** Opens the current state. */
  MvccStore open() throws IOException {
    Path folder = StateFolders.newest(directory);
    RocksEngine engine = RocksEngine.open(folder, settings, onDamage::accept);
    // The last reader may be a thread that must not block.
    var unused = engine.freed().thenRun(() -> Thread.ofVirtual().start(() -> freed(folder)));
    return new MvccStore(new TimedEngine(engine, written), ids);
  }

  private void freed(Path folder) {
    try {
      if (StateFolders.older(directory).contains(folder)) {
        Failpoints.pass(Failpoint.SNAP_DURING_SWAP);
        Directories.delete(folder);
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("cannot delete an old state, will retry at the next start directory={}", folder, e);
    }
  }

  /** Returns the path of the {@link ReachedIndex} file. */
  static Path reached(Path directory) {
    return directory.resolve("reached");
  }

  /** Verifies the log, given that the storage engine holds everything up to {@code applied}. */
  void checkLog(Path log, long applied) throws IOException {
    new LogCheck(log, applied, ReachedIndex.read(reached(directory))).run();
  }

  /** Creates an empty directory to download a checkpoint into. */
  Path newIncoming() throws IOException {
    Directories.delete(incoming);
    Files.createDirectories(incoming);
    return incoming;
  }

  /** Returns the last applied term and index of the downloaded checkpoint. */
  TermIndex incoming() {
    try (MvccStore fetched = new MvccStore(RocksEngine.open(incoming, settings), ids)) {
      StoreState state = fetched.state();
      return TermIndex.valueOf(state.appliedTerm(), state.appliedIndex());
    }
  }

  /** Makes the downloaded checkpoint the current state, which {@link #open} then opens. */
  void adopt() throws IOException {
    Failpoints.pass(Failpoint.RAFT_BEFORE_SAVE_SNAP);
    StateFolders.add(incoming, directory);
    Failpoints.pass(Failpoint.RAFT_AFTER_SAVE_SNAP);
  }
}
