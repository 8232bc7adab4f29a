package kontiki.node.kubelet.files;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Instant;

/**
 * The result of statx(2) for a file.
 *
 * @param mode the file type and the permission bits
 * @param allocatedBytes the disk space used, which can differ from the size
 * @param mount the mount ID; before Linux 5.8, the device ID of the file system
 * @param changed the ctime
 */
public record FileStatus(
    int mode,
    int uid,
    int gid,
    int links,
    long inode,
    long size,
    long allocatedBytes,
    long mount,
    Instant changed,
    Instant modified) {
  private static final int TYPE = 0170000;
  private static final int AT_EMPTY_PATH = 0x1000;
  private static final int STATX_BASIC_STATS = 0x7ff;
  private static final int STATX_MNT_ID = 0x1000;
  private static final int STRUCT_BYTES = 256;
  private static final int BLOCK_BYTES = 512;

  /** Calls statx(2). The offsets in {@code struct statx} are the same on all architectures. */
  static FileStatus of(int descriptor) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment struct = arena.allocate(STRUCT_BYTES, Long.BYTES);
      SystemCall.STATX.call(
          descriptor,
          new RawFileNameBytes(""),
          AT_EMPTY_PATH,
          STATX_BASIC_STATS | STATX_MNT_ID,
          struct);
      boolean hasMountId = (struct.get(ValueLayout.JAVA_INT, 0) & STATX_MNT_ID) != 0;
      return new FileStatus(
          Short.toUnsignedInt(struct.get(ValueLayout.JAVA_SHORT, 28)),
          struct.get(ValueLayout.JAVA_INT, 20),
          struct.get(ValueLayout.JAVA_INT, 24),
          struct.get(ValueLayout.JAVA_INT, 16),
          struct.get(ValueLayout.JAVA_LONG, 32),
          struct.get(ValueLayout.JAVA_LONG, 40),
          struct.get(ValueLayout.JAVA_LONG, 48) * BLOCK_BYTES,
          struct.get(ValueLayout.JAVA_LONG, hasMountId ? 144 : 136),
          time(struct, 96),
          time(struct, 112));
    }
  }

  private static Instant time(MemorySegment struct, long offset) {
    long seconds = struct.get(ValueLayout.JAVA_LONG, offset);
    return Instant.ofEpochSecond(
        Math.clamp(seconds, Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond()),
        struct.get(ValueLayout.JAVA_INT, offset + Long.BYTES));
  }

  public boolean isDirectory() {
    return (mode & TYPE) == 0040000;
  }

  public boolean isRegularFile() {
    return (mode & TYPE) == 0100000;
  }

  public boolean isLink() {
    return (mode & TYPE) == 0120000;
  }

  public int permissions() {
    return mode & ~TYPE;
  }
}
