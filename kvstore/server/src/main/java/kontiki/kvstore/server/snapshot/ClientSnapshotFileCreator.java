package kontiki.kvstore.server.snapshot;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.mvcc.RefusedException;
import kontiki.kvstore.mvcc.StoreView;

/**
 * Creates snapshot files for clients in a dedicated directory. The first page of a bbolt file
 * refers to its last, so the file must be complete before any of it is sent. The store keeps
 * serving meanwhile. Thread-safe.
 */
public final class ClientSnapshotFileCreator {
  /** The maximum number of concurrent snapshots. Each uses as much disk space as the data. */
  static final int MAX_CONCURRENT = 2;

  private final Path directory;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT);

  /** Removes anything that a crash left in {@code directory}. */
  public ClientSnapshotFileCreator(Path directory) throws IOException {
    this.directory = directory;
    Files.createDirectories(directory);
    try (Stream<Path> leftovers = Files.list(directory)) {
      for (Iterator<Path> files = leftovers.iterator(); files.hasNext(); ) {
        Files.delete(files.next());
      }
    }
  }

  /**
   * Writes the view to a file that is deleted when its channel is closed. Blocks.
   *
   * @throws RefusedException if too many snapshots are in progress
   */
  public Snapshot take(StoreView view, List<Member> members) throws IOException {
    if (!permits.tryAcquire()) {
      throw new RefusedException(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
    FileChannel file = null;
    try {
      Path path = Files.createTempFile(directory, "snapshot-", ".db");
      file =
          FileChannel.open(
              path,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      EtcdSnapshotWriter.write(view, members, file);
      return new Snapshot(file, file.size(), permits);
    } catch (IOException | RuntimeException e) {
      if (file != null) {
        file.close();
      }
      permits.release();
      throw e;
    }
  }

  /** A snapshot file and its size in bytes. The caller must close it exactly once. */
  public record Snapshot(FileChannel file, long size, Semaphore permits) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      try {
        file.close();
      } finally {
        permits.release();
      }
    }
  }
}
