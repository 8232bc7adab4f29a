package kontiki.node.setup.bootstrap.teardown;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import kontiki.node.setup.host.system.MemoryClock;
import kontiki.node.setup.host.system.MemoryHost;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import org.junit.jupiter.api.Test;

class DataDirectoryRemoverTest {
  private static final ClusterDataDirLayout LAYOUT = new ClusterDataDirLayout(Path.of("/data"));
  private static final List<Path> DATA =
      List.of(LAYOUT.adminKubeconfig(), LAYOUT.volumes("kn1").resolve("a"), LAYOUT.store("m1"));
  private static final Path LOST_AND_FOUND = LAYOUT.root().resolve("lost+found");

  /** The calls until the process is killed; negative for no limit. */
  private int callsLeft = -1;

  @Test
  void afterACrashAtAnyCallNoClusterStartsOnPartOfItsDataAndASecondRunFinishes()
      throws IOException {
    int crashes = 0;
    for (boolean hasCrashed = true; hasCrashed; crashes++) {
      MemoryHost host = hostWithData();
      var remover = new DataDirectoryRemover(host, LAYOUT);
      callsLeft = crashes;
      hasCrashed = catchThrowable(remover::empty) instanceof MemoryHost.Killed;
      callsLeft = -1;

      long remaining = DATA.stream().filter(path -> host.file(path) != null).count();
      if (host.exists(LAYOUT.spec())) {
        assertThat(remaining).as("the data of a cluster that can start").isEqualTo(DATA.size());
      } else if (remaining > 0) {
        assertThat(host.exists(LAYOUT.removedSpec())).as("what marks the data as ours").isTrue();
      }
      remover.empty();
      assertThat(host.list(LAYOUT.root())).containsExactly(LOST_AND_FOUND);
    }
    assertThat(crashes).isGreaterThan(DATA.size());
  }

  private MemoryHost hostWithData() throws IOException {
    var host =
        new MemoryHost(
            new MemoryClock(),
            _ -> {
              if (callsLeft == 0) {
                throw new MemoryHost.Killed();
              }
              callsLeft--;
            });
    host.write(LAYOUT.spec(), new byte[1]);
    host.createDirectory(LOST_AND_FOUND);
    for (Path path : DATA) {
      host.write(path, new byte[1]);
    }
    return host;
  }
}
