package kontiki.kvstore.server.parity;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import kontiki.kvstore.api.EtcdError;

/** The results of the comparison, for each checklist row. */
final class Report {
  private static final int SHOWN = 700;

  /** One request and its response on both servers. */
  record Compared(Talk.Line etcd, Talk.Line here) {
    boolean equal() {
      return etcd.equals(here);
    }

    @Override
    public String toString() {
      String asked =
          etcd.question().equals(here.question()) ? "" : "\n  of etcd: " + etcd.question();
      return here.question()
          + asked
          + "\n  etcd: "
          + shortened(etcd.answer())
          + "\n  here: "
          + shortened(here.answer());
    }
  }

  private record Line(Row row, int operations, int equal, int explained) {
    String markdown() {
      String tests =
          operations == 0 && row.shownBy().isEmpty()
              ? "not shown yet"
              : row.shownBy().stream().map(t -> "`" + t + "`").collect(Collectors.joining(" "));
      return "| %d %s | %s | %s | %s | %s |"
          .formatted(
              row.number(),
              row.name(),
              number(operations),
              number(equal),
              number(explained),
              tests);
    }

    private static String number(int count) {
      return count == 0 ? "" : Integer.toString(count);
    }
  }

  private final List<Line> lines = new ArrayList<>();
  private final List<String> unexplained = new ArrayList<>();
  private final List<Difference> unused = new ArrayList<>(Differences.ALL);
  private final TreeSet<String> answers = new TreeSet<>();

  private static List<Compared> compare(List<Talk.Line> etcd, List<Talk.Line> here) {
    Talk.Line nothing = new Talk.Line("", "nothing was asked");
    List<Compared> compared = new ArrayList<>();
    for (int i = 0; i < Math.max(etcd.size(), here.size()); i++) {
      compared.add(
          new Compared(
              i < etcd.size() ? etcd.get(i) : nothing, i < here.size() ? here.get(i) : nothing));
    }
    return compared;
  }

  /**
   * @param failures for each script, why it failed, or an empty string
   */
  void add(Row row, List<Talk.Line> etcd, List<Talk.Line> here, List<String> failures) {
    for (String failure : failures) {
      if (!failure.isEmpty()) {
        unexplained.add(row.number() + " " + row.name() + " broke off: " + failure);
      }
    }
    List<Compared> compared = compare(etcd, here);
    int equal = 0;
    int explained = 0;
    for (Compared one : compared) {
      answers.add(one.here().answer());
      if (one.equal()) {
        equal++;
      } else if (isExplained(row, one)) {
        explained++;
      } else {
        unexplained.add(row.number() + " " + row.name() + ": " + one);
      }
    }
    lines.add(new Line(row, compared.size(), equal, explained));
  }

  private boolean isExplained(Row row, Compared one) {
    boolean found = false;
    for (Difference difference : Differences.ALL) {
      if (difference.explains(row.number(), one.etcd(), one.here())) {
        unused.remove(difference);
        found = true;
      }
    }
    return found;
  }

  private static String shortened(String answer) {
    return answer.length() <= SHOWN ? answer : answer.substring(0, SHOWN) + "...";
  }

  List<String> unexplained() {
    return unexplained;
  }

  /** Returns the known differences that no longer occur. */
  List<Difference> stale() {
    return unused;
  }

  /** Returns the etcd errors that appeared in no response. */
  Set<EtcdError> unheard() {
    Set<EtcdError> unheard = EnumSet.allOf(EtcdError.class);
    unheard.removeIf(error -> {
      String text = error.status().getCode() + ": " + error.message();
      return answers.stream().anyMatch(answer -> answer.contains(text));
    });
    return unheard;
  }

  /** Returns the summary sentence, with the same line break as on the parity page. */
  String sums() {
    return "%d questions, %d answers\nas etcd's, %d otherwise for a reason"
        .formatted(sum(Line::operations), sum(Line::equal), sum(Line::explained));
  }

  private int sum(ToIntFunction<Line> count) {
    return lines.stream().mapToInt(count).sum();
  }

  /** Returns the report for the documentation: all rows, the totals and the reasons. */
  String markdown() {
    lines.sort(Comparator.comparingInt(line -> line.row.number()));
    StringBuilder text = new StringBuilder();
    text.append("| line | asked | equal | explained | shown, or shown too, by |\n");
    text.append("|---|---|---|---|---|\n");
    lines.forEach(line -> text.append(line.markdown()).append('\n'));
    text.append(
        "| **%d lines** | **%d** | **%d** | **%d** | |\n"
            .formatted(
                lines.size(), sum(Line::operations), sum(Line::equal), sum(Line::explained)));
    text.append(
        "\nOf %d errors the answers held %d, code and text. The others:\n\n"
            .formatted(EtcdError.values().length, EtcdError.values().length - unheard().size()));
    text.append("| error | why |\n|---|---|\n");
    UnheardErrors.WHY.forEach(
        (error, why) -> text.append("| `" + error.message() + "` | " + why + " |\n"));
    text.append("\n| line | question | Debian's etcd | here | why |\n|---|---|---|---|---|\n");
    for (Difference difference : Differences.ALL) {
      text.append(difference.markdown()).append('\n');
    }
    return text.toString();
  }
}
