package kontiki.orchestrator.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogWireFormatTest {
  private static final LogOrigin ORIGIN = new LogOrigin("shop", "1", "web", "2", "main", 3, "n");
  private static final Instant TIME = Instant.parse("2026-01-02T03:04:05.000000006Z");

  private static LogItemReader reader(byte[] response) {
    return new LogItemReader(new ByteArrayInputStream(response));
  }

  @Test
  void readsWhatWasWrittenAndSkipsUnknownTypes() throws IOException {
    byte[] huge = new byte[LogRecord.MAX_MESSAGE_BYTES + 1];
    LogRecord cut = LogRecord.of(TIME, ORIGIN, "stderr", huge, 0, huge.length);
    List<LogItem> items =
        List.of(
            new LogRecord(TIME, ORIGIN, "stdout", "a\n\"中\u001b", false),
            cut,
            new LogItem.Progress(TIME),
            new LogItem.Warning(LogItem.Reason.Truncated, "n", "why"),
            new LogItem.End());
    ByteArrayOutputStream response = new ByteArrayOutputStream();
    response.writeBytes("{\"type\":\"later\"}\n".getBytes(UTF_8));
    items.forEach(item -> response.writeBytes(LogWireFormat.encode(item)));
    LogItemReader reader = reader(response.toByteArray());
    for (LogItem item : items) {
      assertThat(reader.next()).isEqualTo(item);
    }
    assertThat(cut.truncated()).isTrue();
  }

  @Test
  void failsOnAnIncompleteInvalidOrEndlessLine() {
    for (String response :
        List.of("", "{\"type\":\"end\"}", "[]\n", "\n", "{\"type\":\"record\",\"time\":1}\n")) {
      assertThatIOException().isThrownBy(reader(response.getBytes(UTF_8))::next);
    }
    assertThatIOException()
        .isThrownBy(reader(new byte[2 << 20])::next)
        .withMessageContaining("too long");
  }
}
