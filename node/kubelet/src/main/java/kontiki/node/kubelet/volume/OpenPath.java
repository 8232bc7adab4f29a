package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A file or directory that is held open, so that it stays the same one whatever becomes of its
 * name. No link is followed to it.
 */
final class OpenPath implements AutoCloseable {
  /** O_PATH, O_CLOEXEC and O_NOFOLLOW, of which the last differs between processors. */
  private static final int PATH_NOFOLLOW_CLOEXEC =
      010000000 | 02000000 | (System.getProperty("os.arch").equals("aarch64") ? 0100000 : 0400000);

  private static final int READ_CLOEXEC = 02000000;
  private static final int NO_SUCH_FILE = 2;
  private static final int TYPE = 0170000;
  private static final int LINK = 0120000;
  private static final Linker LINKER = Linker.nativeLinker();
  private static final MethodHandle OPEN =
      LINKER.downcallHandle(
          LINKER.defaultLookup().findOrThrow("open"),
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
          Linker.Option.captureCallState("errno"));
  private static final MethodHandle CLOSE =
      LINKER.downcallHandle(
          LINKER.defaultLookup().findOrThrow("close"),
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

  private final int descriptor;

  private OpenPath(int descriptor) {
    this.descriptor = descriptor;
  }

  /**
   * Opens what a path names.
   *
   * @throws IOException also for a link
   */
  static OpenPath of(Path path) throws IOException {
    OpenPath opened = open(path, PATH_NOFOLLOW_CLOEXEC);
    if (((int) Files.getAttribute(opened.path(), "unix:mode") & TYPE) == LINK) {
      opened.close();
      throw new IOException(path.getFileName() + " has become a link");
    }
    return opened;
  }

  /** Opens a directory of the kubelet's own, for calls that need more than its place. */
  static OpenPath toRead(Path directory) throws IOException {
    return open(directory, READ_CLOEXEC);
  }

  /** Gets a path that stands for one entry, also for a link itself. */
  interface Visitor {
    void visit(Path held) throws IOException;
  }

  /** Holds an entry of a directory that others change; one that has vanished is passed over. */
  static void visit(Path entry, Visitor visitor) throws IOException {
    try (OpenPath held = open(entry, PATH_NOFOLLOW_CLOEXEC)) {
      visitor.visit(held.path());
    } catch (NoSuchFileException missing) {
      if (!entry.toString().equals(missing.getFile())) {
        throw missing;
      }
    }
  }

  private static OpenPath open(Path path, int flags) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(LinuxMounts.STATE);
      MemorySegment name = arena.allocateFrom(bytes(path), StandardCharsets.ISO_8859_1);
      int descriptor;
      try {
        descriptor = (int) OPEN.invokeExact(state, name, flags);
      } catch (Throwable impossible) {
        throw new IllegalStateException(impossible);
      }
      if (descriptor < 0 && LinuxMounts.errno(state) == NO_SUCH_FILE) {
        throw new NoSuchFileException(path.toString(), null, "is not there");
      }
      LinuxMounts.check(Math.min(descriptor, 0), state, "open " + path);
      return new OpenPath(descriptor);
    }
  }

  /** A character for each byte of a name, which need not be text: only its URI has them all. */
  static String bytes(Path path) {
    String text = path.toString();
    if (text.chars().allMatch(each -> each < 128 && each != '?')) {
      return text;
    }
    String bytes =
        URLDecoder.decode(
            path.toUri().getRawPath().replace("+", "%2B"), StandardCharsets.ISO_8859_1);
    // With a slash at its end a link would be followed.
    return bytes.endsWith("/") ? bytes.substring(0, bytes.length() - 1) : bytes;
  }

  int descriptor() {
    return descriptor;
  }

  /** Names what is open, for as long as it is, in this process. */
  Path path() {
    return Path.of("/proc/self/fd", Integer.toString(descriptor));
  }

  @Override
  public void close() {
    try {
      // The descriptor is free whatever the call says.
      int unused = (int) CLOSE.invokeExact(descriptor);
    } catch (Throwable impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
