package kontiki.node.setup.supervisor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ComponentLogFileTest {

  @TempDir private Path directory;

  @Test
  void rotatesLogWhileWriterContinues() throws IOException {
    Path log = directory.resolve("a.log");
    try (OutputStream writer =
        Files.newOutputStream(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      for (int i = 0; i < 4; i++) {
        writer.write(("round " + i + " 0123456789\n").getBytes(UTF_8));
        ComponentLogFile.rotateIfFull(log, 10);
      }
      ComponentLogFile.rotateIfFull(log, 10);
      writer.write("last\n".getBytes(UTF_8));
    }
    assertThat(Files.readString(log)).isEqualTo("last\n");
    assertThat(Files.readString(directory.resolve("a.log.1"))).startsWith("round 3");
    assertThat(Files.readString(directory.resolve("a.log.2"))).startsWith("round 2");
    assertThat(directory.resolve("a.log.3")).doesNotExist();
  }

  @Test
  void findsLastErrorOrLastLine() throws IOException {
    Path log = directory.resolve("b.log");
    assertThat(ComponentLogFile.lastRelevantLine(log)).isEmpty();
    Files.writeString(log, "a\nb\n\n");
    assertThat(ComponentLogFile.lastRelevantLine(log)).isEqualTo("last line: b");
    Files.writeString(
        log, "2026 ERROR Store no space left\n2026 INFO  Store trying again\nlevel=info msg=x\n");
    assertThat(ComponentLogFile.lastRelevantLine(log))
        .isEqualTo("last error: 2026 ERROR Store no space left");
    Files.writeString(log, "time=1 level=fatal msg=\"no socket\"\nbye\n");
    assertThat(ComponentLogFile.lastRelevantLine(log)).contains("no socket");
  }
}
