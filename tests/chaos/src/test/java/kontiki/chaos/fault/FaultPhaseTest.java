package kontiki.chaos.fault;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import kontiki.chaos.history.HistoryFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultPhaseTest {
  @TempDir Path directory;

  @Test
  void crashOfTheFaultThreadFailsTheRun() throws IOException {
    var crash = new IllegalStateException("the member is already running");
    FaultPhase.Driver driver =
        () -> {
          throw crash;
        };
    try (var history = HistoryFile.create(directory.resolve("history.jsonl"))) {
      var phase = new FaultPhase(history, () -> "", new PrintWriter(Writer.nullWriter()));
      assertThatThrownBy(() -> phase.run(Duration.ZERO, (_, _) -> driver))
          .isInstanceOf(IOException.class)
          .hasMessage("fault injection failed: the member is already running");
    }
  }
}
