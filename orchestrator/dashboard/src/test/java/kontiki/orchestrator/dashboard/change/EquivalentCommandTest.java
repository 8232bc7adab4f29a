package kontiki.orchestrator.dashboard.change;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EquivalentCommandTest {
  private static final List<String> PIECES =
      List.of(
          "a", "-", "=", "/", " ", "'", "\"", "\\", "$HOME", "`", "*", "~", "#", ";", "&", "|",
          "\n", "{a,b}", "(", "!", ">");

  @Test
  void leavesPlainWordsUnquoted() {
    assertThat(
            EquivalentCommand.of(
                List.of("kontiki", "ctl", "scale", "deployment.apps/web", "--replicas=3"),
                "shop",
                "admin@prod"))
        .isEqualTo(
            "kontiki ctl scale deployment.apps/web --replicas=3 -n shop --context admin@prod");
    assertThat(EquivalentCommand.of(List.of("kontiki", "ctl", "cordon", "a"), "", ""))
        .isEqualTo("kontiki ctl cordon a");
  }

  @Test
  void aShellSplitsTheCommandIntoItsWords(@TempDir Path directory) throws Exception {
    long seed = Long.getLong("seed", new Random().nextLong());
    Random random = new Random(seed);
    List<String> words = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      words.add(
          random
              .ints(random.nextInt(5), 0, PIECES.size())
              .mapToObj(PIECES::get)
              .collect(Collectors.joining()));
    }
    Process shell =
        new ProcessBuilder(
                "sh", "-c", "printf '%s\\0' " + EquivalentCommand.of(words, "", "my context"))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    shell.getOutputStream().close();
    String printed = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(printed)
        .as("seed %d", seed)
        .isEqualTo(String.join("\0", words) + "\0--context\0my context\0");
  }
}
