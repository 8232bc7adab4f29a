package kontiki.base.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import kontiki.base.cli.DataLoss.Item;
import kontiki.base.cli.DataLoss.LastBackup;
import org.junit.jupiter.api.Test;

class DataLossTest {
  private static final Instant NOW = Instant.parse("2026-01-31T12:00:00Z");

  private final StringWriter printed = new StringWriter();

  @Test
  void namesTheClusterTheSizesAndTheLastBackup() {
    var loss =
        new DataLoss(
            "the cluster east",
            List.of(new Item("small", 10), new Item("keys"), new Item("large", 3 << 20)),
            new LastBackup.Taken(NOW.minus(Duration.ofHours(9))));
    assertThat(loss.describe(NOW))
        .containsExactly(
            "This deletes data of the cluster east:",
            "  keys",
            "  large   3.0 MiB",
            "  small   10 B",
            "Last backup: 9h0m ago.");
  }

  @Test
  void sumsUpTheRestOfLongLists() {
    List<Item> items = IntStream.rangeClosed(1, 1000).mapToObj(i -> new Item("v" + i, i)).toList();
    assertThat(new DataLoss("c", items, LastBackup.NONE).describe(NOW))
        .hasSize(18)
        .endsWith("  and 985 more   474.2 KiB", "Last backup: none.");
  }

  @Test
  void needsYesWithoutTerminal() throws IOException {
    var loss = new DataLoss("c", List.of(new Item("volume", 1)), LastBackup.NONE);
    loss.confirm(true, new PrintWriter(printed));
    assertThat(printed.toString()).contains("volume");
    assertThatThrownBy(() -> loss.confirm(false, new PrintWriter(printed)))
        .hasMessageContaining("--yes");
  }

  @Test
  void staysSilentIfNothingIsLost() throws IOException {
    new DataLoss("c", List.of(), LastBackup.NONE).confirm(false, new PrintWriter(printed));
    assertThat(printed.toString()).isEmpty();
  }
}
