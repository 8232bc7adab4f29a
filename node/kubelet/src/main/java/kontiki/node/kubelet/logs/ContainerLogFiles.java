package kontiki.node.kubelet.logs;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import kontiki.node.kubelet.files.DirectoryListing;
import org.jspecify.annotations.Nullable;

/**
 * The files of one container instance's log: its numbered segments, in the pod's log directory or
 * in the archive, and the current file, whose number is the next one. A segment is deleted from one
 * place only after it is synced in the next, and {@link #load} removes what a crash left over.
 *
 * <p>Any thread may read. A thread that changes files must hold its pod's lock. The monitor guards
 * the index, and is held while a file is opened or renamed so that a number always gets its file.
 */
final class ContainerLogFiles {
  /** How long the container runtime may still write to a file after it has opened the next one. */
  static final Duration ROTATION_DELAY = Duration.ofSeconds(2);

  /** How long a log without files stays listed, so that its readers can see its end. */
  static final Duration EMPTY_LOG_RETENTION = Duration.ofSeconds(30);

  /** The suffix of an empty file that records the last segment number after a purge. */
  private static final String PURGED = ".purged";

  private static final Pattern UNNUMBERED = Pattern.compile("\\d+\\.log\\.\\d{8}-\\d{6}(\\.gz)?");

  /** The container's state. It is {@code STARTING} until the container runtime lists it. */
  enum State {
    STARTING,
    RUNNING,
    EXITED
  }

  /** The outcome of opening a segment. */
  sealed interface OpenResult {}

  record Opened(FileChannel channel, boolean compressed) implements OpenResult {}

  record Missing(long nextSegment) implements OpenResult {}

  record NotWritten() implements OpenResult {}

  private final Path logFile;
  private final Path archive;
  private final InstantSource clock;
  private final NavigableMap<Long, LogSegment> segments = new TreeMap<>();
  private long currentNumber;

  /** The file that the runtime writes to. It differs from the log file during a rotation. */
  private Path currentFile;

  private Instant rotatedAt = Instant.EPOCH;
  private Instant releasedAt = Instant.EPOCH;
  private State state = State.EXITED;

  /** Whether the log may have files in the pod's log directory. */
  private boolean live;

  /**
   * Creates a log without segments.
   *
   * @param logFile the path that the container runtime was given
   * @param archive the container's directory in the archive
   */
  ContainerLogFiles(Path logFile, Path archive, InstantSource clock) {
    this.logFile = logFile;
    this.currentFile = logFile;
    this.archive = archive;
    this.clock = clock;
  }

  /** Returns a complete log without files, whose last segment was the one at this position. */
  static ContainerLogFiles removedAfter(LogPosition position) {
    var log = new ContainerLogFiles(Path.of(""), Path.of(""), InstantSource.fixed(Instant.EPOCH));
    log.currentNumber = position.segment() + 1;
    return log;
  }

  /** Indexes the log's files, which are sorted by name, and completes interrupted changes. */
  synchronized void load(List<Path> archived, List<Path> inPodDirectory) throws IOException {
    for (Path file : archived) {
      index(file);
    }
    for (Path file : inPodDirectory.reversed()) {
      index(file);
    }
    for (Path file : inPodDirectory) {
      if (UNNUMBERED.matcher(file.getFileName().toString()).matches()) {
        addNumber(file);
      }
    }
    live = !inPodDirectory.isEmpty();
    state = live ? State.RUNNING : State.EXITED;
    LogSegment newest = segments.get(currentNumber - 1);
    if (newest != null && !newest.isCompressed() && !exists(logFile)) {
      // The runtime has not reopened the log, so it may still write to the file.
      Files.move(newest.file(), logFile);
      segments.remove(--currentNumber);
    }
  }

  private void index(Path file) throws IOException {
    String name = file.getFileName().toString();
    boolean purged = name.endsWith(PURGED);
    Optional<LogSegment> found = LogSegment.of(file.resolveSibling(name.replace(PURGED, "")));
    if (found.isPresent()) {
      LogSegment segment = found.get();
      currentNumber = Math.max(currentNumber, segment.number() + 1);
      // Archived and compressed copies are indexed first, and only complete ones have such a name.
      if (!purged && segments.putIfAbsent(segment.number(), segment) != null) {
        Files.delete(file);
      }
    }
  }

  /** Adopts a file that a version without segment numbers rotated. */
  private void addNumber(Path file) throws IOException {
    String name = file.getFileName().toString();
    Path plain = file.resolveSibling(name.replace(".gz", ""));
    Path target = LogSegment.numbered(plain, currentNumber);
    if (!plain.equals(file)) {
      long last = Files.getLastModifiedTime(file).toInstant().getEpochSecond() + 1;
      target = target.resolveSibling(target.getFileName() + ".0-" + last + ".gz");
    } else if (exists(file.resolveSibling(name + ".gz"))) {
      Files.delete(file);
      return;
    }
    index(Files.move(file, target));
  }

  Path logFile() {
    return logFile;
  }

  synchronized List<LogSegment> segments() {
    return List.copyOf(segments.values());
  }

  synchronized long currentNumber() {
    return currentNumber;
  }

  synchronized boolean isLive() {
    return live;
  }

  /** Returns whether the log has no files and need not be listed any longer. */
  synchronized boolean isEmpty() {
    return !live && segments.isEmpty() && hasPassed(releasedAt, EMPTY_LOG_RETENTION);
  }

  synchronized boolean isComplete() {
    return state == State.EXITED;
  }

  boolean isArchived(LogSegment segment) {
    return segment.file().startsWith(archive);
  }

