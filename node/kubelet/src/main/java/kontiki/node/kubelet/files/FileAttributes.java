package kontiki.node.kubelet.files;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/** Changes the metadata of open files of any type, and follows no link. Stateless. */
public final class FileAttributes {
  private static final int AT_FDCWD = -100;
  private static final long UTIME_NOW = (1L << 30) - 1;
  private static final long UTIME_OMIT = (1L << 30) - 2;

  /** The kernel's limit for a list of extended attributes, and for one value. */
  private static final int MAX_XATTR_BYTES = 64 << 10;

  private FileAttributes() {}

  /** Advances a file's ctime and atime. Its mtime stays, even if the file is being written. */
  public static void touch(PathHandle file) throws IOException {
    setTimes(file, 0, UTIME_NOW, 0, UTIME_OMIT);
  }

  /** Copies the owner, the extended attributes with any ACLs, the mode and the mtime. */
  public static void copy(PathHandle source, PathHandle target) throws IOException {
    FileStatus status = source.status();
    // A change of the owner clears the setuid bit and the capabilities, so it comes first.
    target.setOwner(status.uid());
    target.setGroup(status.gid());
    copyExtendedAttributes(RawFileNameBytes.of(source.path()), RawFileNameBytes.of(target.path()));
    if (!status.isLink()) {
      target.setPermissions(status.permissions());
    }
    Instant modified = status.modified();
    setTimes(target, 0, UTIME_OMIT, modified.getEpochSecond(), modified.getNano());
  }

  private static void setTimes(PathHandle file, long... timespecs) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment times = arena.allocateFrom(ValueLayout.JAVA_LONG, timespecs);
      SystemCall.UTIMENSAT.call(AT_FDCWD, RawFileNameBytes.of(file.path()), times, 0);
    }
  }

  private static void copyExtendedAttributes(RawFileNameBytes source, RawFileNameBytes target)
      throws IOException {
    if (SystemCall.LISTXATTR.call(source, 0, 0) == 0) {
      return;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment names = arena.allocate(MAX_XATTR_BYTES);
      MemorySegment value = arena.allocate(MAX_XATTR_BYTES);
      int length = SystemCall.LISTXATTR.call(source, names, MAX_XATTR_BYTES);
      for (long offset = 0; offset < length; ) {
        var name = new RawFileNameBytes(names.getString(offset, StandardCharsets.ISO_8859_1));
        int size = SystemCall.GETXATTR.call(source, name, value, MAX_XATTR_BYTES);
        SystemCall.SETXATTR.call(target, name, value, size, 0);
        offset += name.bytes().length() + 1;
      }
    }
  }
}
