package kontiki.orchestrator.apiserver.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import kontiki.orchestrator.apiserver.audit.RotatingFile.Limits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RotatingFileTest {
  private static final byte[] LINE = "0123456789\n".getBytes(StandardCharsets.UTF_8);

  @TempDir Path directory;
  private final AtomicReference<Instant> now =
      new AtomicReference<>(Instant.parse("2030-01-01T00:00:00Z"));
  private final InstantSource clock = now::get;

  private List<String> files() throws IOException {
    try (var all = Files.list(directory)) {
      return all.map(each -> String.valueOf(each.getFileName())).sorted().toList();
    }
  }

  @Test
  void rotatesAndKeepsMaxBackups() throws IOException {
    Path log = directory.resolve("audit.log");
    Files.writeString(directory.resolve("audit-notes.log"), "somebody else's");
    try (RotatingFile file = new RotatingFile(log, new Limits(25, 2, Duration.ZERO), clock)) {
      for (int i = 0; i < 9; i++) {
        file.write(LINE);
        now.updateAndGet(time -> time.plusSeconds(60));
      }
    }
    assertThat(files())
        .containsExactly(
            "audit-2030-01-01T00-06-00.000.log",
            "audit-2030-01-01T00-08-00.000.log",
            "audit-notes.log",
            "audit.log");
    assertThat(Files.size(log)).isEqualTo(LINE.length);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(log)))
        .isEqualTo("rw-------");
  }

  @Test
  void deletesExpiredBackups() throws IOException {
    Path log = directory.resolve("audit");
    try (RotatingFile file = new RotatingFile(log, new Limits(11, 0, Duration.ofDays(2)), clock)) {
      for (int i = 0; i < 6; i++) {
        file.write(LINE);
        now.updateAndGet(time -> time.plus(Duration.ofDays(1)));
      }
    }
    assertThat(files())
        .containsExactly(
            "audit",
            "audit-2030-01-04T00-00-00.000",
            "audit-2030-01-05T00-00-00.000",
            "audit-2030-01-06T00-00-00.000");
  }

  @Test
  void appendsToExistingFile() throws IOException {
    Path log = directory.resolve("audit.log");
    for (int i = 0; i < 2; i++) {
      try (RotatingFile file = new RotatingFile(log, new Limits(100, 0, Duration.ZERO), clock)) {
        file.write(LINE);
      }
    }
    assertThat(Files.readAllLines(log)).hasSize(2);
  }

  @Test
  void everyWriteFailsOnFullDisk() throws IOException {
    Path full = Path.of("/dev/full");
    try (RotatingFile file = new RotatingFile(full, new Limits(100, 0, Duration.ZERO), clock)) {
      assertThatThrownBy(() -> file.write(LINE)).isInstanceOf(IOException.class);
      assertThatThrownBy(() -> file.write(LINE)).isInstanceOf(IOException.class);
    }
  }
}
