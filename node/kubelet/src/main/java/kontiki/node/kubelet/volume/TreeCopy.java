package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Copies what is in a directory, with owners, modes, times, extended attributes, and links of both
 * sorts. A pod may change the source meanwhile: each entry is held open while it is read, so that
 * no link leads out, and what has vanished is left out. For one copy, on one thread.
 */
final class TreeCopy {
  /** The first copy of each file that has several names. */
  private final Map<Object, Path> linked = new HashMap<>();

  private final Path root;

  private TreeCopy(Path root) {
    this.root = root;
  }

  /** Fills an empty directory that nobody else reaches; all is on the disk when it returns. */
  static void fill(Path source, Path target) throws IOException {
    new TreeCopy(target).entries(source, target);
  }

  private void entries(Path source, Path target) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(source)) {
      for (Path entry : entries) {
        OpenPath.visit(entry, held -> copy(entry, held, target.resolve(entry.getFileName())));
      }
    }
    Files.setLastModifiedTime(target, Files.getLastModifiedTime(source));
    sync(target);
  }

  private void copy(Path entry, Path held, Path target) throws IOException {
    BasicFileAttributes found = Files.readAttributes(held, BasicFileAttributes.class);
    if (found.isSymbolicLink()) {
      Files.createSymbolicLink(target, Files.readSymbolicLink(entry));
      owner(held, target);
    } else if (found.isRegularFile()) {
      file(held, found, target);
    } else if (found.isDirectory()) {
      Files.copy(held, target, StandardCopyOption.COPY_ATTRIBUTES);
      entries(held, target);
    } else {
      special(held, target);
    }
  }

  private static void owner(Path held, Path target) throws IOException {
    for (String id : List.of("unix:uid", "unix:gid")) {
      Files.setAttribute(target, id, Files.getAttribute(held, id), LinkOption.NOFOLLOW_LINKS);
    }
  }

  /** Makes a pipe, socket or device anew: the JDK's copy would open it, and may wait for ever. */
  private static void special(Path held, Path target) throws IOException {
    int mode = (int) Files.getAttribute(held, "unix:mode");
    long device = (long) Files.getAttribute(held, "unix:rdev");
    Linker linker = Linker.nativeLinker();
    MethodHandle mknod =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("mknod"),
            FunctionDescriptor.of(
                ValueLayout.JAVA_INT,
                ValueLayout.ADDRESS,
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_LONG),
            Linker.Option.captureCallState("errno"));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(LinuxMounts.STATE);
      MemorySegment name = arena.allocateFrom(OpenPath.bytes(target), StandardCharsets.ISO_8859_1);
      int result;
      try {
        result = (int) mknod.invokeExact(state, name, mode, device);
      } catch (Throwable impossible) {
        throw new IllegalStateException(impossible);
      }
      LinuxMounts.check(result, state, "make " + target);
    }
    owner(held, target);
    Ownership.mode(target, Ownership.mode(held));
  }

  private void file(Path held, BasicFileAttributes found, Path target) throws IOException {
    boolean hasOtherNames = (int) Files.getAttribute(held, "unix:nlink") > 1;
    Path first = hasOtherNames ? linked.putIfAbsent(found.fileKey(), target) : null;
    if (first != null) {
      Files.createLink(target, first);
      return;
    }
    if (found.size() > root.toFile().getUsableSpace()) {
      throw new IOException(
          "the node's disk has no room for the %s bytes of %s"
              .formatted(found.size(), root.relativize(target)));
    }
    Files.copy(held, target, StandardCopyOption.COPY_ATTRIBUTES);
    sync(target);
  }

  /** Brings a file, or the names in a directory, to the disk; fails when interrupted. */
  static void sync(Path path) throws IOException {
    try (FileChannel open = FileChannel.open(path)) {
      open.force(true);
    }
  }
}
