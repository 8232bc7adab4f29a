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
record Disk(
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
  static Disk of(Path path, Instant now) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment words = arena.allocate(STRUCT_BYTES, Long.BYTES);
      int result;
      try {
        result = (int) STATVFS.invokeExact(arena.allocateFrom(path.toString()), words);
      } catch (Throwable impossible) {
        throw new IllegalStateException(impossible);
      }
      if (result != 0) {
        throw new UncheckedIOException(
            new IOException("cannot get file system stats for " + path + ": check that it exists"));
      }
      long fragment = word(words, FRAGMENT_BYTES);
      return new Disk(
          word(words, ID),
          now,
          word(words, BLOCKS) * fragment,
          word(words, BLOCKS_AVAILABLE) * fragment,
          word(words, FILES),
          word(words, FILES_FREE));
    }
  }

  private static long word(MemorySegment words, int place) {
    return words.getAtIndex(ValueLayout.JAVA_LONG, place);
  }

  boolean isSameAs(Disk other) {
    return id == other.id && capacityBytes == other.capacityBytes;
  }

  /** Returns the usage of the whole file system, in the format of the Summary API. */
  Map<String, Object> whole() {
    return used(new Content(capacityBytes - availableBytes, inodes - inodesFree));
  }

  /**
   * Returns the given usage with this file system's capacity and free space, in the format of the
   * Summary API.
   */
  Map<String, Object> used(Content content) {
    Map<String, Object> part = new LinkedHashMap<>();
    part.put("time", at.toString());
    part.put("availableBytes", availableBytes);
    part.put("capacityBytes", capacityBytes);
    part.put("usedBytes", content.bytes());
    part.put("inodesFree", inodesFree);
    part.put("inodes", inodes);
    part.put("inodesUsed", content.inodes());
    return part;
  }
}
