package kontiki.node.kubelet.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Creates directory trees deeper than the path length limit. */
public final class DeepTree {
  private DeepTree() {}

  /** Creates nested directories, each containing a one-byte file {@code f}. */
  public static void create(Path root, int levels) throws IOException {
    PathHandle directory = PathHandle.of(root);
    for (int i = 0; i < levels; i++) {
      try (PathHandle parent = directory) {
        Files.write(parent.entry(RawFileNameBytes.of("f")), new byte[1]);
        directory =
            parent.subdirectory(RawFileNameBytes.of("d".repeat(200)), 0755, parent.status().gid());
      }
    }
    directory.close();
  }

  /** Returns the status of every entry below the root. */
  public static List<FileStatus> list(Path root) throws IOException {
    List<FileStatus> all = new ArrayList<>();
    try (PathHandle top = PathHandle.of(root)) {
      TreeWalker.walk(top, (_, entry) -> all.add(entry.status()));
    }
    return all;
  }
}
