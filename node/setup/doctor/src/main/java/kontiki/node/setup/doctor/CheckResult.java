package kontiki.node.setup.doctor;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The outcome of a check. Its text quotes servers and rules, so control characters are replaced.
 *
 * @param message what was found; for a problem, the cause
 * @param fixes commands to run as root, or instructions where no command fits
 */
record CheckResult(Status status, String message, List<String> fixes) {

  private static final int MAX_PROBLEMS = 5;

  /** In order of severity. */
  enum Status {
    SKIPPED,
    OK,
    WARNING,
    FAIL;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  CheckResult {
    message = printable(message);
    fixes = fixes.stream().map(CheckResult::printable).distinct().toList();
  }

  private static String printable(String text) {
    return text.strip().replaceAll("\\s*\\R\\s*", " | ").replaceAll("\\p{C}", "?");
  }

  static CheckResult ok(String message) {
    return new CheckResult(Status.OK, message, List.of());
  }

  static CheckResult skipped(String reason) {
    return new CheckResult(Status.SKIPPED, reason, List.of());
  }

  static CheckResult warning(String cause, String... fixes) {
    return new CheckResult(Status.WARNING, cause, List.of(fixes));
  }

  static CheckResult fail(String cause, String... fixes) {
    return new CheckResult(Status.FAIL, cause, List.of(fixes));
  }

  /** Combines the problems of a check into one result, most severe first; OK if there are none. */
  static CheckResult of(List<CheckResult> problems, String okMessage) {
    if (problems.isEmpty()) {
      return ok(okMessage);
    }
    List<CheckResult> shown =
        problems.stream()
            .sorted(Comparator.comparing(CheckResult::status).reversed())
            .limit(MAX_PROBLEMS)
            .toList();
    int more = problems.size() - shown.size();
    return new CheckResult(
        shown.getFirst().status,
        shown.stream().map(CheckResult::message).collect(Collectors.joining("; "))
            + (more == 0 ? "" : "; and " + more + " more"),
        shown.stream().flatMap(one -> one.fixes.stream()).toList());
  }

  /** Combines messages that already include their fix. */
  static CheckResult of(Status status, List<String> problems, String okMessage) {
    return of(
        problems.stream().map(one -> new CheckResult(status, one, List.of())).toList(), okMessage);
  }

  /** Formats the result as one line, plus an indented line for each fix. */
  String text(String check) {
    String word = status == Status.FAIL ? "FAIL" : status.label();
    return "%-8s %-18s %s".formatted(word, check, message).stripTrailing()
        + fixes.stream().map(fix -> "\n         fix: " + fix).collect(Collectors.joining());
  }

  JsonObject toJson(String check) {
    return JsonObject.of(
        "name",
        check,
        "status",
        status.label(),
        "message",
        message,
        "fixes",
        JsonArray.copyOf(fixes));
  }
}
