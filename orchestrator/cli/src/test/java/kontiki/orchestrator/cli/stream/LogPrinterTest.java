package kontiki.orchestrator.cli.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import kontiki.orchestrator.logs.LogOrigin;
import kontiki.orchestrator.logs.LogRecord;
import org.junit.jupiter.api.Test;

class LogPrinterTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final StringWriter err = new StringWriter();

  private int print(String message, boolean terminal, boolean truncated) throws IOException {
    LogPrinter printer =
        new LogPrinter(
            new LogPrinter.Format(false, LogPrinter.Prefix.NONE, false, terminal),
            new PrintStream(out, true, UTF_8),
            new PrintWriter(err, true));
    LogOrigin origin = new LogOrigin("shop", "", "web", "", "main", 0, "kn1");
    printer.print(new LogRecord(Instant.EPOCH, origin, "stdout", message, truncated));
    printer.flush();
    return printer.exitCode();
  }

  @Test
  void escapesControlCharactersOnlyOnATerminal() throws IOException {
    assertThat(print("\033[2J\r中", true, false)).isZero();
    assertThat(print("\033[2J\r中", false, false)).isZero();
    assertThat(out.toString(UTF_8)).isEqualTo("\\u001b[2J\\u000d中\n\033[2J\r中\n");
  }

  @Test
  void reportsATruncatedLine() throws IOException {
    assertThat(print("start", false, true)).isEqualTo(3);
    assertThat(err.toString()).contains("pod web", "truncated");
  }
}
