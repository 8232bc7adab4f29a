package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import kontiki.kvstore.server.StartException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the whole log before Ratis loads it. Ratis drops everything after an entry that seems to
 * extend past its file, and accepts a closed segment that has been truncated, so acknowledged
 * writes could be lost silently. Ratis also rejects a log with a torn tail after a power failure,
 * or with old segments left by a crash, although both contain everything that was acknowledged.
 */
final class LogCheck {
  private static final Logger LOG = LoggerFactory.getLogger(LogCheck.class);

  private final Path directory;
  private final long applied;
  private final long reached;

  /**
   * @param directory the directory of the log segments
   * @param applied the last index that is durable in the storage engine
   * @param reached see {@link ReachedIndex}
   */
  LogCheck(Path directory, long applied, long reached) {
    this.directory = directory;
    this.applied = applied;
    this.reached = reached;
  }

  /**
   * Repairs the log so that Ratis loads all of it: truncates a torn tail, which was never
   * acknowledged, and deletes the segments left by an interrupted purge.
   *
   * @throws StartException if data is corrupt or missing; the message names the file and says what
   *     to do
   */
  void run() throws IOException {
    List<LogFile> files = withoutPurged();
    long next = applied + 1;
    for (int i = 0; i < files.size(); i++) {
      LogFile file = files.get(i);
      if (file.first() > next) {
        throw missing(next, file.first() - 1);
      }
      next = check(file, i == files.size() - 1) + 1;
    }
    long last = Math.max(next - 1, applied);
    if (last < reached) {
      throw missing(last + 1, reached);
    }
    if (next <= applied) {
      // The member crashed after installing a snapshot but before purging the log. Ratis would keep
      // the open segment and could never append the entries after the snapshot.
      delete(files);
    }
  }

  /**
   * Verifies the closed segments of a log that is in use.
   *
   * @return an error for the first corrupt segment, or null if there is none
   */
  static @Nullable StartException damage(Path directory) {
    try {
      for (LogFile file : files(directory)) {
        LogFile.Content content = file.isOpen() ? null : file.read();
        if (content != null && content.end() != LogFile.End.WHOLE) {
          return damaged(file, content.reason());
        }
      }
    } catch (IOException e) {
      // Ratis may delete old segments concurrently.
      LOG.info("cannot verify the raft log: {}", e.toString());
    }
    return null;
  }

  /** Verifies a segment and returns the index of its last entry. */
  private long check(LogFile file, boolean newest) throws IOException {
    LogFile.Content content = file.read();
    // Nothing after this point can have been acknowledged.
    boolean mayEnd = newest && content.last() >= reached;
    switch (content.end()) {
      case WHOLE -> {
        if (!file.isOpen() && content.last() != file.last()) {
          if (!mayEnd) {
            throw damaged(file, "it ends at entry " + content.last());
          }
          finishTruncation(file, content.last());
        }
      }
      case TORN -> {
        if (!mayEnd || !file.isOpen()) {
          throw damaged(file, content.reason());
        }
        LOG.warn(
            "truncating the torn, unacknowledged tail of the raft log file={} byte={} last={}",
            file.path(),
            content.bytes(),
            content.last());
        cut(file.path(), content.bytes());
      }
      case DAMAGED -> throw damaged(file, content.reason());
    }
    return content.last();
  }

  /**
   * Deletes the segments left by an interrupted purge and returns the rest. Ratis purges the newest
   * of the old segments first.
   */
  private List<LogFile> withoutPurged() throws IOException {
    List<LogFile> files = files(directory);
    int kept = 0;
    for (int i = 1; i < files.size(); i++) {
      LogFile before = files.get(i - 1);
      if (!before.isOpen()
          && before.last() + 1 < files.get(i).first()
          && files.get(i).first() <= applied + 1) {
        kept = i;
      }
    }
    delete(files.subList(0, kept));
    return files.subList(kept, files.size());
  }

  private static void delete(List<LogFile> old) throws IOException {
    for (LogFile file : old) {
      LOG.info("deleting an old log segment left by a crash file={}", file.path());
      Files.delete(file.path());
    }
  }

  private static List<LogFile> files(Path directory) throws IOException {
    List<LogFile> files = new ArrayList<>();
    try (Stream<Path> list = Files.list(directory)) {
      for (Iterator<Path> it = list.iterator(); it.hasNext(); ) {
        LogFile.of(it.next()).ifPresent(files::add);
      }
    }
    files.sort(Comparator.comparingLong(LogFile::first));
    return files;
  }

  /** Completes a truncation after a crash between Ratis shortening the file and renaming it. */
  private static void finishTruncation(LogFile file, long last) throws IOException {
    if (last < file.first()) {
      Files.delete(file.path());
    } else {
      Files.move(file.path(), file.path().resolveSibling("log_" + file.first() + "-" + last));
    }
  }

  private static void cut(Path file, long bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(bytes).force(true);
    }
  }

  private static StartException damaged(LogFile file, String reason) {
    return new StartException(
        "the log file " + file.path() + " is damaged: " + reason + ". " + Damage.ADVICE);
  }

  private StartException missing(long from, long to) {
    return new StartException(
        "entries "
            + from
            + " to "
            + to
            + " are neither in the log "
            + directory
            + " nor in the database: a file is missing or truncated. "
            + Damage.ADVICE);
  }
}
