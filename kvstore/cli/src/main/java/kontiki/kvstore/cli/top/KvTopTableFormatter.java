package kontiki.kvstore.cli.top;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import kontiki.base.cli.TextColumns;
import kontiki.kvstore.cli.output.GoFormat;

/** Formats {@code top} output as a table with one row per member, then alarms and errors. */
final class KvTopTableFormatter {
  private static final List<String> HEADER =
      List.of(
          "MEMBER", "ROLE", "TERM", "INDEX", "LAG", "DB", "IN USE", "REQ/S", "PUT/S", "P99",
          "FSYNC", "WATCH", "SLOW", "PENDING");

  /** Text columns are left-aligned, and numbers are right-aligned. */
  private static final int LEFT_ALIGNED_COLUMNS = 2;

  private KvTopTableFormatter() {}

  /** Returns the lines, without line terminators. */
  static List<String> lines(List<KvTopRow> members) {
    List<List<String>> rows = new ArrayList<>(List.of(HEADER));
    List<String> problems = new ArrayList<>();
    for (KvTopRow member : members) {
      rows.add(row(member));
      member.alarms().forEach(alarm -> problems.add(member.name() + ": " + alarm.strip()));
    }
    List<String> lines =
        new ArrayList<>(
            new TextColumns(2, _ -> 0, column -> column >= LEFT_ALIGNED_COLUMNS).format(rows));
    lines.addAll(problems);
    return lines;
  }

  private static List<String> row(KvTopRow member) {
    var status = member.status();
    if (status == null) {
      List<String> row = new ArrayList<>(List.of(member.name(), "down"));
      row.addAll(Collections.nCopies(HEADER.size() - row.size(), "-"));
      return row;
    }
    return List.of(
        member.name(),
        status.role().equals("leader") ? "*leader" : status.role(),
        Long.toString(status.raft().term()),
        Long.toString(status.raft().index()),
        Long.toString(status.raft().lag()),
        GoFormat.bytes(status.size()),
        GoFormat.bytes(status.sizeInUse()),
        rate(status.activity().requests()),
        rate(status.activity().puts()),
        time(status.activity().p99()),
        time(status.activity().syncP99()),
        Long.toString(status.watches().watchers()),
        Long.toString(status.watches().slowWatchers()),
        Long.toString(status.watches().pendingEvents()));
  }

  private static String rate(double perSecond) {
    return Double.isNaN(perSecond) ? "-" : Long.toString(Math.round(perSecond));
  }

  /** Formats a histogram bucket bound, which is only an upper bound on the latency. */
  private static String time(double seconds) {
    if (Double.isNaN(seconds)) {
      return "-";
    }
    if (Double.isInfinite(seconds)) {
      return "longer";
    }
    boolean small = seconds < 1;
    BigDecimal number = BigDecimal.valueOf(seconds).movePointRight(small ? 3 : 0);
    return "<" + number.stripTrailingZeros().toPlainString() + (small ? "ms" : "s");
  }
}
