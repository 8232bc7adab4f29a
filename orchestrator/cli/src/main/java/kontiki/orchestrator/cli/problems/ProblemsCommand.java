package kontiki.orchestrator.cli.problems;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.MultiClusterQuery;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceArgument;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.output.MultiClusterTablePrinter;
import kontiki.orchestrator.cli.output.ObjectPrinter;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.cli.problems.checks.ObjectName;
import kontiki.orchestrator.cli.problems.checks.Problem;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl problems}: shows what is wrong now. */
@Command(
    name = "problems",
    description =
        "Show what is wrong now: each root cause, with its evidence, symptoms and next step.",
    footer = {
      "",
      "Without -n, the nodes and the control plane are checked too.",
      "The exit code is 0 if there are no problems, 3 if there are, and 1 if none were found but a"
          + " check failed. Notes count only with --severity info.",
      "To accept an intended state, list its check in the annotation kontiki.io/accepted-problems.",
      "",
      "Examples:",
      "  kontiki ctl problems -A",
      "  kontiki ctl problems deployment/web -n shop --tail 20",
      "  kontiki ctl problems -A --contexts '*'",
      "  kontiki ctl problems -A --severity critical -o json"
    })
public final class ProblemsCommand extends AbstractCtlCommand {
  private static final int PROBLEMS_FOUND = 3;
  private static final int MAX_TAIL = 200;

