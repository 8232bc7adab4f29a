package kontiki.node.kubelet.files;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An O_PATH handle for a file of any type. It refers to the same file even if the file is renamed
 * or replaced. Opening a handle never follows a symbolic link and never opens a FIFO or device. Not
 * thread-safe.
 */
public final class PathHandle implements AutoCloseable {
  private static final int AT_FDCWD = -100;
  static final int O_CLOEXEC = 02000000;
  private static final int O_PATH = 010000000;
  private static final int O_NOFOLLOW =
      System.getProperty("os.arch").equals("aarch64") ? 0100000 : 0400000;
  private static final int O_CREAT_EXCL = 0100 | 0200;
  private static final int O_WRONLY = 01;
  private static final int O_WRONLY_TRUNC = O_WRONLY | 01000;

  /** Without this flag, a container that holds a lease on a file could block the kubelet. */
  private static final int O_NONBLOCK = 04000;

  private static final int PATH_MAX = 4096;
  private static final int FICLONE = 0x40049409;
  private static final int FICLONERANGE = 0x4020940d;
  private static final long FIDEDUPERANGE = 0xc0189436L;

  private final int descriptor;
  private final FileStatus status;
  private boolean closed;

  private PathHandle(int descriptor, FileStatus status) {
    this.descriptor = descriptor;
    this.status = status;
  }

  /**
   * Opens a path whose parent directories no container can change.
   *
   * @throws IOException also if its last element is a symbolic link
   */
  public static PathHandle of(Path path) throws IOException {
    PathHandle opened = open(AT_FDCWD, RawFileNameBytes.of(path), O_PATH | O_NOFOLLOW);
    if (opened.status.isLink()) {
      opened.close();
      throw new IOException(path.getFileName() + " is a symbolic link");
    }
    return opened;
  }

  /** Opens a kubelet-owned file or directory for reading, as ioctl(2) requires. */
  public static PathHandle openForReading(Path directory) throws IOException {
    return open(AT_FDCWD, RawFileNameBytes.of(directory), 0);
  }

  /** Opens a kubelet-owned file for writing. */
  public static PathHandle openForWriting(Path file) throws IOException {
    return open(AT_FDCWD, RawFileNameBytes.of(file), O_WRONLY);
  }

  private static PathHandle open(int directory, RawFileNameBytes name, int flags)
      throws IOException {
    int descriptor = SystemCall.OPENAT.call(directory, name, flags | O_CLOEXEC);
    try {
      return new PathHandle(descriptor, FileStatus.of(descriptor));
    } catch (IOException failure) {
      SystemCall.CLOSE.call(descriptor);
      throw failure;
    }
  }

  /** Opens an entry of this directory, which may be a link. Returns null if it does not exist. */
  public @Nullable PathHandle child(RawFileNameBytes name) throws IOException {
    try {
      return open(descriptor, requireEntry(name), O_PATH | O_NOFOLLOW);
    } catch (NoSuchFileException missing) {
      return null;
    }
  }

  /** Opens a subdirectory, which is created with these permissions and group if it is missing. */
  public PathHandle subdirectory(RawFileNameBytes name, int permissions, int gid)
      throws IOException {
    boolean created = true;
    try {
      Files.createDirectory(entry(name));
    } catch (FileAlreadyExistsException exists) {
      created = false;
    }
    try (PathHandle opened = open(descriptor, name, O_PATH | O_NOFOLLOW)) {
      if (!opened.status.isDirectory()) {
        throw new IOException(name + " is not a directory");
      }
      if (created) {
        opened.setGroup(gid);
        opened.setPermissions(permissions);
      }
      return opened.duplicate();
    }
  }

  /** Creates an empty file with no permissions in this directory. The name must not exist yet. */
  public PathHandle createFile(RawFileNameBytes name) throws IOException {
    return open(descriptor, requireEntry(name), O_CREAT_EXCL);
  }

  /** Opens this directory again. */
  public PathHandle duplicate() throws IOException {
    return open(descriptor, new RawFileNameBytes("."), O_PATH);
  }

  /** Opens the current parent directory. The caller must verify that it is the expected one. */
  public PathHandle parent() throws IOException {
    return open(descriptor, RawFileNameBytes.PARENT, O_PATH);
  }

  /** Returns the file's status at the time the handle was opened. */
  public FileStatus status() {
    return status;
  }

  public int descriptor() {
    return descriptor;
  }

  /** Returns a short path for the open file, valid in this process until the handle is closed. */
  public Path path() {
    return Path.of("/proc/self/fd", Integer.toString(descriptor));
  }

  /**
   * Returns a short path for an entry of this directory. Use it only to create, rename or delete
   * the entry: other operations would follow a link.
   */
  public Path entry(RawFileNameBytes name) throws IOException {
    return path().resolve(requireEntry(name).toPath());
  }

