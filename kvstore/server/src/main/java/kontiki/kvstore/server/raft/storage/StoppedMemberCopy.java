package kontiki.kvstore.server.raft.storage;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;

/**
 * A temporary copy of a stopped member's state, for reading it without a change to the member's
 * files. It takes little time and space, because it shares RocksDB's immutable files through hard
 * links. The caller must hold the lock of the data directory. Not thread-safe.
 */
public final class StoppedMemberCopy implements AutoCloseable {
  private final Path member;
  private final Path directory;

  /**
   * @param member the member directory inside the data directory
   */
  public StoppedMemberCopy(Path member) throws IOException {
    this.member = member;
    // If a crash leaves the copy behind, the member deletes this directory when it starts.
    this.directory = member.resolve(StoreDirectory.INCOMING);
    DurableFiles.deleteTree(directory);
    Files.createDirectory(directory);
  }

  /** Returns the path of a file that is deleted with the copy. */
  public Path temporaryFile() {
    return directory.resolve("temporary");
  }

  /**
   * Copies the state and applies the whole log to it, because a killed member has acknowledged
   * writes only there. Call this once, and close the result before the copy.
   *
   * @param log the directory of the member's log segments
   */
  public MvccStore open(Path log, RocksSettings rocks, HeaderIds ids) throws IOException {
    Path db = Files.createDirectory(directory.resolve("db"));
    try (Stream<Path> files = Files.list(MemberDbDirectories.newest(member))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        linkOrCopy(file, db.resolve(String.valueOf(file.getFileName())));
      }
    }
    MvccStore store = new MvccStore(RocksEngine.open(db, rocks), ids);
    try {
      if (Files.exists(log)) {
        replay(log, store);
      }
      return store;
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private static void linkOrCopy(Path file, Path copy) throws IOException {
    if (!file.toString().endsWith(".sst")) {
      Files.copy(file, copy);
      return;
    }
    try {
      Files.createLink(copy, file);
    } catch (UnsupportedOperationException | FileSystemException noHardLinks) {
      Files.copy(file, copy);
    }
  }

  /** Works on copies of the segments, because the verifier repairs what a crash has left. */
  private void replay(Path log, MvccStore store) throws IOException {
    long applied = store.state().appliedIndex();
    Path copy = Files.createDirectory(directory.resolve("log"));
    for (RaftLogSegment segment : RaftLogVerifier.files(log)) {
      if (segment.isOpen() || segment.last() >= applied) {
        Files.copy(segment.path(), copy.resolve(String.valueOf(segment.path().getFileName())));
      }
    }
    new RaftLogVerifier(copy, applied, LogWatermark.read(StoreDirectory.watermarkFile(member)))
        .run();
    RaftLogReplayer.replay(copy, store);
    DurableFiles.deleteTree(copy);
  }

  @Override
  public void close() throws IOException {
    DurableFiles.deleteTree(directory);
  }
}
