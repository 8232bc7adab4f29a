package kontiki.node.host.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

class TextLogLayoutTest {
  @Test
  void formatsLinesAsLogbackPatternDoes() {
    LoggerContext context = new LoggerContext();
    PatternLayout expected = new PatternLayout();
    expected.setContext(context);
    expected.setPattern(
        "%d{\"yyyy-MM-dd'T'HH:mm:ss.SSS'Z'\", UTC} %-5level %logger{0} %msg %kvp%n");
    expected.start();
    TextLogLayout layout = new TextLogLayout();
    Random random = new Random(1);
    long millis = 1_800_000_000_000L;
    for (int i = 0; i < 500; i++) {
      Level level = List.of(Level.DEBUG, Level.INFO, Level.WARN, Level.ERROR).get(i % 4);
      var logger = context.getLogger(i % 3 == 0 ? "plain" : "a.b.Name");
      var event = new LoggingEvent("", logger, level, "é n={}", null, new Object[] {i});
      event.setTimeStamp(millis);
      for (int pair = random.nextInt(3); pair > 0; pair--) {
        event.addKeyValuePair(new KeyValuePair("key" + pair, pair == 1 ? null : "a b"));
      }
      assertThat(layout.doLayout(event)).isEqualTo(expected.doLayout(event));
      millis += random.nextInt(-300, 900);
    }
  }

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
