package kontiki.base.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.cli.DataLoss.LastBackup;
import kontiki.base.files.DurableFiles;
import kontiki.base.text.Units;

/**
 * A control plane's record of the last successful backup. It is a file in the data directory,
 * because a {@link DataLoss} must show it also while the cluster is stopped or broken.
 *
 * @param epochSecond zero if the cluster has never had a backup
 * @param isFull false for a backup file, which has no volumes
 */
public record BackupRecord(long epochSecond, boolean isFull) {
  /** The path of the record, relative to the data directory. */
  public static final String FILE = "backups/last-success";

  private static final Pattern FORMAT = Pattern.compile("(\\d{1,12}) (full|file)\n");

  /** Returns empty if the file is missing or damaged. */
  public static Optional<BackupRecord> read(Path dataDirectory) throws IOException {
    Path file = file(dataDirectory);
    return Files.exists(file)
        ? parse(Files.readString(file, StandardCharsets.ISO_8859_1))
        : Optional.empty();
  }

  /** Returns empty unless the text is the content of an intact {@link #FILE}. */
  public static Optional<BackupRecord> parse(String text) {
    Matcher match = FORMAT.matcher(text);
    return match.matches()
        ? Optional.of(
            new BackupRecord(Long.parseLong(match.group(1)), match.group(2).equals("full")))
        : Optional.empty();
  }

  /** Returns the last backup according to the record in a data directory. */
  public static LastBackup lastBackup(Path dataDirectory) throws IOException {
    return lastBackup(read(dataDirectory));
  }

  /** Returns the last backup according to a record, which may be missing. */
  public static LastBackup lastBackup(Optional<BackupRecord> record) {
    return record
        .map(BackupRecord::toLastBackup)
        .orElse(new LastBackup.Absent("none that this host knows of"));
  }

  /** Replaces the record. The caller keeps other processes from doing so at the same time. */
  public void write(Path dataDirectory) throws IOException {
    String line = epochSecond + (isFull ? " full\n" : " file\n");
    DurableFiles.write(file(dataDirectory), line.getBytes(StandardCharsets.US_ASCII));
  }

  private LastBackup toLastBackup() {
    Instant time = Instant.ofEpochSecond(epochSecond);
    if (epochSecond == 0) {
      return LastBackup.NONE;
    } else if (isFull) {
      return new LastBackup.Taken(time);
    }
    String age = Units.formatAge(Duration.between(time, Instant.now()));
    return new LastBackup.Absent(age + " ago, to a backup file, which has no volumes");
  }

  private static Path file(Path dataDirectory) {
    return dataDirectory.resolve(FILE);
  }
}
