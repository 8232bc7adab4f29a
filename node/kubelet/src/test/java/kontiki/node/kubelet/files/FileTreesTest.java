package kontiki.node.kubelet.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import kontiki.node.kubelet.mount.LinuxMounter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests walking and deleting trees that a container created or is changing. */
class FileTreesTest {
  @TempDir private Path directory;
  private Path volume;
  private Path outside;

  @BeforeEach
  void create() throws IOException {
    volume = Files.createDirectory(directory.resolve("volume"));
    outside = Files.createDirectory(directory.resolve("outside"));
    Files.writeString(outside.resolve("secret"), "kept");
  }

  private static long openDescriptors() throws IOException {
    try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
      return all.count();
    }
  }

  @Test
  void walksAndDeletesDeepTreeWithFewDescriptors() throws IOException {
    int levels = 2000;
    DeepTree.create(volume, levels);
    long[] visited = {0};
    long[] descriptors = {0};
    long before = openDescriptors();
    try (PathHandle root = PathHandle.of(volume)) {
      TreeWalker.walk(
          root,
          (_, _) -> {
            if (++visited[0] % 500 == 0) {
              descriptors[0] = Math.max(descriptors[0], openDescriptors() - before);
            }
          });
    }
    TreeDeleter.delete(volume);
    assertThat(visited[0]).isEqualTo(2L * levels);
    assertThat(descriptors[0]).isLessThan(200);
    assertThat(volume).doesNotExist();
  }

  @Test
  void resumesWideDirectoryAfterEachSubdirectory() throws IOException {
    Path wide = Files.createDirectories(volume.resolve("d/".repeat(TreeWalker.OPEN_LEVELS + 2)));
    for (int i = 0; i < 300; i++) {
      Files.createDirectories(wide.resolve("directory-" + i).resolve("inner"));
    }
    assertThat(DeepTree.list(volume))
        .hasSize(TreeWalker.OPEN_LEVELS + 2 + 600)
        .doesNotHaveDuplicates();
    TreeDeleter.delete(volume);
    assertThat(volume).doesNotExist();
  }

  @Test
  void handlesLinksFifosAndNonUtf8Names() throws IOException {
    try (PathHandle root = PathHandle.of(volume)) {
      root.createLink(new RawFileNameBytes("link\377"), RawFileNameBytes.of(outside));
      root.createNode(RawFileNameBytes.of("fifo"), 0010600, 0);
      try (PathHandle odd =
              root.subdirectory(new RawFileNameBytes("\376?%41+ \n"), 0700, root.status().gid());
          PathHandle fifo = root.child(RawFileNameBytes.of("fifo"))) {
        odd.createFile(RawFileNameBytes.of("\u00e9")).close();
        assertThatThrownBy(() -> fifo.readLast(1)).hasMessage("not a regular file");
      }
    }
    assertThat(DeepTree.list(volume)).hasSize(4);
    TreeDeleter.delete(volume);
    assertThat(volume).doesNotExist();
    assertThat(outside.resolve("secret")).hasContent("kept");
  }

  @Test
  void walkStaysInsideTreeWhenCurrentDirectoryIsMoved() throws IOException {
    Path deep = Files.createDirectories(volume.resolve("d/".repeat(TreeWalker.OPEN_LEVELS + 5)));
    Files.createFile(deep.resolve("trigger"));
    List<Path> left = new ArrayList<>();
    boolean[] moved = {false};
    try (PathHandle root = PathHandle.of(volume)) {
      TreeWalker.walk(
          root,
          new TreeWalker.Visitor() {
            @Override
            public void visit(RawFileNameBytes name, PathHandle entry) throws IOException {
              if (name.equals(RawFileNameBytes.of("trigger")) && Files.exists(deep)) {
                Files.move(deep, volume.resolve("moved"));
              }
            }

            @Override
            public void leave(PathHandle open) throws IOException {
              left.add(open.path().toRealPath());
            }

            @Override
            public void moved() {
              moved[0] = true;
            }
          });
    }
    Path real = volume.toRealPath();
    assertThat(moved[0]).isTrue();
    assertThat(left).allMatch(path -> path.startsWith(real)).endsWith(real);
  }

  @Test
  void doesNotWalkOrEmptyMounts() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
    LinuxMounter mounts = new LinuxMounter();
    mounts.bind(outside, Files.createDirectory(volume.resolve("mounted")));
    try {
      assertThat(DeepTree.list(volume)).isEmpty();
      assertThatThrownBy(() -> TreeDeleter.delete(volume)).hasMessageContaining("is mounted on it");
      assertThat(outside.resolve("secret")).hasContent("kept");
    } finally {
      mounts.unmountBelow(volume);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "../outside, leaves its volume",
    "a/../../outside, leaves its volume",
    "/etc, leaves its volume",
    "link, too many elements or symbolic links"
  })
  void confinedPathRejectsEscapingLinks(String target, String message) throws IOException {
    Files.createDirectory(volume.resolve("a"));
    Files.createSymbolicLink(volume.resolve("link"), Path.of(target));
    assertThatThrownBy(
            () -> ConfinedPath.open(volume, "link/new", ConfinedPath.IfMissing.CREATE_DIRECTORY))
        .hasMessageContaining(message);
    assertThat(outside.resolve("new")).doesNotExist();
  }

  @Test
  void confinedPathFollowsInternalLinks() throws IOException {
    Files.writeString(
        Files.createDirectories(volume.resolve("a/b")).resolveSibling("file"), "inside");
    try (PathHandle root = PathHandle.of(volume)) {
      root.createLink(RawFileNameBytes.of("relative"), RawFileNameBytes.of("a//b/../"));
      root.createLink(
          RawFileNameBytes.of("absolute"),
          RawFileNameBytes.of(volume.toRealPath().resolve("relative")));
    }
    try (PathHandle file =
        ConfinedPath.open(volume, "absolute/file", ConfinedPath.IfMissing.RETURN_NULL)) {
      assertThat(file.readLast(100)).asString().isEqualTo("inside");
    }
    assertThat(ConfinedPath.open(volume, "a/none", ConfinedPath.IfMissing.RETURN_NULL)).isNull();
  }
}
