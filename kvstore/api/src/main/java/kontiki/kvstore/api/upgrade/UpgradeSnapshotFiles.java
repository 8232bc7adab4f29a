package kontiki.kvstore.api.upgrade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.base.Internal;
import kontiki.base.Release;

/**
 * The snapshots in a directory that were taken before a release first opened the data. Their names
 * have the form {@code TIME-before-VERSION-COMMIT.SUFFIX}. Other files are left alone. Stateless.
 *
 * @param suffix with its dot
 */
@Internal
public record UpgradeSnapshotFiles(Path directory, String suffix) {
  private static final Duration RETENTION = Duration.ofDays(14);
  private static final int MAX_FILES = 3;
  private static final int EXPIRY_CHECK_MINUTES = 60;

  /**
   * How long a snapshot serves the same upgrade. The upgrade command takes it from the running
   * member, and the members of that host then restart without taking another.
   */
  private static final Duration REUSE_PERIOD = Duration.ofMinutes(10);

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private static final Pattern NAME = Pattern.compile("(\\d{8}-\\d{6})-before-.+");

  /** A complete snapshot. */
  public record Entry(Path file, Instant time) {
    public Instant expiry() {
      return time.plus(RETENTION);
    }
  }

  /** Writes a snapshot. */
  public interface Writer {
    /** The file does not exist yet. */
    void writeTo(Path file) throws IOException, InterruptedException;
  }

  /** Returns the snapshots, oldest first. */
  public List<Entry> list() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().flatMap(file -> parse(file).stream()).toList();
    }
  }

  /**
   * Returns the snapshot for the upgrade to a release, and takes it unless that has just been done.
   * The caller must keep others from doing the same meanwhile.
   *
   * @param writer must create the file atomically and durably
   */
  public Path ensure(Release release, Instant now, Writer writer)
      throws IOException, InterruptedException {
    String ending =
        "-before-%s-%s".formatted(release.version(), release.commit()).replaceAll("[^\\w.-]", "_")
            + suffix;
    List<Entry> earlier = list();
    if (!earlier.isEmpty()) {
      Entry newest = earlier.getLast();
      Duration age = Duration.between(newest.time(), now);
      if (newest.file().toString().endsWith(ending)
          && !age.isNegative()
          && age.compareTo(REUSE_PERIOD) < 0) {
        return newest.file();
      }
    }
    Path file = directory.resolve(TIME.format(now) + ending);
    writer.writeTo(file);
    for (Entry old : earlier.subList(0, Math.max(0, earlier.size() + 1 - MAX_FILES))) {
      Files.deleteIfExists(old.file());
    }
    return file;
  }

  /**
   * Starts a thread that deletes the snapshots as they expire, until the process exits.
   *
   * @param onFailure gets each error; the next check tries again
   */
  public void expireInBackground(InstantSource clock, Consumer<IOException> onFailure) {
    Runnable check =
        () -> {
          try {
            expire(clock.instant());
          } catch (IOException failed) {
            onFailure.accept(failed);
          }
        };
    var _ =
        Executors.newSingleThreadScheduledExecutor(
                Thread.ofVirtual().name("snapshot-expiry").factory())
            .scheduleWithFixedDelay(check, 1, EXPIRY_CHECK_MINUTES, TimeUnit.MINUTES);
  }

  void expire(Instant now) throws IOException {
    for (Entry entry : list()) {
      if (!entry.expiry().isAfter(now)) {
        Files.deleteIfExists(entry.file());
      }
    }
  }

  private Optional<Entry> parse(Path file) {
    Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
    if (!name.matches() || !name.group().endsWith(suffix)) {
      return Optional.empty();
    }
    try {
      return Optional.of(new Entry(file, TIME.parse(name.group(1), Instant::from)));
    } catch (DateTimeParseException notATime) {
      return Optional.empty();
    }
  }
}
