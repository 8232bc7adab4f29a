package kontiki.node.kubelet.stats;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A snapshot of a file system's {@code statvfs} values.
 *
 * @param id distinguishes it from file systems on other devices; 0 for in-memory file systems
 */
record FilesystemStats(
    long id, Instant at, long capacityBytes, long availableBytes, long inodes, long inodesFree) {
  /** The size of {@code struct statvfs} on 64-bit Linux: eleven longs and six ints. */
  private static final long STRUCT_BYTES = 112;

  /** The indexes of the fields that are read. */
  private static final int FRAGMENT_BYTES = 1;

  private static final int BLOCKS = 2;
  private static final int BLOCKS_AVAILABLE = 4;
  private static final int FILES = 5;
  private static final int FILES_FREE = 6;
  private static final int ID = 8;

  private static final MethodHandle STATVFS =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("statvfs"),
              FunctionDescriptor.of(
                  ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.ADDRESS));

  /** Returns the stats of the file system that contains the path. */
  static FilesystemStats of(Path path, Instant now) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment struct = arena.allocate(STRUCT_BYTES, Long.BYTES);
      int result;
      try {
        result = (int) STATVFS.invokeExact(arena.allocateFrom(path.toString()), struct);
      } catch (Throwable impossible) {
        throw new IllegalStateException(impossible);
      }
      if (result != 0) {
        throw new UncheckedIOException(
            new IOException("cannot get file system stats for " + path + ": check that it exists"));
      }
      long fragment = readField(struct, FRAGMENT_BYTES);
      return new FilesystemStats(
          readField(struct, ID),
          now,
          readField(struct, BLOCKS) * fragment,
          readField(struct, BLOCKS_AVAILABLE) * fragment,
          readField(struct, FILES),
          readField(struct, FILES_FREE));
    }
  }

  private static long readField(MemorySegment struct, int index) {
    return struct.getAtIndex(ValueLayout.JAVA_LONG, index);
  }

  boolean isSameAs(FilesystemStats other) {
    return id == other.id && capacityBytes == other.capacityBytes;
  }

  /** Returns the usage of the whole file system, in the format of the Summary API. */
  Map<String, Object> totalUsage() {
    return usageOf(new DiskUsage(capacityBytes - availableBytes, inodes - inodesFree));
  }

  /** Returns the usage with this file system's capacity and free space, in Summary API format. */
  Map<String, Object> usageOf(DiskUsage usage) {
    Map<String, Object> stats = new LinkedHashMap<>();
    stats.put("time", at.toString());
    stats.put("availableBytes", availableBytes);
    stats.put("capacityBytes", capacityBytes);
    stats.put("usedBytes", usage.bytes());
    stats.put("inodesFree", inodesFree);
    stats.put("inodes", inodes);
    stats.put("inodesUsed", usage.inodes());
    return stats;
  }
}
