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
final class ParityReport {
  private static final int MAX_RESPONSE_CHARS = 700;

  /** One request and its response on both servers. */
  record ExchangePair(ScriptSession.Exchange etcd, ScriptSession.Exchange kontiki) {
    boolean equal() {
      return etcd.equals(kontiki);
    }

    @Override
    public String toString() {
      String asked =
          etcd.request().equals(kontiki.request()) ? "" : "\n  request to etcd: " + etcd.request();
      return kontiki.request()
          + asked
          + "\n  etcd: "
          + truncate(etcd.response())
          + "\n  Kontiki: "
          + truncate(kontiki.response());
    }
  }

  private record Line(ParityCheck row, int operations, int equal, int explained) {
    String markdown() {
      String tests =
          operations == 0 && row.coveredBy().isEmpty()
              ? "not tested"
              : row.coveredBy().stream().map(t -> "`" + t + "`").collect(Collectors.joining(" "));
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
  private final List<KnownDifference> unused = new ArrayList<>(KnownDifferences.ALL);
  private final TreeSet<String> responses = new TreeSet<>();

  private static List<ExchangePair> compare(
      List<ScriptSession.Exchange> etcd, List<ScriptSession.Exchange> kontiki) {
    ScriptSession.Exchange nothing = new ScriptSession.Exchange("", "no request was sent");
    List<ExchangePair> compared = new ArrayList<>();
    for (int i = 0; i < Math.max(etcd.size(), kontiki.size()); i++) {
      compared.add(
          new ExchangePair(
              i < etcd.size() ? etcd.get(i) : nothing,
              i < kontiki.size() ? kontiki.get(i) : nothing));
    }
    return compared;
  }

  /**
   * @param failures for each script, why it failed, or an empty string
   */
  void add(
      ParityCheck row,
      List<ScriptSession.Exchange> etcd,
      List<ScriptSession.Exchange> kontiki,
      List<String> failures) {
    for (String failure : failures) {
      if (!failure.isEmpty()) {
        unexplained.add(row.number() + " " + row.name() + " failed: " + failure);
      }
    }
    List<ExchangePair> compared = compare(etcd, kontiki);
    int equal = 0;
    int explained = 0;
    for (ExchangePair one : compared) {
      responses.add(one.kontiki().response());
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

  private boolean isExplained(ParityCheck row, ExchangePair one) {
    boolean found = false;
    for (KnownDifference difference : KnownDifferences.ALL) {
      if (difference.explains(row.number(), one.etcd(), one.kontiki())) {
        unused.remove(difference);
        found = true;
      }
    }
    return found;
  }

  private static String truncate(String response) {
    return response.length() <= MAX_RESPONSE_CHARS
        ? response
        : response.substring(0, MAX_RESPONSE_CHARS) + "...";
  }

  List<String> unexplained() {
    return unexplained;
  }

  /** Returns the known differences that no longer occur. */
  List<KnownDifference> stale() {
    return unused;
  }

  /** Returns the etcd errors that appeared in no response. */
  Set<EtcdError> uncoveredErrors() {
    Set<EtcdError> uncoveredErrors = EnumSet.allOf(EtcdError.class);
    uncoveredErrors.removeIf(error -> {
      String text = error.status().getCode() + ": " + error.message();
      return responses.stream().anyMatch(response -> response.contains(text));
    });
    return uncoveredErrors;
  }

  private int sum(ToIntFunction<Line> count) {
    return lines.stream().mapToInt(count).sum();
  }

  /** Returns the report for the documentation: all rows, the totals and the reasons. */
  String markdown() {
    lines.sort(Comparator.comparingInt(line -> line.row.number()));
    StringBuilder text = new StringBuilder();
    text.append("## Items\n\n| Item | Requests | Same | Different | Other tests |\n");
    text.append("|---|---|---|---|---|\n");
    lines.forEach(line -> text.append(line.markdown()).append('\n'));
    text.append(
        "| **%d items** | **%d** | **%d** | **%d** | |\n"
            .formatted(
                lines.size(), sum(Line::operations), sum(Line::equal), sum(Line::explained)));
    text.append(
        "\n## Errors\n\nOf %d errors, the requests trigger %d, with the same code and message. The others are:\n\n"
            .formatted(
                EtcdError.values().length, EtcdError.values().length - uncoveredErrors().size()));
    text.append("| Error | Reason, or the test that covers it |\n|---|---|\n");
    UncoveredErrors.REASONS.forEach(
        (error, why) -> text.append("| `" + error.message() + "` | " + why + " |\n"));
    return text
        + "\n## Differences\n"
        + table("3.4", KnownDifferences.ETCD_3_4)
        + table("3.7", KnownDifferences.ETCD_3_7);
  }

  private static String table(String version, List<KnownDifference> differences) {
    StringBuilder text =
        new StringBuilder(
            "\n| Item | Request | etcd "
                + version
                + " | Kontiki | Reason |\n|---|---|---|---|---|\n");
    for (KnownDifference difference : differences) {
      text.append(difference.markdown()).append('\n');
    }
    return text.toString();
  }
}
