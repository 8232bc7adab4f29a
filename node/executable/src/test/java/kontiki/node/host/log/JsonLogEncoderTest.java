package kontiki.node.host.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonLogEncoderTest {
  private static String line(String message, @Nullable Throwable failure, Object... arguments) {
    var context = new LoggerContext();
    var event =
        new LoggingEvent(
            "test", context.getLogger("kontiki.a"), Level.WARN, message, failure, arguments);
    event.setInstant(Instant.EPOCH);
    var lines = new JsonLogEncoder();
    lines.setContext(context);
    lines.start();
    return new String(lines.encode(event), StandardCharsets.UTF_8);
  }

  @Test
  void extractsMessageFields() {
    assertThat(line("took too long key=\"a \\\"b=c\" urls=[x, y] {} empty=", null, "commit_ms=7"))
        .isEqualTo(
            "{\"time\":\"1970-01-01T00:00:00Z\",\"level\":\"WARN\",\"logger\":\"kontiki.a\","
                + "\"message\":\"took too long key=\\\"a \\\\\\\"b=c\\\" urls=[x, y] commit_ms=7"
                + " empty=\",\"fields\":{\"key\":\"a \\\\\\\"b=c\",\"urls\":\"[x, y]\","
                + "\"commit_ms\":\"7\",\"empty\":\"\"}}\n");
  }

  @Test
  void keepsExceptionOnOneLine() {
    assertThat(line("failed", new IllegalStateException("broken")))
        .contains("\"fields\":{},\"exception\":\"java.lang.IllegalStateException: broken\\n")
        .hasLineCount(1);
  }
}
