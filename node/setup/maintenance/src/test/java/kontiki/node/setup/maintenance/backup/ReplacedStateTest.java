package kontiki.node.setup.maintenance.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplacedStateTest {
  private static final Instant NOW = Instant.parse("2026-01-31T09:30:00Z");

  @TempDir Path root;
  private ClusterDataDirLayout host;

  @BeforeEach
  void createHost() throws IOException {
    host = new ClusterDataDirLayout(root);
    write(host.store("m1").resolve("data"), "old data");
    write(host.pki().resolve("sa.key"), "old key");
    write(host.spec(), "old spec");
  }

  private static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
  }

  @Test
  void aResumedRestoreDoesNotOverwriteWhatWasKept() throws IOException {
    ReplacedState state = ReplacedState.next(host, NOW);
    write(state.layout().pki().resolve("sa.key"), "left by an interrupted copy");
    state.takeOver();
    assertThat(host.store("m1")).doesNotExist();
    write(host.store("m1").resolve("data"), "restored data");
    write(host.pki().resolve("sa.key"), "restored key");

    state.takeOver();

    assertThat(state.layout().store("m1").resolve("data")).hasContent("old data");
    assertThat(state.layout().pki().resolve("sa.key")).hasContent("old key");
    assertThat(state.layout().spec()).hasContent("old spec");
  }

  @Test
  void aLaterRestoreGetsItsOwnDirectoryAlthoughTheClockWasSetBack() throws IOException {
    ReplacedState first = ReplacedState.next(host, NOW);
    first.takeOver();
    ReplacedState second = ReplacedState.next(host, NOW.minusSeconds(3600));
    second.takeOver();

    assertThat(ReplacedState.list(host)).containsExactly(first, second);
  }

  @Test
  void expiresAfterAWeek() throws IOException {
    ReplacedState state = ReplacedState.next(host, NOW);
    state.takeOver();
    Instant weekLater = NOW.plus(Duration.ofDays(7));

    ReplacedState.deleteExpired(host, weekLater.minusSeconds(1));
    assertThat(ReplacedState.list(host)).containsExactly(state);
    ReplacedState.deleteExpired(host, weekLater);
    assertThat(state.directory().getParent()).isEmptyDirectory();
  }
}
