package kontiki.base.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.base.time.Poller;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CommandRunnerTest {
  private static final String MORE_THAN_A_PIPE_HOLDS = "x".repeat(4 << 20);

  @Test
  void theTimeoutCoversInputThatIsNeverRead() {
    assertThatThrownBy(() ->
            CommandRunner.tryRun(
                new ProcessBuilder("sleep", "600"), MORE_THAN_A_PIPE_HOLDS, Duration.ofSeconds(1)))
        .isInstanceOf(CommandRunner.TimedOutException.class)
        .hasMessage("sleep timed out after 1 s");
  }

  @Test
  void largeInputAndOutputDoNotBlockEachOther() throws IOException {
    assertThat(CommandRunner.runWithInput(MORE_THAN_A_PIPE_HOLDS, "cat").length())
        .isEqualTo(MORE_THAN_A_PIPE_HOLDS.length());
  }

  @Test
  void aProgramThatExitsWithoutReadingGivesItsOwnError() throws IOException {
    assertThat(
            CommandRunner.tryRun(
                MORE_THAN_A_PIPE_HOLDS, List.of("sh", "-c", "echo no >&2; exit 3")))
        .isEqualTo(new CommandRunner.Result(3, "", "no\n"));
  }

  @Test
  void closingKillsTheChildrenToo(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("pid");
    var builder =
        new ProcessBuilder(
            "sh", "-c", "sleep 600 & echo $! >$0.new; mv $0.new $0; wait", file.toString());
    try (var running = new RunningCommand(builder, "", 100)) {
      assertThat(Poller.until(Duration.ofSeconds(30), () -> Files.exists(file))).isTrue();
      assertThat(running.await(Duration.ZERO)).isEmpty();
    }
    long child = Long.parseLong(Files.readString(file).strip());
    // A zombie has no command.
    assertThat(
            Poller.until(
                Duration.ofSeconds(30),
                () ->
                    ProcessHandle.of(child).flatMap(process -> process.info().command()).isEmpty()))
        .isTrue();
  }
}
