package kontiki.kvstore.api.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.kvstore.api.pb.BackupHeader;
import org.jspecify.annotations.Nullable;

/** A {@link BackupWriter} directory, or one chain in it. It can be read while it is written. */
public record Backup(Path directory) {
  /** The resolution of point-in-time recovery. */
  public static final Duration PRECISION = Duration.ofSeconds(2);

  /**
   * A restore point: the state at one revision.
   *
   * @param untilMillis if users and roles changed after the revision, they are restored as of this
   *     time
   */
  public record Point(Chain chain, long revision, long untilMillis) {
    /** Creates a restore point with the last users and roles recorded before the next revision. */
    public Point(Chain chain, long revision) {
      this(chain, revision, Long.MAX_VALUE);
    }
  }

  /** Returns the chains, oldest first. */
  public List<Chain> chains() throws IOException {
    if (Chain.isChain(directory)) {
      return List.of(new Chain(directory));
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.getFileName().toString().matches("\\d{6,}-\\d{8}T\\d{6}Z"))
          .sorted()
          .map(Chain::new)
          .toList();
    }
  }

  private List<Chain> requireChains() throws IOException {
    List<Chain> chains = chains();
    if (chains.isEmpty()) {
      throw new BackupException(directory + " contains no backup");
    }
    return chains;
  }

  /** Returns the most recent restore point. */
  public Point newest() throws IOException {
    Chain chain = requireChains().getLast();
    return new Point(chain, chain.end().tip().revision());
  }

  /**
   * Returns the restore point of a revision.
   *
   * @throws BackupException if the revision is missing or ambiguous; the message says what to do
   */
  public Point at(long revision) throws IOException {
    List<Chain> chains = requireChains();
    // For each history, use the newest snapshot before the revision: it needs the least replay.
    TreeMap<Integer, Chain> found = new TreeMap<>();
    String damage = "";
    for (Chain chain : chains) {
      try {
        BackupHeader first = chain.first();
        if (first.getRevision() <= revision && revision <= chain.end().tip().revision()) {
          found.put(first.getHistory(), chain);
        }
      } catch (BackupException e) {
        damage = "; " + e.getMessage();
      }
    }
    if (found.size() > 1) {
      throw new BackupException(
          "revision "
              + revision
              + " is ambiguous because the store was restored during the backup: specify one of the"
              + " directories "
              + String.join(
                  ", ",
                  found.values().stream().map(chain -> chain.directory().toString()).toList()));
    }
    Chain chain =
        found.isEmpty() ? findInSnapshotHistory(chains, revision) : found.firstEntry().getValue();
    if (chain == null) {
      throw new BackupException(
          "revision "
              + revision
              + " is not in "
              + directory
              + ": use 'list' to see the available revisions"
              + damage);
    }
    return new Point(chain, revision);
  }

  /** A snapshot also contains earlier revisions, back to the store's last compaction. */
  private static @Nullable Chain findInSnapshotHistory(List<Chain> chains, long revision)
      throws IOException {
    for (Chain chain : chains) {
      Base base = Base.read(chain.base());
      if (base.compactRevision() <= revision && revision <= base.tip().revision()) {
        return chain;
      }
    }
    return null;
  }

  /**
   * Returns the restore point of a time, by the clock of the host that took the backup.
   *
   * @throws BackupException if the state at that time is unknown; the message says what is
   *     available
   */
  public Point at(Instant time) throws IOException {
    List<Chain> chains = requireChains();
    Chain before = null;
    for (Chain chain : chains) {
      if (chain.first().getTimeMillis() <= time.toEpochMilli()) {
        before = chain;
      }
    }
    if (before == null) {
      throw new BackupException(
          "the oldest state in %s is from %s"
              .formatted(
                  directory, Instant.ofEpochMilli(chains.getFirst().first().getTimeMillis())));
    }
    long millis = time.toEpochMilli();
    return new Point(before, revision(before, millis), millis);
  }

  private static long revision(Chain chain, long time) throws IOException {
    long[] reached = {chain.first().getRevision()};
    List<RecordingGap> gaps = new ArrayList<>();
    boolean[] past = {false};
    long[] end = {chain.first().getTimeMillis(), reached[0]};
    try {
      chain.read((record, revision) -> {
        end[0] = Math.max(end[0], record.getTimeMillis());
        end[1] = revision;
        if (record.getTimeMillis() <= time && !past[0]) {
          reached[0] = revision;
        } else if (record.getEventsCount() > 0) {
          past[0] = true;
          long since = record.getSinceMillis();
          if (since < time && record.getTimeMillis() - since > PRECISION.toMillis()) {
            gaps.add(new RecordingGap(since, record.getTimeMillis(), revision));
          }
        }
      });
    } catch (BackupException damage) {
      if (end[0] <= time) {
        throw damage;
      }
      // Corruption after the requested time does not matter.
    }
    if (!gaps.isEmpty()) {
      RecordingGap last = gaps.getLast();
      throw new BackupException(
          ("the backup lost contact with the store between %s and %s, and received revisions %d to"
                  + " %d afterwards: specify one of them, or %d for the state before the gap")
              .formatted(
                  Instant.ofEpochMilli(gaps.getFirst().since()),
                  Instant.ofEpochMilli(last.until()),
                  reached[0] + 1,
                  last.revision(),
                  reached[0]));
    }
    if (time - end[0] > PRECISION.toMillis()) {
      throw new BackupException(
          "%s ends at %s, with revision %d"
              .formatted(chain.directory(), Instant.ofEpochMilli(end[0]), end[1]));
    }
    return reached[0];
  }

  /** A period without contact to the store, so the exact times of its changes are unknown. */
  private record RecordingGap(long since, long until, long revision) {}
}
