package kontiki.node.setup.host.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryTreesTest {
  @TempDir private Path node;

  @Test
  void deletesAllExceptPreservedDirectory() throws IOException {
    Path kept = node.resolve("kubelet/disks");
    write(kept.resolve("pvc-1/table"));
    write(node.resolve("kubelet/pods/1/hosts"));
    write(node.resolve("kubelet/disks-of-others"));
    write(node.resolve("containerd/root/blob"));
    DirectoryTrees.deleteAllExcept(kept, node);
    try (var left = Files.walk(node)) {
      assertThat(left.filter(Files::isRegularFile)).containsExactly(kept.resolve("pvc-1/table"));
    }
    assertThat(node.resolve("kubelet/pods")).doesNotExist();
    assertThat(node.resolve("containerd")).doesNotExist();
  }

  @Test
  void deletesEverythingIfPreservedDirectoryIsAbsent() throws IOException {
    write(node.resolve("kubelet/pods/1/hosts"));
    DirectoryTrees.deleteAllExcept(node.resolve("kubelet/disks"), node);
    assertThat(node.resolve("kubelet")).isEmptyDirectory();
    DirectoryTrees.deleteAllExcept(node.resolve("kubelet/disks"), node.resolve("never"));
    assertThat(node.resolve("never")).doesNotExist();
  }

  private static void write(Path file) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "data");
  }

  @Test
  void handlesDirectoriesBeyondPathLengthLimit(@TempDir Path root) throws IOException {
    Path tree = Files.createDirectory(root.resolve("tree"));
    for (int i = 0; i < 40; i++) {
      Path outer = Files.createDirectory(root.resolve("outer"));
      Files.move(tree, outer.resolve("d".repeat(200)));
      Files.move(outer, tree);
    }
    assertThat(DirectoryTrees.containsFile(root)).isTrue();
    DirectoryTrees.delete(tree);
    assertThat(root).isEmptyDirectory();
  }
}
