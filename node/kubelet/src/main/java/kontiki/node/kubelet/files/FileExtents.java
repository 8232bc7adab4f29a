package kontiki.node.kubelet.files;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Lists where a file's data is on its disk, in the order of the file, with FS_IOC_FIEMAP. It first
 * writes the file's dirty pages. Not thread-safe.
 */
public final class FileExtents {
  /** The address of data that has no plain place of its own, such as compressed data. */
  public static final long UNKNOWN_ADDRESS = -1;

  private static final long FS_IOC_FIEMAP = 0xc020660bL;
  private static final int FLAG_SYNC = 1;
  private static final int EXTENT_LAST = 1;
  private static final int EXTENT_SHARED = 0x2000;
  private static final int HEADER_BYTES = 32;
  private static final int EXTENT_BYTES = 56;
  private static final int BATCH = 1024;

  /**
   * The bytes from {@code start} to before {@code end} of the file are at an address on disk.
   *
   * @param isShared whether another file has these blocks too
   */
  public record Extent(long start, long end, long address, boolean isShared) {
    public Extent(long start, long end, long address) {
      this(start, end, address, false);
    }
  }

  private final PathHandle file;
  private final ByteBuffer request =
      ByteBuffer.allocateDirect(HEADER_BYTES + BATCH * EXTENT_BYTES).order(ByteOrder.nativeOrder());
  private long position;
  private int count;
  private int index;

  /** The file must be open for reading. */
  public FileExtents(PathHandle file) {
    this.file = file;
  }

  /** Returns null after the last one. */
  public @Nullable Extent next() throws IOException {
    if (index == count) {
      request.putLong(0, position).putLong(8, Long.MAX_VALUE - position);
      request.putInt(16, position == 0 ? FLAG_SYNC : 0).putInt(24, BATCH);
      SystemCall.IOCTL.call(file.descriptor(), FS_IOC_FIEMAP, MemorySegment.ofBuffer(request));
      count = request.getInt(20);
      index = 0;
      if (count == 0) {
        return null;
      }
    }
    int at = HEADER_BYTES + EXTENT_BYTES * index++;
    long start = request.getLong(at);
    position = start + request.getLong(at + 16);
    int flags = request.getInt(at + 40);
    boolean isPlain = (flags & ~(EXTENT_LAST | EXTENT_SHARED)) == 0;
    long address = isPlain ? request.getLong(at + 8) : UNKNOWN_ADDRESS;
    return new Extent(start, position, address, (flags & EXTENT_SHARED) != 0);
  }
}
