package kontiki.kvstore.api.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import kontiki.kvstore.api.pb.BackupHeader;
import kontiki.kvstore.api.pb.BackupRecord;

/**
 * A directory with a base snapshot and the segment files that record all later changes.
 *
 * @param directory the directory, whose name starts with a sequence number
 */
public record Chain(Path directory) {
  static final String SEGMENT = "changes-%06d";
  private static final String BASE = "base.db";

  /** Receives each record, in order. */
  @FunctionalInterface
  public interface Visitor {
    /**
     * Visits one record.
     *
     * @param revision the newest complete revision, including this record
     */
    void visit(BackupRecord record, long revision) throws IOException;
  }

  /**
   * The range of changes that a chain covers.
   *
   * @param first the header of the first segment, with the revision and time of the snapshot
   * @param revision the newest complete revision
   * @param timeMillis the time up to which the chain is current
   * @param bytes the total size of the segment files
   * @param cutOff whether the last segment ends in the middle of a record
   */
  public record Extent(
      BackupHeader first, long revision, long timeMillis, long bytes, boolean cutOff) {}

  /** The position after the last readable record, where writing can resume. */
  record AppendPosition(
      Path segment, long position, int checksum, Position.Tip tip, long timeMillis) {}

  public static boolean isChain(Path directory) {
    return Files.isRegularFile(directory.resolve(BASE));
  }

  public Path base() {
    return directory.resolve(BASE);
  }

  int number() {
    return Integer.parseInt(directory.getFileName().toString().split("-", 2)[0]);
  }

  /** Returns the segment files in order. A valid chain has at least one. */
  List<Path> segments() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.getFileName().toString().matches("changes-\\d+"))
          .sorted()
          .toList();
    }
  }

  /** Returns the header of the first segment, with the revision and time of the snapshot. */
  public BackupHeader first() throws IOException {
    List<Path> segments = segments();
    if (segments.isEmpty()) {
      throw new BackupException(directory + " has no changes files; even the first one is missing");
    }
    return header(segments.getFirst());
  }

  private static BackupHeader header(Path segment) throws IOException {
    try (SegmentReader reader = SegmentReader.open(segment)) {
      return reader.header();
    }
  }

  /**
   * Reads every change, which verifies all files except the snapshot.
   *
   * @throws BackupException if a file is corrupt or missing
   */
  public Extent read(Visitor visitor) throws IOException {
    return read(0, visitor);
  }

  /** Reads changes starting at the segment that contains the revision following {@code after}. */
  Extent read(long after, Visitor visitor) throws IOException {
    BackupHeader first = first();
    List<Path> segments = segments();
    int from = 0;
    while (from + 1 < segments.size() && header(segments.get(from + 1)).getRevision() <= after) {
      from++;
    }
    Position position = new Position(tip(header(segments.get(from))));
    long time = first.getTimeMillis();
    long bytes = 0;
    boolean cutOff = false;
    for (Path segment : segments.subList(from, segments.size())) {
      try (SegmentReader reader = SegmentReader.open(segment)) {
        long begins = reader.header().getRevision();
        if (cutOff || !position.isWhole() || begins != position.tip().revision()) {
          throw missing(segment, position.tip().revision(), begins);
        }
        for (BackupRecord next = reader.next(); next != null; next = reader.next()) {
          position.add(next, segment);
          visitor.visit(next, position.tip().revision());
          time = Math.max(time, next.getTimeMillis());
        }
        cutOff = reader.isCutOff();
        bytes += Files.size(segment);
      } catch (BackupException e) {
        throw new BackupException(
            e.getMessage()
                + "; revisions before "
                + (position.tip().revision() + 1)
                + " can be restored");
      }
    }
    return new Extent(first, position.tip().revision(), time, bytes, cutOff);
  }

  private static BackupException missing(Path segment, long reached, long begins) {
    return new BackupException(
        segment
            + " starts after revision "
            + begins
            + ", but the preceding data ends at revision "
            + reached
            + ": a file is missing or truncated");
  }

  /**
   * Returns where writing can resume in the last segment. Any data after that is truncated or
   * corrupt.
   *
   * @throws BackupException if the chain cannot be resumed
   */
  AppendPosition end() throws IOException {
    List<Path> segments = segments();
    if (segments.isEmpty()) {
      throw new BackupException(directory + " has no changes files");
    }
    Path segment = segments.getLast();
    try (SegmentReader reader = SegmentReader.open(segment)) {
      Position position = new Position(tip(reader.header()));
      long time = reader.header().getTimeMillis();
      AppendPosition end =
          new AppendPosition(segment, reader.position(), reader.checksum(), position.tip(), time);
      try {
        for (BackupRecord next = reader.next(); next != null; next = reader.next()) {
          position.add(next, segment);
          time = Math.max(time, next.getTimeMillis());
          if (position.isWhole()) {
            end =
                new AppendPosition(
                    segment, reader.position(), reader.checksum(), position.tip(), time);
          }
        }
      } catch (BackupException damaged) {
        return end;
      }
      return end;
    }
  }

  private static Position.Tip tip(BackupHeader header) {
    return new Position.Tip(header.getRevision(), header.getFingerprint());
  }
}
