package kontiki.orchestrator.dashboard.stream;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import kontiki.orchestrator.logs.LogOrigin;
import kontiki.orchestrator.logs.LogRecord;
import org.junit.jupiter.api.Test;

class LogBatcherTest {
  private final LogBatcher batcher = new LogBatcher();

  private void print(String text) {
    LogOrigin origin = new LogOrigin("shop", "", "web", "", "main", 0, "kn1");
    batcher.print(new LogRecord(Instant.EPOCH, origin, "stdout", text, false));
  }

  @Test
  void cutsALongLineBetweenCharacters() {
    String start = "a".repeat(LogBatcher.MAX_LINE_CHARS - 1);
    print(start + "b");
    print(start + "😀");
    assertThat(batcher.nextBatch(false).lines())
        .extracting(LogBatcher.Line::text)
        .containsExactly(start + "b", start + " [truncated]");
  }

  @Test
  void sendsTheLargestTailAtOnce() {
    for (int i = 0; i < 10_000; i++) {
      print("x".repeat(150));
    }
    LogBatcher.Batch batch = batcher.nextBatch(false);
    assertThat(batch.lines()).hasSize(10_000);
    assertThat(batch.warnings()).isEmpty();
  }

  @Test
  void limitsAFloodKeepsItsNewestLinesAndCountsTheRest() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    long unreported = 0;
    long allowedChars = LogBatcher.BURST_CHARS;
    List<String> warnings = new ArrayList<>();
    for (int i = 1; i <= 50; i++) {
      for (int lines = random.nextInt(2000); lines > 0; lines--, unreported++) {
        print("x".repeat(random.nextInt(1000)));
      }
      print("newest");
      LogBatcher.Batch batch = batcher.nextBatch(i == 50);
      allowedChars -= batch.lines().stream().mapToInt(LogBatcher.Line::cost).sum();
      assertThat(allowedChars).as("-Dseed=" + seed).isNotNegative();
      assertThat(batch.lines().getLast().text()).isEqualTo("newest");
      allowedChars += LogBatcher.CHARS_PER_BATCH;
      unreported += 1 - batch.lines().size();
      warnings.addAll(batch.warnings());
    }
    assertThat(warnings).hasSizeBetween(2, 4).allMatch(text -> text.contains("were dropped"));
    assertThat(
            warnings.stream()
                .mapToLong(text -> Long.parseLong(text.substring(0, text.indexOf(' '))))
                .sum())
        .isEqualTo(unreported);
  }
}
