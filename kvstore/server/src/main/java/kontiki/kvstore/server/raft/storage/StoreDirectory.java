package kontiki.kvstore.server.raft.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import kontiki.base.files.DurableFiles;
import kontiki.base.metrics.Histogram;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreState;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.failpoint.Failpoint;
import kontiki.kvstore.server.failpoint.Failpoints;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the member's store and installs snapshots from other members. Each state has its own
 * directory ({@link MemberDbDirectories}), and {@code db.incoming} holds a download in progress.
 * The old state is kept until its last reader is done. A crash at any point leaves a complete
 * state.
 */
public final class StoreDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);

  /** A member may restart in the same process while its last run still deletes an old state. */
  private static final Object DELETION_LOCK = new Object();

  static final String INCOMING = "db.incoming";

  private final Path incoming;
  private final RocksSettings settings;
  private final HeaderIds ids;
  private final Histogram writeLatency;
  private final Path directory;
  private final Consumer<? super Throwable> onCorruption;

  /**
   * @param writeLatency records the latency of each storage engine write
   * @param onCorruption called if files of the open storage engine turn out to be corrupt
   */
  public StoreDirectory(
      Path directory,
      RocksSettings settings,
      HeaderIds ids,
      Histogram writeLatency,
      Consumer<? super Throwable> onCorruption) {
    this.writeLatency = writeLatency;
    this.onCorruption = onCorruption;
    this.directory = directory;
    this.incoming = directory.resolve(INCOMING);
    this.settings = settings;
    this.ids = ids;
  }

  /** Deletes what a crash left behind. Must be called before anything is opened. */
  public void clean() throws IOException {
    DurableFiles.deleteTree(incoming);
    synchronized (DELETION_LOCK) {
      for (Path old : MemberDbDirectories.obsolete(directory)) {
        DurableFiles.deleteTree(old);
      }
    }
  }

  /** Opens the current state. */
  public MvccStore open() throws IOException {
    Path stateDirectory = MemberDbDirectories.newest(directory);
    RocksEngine engine = RocksEngine.open(stateDirectory, settings, onCorruption::accept);
    // The last reader may be a thread that must not block.
    var _ =
        engine
            .freed()
            .thenRun(() -> Thread.ofVirtual().start(() -> deleteIfObsolete(stateDirectory)));
    return new MvccStore(new TimedStorageEngine(engine, writeLatency), ids);
  }

  private void deleteIfObsolete(Path stateDirectory) {
    try {
      synchronized (DELETION_LOCK) {
        if (MemberDbDirectories.obsolete(directory).contains(stateDirectory)) {
          Failpoints.hit(Failpoint.SNAP_DURING_SWAP);
          DurableFiles.deleteTree(stateDirectory);
        }
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.warn(
          "cannot delete an old state, will retry at the next start directory={}",
          stateDirectory,
          e);
    }
  }

  /** Returns the path of the {@link LogWatermark} file. */
  public static Path watermarkFile(Path directory) {
    return directory.resolve("reached");
  }

  /** Verifies the log, given that the storage engine holds everything up to {@code applied}. */
  public void checkLog(Path log, long applied) throws IOException {
    new RaftLogVerifier(log, applied, LogWatermark.read(watermarkFile(directory))).run();
  }

  /** Creates an empty directory to download a checkpoint into. */
  public Path newIncoming() throws IOException {
    DurableFiles.deleteTree(incoming);
    Files.createDirectories(incoming);
    return incoming;
  }

  /** Returns the last applied term and index of the downloaded checkpoint. */
  public TermIndex incomingPosition() {
    try (MvccStore fetched = new MvccStore(RocksEngine.open(incoming, settings), ids)) {
      StoreState state = fetched.state();
      return TermIndex.valueOf(state.appliedTerm(), state.appliedIndex());
    }
  }

  /** Makes the downloaded checkpoint the current state, which {@link #open} then opens. */
  public void installIncoming() throws IOException {
    Failpoints.hit(Failpoint.RAFT_BEFORE_SAVE_SNAP);
    MemberDbDirectories.add(incoming, directory);
    Failpoints.hit(Failpoint.RAFT_AFTER_SAVE_SNAP);
  }
}
