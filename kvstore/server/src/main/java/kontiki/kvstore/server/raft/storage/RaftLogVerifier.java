package kontiki.kvstore.server.raft.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.server.EtcdMemberStartException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the whole log before Ratis loads it. Ratis drops everything after an entry that seems to
 * extend past its file, and accepts a closed segment that has been truncated, so acknowledged
 * writes could be lost silently. Ratis also rejects a log with a torn tail after a power failure,
 * or with old segments left by a crash, although both contain everything that was acknowledged.
 */
public final class RaftLogVerifier {
  private static final Logger LOG = LoggerFactory.getLogger(RaftLogVerifier.class);

  private final Path directory;
  private final long applied;
  private final long reached;

  /**
   * @param directory the directory of the log segments
   * @param applied the last index that is durable in the storage engine
   * @param reached see {@link LogWatermark}
   */
  public RaftLogVerifier(Path directory, long applied, long reached) {
    this.directory = directory;
    this.applied = applied;
    this.reached = reached;
  }

  /**
   * Repairs the log so that Ratis loads all of it: truncates a torn tail, which was never
   * acknowledged, and deletes the segments left by an interrupted purge.
   *
   * @throws EtcdMemberStartException if data is corrupt or missing; the message names the file and
   *     says what to do
   */
  public void run() throws IOException {
    List<RaftLogSegment> files = deletePurgedSegments();
    long next = applied + 1;
    for (int i = 0; i < files.size(); i++) {
      RaftLogSegment file = files.get(i);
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
    // The previous process may have exited, or its fsync may have failed, with entries that are
    // only in the page cache. Ratis takes everything that it loads as synced.
    for (RaftLogSegment file : files(directory)) {
      if (file.isOpen()) {
        file.rewriteAfter(reached);
      }
    }
    DurableFiles.sync(directory);
  }

  /**
   * Verifies the syntax of the file with the term and the vote, which has no checksum.
   *
   * @throws EtcdMemberStartException if the directory has a log, and that file is missing or
   *     invalid
   */
  public static void verifyVote(Path directory) throws IOException {
    Path file = directory.resolve("raft-meta");
    String text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    if (!text.matches("(#.*\\R)*term=\\d+\\RvotedFor=[0-9a-f]*\\R")
        && Files.exists(directory)
        && !files(directory).isEmpty()) {
      throw CorruptionErrors.of(file + " is damaged or missing, so this member's votes are lost");
    }
  }

  /**
   * Verifies the closed segments of a log that is in use.
   *
   * @return an error for the first corrupt segment, or null if there is none
   */
  public static @Nullable EtcdMemberStartException findCorruption(Path directory) {
    try {
      for (RaftLogSegment file : files(directory)) {
        RaftLogSegment.ScanResult content = file.isOpen() ? null : file.read();
        if (content != null && content.end() != RaftLogSegment.TailState.INTACT) {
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
  private long check(RaftLogSegment file, boolean newest) throws IOException {
    RaftLogSegment.ScanResult content = file.read();
    // Nothing after this point can have been acknowledged.
    boolean mayTruncate = newest && content.last() >= reached;
    switch (content.end()) {
      case INTACT -> {
        if (!file.isOpen() && content.last() != file.last()) {
          if (!mayTruncate) {
            throw damaged(file, "it ends at entry " + content.last());
          }
          finishTruncation(file, content.last());
        }
      }
      case TORN -> {
        if (!mayTruncate || !file.isOpen()) {
          throw damaged(file, content.reason());
        }
        LOG.warn(
            "truncating the torn, unacknowledged tail of the raft log file={} byte={} last={}",
            file.path(),
            content.bytes(),
            content.last());
        truncate(file.path(), content.bytes());
      }
      case DAMAGED -> throw damaged(file, content.reason());
    }
    return content.last();
  }

  /**
   * Deletes the segments left by an interrupted purge and returns the rest. Ratis purges the newest
   * of the old segments first.
   */
  private List<RaftLogSegment> deletePurgedSegments() throws IOException {
    List<RaftLogSegment> files = files(directory);
    int firstKept = 0;
    for (int i = 1; i < files.size(); i++) {
      RaftLogSegment before = files.get(i - 1);
      if (!before.isOpen()
          && before.last() + 1 < files.get(i).first()
          && files.get(i).first() <= applied + 1) {
        firstKept = i;
      }
    }
    delete(files.subList(0, firstKept));
    return files.subList(firstKept, files.size());
  }

  private static void delete(List<RaftLogSegment> old) throws IOException {
    for (RaftLogSegment file : old) {
      LOG.info("deleting an old log segment left by a crash file={}", file.path());
      Files.delete(file.path());
    }
  }

  /** Returns the segments in log order. */
  static List<RaftLogSegment> files(Path directory) throws IOException {
    List<RaftLogSegment> files = new ArrayList<>();
    try (Stream<Path> list = Files.list(directory)) {
      for (Iterator<Path> it = list.iterator(); it.hasNext(); ) {
        RaftLogSegment.of(it.next()).ifPresent(files::add);
      }
    }
    files.sort(Comparator.comparingLong(RaftLogSegment::first));
    return files;
  }

  /** Completes a truncation after a crash between Ratis shortening the file and renaming it. */
  private static void finishTruncation(RaftLogSegment file, long last) throws IOException {
    if (last < file.first()) {
      Files.delete(file.path());
    } else {
      Files.move(file.path(), file.path().resolveSibling("log_" + file.first() + "-" + last));
    }
  }

  private static void truncate(Path file, long bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(bytes).force(true);
    }
  }

  private static EtcdMemberStartException damaged(RaftLogSegment file, String reason) {
    return new EtcdMemberStartException(
        "the log file " + file.path() + " is damaged: " + reason + ". " + CorruptionErrors.ADVICE);
  }

  private EtcdMemberStartException missing(long from, long to) {
    return new EtcdMemberStartException(
        "entries "
            + from
            + " to "
            + to
            + " are neither in the log "
            + directory
            + " nor in the database: a file is missing or truncated. "
            + CorruptionErrors.ADVICE);
  }
}
