package kontiki.node.host.doctor;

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
record Result(Status status, String message, List<String> fixes) {

  private static final int MAX_PROBLEMS = 5;

  /** In order of severity. */
  enum Status {
    SKIPPED,
    OK,
    WARNING,
    FAIL;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  Result {
    message = printable(message);
    fixes = fixes.stream().map(Result::printable).distinct().toList();
  }

  private static String printable(String text) {
    return text.strip().replaceAll("\\s*\\R\\s*", " | ").replaceAll("\\p{C}", "?");
  }

  static Result ok(String message) {
    return new Result(Status.OK, message, List.of());
  }

  static Result skipped(String reason) {
    return new Result(Status.SKIPPED, reason, List.of());
  }

  static Result warning(String cause, String... fixes) {
    return new Result(Status.WARNING, cause, List.of(fixes));
  }

  static Result fail(String cause, String... fixes) {
    return new Result(Status.FAIL, cause, List.of(fixes));
  }

  /** Combines the problems of a check into one result, most severe first; OK if there are none. */
  static Result of(List<Result> problems, String otherwise) {
    if (problems.isEmpty()) {
      return ok(otherwise);
    }
    List<Result> shown =
        problems.stream()
            .sorted(Comparator.comparing(Result::status).reversed())
            .limit(MAX_PROBLEMS)
            .toList();
    int more = problems.size() - shown.size();
    return new Result(
        shown.getFirst().status,
        shown.stream().map(Result::message).collect(Collectors.joining("; "))
            + (more == 0 ? "" : "; and " + more + " more"),
        shown.stream().flatMap(one -> one.fixes.stream()).toList());
  }

  /** Combines messages that already include their fix. */
  static Result of(Status status, List<String> problems, String otherwise) {
    return of(problems.stream().map(one -> new Result(status, one, List.of())).toList(), otherwise);
  }

  /** Formats the result as one line, plus an indented line for each fix. */
  String text(String check) {
    String word = status == Status.FAIL ? "FAIL" : status.word();
    return "%-8s %-18s %s".formatted(word, check, message).stripTrailing()
        + fixes.stream().map(fix -> "\n         fix: " + fix).collect(Collectors.joining());
  }

  JsonObject toJson(String check) {
    return JsonObject.of(
        "name",
        check,
        "status",
        status.word(),
        "message",
        message,
        "fixes",
        JsonArray.copyOf(fixes));
  }
}