  private static RawFileNameBytes requireEntry(RawFileNameBytes name) throws IOException {
    if (!name.isEntry()) {
      throw new IOException("\"" + name + "\" is not a valid file name");
    }
    return name;
  }

  public void setOwner(int uid) throws IOException {
    Files.setAttribute(path(), "unix:uid", uid);
  }

  /** Call this before {@link #setPermissions}, because it can clear the setuid and setgid bits. */
  public void setGroup(int gid) throws IOException {
    Files.setAttribute(path(), "unix:gid", gid);
  }

  public void setPermissions(int permissions) throws IOException {
    Files.setAttribute(path(), "unix:mode", permissions);
  }

  /** Returns the target of this symbolic link. */
  public RawFileNameBytes linkTarget() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(PATH_MAX + 1);
      SystemCall.READLINKAT.call(descriptor, new RawFileNameBytes(""), buffer, PATH_MAX);
      return new RawFileNameBytes(buffer.getString(0, StandardCharsets.ISO_8859_1));
    }
  }

  /** Creates a symbolic link in this directory. */
  public void createLink(RawFileNameBytes name, RawFileNameBytes target) throws IOException {
    SystemCall.SYMLINKAT.call(target, descriptor, requireEntry(name));
  }

  /** Creates a FIFO, socket or device in this directory. */
  public void createNode(RawFileNameBytes name, int mode, long device) throws IOException {
    SystemCall.MKNODAT.call(descriptor, requireEntry(name), mode, device);
  }

  /** Reads this regular file, or only its last {@code maxBytes} bytes if it is longer. */
  public byte[] readLast(int maxBytes) throws IOException {
    long length = Math.min(maxBytes, status.size());
    try (PathHandle file = reopen(0);
        Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(length);
      int read = SystemCall.PREAD.call(file.descriptor, buffer, length, status.size() - length);
      return buffer.asSlice(0, read).toArray(ValueLayout.JAVA_BYTE);
    }
  }

  /** Returns whether this is a regular file with exactly these bytes. Reads at most that many. */
  public boolean hasContent(byte[] content) throws IOException {
    return status.isRegularFile()
        && status.size() == content.length
        && Arrays.equals(readLast(content.length), content);
  }

  /** Replaces the content of this regular file in place. */
  public void overwrite(byte[] content) throws IOException {
    try (PathHandle file = reopen(O_WRONLY_TRUNC);
        Arena arena = Arena.ofConfined()) {
      MemorySegment rest = arena.allocateFrom(ValueLayout.JAVA_BYTE, content);
      while (rest.byteSize() > 0) {
        rest = rest.asSlice(SystemCall.WRITE.call(file.descriptor, rest, rest.byteSize()));
      }
    }
  }

  /** Opens this regular file again, for reading. */
  public PathHandle openForReading() throws IOException {
    return reopen(0);
  }

  /** Makes an empty file a reflink of this one, which must be open for reading. */
  public void cloneTo(Path target) throws IOException {
    try (PathHandle copy = open(AT_FDCWD, RawFileNameBytes.of(target), O_WRONLY_TRUNC)) {
      SystemCall.IOCTL.call(copy.descriptor, FICLONE, descriptor);
    }
  }

  /**
   * Makes a range of the target a reflink of the same range of this file, which must be open for
   * reading.
   *
   * @param offset a multiple of the block size
   * @param length a multiple of the block size, or 0 for the rest of the file
   */
  public void cloneRangeTo(PathHandle target, long offset, long length) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment range =
          arena.allocateFrom(ValueLayout.JAVA_LONG, descriptor, offset, length, offset);
      SystemCall.IOCTL.call(target.descriptor, FICLONERANGE, range);
    }
  }

  /**
   * Makes a range of the target use the blocks of the same range of this file, if both have the
   * same content. The kernel compares them while it blocks writes, and leaves the target's times as
   * they are. Both files must be open for reading.
   *
   * @param offset a multiple of the block size, as is the length
   * @return false if the contents differ
   */
  public boolean shareEqualRangeWith(PathHandle target, long offset, long length)
      throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      // This is a struct file_dedupe_range, followed by one struct file_dedupe_range_info.
      MemorySegment request =
          arena.allocateFrom(
              ValueLayout.JAVA_LONG, offset, length, 0, target.descriptor, offset, 0, 0);
      request.set(ValueLayout.JAVA_SHORT, 16, (short) 1);
      SystemCall.IOCTL.call(descriptor, FIDEDUPERANGE, request);
      int status = request.get(ValueLayout.JAVA_INT, 48);
      if (status < 0) {
        throw new IOException("FIDEDUPERANGE failed with errno " + -status);
      }
      return status == 0;
    }
  }

  private PathHandle reopen(int flags) throws IOException {
    if (!status.isRegularFile()) {
      throw new IOException("not a regular file");
    }
    return open(AT_FDCWD, RawFileNameBytes.of(path()), flags | O_NONBLOCK);
  }

  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      SystemCall.CLOSE.call(descriptor);
    }
  }
}
