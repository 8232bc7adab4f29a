package kontiki.orchestrator.cli.problems;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.problems.checks.Problem;
import kontiki.orchestrator.client.ApiException;

/**
 * Problems of one top owner with the same name and reason, such as those of its replicas.
 *
 * @param problems never empty; the first one stands for all
 * @param logLines the end of the first problem's log
 * @param logFailure why the log was not read; empty if it was, or if there is none
 */
public record ProblemGroup(List<Problem> problems, List<String> logLines, String logFailure) {
  private static final int MAX_LOG_REQUESTS = 20;
  private static final int MAX_LOG_BYTES = 64 << 10;
  private static final Duration LOG_TIMEOUT = Duration.ofSeconds(10);

  public Problem first() {
    return problems.getFirst();
  }

  /** Returns the number of objects with the problem, besides the first. */
  public long otherObjects() {
    return problems.stream().map(Problem::object).distinct().count() - 1;
  }

  /** Groups the problems, in their order. */
  static List<ProblemGroup> of(List<Problem> problems) {
    Map<List<Object>, List<Problem>> groups = new LinkedHashMap<>();
    for (Problem problem : problems) {
      Problem.LogSource log = problem.log();
      List<Object> key =
          List.of(
              problem.owner(),
              problem.name(),
              problem.severity(),
              problem.reason(),
              log == null ? "" : log.container());
      groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(problem);
    }
    return groups.values().stream().map(same -> new ProblemGroup(same, List.of(), "")).toList();
  }

  /** Reads one log for each group, up to a limit. Critical problems come first. */
  public static List<ProblemGroup> withLogs(
      List<ProblemGroup> groups, CtlApiConnection session, int lines) throws InterruptedException {
    List<Problem.LogSource> sources =
        groups.stream()
            .map(ProblemGroup::first)
            .sorted(Comparator.comparing(Problem::severity))
            .flatMap(problem -> Stream.ofNullable(problem.log()))
            .distinct()
            .limit(MAX_LOG_REQUESTS)
            .toList();
    var results =
        BoundedRequests.run(sources, source -> readLog(session, source, lines), LOG_TIMEOUT);
    List<ProblemGroup> all = new ArrayList<>();
    for (ProblemGroup group : groups) {
      Problem.LogSource source = group.first().log();
      int at = source == null ? -1 : sources.indexOf(source);
      if (at < 0) {
        all.add(
            source == null
                ? group
                : group.withLog(List.of(), "only " + MAX_LOG_REQUESTS + " logs are read"));
      } else {
        ApiException failure = results.get(at).failure();
        String why =
            failure == null
                ? ""
                : failure.isForbidden() ? "no permission" : String.valueOf(failure.getMessage());
        all.add(group.withLog(Objects.requireNonNullElse(results.get(at).value(), List.of()), why));
      }
    }
    return all;
  }

  private ProblemGroup withLog(List<String> lines, String failure) {
    return new ProblemGroup(problems, lines, failure);
  }

  private static List<String> readLog(
      CtlApiConnection session, Problem.LogSource source, int lines) {
    String path =
        ResourceDiscovery.PODS.path(source.namespace(), source.pod())
            + "/log?container="
            + CtlApiConnection.urlEncode(source.container())
            + "&previous="
            + source.previous()
            + "&tailLines="
            + lines
            + "&limitBytes="
            + MAX_LOG_BYTES;
    String text = new String(BoundedRequests.read(session, path, MAX_LOG_BYTES), UTF_8);
    return text.isEmpty() ? List.of() : Stream.of(text.split("\r?\n")).limit(lines).toList();
  }
}
