package kontiki.node.kubelet.files;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/**
 * The {@code statvfs} values of a file system, or of a directory's project quota.
 *
 * @param freeBytes includes the space that is reserved for root
 */
public record FilesystemSpace(
    long id,
    long capacityBytes,
    long freeBytes,
    long availableBytes,
    long inodes,
    long inodesFree) {
  /** The size of {@code struct statvfs} on 64-bit Linux: eleven longs and six ints. */
  private static final long STRUCT_BYTES = 112;

  /** The indexes of the fields that are read. */
  private static final int FRAGMENT_BYTES = 1;

  private static final int BLOCKS = 2;
  private static final int BLOCKS_FREE = 3;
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
  public static FilesystemSpace of(Path path) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment struct = arena.allocate(STRUCT_BYTES, Long.BYTES);
      int result;
      try {
        result = (int) STATVFS.invokeExact(arena.allocateFrom(path.toString()), struct);
      } catch (Throwable impossible) {
        throw new IllegalStateException(impossible);
      }
      if (result != 0) {
        throw new IOException(
            "cannot get file system stats for " + path + ": check that it exists");
      }
      long fragment = readField(struct, FRAGMENT_BYTES);
      return new FilesystemSpace(
          readField(struct, ID),
          readField(struct, BLOCKS) * fragment,
          readField(struct, BLOCKS_FREE) * fragment,
          readField(struct, BLOCKS_AVAILABLE) * fragment,
          readField(struct, FILES),
          readField(struct, FILES_FREE));
    }
  }

  private static long readField(MemorySegment struct, int index) {
    return struct.getAtIndex(ValueLayout.JAVA_LONG, index);
  }
}
