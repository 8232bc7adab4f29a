package kontiki.node.kubelet.files;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/**
 * Lists a directory in constant memory. Unlike the JDK's streams, a listing can be closed and
 * resumed later at the same position. Not thread-safe.
 */
public final class DirectoryReader implements AutoCloseable {
  private static final int BUFFER_BYTES = 4096;

  /** The offsets of the fields of {@code struct linux_dirent64}. */
  private static final int NEXT_POSITION = 8;

  private static final int LENGTH = 16;
  private static final int NAME = 19;

  private final int descriptor;
  private final Arena arena = Arena.ofConfined();
  private final MemorySegment buffer = arena.allocate(BUFFER_BYTES, Long.BYTES);
  private int offset;
  private int filled;
  private long position;

  public DirectoryReader(PathHandle directory) throws IOException {
    this(directory, 0);
  }

  /** Resumes at the {@link #position} of an earlier reader of the same directory. */
  DirectoryReader(PathHandle directory, long position) throws IOException {
    try {
      this.descriptor =
          SystemCall.OPENAT.call(
              directory.descriptor(), new RawFileNameBytes("."), PathHandle.O_CLOEXEC);
    } catch (IOException failure) {
      arena.close();
      throw failure;
    }
    this.position = position;
  }

  /** Returns the next entry, in no particular order, or null after the last one. */
  public @Nullable RawFileNameBytes next() throws IOException {
    VirtualThreadYielder.maybeYield();
    while (offset < filled || fill()) {
      RawFileNameBytes name =
          new RawFileNameBytes(buffer.getString(offset + (long) NAME, StandardCharsets.ISO_8859_1));
      position = buffer.get(ValueLayout.JAVA_LONG, offset + (long) NEXT_POSITION);
      offset += buffer.get(ValueLayout.JAVA_SHORT, offset + (long) LENGTH);
      if (name.isEntry()) {
        return name;
      }
    }
    return null;
  }

  private boolean fill() throws IOException {
    if (offset == 0 && position != 0) {
      SystemCall.LSEEK.call(descriptor, position, 0);
    }
    offset = 0;
    try {
      filled = SystemCall.GETDENTS64.call(descriptor, buffer, BUFFER_BYTES);
    } catch (NoSuchFileException deleted) {
      filled = 0;
    }
    return filled > 0;
  }

  long position() {
    return position;
  }

  @Override
  public void close() throws IOException {
    arena.close();
    SystemCall.CLOSE.call(descriptor);
  }
}
