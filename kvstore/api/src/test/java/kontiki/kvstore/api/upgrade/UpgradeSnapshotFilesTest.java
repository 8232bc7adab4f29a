package kontiki.kvstore.api.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import kontiki.base.Release;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpgradeSnapshotFilesTest {
  private static final Instant START = Instant.parse("2027-01-31T03:00:00Z");

  @TempDir private Path directory;

  private UpgradeSnapshotFiles files() {
    return new UpgradeSnapshotFiles(directory, ".db");
  }

  private Path ensure(String version, int minutes) throws IOException, InterruptedException {
    return files()
        .ensure(
            new Release(version, "abc"),
            START.plus(Duration.ofMinutes(minutes)),
            Files::createFile);
  }

  @Test
  void reusesOnlyARecentSnapshotOfTheSameUpgrade() throws Exception {
    Path first = ensure("2.0.0", 0);
    assertThat(first).hasFileName("20270131-030000-before-2.0.0-abc.db");
    assertThat(ensure("2.0.0", 9)).isEqualTo(first);
    Path second = ensure("2.0.0", 10);
    assertThat(second).isNotEqualTo(first);
    assertThat(ensure("2.0.1", 11)).isNotIn(first, second);
  }

  @Test
  void keepsThreeIncludingTheNewOneIfTheClockWasSetBack() throws Exception {
    Path oldest = ensure("2.0.0", 60);
    Path second = ensure("2.0.1", 61);
    Path third = ensure("2.0.2", 62);
    assertThatThrownBy(() ->
            files()
                .ensure(
                    new Release("2.0.3", "abc"),
                    START,
                    _ -> {
                      throw new IOException("full");
                    }))
        .hasMessage("full");
    assertThat(oldest).exists();

    Path added = ensure("2.0.2", 0);

    assertThat(files().list())
        .extracting(UpgradeSnapshotFiles.Entry::file)
        .containsExactly(added, second, third);
  }

  @Test
  void expiresAfterFourteenDaysAndLeavesOtherFiles() throws Exception {
    Path snapshot = ensure("2.0.0", 0);
    Path scheduled = Files.createFile(directory.resolve("20270101-000000.db"));
    Path renamed = Files.createFile(directory.resolve("20270101-000000-before-2.0.0.db.kept"));
    Instant expiry = START.plus(Duration.ofDays(14));

    files().expire(expiry.minusSeconds(1));
    assertThat(snapshot).exists();
    files().expire(expiry);

    assertThat(snapshot).doesNotExist();
    assertThat(scheduled).exists();
    assertThat(renamed).exists();
  }
}
