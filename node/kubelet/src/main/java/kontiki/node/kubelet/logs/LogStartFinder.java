package kontiki.node.kubelet.logs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Instant;

/** Finds where a scan must start, from the time ranges of segments and by binary search. */
final class LogStartFinder {
  /** More than the longest line that containerd writes by default. */
  private static final int PROBE_BYTES = 20 * 1024;

  /**
   * Where to start.
   *
   * @param earliest no line from the position on is older; the epoch if that is unknown
   */
  record Start(LogPosition position, Instant earliest) {}

  private LogStartFinder() {}

  /** Returns a start such that only lines older than {@code since} precede it. */
  static Start find(ContainerLogFiles log, Instant since) throws IOException {
    // First, so that a rotation during this call cannot hide a segment.
    long currentNumber = log.currentNumber();
    for (LogSegment segment : log.segments()) {
      TimeRange times = segment.times();
      if (times != null && !times.last().isBefore(since)) {
        return new Start(new LogPosition(segment.number(), 0), times.first());
      }
      if (times == null) {
        Start current = inUncompressed(log, currentNumber, since);
        return current.position().offset() > 0
            ? current
            : inUncompressed(log, segment.number(), since);
      }
    }
    return inUncompressed(log, currentNumber, since);
  }

  private static Start inUncompressed(ContainerLogFiles log, long segment, Instant since)
      throws IOException {
    long offset = 0;
    if (since.isAfter(Instant.EPOCH)
        && log.open(segment)
            instanceof ContainerLogFiles.Opened(FileChannel file, boolean compressed)) {
      try (file) {
        offset = compressed ? 0 : lastLineBefore(file, since);
      }
    }
    return new Start(new LogPosition(segment, offset), Instant.EPOCH);
  }

  /** Returns 0, or the offset of a line that is older than the time and close to it. */
  private static long lastLineBefore(FileChannel file, Instant time) throws IOException {
    ByteBuffer probe = ByteBuffer.allocate(PROBE_BYTES);
    byte[] bytes = probe.array();
    CriLineParser line = new CriLineParser();
    long low = 0;
    long high = file.size();
    while (high - low > PROBE_BYTES) {
      long middle = low + (high - low) / 2;
      int length = Math.max(0, file.read(probe.clear(), middle));
      int start = CriLineParser.lineEnd(bytes, 0, length) + 1;
      if (line.parse(bytes, start, length) && line.time().isBefore(time)) {
        low = middle + start;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
