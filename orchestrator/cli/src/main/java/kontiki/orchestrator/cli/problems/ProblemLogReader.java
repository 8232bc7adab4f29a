package kontiki.orchestrator.cli.problems;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.problems.checks.LogDiagnoser;
import kontiki.orchestrator.cli.problems.checks.Problem;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;

/** Adds the ends of logs to root causes. It reads each log once. Not thread-safe. */
final class ProblemLogReader {
  private static final int MAX_LOG_REQUESTS = 40;
  private static final int MAX_LOG_BYTES = 64 << 10;
  private static final Duration LOG_TIMEOUT = Duration.ofSeconds(10);

  /** The lines that are searched for an error, however many are shown. */
  private static final int DIAGNOSED_LINES = 40;

  private record Log(Problem.LogSource source, List<String> lines, String failure) {}

  private final CtlApiConnection session;
  private final int lines;
  private final Map<Problem.LogSource, Log> logs = new HashMap<>();

  /** With 0 lines, it reads nothing. */
  ProblemLogReader(CtlApiConnection session, int lines) {
    this.session = session;
    this.lines = lines;
  }

  /** Reads one log for each group, up to a limit. Causes come before symptoms. */
  List<RootCause> withLogs(List<RootCause> causes) throws InterruptedException {
    if (lines == 0) {
      return causes;
    }
    List<Problem.LogSource> sources =
        Stream.concat(
                causes.stream().map(RootCause::cause),
                causes.stream().flatMap(one -> one.symptoms().stream()))
            .flatMap(group -> Stream.ofNullable(group.first().log()))
            .distinct()
            .limit(MAX_LOG_REQUESTS)
            .filter(source -> !logs.containsKey(source))
            .toList();
    int tail = Math.max(lines, DIAGNOSED_LINES);
    var results =
        BoundedRequests.run(
            sources,
            source ->
                source.job().isEmpty()
                    ? read(session, source, tail)
                    : search(session, source, tail),
            LOG_TIMEOUT);
    for (int i = 0; i < sources.size(); i++) {
      ApiException failure = results.get(i).failure();
      String why =
          failure == null
              ? ""
              : failure.isForbidden()
                  ? "no permission"
                  : failure.isNotFound()
                      ? "the pod is deleted"
                      : String.valueOf(failure.getMessage());
      logs.put(
          sources.get(i),
          Objects.requireNonNullElse(
              results.get(i).value(), new Log(sources.get(i), List.of(), why)));
    }
    return causes.stream()
        .map(one ->
            new RootCause(
                one.groups().stream().map(group -> withLog(group, logs, lines)).toList(),
                LogDiagnoser.refine(
                    one.diagnosis(), withLog(one.cause(), logs, DIAGNOSED_LINES).logLines()),
                one.context()))
        .toList();
  }

  private static ProblemGroup withLog(
      ProblemGroup group, Map<Problem.LogSource, Log> logs, int lines) {
    Problem.LogSource source = group.first().log();
    if (source == null) {
      return group;
    }
    Log log =
        logs.getOrDefault(
            source, new Log(source, List.of(), "only " + MAX_LOG_REQUESTS + " logs are read"));
    List<Problem> problems = new ArrayList<>(group.problems());
    problems.set(0, group.first().withLog(log.source()));
    return new ProblemGroup(problems, LogDiagnoser.excerpt(log.lines(), lines), log.failure());
  }

  private static Log read(CtlApiConnection session, Problem.LogSource source, int lines) {
    String path =
        ResourceDiscovery.PODS.path(source.namespace(), source.pod())
            + "/log?container=%s&previous=%s&tailLines=%s&limitBytes=%s"
                .formatted(
                    ApiRequest.escape(source.container()), source.previous(), lines, MAX_LOG_BYTES);
    String text = new String(BoundedRequests.read(session, path, MAX_LOG_BYTES), UTF_8);
    return new Log(source, text.isEmpty() ? List.of() : List.of(text.split("\r?\n")), "");
  }

  /** Returns the last run of the container that logged last. */
  private static Log search(CtlApiConnection session, Problem.LogSource source, int lines) {
    String path =
        "/logsearch/v1/namespaces/%s/logs?owner=%s&tailLines=%s"
            .formatted(source.namespace(), ApiRequest.escape("Job/" + source.job()), lines);
    String text = new String(BoundedRequests.read(session, path, MAX_LOG_BYTES), UTF_8);
    List<JsonObject> records =
        text.substring(0, text.lastIndexOf('\n') + 1)
            .lines()
            .map(Json::parseObject)
            .filter(one -> "record".equals(one.string("type")))
            .toList();
    if (records.isEmpty()) {
      return new Log(source, List.of(), "");
    }
    JsonObject last = records.getLast();
    return new Log(
        new Problem.LogSource(
            source.namespace(),
            last.string("pod", ""),
            last.string("container", ""),
            false,
            source.job()),
        records.stream()
            .filter(one ->
                Stream.of("podUID", "container", "restartCount")
                    .allMatch(key -> Objects.equals(one.get(key), last.get(key))))
            .map(one -> one.string("message", ""))
            .toList(),
        "");
  }
}
