package kontiki.node.setup.maintenance.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import kontiki.node.setup.host.system.Command;
import kontiki.node.setup.host.system.MemoryHost;
import kontiki.node.setup.host.system.TestHost;
import org.junit.jupiter.api.Test;

class FakeResticTest extends ResticContract {
  private final FakeRestic fake = new FakeRestic();

  @Override
  TestHost create(Path temporary) {
    TestHost.InMemory memory = TestHost.InMemory.create();
    memory.host().install("restic", fake);
    return memory;
  }

  /** The text is that of the real restic, when each removal of an attribute fails with EACCES. */
  @Test
  void aRestoreSucceedsIfSeLinuxHasOnlyKeptItsLabels() throws IOException {
    String snapshot = backup("", HANDLE).id();
    String label =
        "ignoring error for /v: xattr.LRemove /out/v security.selinux: permission denied\n";
    Path target = test.root().resolve("restored");

    failRestoresWith(label + label + "Fatal: There were 2 errors\n\n");
    restic.restore(snapshot, List.of(), target, "a volume");

    for (String other : List.of("", "ignoring error for /v/f: no space left on device\n")) {
      failRestoresWith(label + other + "Fatal: There were 2 errors\n\n");
      assertThatThrownBy(() -> restic.restore(snapshot, List.of(), target, "a volume"))
          .hasMessageContaining("There were 2 errors");
    }
  }

  private void failRestoresWith(String errors) {
    ((MemoryHost) host)
        .install(
            "restic",
            (memory, command) ->
                command.words().contains("restore")
                    ? new Command.Result(1, "", errors)
                    : fake.run(memory, command));
  }

  @Override
  void damage(Path location) {
    FakeRestic.Repository repository = fake.repositories().get(location.toString());
    repository
        .damaged()
        .add(
            Collections.max(
                FakeRestic.contents(repository), Comparator.comparingInt(String::length)));
  }
}
