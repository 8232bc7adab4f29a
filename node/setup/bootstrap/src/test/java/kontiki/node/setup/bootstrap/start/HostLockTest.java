package kontiki.node.setup.bootstrap.start;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostLockTest {
  private static final String HOLDER =
      "import fcntl, sys; f = open(sys.argv[1], 'w'); fcntl.lockf(f, fcntl.LOCK_EX);"
          + " print('locked', flush=True); sys.stdin.read()";

  @TempDir Path directory;

  @Test
  void waitsForTheHolderUntilTheTimeout() throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/python3")), "python3 is not installed");
    Path file = directory.resolve("lock");
    Process holder = new ProcessBuilder("python3", "-c", HOLDER, file.toString()).start();
    try {
      assertThat(holder.inputReader(UTF_8).readLine()).isEqualTo("locked");
      assertThatThrownBy(() -> HostLock.acquire(file, Duration.ZERO, _ -> {}))
          .hasMessageContaining("wait for it to finish");

      List<String> messages = new ArrayList<>();
      HostLock.acquire(
              file,
              Duration.ofMinutes(1),
              message -> {
                messages.add(message);
                holder.destroy();
              })
          .close();
      assertThat(messages).singleElement().asString().startsWith("waiting: ");
    } finally {
      holder.destroy();
    }
  }
}