  /** Records that a container is about to be created with this log. */
  synchronized void starting() {
    live = true;
    state = State.STARTING;
  }

  /** Records the container's state in the runtime; null if the runtime does not list it. */
  synchronized void observe(@Nullable State observed) {
    if (live && (observed != null || state != State.STARTING)) {
      state = observed == null ? State.EXITED : observed;
    }
  }

  /** Returns whether the runtime has finished writing a segment and has gone on to the next. */
  synchronized boolean isClosed(long number) {
    if (number != currentNumber - 1 || state == State.EXITED) {
      return number < currentNumber;
    }
    return hasPassed(rotatedAt, ROTATION_DELAY);
  }

  private boolean hasPassed(Instant start, Duration duration) {
    return Duration.between(start, clock.instant()).abs().compareTo(duration) >= 0;
  }

  synchronized boolean hasDataAfter(LogPosition position) {
    return position.segment() != currentNumber
        || (live && LogSegment.sizeOf(currentFile) > position.offset());
  }

  /** Returns the position after the last byte that was written. */
  synchronized LogPosition end() {
    return new LogPosition(currentNumber, live ? LogSegment.sizeOf(currentFile) : 0);
  }

  synchronized OpenResult open(long number) throws IOException {
    if (number > currentNumber) {
      return new Missing(0);
    }
    LogSegment segment = segments.get(number);
    try {
      if (segment != null) {
        return new Opened(LogSegment.openRegular(segment.file()), segment.isCompressed());
      }
      if (number == currentNumber && live) {
        return new Opened(LogSegment.openRegular(currentFile), false);
      }
    } catch (NoSuchFileException missing) {
      segments.remove(number);
    }
    Long next = segments.higherKey(number);
    return number == currentNumber
        ? new NotWritten()
        : new Missing(next == null ? currentNumber : next);
  }

  /**
   * Makes the current file a segment, unless it is empty.
   *
   * @param reopen makes the runtime open a new file. If it throws, the file keeps its name.
   */
  void rotate(Runnable reopen) throws IOException {
    Path rotated;
    synchronized (this) {
      if (LogSegment.sizeOf(logFile) == 0) {
        return;
      }
      rotated =
          Files.move(logFile, LogSegment.rotatedName(logFile, clock.instant(), currentNumber));
      currentFile = rotated;
    }
    boolean reopened = false;
    try {
      reopen.run();
      reopened = true;
    } finally {
      finishRotation(rotated, reopened);
    }
  }

  private synchronized void finishRotation(Path rotated, boolean reopened) throws IOException {
    // A call that timed out may have had its effect.
    if (reopened || exists(logFile)) {
      segments.put(
          currentNumber, new LogSegment(currentNumber, rotated, LogSegment.sizeOf(rotated), null));
      currentNumber++;
      rotatedAt = clock.instant();
    } else {
      Files.move(rotated, logFile);
    }
    currentFile = logFile;
  }

  /** Replaces a segment with a compressed copy in the pod's log directory. */
  void compress(LogSegment segment) throws IOException {
    replace(segment, segment.copyCompressed(logFile.resolveSibling("")));
  }

  /** Moves a segment to the archive, compressed. */
  void archive(LogSegment segment) throws IOException {
    if (!segment.isCompressed() || !renameIntoArchive(segment)) {
      replace(segment, segment.copyCompressed(archive));
    }
  }

  private synchronized boolean renameIntoArchive(LogSegment segment) throws IOException {
    Path target = Files.createDirectories(archive).resolve(segment.file().getFileName());
    try {
      Files.move(segment.file(), target, StandardCopyOption.ATOMIC_MOVE);
    } catch (AtomicMoveNotSupportedException otherFileSystem) {
      return false;
    }
    segments.put(
        segment.number(),
        new LogSegment(segment.number(), target, segment.bytes(), segment.times()));
    return true;
  }

  private void replace(LogSegment segment, LogSegment copy) throws IOException {
    synchronized (this) {
      segments.put(copy.number(), copy);
    }
    Files.deleteIfExists(segment.file());
  }

  /** Deletes a segment, and returns whether it was still in the index. */
  boolean delete(LogSegment segment) throws IOException {
    synchronized (this) {
      if (!segments.remove(segment.number(), segment)) {
        return false;
      }
    }
    Files.deleteIfExists(segment.file());
    return true;
  }

  /** Makes the current file's number survive a restart even if all segments are deleted. */
  void recordLastNumber() throws IOException {
    if (isLive() && currentNumber() > 0) {
      Path last = LogSegment.rotatedName(logFile, Instant.EPOCH, currentNumber() - 1);
      Path marker = last.resolveSibling(last.getFileName() + PURGED);
      if (!exists(marker)) {
        Files.createFile(marker);
      }
      deleteMarkersExcept(marker);
    }
  }

  /** Records that the container and the segments in the pod's log directory are gone. */
  void released() throws IOException {
    synchronized (this) {
      live = false;
      releasedAt = clock.instant();
      state = State.EXITED;
    }
    Files.deleteIfExists(logFile);
    deleteMarkersExcept(logFile);
  }

  private void deleteMarkersExcept(Path kept) throws IOException {
    String glob = logFile.getFileName() + ".*" + PURGED;
    for (Path marker : DirectoryListing.of(logFile.resolveSibling(""), glob)) {
      if (!marker.equals(kept)) {
        Files.delete(marker);
      }
    }
  }

  private static boolean exists(Path file) {
    return Files.exists(file, LinkOption.NOFOLLOW_LINKS);
  }
}
