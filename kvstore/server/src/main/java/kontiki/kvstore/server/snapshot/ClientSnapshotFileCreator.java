package kontiki.kvstore.server.snapshot;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.base.platform.Platform;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.upgrade.MemberRelease;
import kontiki.kvstore.mvcc.RefusedException;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.raft.storage.DiskSpace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates snapshot files for clients in a dedicated directory. The first page of a bbolt file
 * refers to its last, so the file must be complete before any of it is sent. The store keeps
 * serving meanwhile. Thread-safe.
 */
public final class ClientSnapshotFileCreator {
  private static final Logger LOG = LoggerFactory.getLogger(ClientSnapshotFileCreator.class);

  /** The maximum number of concurrent snapshots. Each uses as much disk space as the data. */
  static final int MAX_CONCURRENT = 2;

  private static final long BYTES_BETWEEN_CHECKS = 256 << 10;

  private final Path directory;
  private final FileStore disk;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT);

  /** Removes anything that a crash left in {@code directory}. */
  public ClientSnapshotFileCreator(Path directory) throws IOException {
    this.directory = directory;
    Files.createDirectories(directory);
    this.disk = Files.getFileStore(directory);
    try (Stream<Path> leftovers = Files.list(directory)) {
      for (Iterator<Path> files = leftovers.iterator(); files.hasNext(); ) {
        Path file = files.next();
        if (!file.endsWith(MemberRelease.FILE)) {
          Files.delete(file);
        }
      }
    }
  }

  /**
   * Writes the view to a file that is deleted when its channel is closed. Blocks.
   *
   * @param estimatedBytes the size of the data in RocksDB
   * @throws RefusedException if too many snapshots are in progress, or the disk has no space
   */
  public Snapshot take(StoreView view, List<Member> members, long estimatedBytes)
      throws IOException {
    if (!permits.tryAcquire()) {
      throw new RefusedException(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
    FileChannel file = null;
    try {
      SpaceCheck space = new SpaceCheck(directory, disk);
      space.beforeStart(view, estimatedBytes);
      Path path = Files.createTempFile(directory, "snapshot-", ".db");
      file =
          FileChannel.open(
              path,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      EtcdSnapshotWriter.write(view, members, file, space::beforeWrite);
      return new Snapshot(file, file.size(), permits);
    } catch (IOException | RuntimeException e) {
      if (file != null) {
        file.close();
      }
      permits.release();
      throw e;
    }
  }

  /**
   * Writes the view to a new file, followed by its SHA-256 hash, as {@code snapshot save} does.
   *
   * @param estimatedBytes the size of the data in RocksDB
   * @throws RefusedException if the disk has no space
   */
  public static void save(StoreView view, List<Member> members, long estimatedBytes, Path path)
      throws IOException {
    Path directory = path.toAbsolutePath().resolveSibling("");
    SpaceCheck space = new SpaceCheck(directory, Files.getFileStore(directory));
    space.beforeStart(view, estimatedBytes);
    Platform.files().createNew(path, DurableFiles.OWNER_ONLY).close();
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      EtcdSnapshotWriter.write(view, members, file, space::beforeWrite);
    }
    byte[] hash = MoreFiles.asByteSource(path).hash(Hashing.sha256()).asBytes();
    Files.write(path, hash, StandardOpenOption.APPEND);
  }

  /** Returns the size of all versions of all keys, which is most of a snapshot. Reads them all. */
  public static long dataBytes(StoreView view) {
    LongAdder bytes = new LongAdder();
    view.history(version -> bytes.add((long) version.name().length + version.value().length));
    return bytes.sum();
  }

  /**
   * Keeps a snapshot from causing NOSPACE. The file is not compressed, and the store keeps writing,
   * so the check is repeated. A small snapshot is possible even on a nearly full disk.
   */
  private static final class SpaceCheck {
    private final Path directory;
    private final FileStore disk;
    private final long minFreeBytes;
    private long uncheckedBytes;

    SpaceCheck(Path directory, FileStore disk) {
      this.directory = directory;
      this.disk = disk;
      DiskSpace space = DiskSpace.of(disk);
      minFreeBytes = Math.min(space.reservedBytes() * 3 / 2, space.freeBytes() / 8 * 7);
    }

    void beforeStart(StoreView view, long estimatedBytes) {
      if (!fits(estimatedBytes)) {
        // The estimate includes garbage.
        require(dataBytes(view));
      }
    }

    boolean fits(long bytes) {
      return DiskSpace.of(disk).freeBytes() - bytes >= minFreeBytes;
    }

    void require(long bytes) {
      if (!fits(bytes)) {
        LOG.warn("refusing a snapshot, because its file does not fit in {}", directory);
        throw new RefusedException(EtcdError.NO_SPACE);
      }
    }

    void beforeWrite(long bytes) {
      uncheckedBytes += bytes;
      if (uncheckedBytes >= BYTES_BETWEEN_CHECKS) {
        uncheckedBytes = 0;
        require(bytes);
      }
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
