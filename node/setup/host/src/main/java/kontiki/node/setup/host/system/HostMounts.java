package kontiki.node.setup.host.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import kontiki.base.process.CommandRunner;
import kontiki.node.kubelet.files.MountTable;
import kontiki.node.kubelet.files.RawFileNameBytes;

/** Lists and detaches this host's mounts, using proc_pid_mountinfo(5). */
public final class HostMounts {

  private HostMounts() {}

  /** Returns the mount points at or below a directory, deepest first. */
  public static List<String> below(Path path) throws IOException {
    RawFileNameBytes directory = RawFileNameBytes.of(realPath(path));
    return MountTable.read(MountTable.SELF_MOUNTINFO).stream()
        .map(MountTable.Entry::point)
        .filter(point -> point.isIn(directory))
        .map(RawFileNameBytes::text)
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  public static boolean isMountPoint(Path directory) throws IOException {
    return below(directory).contains(realPath(directory).toString());
  }

  /** Returns whether mountinfo lines show shared or slave propagation for the root mount. */
  public static boolean isRootPropagating(List<String> lines) {
    return lines.reversed().stream()
        .filter(line -> line.split(" ")[4].equals("/"))
        .limit(1)
        .anyMatch(line -> line.contains(" shared:") || line.contains(" master:"));
  }

  /** Lazily unmounts everything at or below a directory. */
  public static void detachBelow(Path directory) throws IOException {
    detachBelow(directory, _ -> true);
  }

  /** Lazily unmounts the mounts whose path, relative to the directory, passes the filter. */
  public static void detachBelow(Path directory, Predicate<Path> filter) throws IOException {
    Path base = realPath(directory);
    for (String point : below(directory)) {
      if (!filter.test(base.relativize(Path.of(point)))) {
        continue;
      }
      CommandRunner.Result result = CommandRunner.tryRun("", List.of("umount", "-l", point));
      if (!result.isSuccess() && isMountPoint(Path.of(point))) {
        throw new IOException("cannot unmount " + point + ": " + result.lastLine());
      }
    }
  }

  /** Resolves symbolic links, because mountinfo lists only real paths. */
  private static Path realPath(Path path) throws IOException {
    return Files.exists(path) ? path.toRealPath() : path;
  }
}
