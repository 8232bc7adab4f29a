package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.mount.LinuxMounter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SubPathMounterTest {
  @TempDir private Path directory;
  private final LinuxMounter mounts = new LinuxMounter();
  private final SubPathMounter subPaths = new SubPathMounter(mounts);
  private Path volume;
  private Path outside;
  private Path target;

  @BeforeEach
  void createVolume() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
    volume = Files.createDirectories(directory.resolve("volume"));
    outside = Files.createDirectories(directory.resolve("outside"));
    target = directory.resolve("shown/0");
    Files.createFile(outside.resolve("secret"));
    Files.createDirectories(volume.resolve("part/deep"));
  }

  @AfterEach
  void unmount() throws IOException {
    mounts.unmountBelow(directory);
  }

  @Test
  void mountedSubPathSurvivesRename() throws IOException {
    subPaths.bindSubPath(volume, "part", target);
    Files.move(volume.resolve("part"), volume.resolve("moved"));
    Files.createSymbolicLink(volume.resolve("part"), outside);
    assertThat(target.resolve("deep")).isDirectory();
    assertThat(target.resolve("secret")).doesNotExist();
    assertThatThrownBy(() -> subPaths.bindSubPath(volume, "part", target))
        .isInstanceOf(IOException.class)
        .hasMessage("the path leaves its volume");
    Files.delete(volume.resolve("part"));
    Files.createSymbolicLink(volume.resolve("part"), Path.of("moved"));
    Files.createFile(volume.resolve("moved/file"));
    subPaths.bindSubPath(volume, "part/file", target);
    assertThat(target).as("a link within the volume, to a file").isRegularFile();
  }

  @Test
  void doesNotFollowLinkCreatedLater() throws IOException {
    Path link = Files.createSymbolicLink(volume.resolve("link"), outside);
    assertThatThrownBy(() -> PathHandle.of(link))
        .isInstanceOf(IOException.class)
        .hasMessage("link is a symbolic link");
    try (PathHandle opened = PathHandle.of(volume.resolve("part"))) {
      assertThat(opened.path().resolve("deep")).isDirectory();
    }
  }
}
