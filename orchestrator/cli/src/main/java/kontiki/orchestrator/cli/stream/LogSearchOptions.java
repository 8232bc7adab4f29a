package kontiki.orchestrator.cli.stream;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.base.cli.YesFlag;
import kontiki.orchestrator.api.value.GoDuration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code kontiki ctl logs} that only a search has. Each of them starts one. */
final class LogSearchOptions {
  @Option(
      names = "--search",
      description = "Search all selected pods, deleted ones included, and merge the lines by time.")
  private boolean search;

  @Option(
      names = {"-A", "--all-namespaces"},
      description = "Search all namespaces whose logs you may read.")
  boolean allNamespaces;

  @Option(
      names = "--grep",
      paramLabel = "PATTERN",
      description = "Only lines that match this RE2 pattern.")
  private @Nullable String grep;

  @Option(
      names = {"-F", "--fixed-strings"},
      description = "Treat the pattern as plain text.")
  private boolean fixed;

  @Option(
      names = {"-i", "--ignore-case"},
      description = "Ignore case in the pattern and in field values.")
  private boolean ignoreCase;

  @Option(
      names = "--field",
      paramLabel = "KEY=VALUE",
      description = "Only JSON lines with this field, for example level=error. Can be repeated.")
  private List<String> fields = new ArrayList<>();

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "Only lines before this RFC 3339 time, or older than a duration such as 5m.")
  private @Nullable String until;

  @Option(names = "--node", paramLabel = "NAME", description = "Only this node. Can be repeated.")
  List<String> nodes = new ArrayList<>();

  @Option(
      names = "--join-stack-traces",
      description = "Match and print a Java stack trace as one entry.")
  private boolean joinStackTraces;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "json prints one object for each line, with its time, pod and node.")
  @Nullable String output;

  @Option(
      names = "--purge",
      description = "Delete the retained logs of the selected pods. It asks first.")
  boolean purge;

  @Option(names = "--all", description = "With --purge: instead of a pod or -l, select all pods.")
  boolean all;

  @Mixin YesFlag yes = new YesFlag();

  boolean isAnyGiven() {
    return search
        || allNamespaces
        || purge
        || output != null
        || !nodes.isEmpty()
        || !parameters().isEmpty();
  }

  /**
   * Checks the combination of options.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  void validate() {
    if (output != null && !output.equals("json")) {
      throw new IllegalArgumentException("the only output format of logs is json");
    }
    if ((fixed && grep == null) || (ignoreCase && grep == null && fields.isEmpty())) {
      throw new IllegalArgumentException("-F needs --grep, and -i needs --grep or --field");
    }
    if (purge && output != null) {
      throw new IllegalArgumentException("--purge has no output formats");
    }
  }

  /** Returns the parameters of a {@link LogQuery}, in a map that the caller may change. */
  Map<String, List<String>> parameters() {
    Map<String, List<String>> parameters = new HashMap<>();
    if (grep != null) {
      parameters.put(fixed ? "substring" : "pattern", List.of(grep));
    }
    if (ignoreCase) {
      parameters.put("ignoreCase", List.of("true"));
    }
    if (!fields.isEmpty()) {
      parameters.put("field", fields);
    }
    if (until != null) {
      Long nanos = GoDuration.parse(until);
      parameters.put(
          "untilTime", List.of(nanos == null ? until : Instant.now().minusNanos(nanos).toString()));
    }
    if (joinStackTraces) {
      parameters.put("joinStackTraces", List.of("true"));
    }
    return parameters;
  }
}
