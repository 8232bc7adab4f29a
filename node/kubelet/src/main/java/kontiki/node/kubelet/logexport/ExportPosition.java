package kontiki.node.kubelet.logexport;

import java.util.Comparator;
import kontiki.node.kubelet.logs.LogPosition;

/**
 * Where export continues in a log. The streams have separate positions, because one can be in the
 * middle of a line while the other writes complete lines.
 */
record ExportPosition(LogPosition stdout, LogPosition stderr) {
  static final ExportPosition START = new ExportPosition(LogPosition.START, LogPosition.START);

  private static final Comparator<LogPosition> ORDER =
      Comparator.comparingLong(LogPosition::segment).thenComparingLong(LogPosition::offset);

  static boolean isBefore(LogPosition first, LogPosition second) {
    return ORDER.compare(first, second) < 0;
  }

  static LogPosition later(LogPosition first, LogPosition second) {
    return isBefore(first, second) ? second : first;
  }

  LogPosition earliest() {
    return isBefore(stdout, stderr) ? stdout : stderr;
  }

  LogPosition latest() {
    return later(stdout, stderr);
  }
}
