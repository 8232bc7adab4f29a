package kontiki.node.setup.host.system;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import kontiki.base.files.DurableFiles;

/**
 * Records the directories that a cluster adds to the host. They have standard names, so only this
 * record distinguishes them from those that already existed.
 */
public record CreatedDirectories(Path file) {
  /** Adds the directories and their parents, if they do not exist yet. Creates none. */
  public void recordMissing(List<Path> directories) throws IOException {
    TreeSet<String> names = new TreeSet<>(list());
    boolean hasNew = false;
    for (Path directory : directories) {
      for (Path up = directory;
          up != null && Files.notExists(up, NOFOLLOW_LINKS);
          up = up.getParent()) {
        hasNew |= names.add(up.toString());
      }
    }
    if (hasNew) {
      DurableFiles.write(file, (String.join("\n", names) + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Returns the recorded directories, each after its parent. */
  public List<String> list() throws IOException {
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  /** Deletes those that no other program has put anything in. */
  public void deleteEmpty() throws IOException {
    for (String name : list().reversed()) {
      DirectoryTrees.deleteIfEmpty(Path.of(name));
    }
  }
}
