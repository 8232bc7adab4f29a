package kontiki.node.host.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

class TextLogLayoutTest {
  @Test
  void escapesNewlinesAndControlCharacters() {
    LoggerContext context = new LoggerContext();
    TextLogLayout layout = new TextLogLayout();
    layout.setContext(context);
    layout.start();
    String forged = "a\nFORGED\rFORGED\u001b[2J\u009b";

    String text =
        layout.doLayout(
            new LoggingEvent(
                "",
                context.getLogger("test"),
                Level.WARN,
                "path={}",
                new IllegalStateException(forged),
                new Object[] {forged}));

    List<String> lines = text.lines().toList();
    assertThat(lines.getFirst())
        .endsWith("WARN  test path=a\\nFORGED\\u000dFORGED\\u001b[2J\\u009b ");
    assertThat(lines.subList(1, lines.size())).isNotEmpty().allMatch(line -> line.startsWith("\t"));
    assertThat(text)
        .doesNotContain("\u001b", "\u009b", "\r")
        .contains("at kontiki.node.host.log.TextLogLayoutTest");
  }
}
