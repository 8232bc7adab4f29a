package kontiki.kvstore.server.raft.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The sizes of the log's files at one moment.
 *
 * @param segments oldest first
 */
public record RaftLogSizes(List<Segment> segments) {
  /** No entry. */
  public static final long NONE = -1;

  /**
   * @param last the index of the file's last entry, or {@link #NONE} if it is still being written
   */
  public record Segment(long last, long bytes) {}

  /** Lists the files, without those before {@code firstIndex}, which are being deleted. */
  public static RaftLogSizes read(Path directory, long firstIndex) {
    try {
      return new RaftLogSizes(
          RaftLogVerifier.files(directory).stream()
              .filter(file -> file.first() >= firstIndex)
              .map(file ->
                  new Segment(file.isOpen() ? NONE : file.last(), file.path().toFile().length()))
              .toList());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list the raft log in " + directory, e);
    }
  }

  public long bytes() {
    return segments.stream().mapToLong(Segment::bytes).sum();
  }

  /** Returns up to which index the log must be deleted to fit in this size, or {@link #NONE}. */
  public long indexToFit(long maxBytes) {
    long bytes = 0;
    for (Segment segment : segments.reversed()) {
      bytes += segment.bytes;
      if (bytes > maxBytes && segment.last != NONE) {
        return segment.last;
      }
    }
    return NONE;
  }

  /** Returns the last index of this many oldest files, or the largest index if those are all. */
  public long endOfOldest(int files) {
    return files < segments.size() ? segments.get(files - 1).last : Long.MAX_VALUE;
  }
}
