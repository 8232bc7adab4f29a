package kontiki.kvstore.server.raft.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;

/** The space on a file system at one moment, and the thresholds that depend on its size. */
public record DiskSpace(long freeBytes, long totalBytes) {
  private static final long MAX_RESERVED_BYTES = 64 << 20;

  public static DiskSpace of(FileStore disk) {
    try {
      return new DiskSpace(disk.getUsableSpace(), disk.getTotalSpace());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot measure the free space of " + disk, e);
    }
  }

  /** Returns the space that is kept free for deletions and compactions. */
  public long reservedBytes() {
    return Math.min(MAX_RESERVED_BYTES, totalBytes / 8);
  }

  /** Returns the free space above the reserve. The disk counts as full if there is none. */
  public long availableBytes() {
    return freeBytes - reservedBytes();
  }

  /** Returns whether the member should free what it can. */
  public boolean isLow() {
    return availableBytes() < reservedBytes();
  }
}
