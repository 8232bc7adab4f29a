package kontiki.node.setup.maintenance.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import kontiki.base.time.Deadline;
import kontiki.node.setup.host.system.Command;
import kontiki.node.setup.host.system.TestHost;
import kontiki.node.setup.maintenance.backup.NodeTask.IfExists;
import org.junit.jupiter.api.Test;

/** Runs the real restic. Its mount namespace needs root. */
class ResticTest extends ResticContract {
  @Override
  TestHost create(Path temporary) {
    assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    return new TestHost.Local(temporary);
  }

  @Override
  void damage(Path repository) throws IOException {
    try (Stream<Path> files = Files.walk(repository.resolve("data"))) {
      Path pack = files.filter(file -> file.toFile().length() > 50_000).findFirst().orElseThrow();
      byte[] bytes = Files.readAllBytes(pack);
      bytes[25_000] ^= 1;
      Files.write(pack, bytes);
    }
  }

  /** This is the path that restic holds if a tenant swaps a directory for a link during a copy. */
  @Test
  void readsNothingThroughALink() throws IOException {
    Files.writeString(test.root().resolve("secret"), "of the host");
    Files.createSymbolicLink(volumes.resolve(HANDLE + "/swapped"), test.root());

    assertThatThrownBy(() -> backup("", HANDLE + "/swapped/secret"))
        .hasMessageContaining("too many levels of symbolic links");
  }

  @Test
  void aBindMountIsRestoredInPlaceOrAsAVolume() throws IOException {
    Path directory = test.root().resolve("srv/db");
    Path file = test.root().resolve("srv/acme.json");
    test.write(directory.resolve("table"), "row");
    test.write(file, "key");
    String ofFile = "pvc-bbbbbbbbbb";
    String snapshot =
        restic
            .backup(
                new Restic.Source(volumes, List.of(HANDLE, ofFile), "", "bind mounts"),
                List.of(directory, file),
                List.of(),
                Deadline.NONE)
            .id();
    test.write(directory.resolve("table"), "newer");
    Files.delete(file);

    assertThat(restoreBindMount(snapshot, HANDLE, directory, true, IfExists.KEEP).isNew())
        .isFalse();
    assertThat(directory.resolve("table")).hasContent("newer");
    var _ = restoreBindMount(snapshot, ofFile, file, false, IfExists.KEEP);
    assertThat(volumes.resolve(ofFile + "/acme.json")).hasContent("key");
    assertThat(file).doesNotExist();
    var _ = restoreBindMount(snapshot, ofFile, file, true, IfExists.KEEP);
    assertThat(file).hasContent("key");
    String replaced =
        restoreBindMount(snapshot, HANDLE, directory, true, IfExists.REPLACE).replaced();
    assertThat(directory.resolve("table")).hasContent("row");
    assertThat(Path.of(replaced, "table")).hasContent("newer");
  }

  private NodeTask.Restored restoreBindMount(
      String snapshot, String handle, Path path, boolean inPlace, IfExists ifExists)
      throws IOException {
    var hostPath = new NodeTask.HostPath(path.toString(), inPlace);
    return new VolumeRestorer(host, restic, volumes)
        .restore(new NodeTask.Restore(snapshot, handle, handle, ifExists, null, "", hostPath));
  }

  @Test
  void theLongestPathThatIsSavedIsRestored() throws IOException {
    String path = HANDLE + ("/" + "d".repeat(199)).repeat(19) + "/";
    path += "f".repeat(CopyRules.MAX_PATH_BYTES - path.length());
    String script = "cd \"$0\"; mkdir -p \"${1%/*}\"; echo kept >\"$1\"";
    Command.of(List.of("sh", "-ec", script, volumes.toString(), path)).runOn(host);
    Path deep = volumes.resolve("d".repeat(200));
    var task =
        new NodeTask.Restore(
            backup("", HANDLE).id(), HANDLE, HANDLE, NodeTask.IfExists.KEEP, null, "", null);

    new VolumeRestorer(host, restic, deep).restore(task);

    assertThat(
            Command.of(List.of("sh", "-ec", "cd \"$0\"; cat \"$1\"", deep.toString(), path))
                .runOn(host))
        .isEqualTo("kept\n");
  }
}