  @Option(
      names = {"-A", "--all-namespaces"},
      description = "Check all namespaces.")
  private boolean allNamespaces;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "Print json or yaml.")
  private @Nullable String output;

  @Option(
      names = "--tail",
      paramLabel = "LINES",
      description = "The log lines to show for a problem (default: 5). With 0, no logs are read.")
  private int tail = 5;

  @Option(
      names = "--severity",
      paramLabel = "critical|warning|info",
      description = "Show only entries of at least this severity, and exit with 3 if there is one.")
  private @Nullable String severity;

  @Parameters(
      arity = "0..2",
      paramLabel = "TYPE/NAME",
      description = "Show only what affects this object.")
  private List<String> arguments = List.of();

  @Mixin private MultiClusterQuery contexts = new MultiClusterQuery();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (output != null && !List.of("json", "yaml").contains(output)) {
      throw usageError("--output must be json or yaml: " + output);
    }
    if (tail < 0 || tail > MAX_TAIL) {
      throw usageError("--tail must be from 0 to " + MAX_TAIL + ": " + tail);
    }
    if (severity != null && !severity.matches("critical|warning|info")) {
      throw usageError("--severity must be critical, warning or info: " + severity);
    }
    if (allNamespaces && !arguments.isEmpty()) {
      throw usageError("an object needs its namespace: use -n instead of -A");
    }
    contexts.checkOptions();
    if (contexts.isGiven()) {
      return checkClusters();
    }
    try (CtlApiConnection session = cluster.openWithoutWarnings()) {
      ProblemReport report = check(session);
      // Documents are escaped too, because they contain the logs of tenants.
      out()
          .print(
              output == null
                  ? report.text()
                  : new ObjectPrinter(output, true).format(report.json()));
      out().flush();
      return exitCode(report);
    }
  }

  private int exitCode(ProblemReport report) {
    if (report.causes().stream()
        .anyMatch(one -> severity != null || one.severity() != Problem.Severity.INFO)) {
      return PROBLEMS_FOUND;
    }
    return report.skipped().stream().noneMatch(SnapshotReader.Skipped::isFailure) ? 0 : 1;
  }

  private int checkClusters() throws IOException, InterruptedException {
    boolean isTable = output == null;
    if (isTable && spec.commandLine().getParseResult().matchedOptionValue("--tail", 0) > 0) {
      throw usageError(
          "the table of --contexts shows no log lines: use --tail with -o json or -o yaml");
    }
    Map<String, ProblemReport> reports = new LinkedHashMap<>();
    boolean allSucceeded =
        contexts.run(
            cluster,
            (_, session) -> check(session),
            isTable,
            batch -> {
              reports.putAll(batch);
              if (isTable) {
                printTable(batch);
              }
            });
    if (output != null) {
      out().print(new ObjectPrinter(output, true).format(document(reports)));
      out().flush();
    }
    return reports.values().stream()
        .mapToInt(this::exitCode)
        .reduce(allSucceeded ? 0 : 1, Math::max);
  }

  private void printTable(Map<String, ProblemReport> reports) {
    List<MultiClusterTablePrinter.Row> rows = new ArrayList<>();
    reports.forEach((context, report) -> rows.addAll(report.rows(context)));
    new MultiClusterTablePrinter(out(), true).print(rows);
    out().print(rows.isEmpty() ? "" : "\n");
    reports.forEach((context, report) ->
        out().print(TableFormatter.printable(context) + ": " + report.conclusion()));
  }

  /** Merges the clusters' documents. A cluster without a report is listed as not checked. */
  private JsonObject document(Map<String, ProblemReport> reports) {
    JsonArray causes = new JsonArray();
    JsonArray problems = new JsonArray();
    JsonArray notChecked = new JsonArray();
    reports.forEach((context, report) -> {
      JsonObject json = report.json();
      json.objects("causes").forEach(one -> causes.add(one.put("cluster", context)));
      json.objects("problems").forEach(one -> problems.add(one.put("cluster", context)));
      json.objects("notChecked").forEach(one -> notChecked.add(one.put("cluster", context)));
    });
    contexts
        .failures()
        .forEach((context, reason) ->
            notChecked.add(
                JsonObject.of(
                    "subject",
                    "cluster",
                    "forbidden",
                    false,
                    "reason",
                    reason,
                    "cluster",
                    context)));
    return JsonObject.of("causes", causes, "problems", problems, "notChecked", notChecked);
  }

  private ProblemReport check(CtlApiConnection session) throws InterruptedException {
    ProblemScope scope = scope(session);
    InstantSource clock = InstantSource.system();
    ProblemScan scan =
        ProblemScan.run(session, scope, tail, new PodFactsFetcher(session, clock), clock);
    Problem.Severity least =
        Problem.Severity.valueOf(
            Objects.requireNonNullElse(severity, "info").toUpperCase(Locale.ROOT));
    return new ProblemReport(
        scan.causes().stream().filter(one -> one.severity().compareTo(least) <= 0).toList(),
        scan.accepted(),
        scan.skipped(),
        (least == Problem.Severity.CRITICAL ? "of severity critical " : "") + describe(scope, scan),
        scan.snapshot().now());
  }

  private ProblemScope scope(CtlApiConnection session) {
    if (arguments.isEmpty()) {
      return new ProblemScope(
          allNamespaces ? "" : session.namespace(),
          allNamespaces || !cluster.hasExplicitNamespace(),
          Optional.empty());
    }
    ResourceArgument target = ResourceArgument.one(session.discovery(), arguments);
    ResourceDiscovery.Resource resource = target.resource();
    String name = target.requireName();
    var _ = session.get(resource.path(session.namespace(), name));
    if (resource.qualified().equals("namespace")) {
      return new ProblemScope(name, false, Optional.empty());
    }
    String namespace = resource.namespaced() ? session.namespace() : "";
    String type = ObjectName.typeOf(resource.apiVersion(), resource.kind());
    return new ProblemScope(
        namespace, namespace.isEmpty(), Optional.of(new ObjectName(type, namespace, name)));
  }

  private static String describe(ProblemScope scope, ProblemScan scan) {
    String place =
        scope.namespace().isEmpty() ? "in the cluster" : "in namespace " + scope.namespace();
    boolean withNodes =
        scope.withCluster()
            && !scope.namespace().isEmpty()
            && scan.skipped().stream().noneMatch(one -> one.subject().equals("nodes"));
    return scope.object().map(one -> "for " + one.typeAndName() + " ").orElse("")
        + place
        + (withNodes ? ", the nodes and the control plane" : "");
  }
}
