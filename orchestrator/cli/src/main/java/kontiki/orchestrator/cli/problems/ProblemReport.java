package kontiki.orchestrator.cli.problems;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.api.table.HumanDuration;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.cli.output.MultiClusterTablePrinter;
import kontiki.orchestrator.cli.problems.checks.ObjectName;
import kontiki.orchestrator.cli.problems.checks.Problem;
import kontiki.pki.ca.TerminalWriter;

/**
 * Formats the results of the checks as text or as a JSON document. Pure.
 *
 * @param scope what was checked, such as "in namespace shop"
 */
record ProblemReport(
    List<ProblemGroup> groups, List<SnapshotReader.Skipped> skipped, String scope, Instant now) {
  private static final int MAX_LOG_LINE_CHARS = 200;
  private static final int MAX_MESSAGE_CHARS = 600;
  private static final int LINE_WIDTH = 100;
  private static final String INDENT = " ".repeat(14);
  private static final MultiClusterTablePrinter.Header HEADER =
      new MultiClusterTablePrinter.Header(
          "", List.of("NAMESPACE", "OWNER", "PROBLEM", "SEVERITY", "AGE", "CAUSE"));

  String text() {
    StringBuilder out = new StringBuilder();
    ObjectName owner = null;
    for (ProblemGroup group : groups) {
      if (!group.first().owner().equals(owner)) {
        out.append(owner == null ? "" : "\n");
        owner = group.first().owner();
        // The kind and name in an ownerReference are not validated.
        out.append(shorten(owner.typeAndName(), MAX_MESSAGE_CHARS))
            .append(owner.namespace().isEmpty() ? "" : " in namespace " + owner.namespace())
            .append('\n');
      }
      append(out, group);
    }
    out.append(groups.isEmpty() ? "" : "\n");
    return out + conclusion();
  }

  /** Returns the number of problems, and what was not checked. */
  String conclusion() {
    StringBuilder out = new StringBuilder(summary()).append('\n');
    List<String> forbidden =
        skipped.stream()
            .filter(SnapshotReader.Skipped::forbidden)
            .map(SnapshotReader.Skipped::subject)
            .distinct()
            .toList();
    if (!forbidden.isEmpty()) {
      out.append(
          wrap("Not checked, for lack of permission: " + String.join(", ", forbidden) + ".", "  "));
    }
    skipped.stream()
        .filter(one -> !one.forbidden())
        .forEach(
            one -> out.append(wrap("Not checked: " + one.subject() + ": " + one.reason(), "  ")));
    return out.toString();
  }

  /** Returns a table row for each group. */
  List<MultiClusterTablePrinter.Row> rows(String context) {
    return groups.stream()
        .map(group -> new MultiClusterTablePrinter.Row(context, HEADER, cells(group.first())))
        .toList();
  }

  private List<String> cells(Problem problem) {
    Instant since = problem.since();
    ObjectName owner = problem.owner();
    return List.of(
        owner.namespace().isEmpty() ? "<none>" : owner.namespace(),
        shorten(owner.typeAndName(), LINE_WIDTH),
        problem.name(),
        severity(problem),
        since == null ? "<unknown>" : age(since),
        shorten(problem.cause(), MAX_LOG_LINE_CHARS));
  }

  private String summary() {
    if (groups.isEmpty()) {
      return "No problems found " + scope + ".";
    }
    long critical =
        groups.stream()
            .filter(group -> group.first().severity() == Problem.Severity.CRITICAL)
            .count();
    return groups.size()
        + (groups.size() == 1 ? " problem" : " problems")
        + (critical == 0 ? "" : " (" + critical + " critical)")
        + " "
        + scope
        + ".";
  }

  private void append(StringBuilder out, ProblemGroup group) {
    Problem problem = group.first();
    Instant since = problem.since();
    out.append("  ")
        .append(problem.name())
        .append(" (")
        .append(severity(problem))
        .append(since == null ? "" : ", " + age(since))
        .append(")\n");
    long others = group.otherObjects();
    if (!problem.object().equals(problem.owner())) {
      field(
          out,
          "Object:",
          problem.object().typeAndName() + (others == 0 ? "" : " and " + others + " more"));
    }
    field(out, "Cause:", problem.cause());
    Problem.Warning warning = problem.lastWarning();
    if (warning != null && !problem.cause().contains(warning.message())) {
      String times = warning.count() == 1 ? "" : ", " + warning.count() + " times";
      field(
          out,
          "Event:",
          warning.reason()
              + " ("
              + age(warning.time())
              + " ago"
              + times
              + "): "
              + warning.message());
    }
    String label = "    Log:      ";
    for (String line : group.logLines()) {
      out.append(label)
          .append("| ")
          .append(shorten(line.replace("\t", "    "), MAX_LOG_LINE_CHARS))
          .append('\n');
      label = INDENT;
    }
    if (!group.logFailure().isEmpty()) {
      field(out, "Log:", "not read: " + group.logFailure());
    }
    String command = nextCommand(problem);
    if (!command.isEmpty()) {
      out.append("    More:     kontiki ctl ").append(command).append('\n');
    }
  }

  /** Contains only names that the API server has validated, so it is safe to paste in a shell. */
  private static String nextCommand(Problem problem) {
    Problem.LogSource log = problem.log();
    if (log != null) {
      return "logs "
          + log.pod()
          + " -n "
          + log.namespace()
          + " -c "
          + log.container()
          + (log.previous() ? " --previous" : "");
    }
    return problem.name().equals("KubePodUnschedulable")
        ? "why " + problem.object().typeAndName() + " -n " + problem.object().namespace()
        : "";
  }

  private static void field(StringBuilder out, String label, String value) {
    out.append(
        wrap(String.format("    %-10s%s", label, value.strip().replaceAll("\\s+", " ")), INDENT));
  }

  /** Breaks a line at spaces. */
  private static String wrap(String text, String indent) {
    StringBuilder out = new StringBuilder();
    String rest = shorten(text, MAX_MESSAGE_CHARS);
    while (rest.length() > LINE_WIDTH) {
      int space = rest.lastIndexOf(' ', LINE_WIDTH);
      space = space > INDENT.length() ? space : rest.indexOf(' ', LINE_WIDTH);
      if (space < 0) {
        break;
      }
      out.append(rest, 0, space).append('\n');
      rest = indent + rest.substring(space + 1);
    }
    return out.append(rest).append('\n').toString();
  }

  /**
   * Returns one line without control characters, so that a tenant cannot forge lines of the report.
   */
  private static String shorten(String text, int limit) {
    String cut =
        text.codePointCount(0, text.length()) <= limit
            ? text
            : text.substring(0, text.offsetByCodePoints(0, limit)) + "...";
    return TerminalWriter.escape(cut.replace('\n', ' '));
  }

  private String age(Instant time) {
    return HumanDuration.of(time.isAfter(now) ? Duration.ZERO : Duration.between(time, now));
  }

  private static String severity(Problem problem) {
    return problem.severity().name().toLowerCase(Locale.ROOT);
  }

  /** Returns a document with one entry for each problem. */
  JsonObject json() {
    JsonArray problems = new JsonArray();
    for (ProblemGroup group : groups) {
      for (int i = 0; i < group.problems().size(); i++) {
        JsonObject entry = json(group.problems().get(i));
        JsonObject log = entry.object("log");
        if (i == 0 && log != null && !group.logFailure().isEmpty()) {
          log.put("error", group.logFailure());
        } else if (i == 0 && log != null) {
          log.put("lines", JsonArray.copyOf(group.logLines()));
        }
        problems.add(entry);
      }
    }
    List<JsonObject> unchecked =
        skipped.stream()
            .map(one ->
                JsonObject.of(
                    "subject", one.subject(), "forbidden", one.forbidden(), "reason", one.reason()))
            .toList();
    return JsonObject.of("problems", problems, "notChecked", JsonArray.copyOf(unchecked));
  }

  private static JsonObject json(Problem problem) {
    JsonObject entry =
        JsonObject.of(
            "name",
            problem.name(),
            "severity",
            severity(problem),
            "owner",
            json(problem.owner()),
            "object",
            json(problem.object()),
            "reason",
            problem.reason(),
            "cause",
            problem.cause());
    Instant since = problem.since();
    if (since != null) {
      entry.put("since", Timestamps.seconds(since));
    }
    Problem.Warning warning = problem.lastWarning();
    if (warning != null) {
      entry.put(
          "lastWarning",
          JsonObject.of(
              "time",
              Timestamps.seconds(warning.time()),
              "reason",
              warning.reason(),
              "message",
              warning.message(),
              "count",
              warning.count()));
    }
    Problem.LogSource log = problem.log();
    if (log != null) {
      entry.put(
          "log",
          JsonObject.of(
              "pod", log.pod(), "container", log.container(), "previous", log.previous()));
    }
    return entry;
  }

  private static JsonObject json(ObjectName object) {
    return JsonObject.of(
        "kind", object.kind(), "namespace", object.namespace(), "name", object.name());
  }
}
