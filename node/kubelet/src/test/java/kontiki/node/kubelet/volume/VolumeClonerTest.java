package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import kontiki.node.kubelet.files.IoAction;
import kontiki.node.kubelet.mount.LinuxMounter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes a volume in the moment between its copy and the check of that copy. */
class VolumeClonerTest {
  private final LinuxMounter mounts = new LinuxMounter();
  private IoAction afterCopy = () -> {};
  private final VolumeCloner cloner =
      new VolumeCloner((from, to) -> {
        DirectoryCopier.copyContents(from, to);
        afterCopy.run();
      });

  @TempDir private Path directory;
  private Path source;

  @BeforeEach
  void createSource() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
    source = Files.createDirectory(directory.resolve("pvc-00000001"));
  }

  @AfterEach
  void unmount() throws IOException {
    mounts.unmountBelow(directory);
  }

  private Path copy() throws IOException {
    Path target = Files.createTempDirectory(directory, "clone");
    cloner.copy(source, target, "pvc-00000002");
    return target;
  }

  private void assertRefusedAfter(IoAction change) {
    afterCopy = change;
    assertThatThrownBy(this::copy).hasMessageContaining("a pod is writing to the source");
  }

  /** Returns a mapped file whose page is dirty. */
  private ByteBuffer mapFile() throws IOException {
    Path file = Files.writeString(source.resolve("table"), "0");
    try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      return channel.map(FileChannel.MapMode.READ_WRITE, 0, 1).put(0, (byte) '1');
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noticesWriteThroughMapping(boolean onTmpfs) throws IOException {
    if (onTmpfs) {
      mounts.mountTmpfs(source, null);
    }
    ByteBuffer page = mapFile();
    assertRefusedAfter(() -> page.put(0, (byte) '2'));

    afterCopy = () -> {};
    assertThat(copy().resolve("table")).hasContent("2");
  }

  @Test
  void noticesMappedWriteThatIsReverted() throws IOException {
    assumeTrue(!Files.getFileStore(source).type().equals("tmpfs"), "tmpfs has no writeback");
    ByteBuffer page = mapFile();
    assertRefusedAfter(() -> page.put(0, (byte) '2').put(0, (byte) '1'));
  }

  @Test
  void noticesFileThatMovesToAnotherDirectory() throws IOException {
    Path file = Files.writeString(source.resolve("table"), "row");
    Path moved = Files.createDirectory(source.resolve("archive")).resolve("table");
    assertRefusedAfter(() -> Files.move(file, moved));
  }

  @Test
  void copiesMountedSourceUntilTooManyCopiesWereDiscarded() throws IOException {
    Path inPod = Files.createDirectories(directory.resolve("pod/pvc-00000001/mount"));
    mounts.bind(source, inPod);
    Files.writeString(inPod.resolve("table"), "idle");
    assertThat(copy().resolve("table")).hasContent("idle");

    for (int i = 0; i < VolumeCloner.MAX_DISCARDED_COPIES; i++) {
      assertRefusedAfter(() -> Files.writeString(inPod.resolve("table"), "busy"));
    }
    afterCopy = () -> {};
    assertThatThrownBy(this::copy).hasMessageContaining("waits until no pod uses it");

    mounts.unmountBelow(inPod);
    assertThat(copy().resolve("table")).hasContent("busy");
  }
}
