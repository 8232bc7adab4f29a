package kontiki.node.setup.maintenance.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import kontiki.node.setup.host.system.Command;
import kontiki.node.setup.host.system.TestHost;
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
  void theLongestPathThatIsSavedIsRestored() throws IOException {
    String path = HANDLE + ("/" + "d".repeat(199)).repeat(19) + "/";
    path += "f".repeat(CopyRules.MAX_PATH_BYTES - path.length());
    String script = "cd \"$0\"; mkdir -p \"${1%/*}\"; echo kept >\"$1\"";
    Command.of(List.of("sh", "-ec", script, volumes.toString(), path)).runOn(host);
    Path deep = volumes.resolve("d".repeat(200));
    var task =
        new NodeTask.Restore(
            backup("", HANDLE).id(), HANDLE, HANDLE, NodeTask.IfExists.KEEP, null, "");

    new VolumeRestorer(host, restic, deep).restore(task);

    assertThat(
            Command.of(List.of("sh", "-ec", "cd \"$0\"; cat \"$1\"", deep.toString(), path))
                .runOn(host))
        .isEqualTo("kept\n");
  }
}
