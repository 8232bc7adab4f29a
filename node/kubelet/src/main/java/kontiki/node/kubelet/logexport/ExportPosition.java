package kontiki.node.kubelet.logexport;

import kontiki.node.kubelet.logs.LogPosition;

/**
 * Where export continues in a log. The streams have separate positions, because one can be in the
 * middle of a line while the other writes complete lines.
 */
record ExportPosition(LogPosition stdout, LogPosition stderr) {
  static final ExportPosition START = new ExportPosition(LogPosition.START, LogPosition.START);

  static LogPosition later(LogPosition first, LogPosition second) {
    return first.isBefore(second) ? second : first;
  }

  LogPosition earliest() {
    return stdout.isBefore(stderr) ? stdout : stderr;
  }

  LogPosition latest() {
    return later(stdout, stderr);
  }
}
