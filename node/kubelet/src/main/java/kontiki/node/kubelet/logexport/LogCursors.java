package kontiki.node.kubelet.logexport;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import kontiki.node.kubelet.logexport.ExportException.Reason;
import kontiki.node.kubelet.logs.ContainerLog;
import kontiki.node.kubelet.logs.ContainerLogs;

/**
 * The cursors of all logs on the node. Namespaces take turns to fill a batch, and so do the logs
 * within a namespace, so a flood delays only its own namespace. Not thread-safe.
 */
final class LogCursors {
  /** A batch is full at about this size, before compression. */
  static final int BATCH_BYTES = 2 << 20;

  /** How long a log is left alone after a failure that does not affect the others. */
  static final Duration POSTPONEMENT = Duration.ofSeconds(30);

  /** The most that one turn reads, and so the longest CRI line that is not truncated. */
  static final int READ_BYTES = 64 * 1024;

  private static final int MAX_TURNS_PER_BATCH = 256;
  private static final int MAX_OPEN_LOGS = 16;

  private final ContainerLogs logs;
  private final String node;
  private final ExportStatus status;
  private final byte[] buffer = new byte[READ_BYTES];

  /** The saved entries, until the first refresh. */
  private final Map<String, PositionFile.Entry> restored;

  private final Map<String, LogCursor> cursors = new HashMap<>();

  /** The logs that have lines to read, by namespace, in the order of their turns. */
  private final SequencedMap<String, Deque<LogCursor>> turns = new LinkedHashMap<>();

  private final Set<LogCursor> waiting = new HashSet<>();
  private final SequencedSet<LogCursor> recentlyRead = new LinkedHashSet<>();

  LogCursors(
      ContainerLogs logs, String node, ExportStatus status, Map<String, PositionFile.Entry> saved) {
    this.logs = logs;
    this.node = node;
    this.status = status;
    this.restored = new HashMap<>(saved);
  }

  /** Finds new logs and new lines, and counts the logs that were removed before they were sent. */
  void refresh(Predicate<String> namespaces, Instant now) {
    Map<String, LogCursor> removed = new HashMap<>(cursors);
    for (ContainerLog log : logs.list()) {
      LogCursor cursor = removed.remove(log.id());
      if (cursor == null) {
        PositionFile.Entry saved = restored.remove(log.id());
        cursor = new LogCursor(logs, node, log, saved == null ? PositionFile.Entry.NEW : saved);
        cursors.put(log.id(), cursor);
      }
      cursor.refresh(log, namespaces.test(cursor.namespace()), now);
      if (cursor.behindSince() != null && !cursor.isPostponed(now) && waiting.add(cursor)) {
        turns.computeIfAbsent(cursor.namespace(), _ -> new ArrayDeque<>()).add(cursor);
      }
    }
    removed.forEach((id, cursor) -> {
      restored.put(id, cursor.saved());
      cursors.remove(id);
      cursor.close();
      endTurns(cursor);
    });
    status.droppedFiles(restored.values().stream().filter(entry -> !entry.finished()).count());
    restored.clear();
    List<Instant> behind =
        cursors.values().stream().map(LogCursor::behindSince).filter(Objects::nonNull).toList();
    status.backlog(behind.size(), behind.stream().min(Instant::compareTo));
  }

  boolean hasLinesToRead() {
    return !turns.isEmpty();
  }

  boolean hasPostponedLogs(Instant now) {
    return cursors.values().stream().anyMatch(cursor -> cursor.isPostponed(now));
  }

  /** Reads the next batch. Each chunk must be committed or rewound before the next call. */
  Map<LogCursor, LogChunk> read(Instant now) {
    Map<LogCursor, LogChunk> chunks = new LinkedHashMap<>();
    long bytes = 0;
    for (int i = 0; i < MAX_TURNS_PER_BATCH && bytes < BATCH_BYTES && hasLinesToRead(); i++) {
      LogCursor cursor = nextTurn();
      LogChunk chunk = chunks.computeIfAbsent(cursor, _ -> new LogChunk());
      long before = chunk.bytes;
      try {
        cursor.readInto(chunk, buffer);
      } catch (IOException unreadable) {
        chunks.remove(cursor);
        postpone(cursor, now);
        status.failed(new ExportException(Reason.DISK, "cannot read a log: " + unreadable));
      }
      bytes += chunk.bytes - before;
      if (chunk.reachedEnd) {
        endTurns(cursor);
      }
    }
    return chunks;
  }

  private LogCursor nextTurn() {
    Map.Entry<String, Deque<LogCursor>> namespace = turns.firstEntry();
    turns.putLast(namespace.getKey(), namespace.getValue());
    LogCursor cursor = namespace.getValue().removeFirst();
    namespace.getValue().addLast(cursor);
    recentlyRead.addLast(cursor);
    if (recentlyRead.size() > MAX_OPEN_LOGS) {
      recentlyRead.removeFirst().close();
    }
    return cursor;
  }

  private void endTurns(LogCursor cursor) {
    waiting.remove(cursor);
    Deque<LogCursor> queue = turns.get(cursor.namespace());
    if (queue != null && queue.removeLastOccurrence(cursor) && queue.isEmpty()) {
      turns.remove(cursor.namespace());
    }
  }

  /** Reads the log's undelivered lines again later. */
  void postpone(LogCursor cursor, Instant now) {
    cursor.rewind(now.plus(POSTPONEMENT));
    endTurns(cursor);
  }

  /** Closes the logs, and goes back to their first undelivered lines. */
  void rewindAll() {
    cursors.values().forEach(cursor -> cursor.rewind(Instant.MIN));
    turns.clear();
    waiting.clear();
  }

  Map<String, PositionFile.Entry> positions() {
    Map<String, PositionFile.Entry> positions = new HashMap<>(restored);
    cursors.forEach((id, cursor) -> positions.put(id, cursor.saved()));
    return positions;
  }
}
