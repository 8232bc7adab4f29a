package kontiki.node.host.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import kontiki.node.host.machine.DirectoryTrees;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real restic. Its mount namespace needs root. */
class ResticTest {
  private static final String HANDLE = "pvc-0123456789";

  @TempDir private Path directory;

  private Restic restic;
  private Path volumes;

  @BeforeEach
  void createRepository() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    Destination destination = new Destination(directory.toString(), Map.of(), "");
    restic =
        new Restic(
            destination,
            destination.nodeRepository("n1"),
            "pw",
            directory.resolve("cache"),
            _ -> {});
    var _ = restic.openOrCreate();
    volumes = Files.createDirectories(directory.resolve("volumes/" + HANDLE)).getParent();
  }

  private String backup(String entry) throws IOException {
    return restic.backup(volumes, List.of(entry), List.of(), MonitoredProcess.NO_TIMEOUT).id();
  }

  /** This is the path that restic holds if a tenant swaps a directory for a link during a copy. */
  @Test
  void readsNothingThroughALink() throws IOException {
    Files.writeString(directory.resolve("secret"), "of the host");
    Files.createSymbolicLink(volumes.resolve(HANDLE + "/swapped"), directory);

    assertThatThrownBy(() -> backup(HANDLE + "/swapped/secret"))
        .hasMessageContaining("too many levels of symbolic links");
  }

  @Test
  void refusesAVolumeThatOnlyAppearsHuge() throws IOException {
    Path sparse = volumes.resolve(HANDLE + "/sparse");
    try (RandomAccessFile file = new RandomAccessFile(sparse.toFile(), "rw")) {
      file.setLength(Files.getFileStore(volumes).getTotalSpace());
    }
    VolumeSaver.requirePlausibleSize(volumes, List.of(HANDLE));
    for (int i = 0; i < 4; i++) {
      Files.createLink(volumes.resolve(HANDLE + "/link" + i), sparse);
    }

    assertThatThrownBy(() -> VolumeSaver.requirePlausibleSize(volumes, List.of(HANDLE)))
        .hasMessageContaining("4 times the disk's size");
  }

  @Test
  void restoresAVolumeOnceAndNeverAnEmptyOneInItsPlace() throws IOException {
    Files.writeString(volumes.resolve(HANDLE + "/file"), "saved");
    String snapshot = backup(HANDLE);
    VolumeRestorer restorer = new VolumeRestorer(restic, volumes);
    String copy = "pvc-aaaaaaaaaa";

    assertThat(restorer.restore(new NodeTask.Restore(snapshot, HANDLE, copy))).isTrue();
    assertThat(volumes.resolve(copy + "/file")).hasContent("saved");
    Files.writeString(volumes.resolve(copy + "/file"), "newer");
    assertThat(restorer.restore(new NodeTask.Restore(snapshot, HANDLE, copy))).isFalse();
    assertThat(volumes.resolve(copy + "/file")).hasContent("newer");
    assertThatThrownBy(
            () -> restorer.restore(new NodeTask.Restore(snapshot, copy, "pvc-bbbbbbbbbb")))
        .hasMessageContaining("no longer has the data");
    assertThat(DirectoryTrees.list(volumes)).hasSize(2);
  }
}
