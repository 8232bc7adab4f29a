package kontiki.orchestrator.cli.problems;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.output.ObjectPrinter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code kontiki ctl problems}: shows what is wrong now. */
@Command(
    name = "problems",
    description =
        "Show what is wrong now, grouped by top owner, with the cause, the last warning event and"
            + " the last log lines.",
    footer = {
      "",
      "Without -n, the nodes and the control plane are checked too.",
      "The exit code is 0 if there are no problems, 3 if there are, and 1 if none were found but a"
          + " check failed.",
      "",
      "Examples:",
      "  kontiki ctl problems -A",
      "  kontiki ctl problems -n shop --tail 20",
      "  kontiki ctl problems -A -o json"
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

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (output != null && !List.of("json", "yaml").contains(output)) {
      throw new ParameterException(spec.commandLine(), "--output must be json or yaml: " + output);
    }
    if (tail < 0 || tail > MAX_TAIL) {
      throw new ParameterException(
          spec.commandLine(), "--tail must be from 0 to " + MAX_TAIL + ": " + tail);
    }
    try (CtlApiConnection session = cluster.open()) {
      ProblemReport report = check(session);
      // Documents are escaped too, because they contain the logs of tenants.
      out()
          .print(
              output == null
                  ? report.text()
                  : new ObjectPrinter(output, true).format(report.json()));
      out().flush();
      if (!report.groups().isEmpty()) {
        return PROBLEMS_FOUND;
      }
      return report.skipped().stream().allMatch(SnapshotReader.Skipped::forbidden) ? 0 : 1;
    }
  }

  private ProblemReport check(CtlApiConnection session) throws InterruptedException {
    String namespace = allNamespaces ? "" : session.namespace();
    boolean withCluster = allNamespaces || !cluster.hasExplicitNamespace();
    ProblemScan scan = ProblemScan.run(session, namespace, withCluster, InstantSource.system());
    List<ProblemGroup> groups = scan.groups();
    boolean withNodes =
        withCluster && scan.skipped().stream().noneMatch(one -> one.subject().equals("nodes"));
    String scope =
        allNamespaces
            ? "in the cluster"
            : "in namespace " + namespace + (withNodes ? ", the nodes and the control plane" : "");
    return new ProblemReport(
        tail == 0 ? groups : ProblemGroup.withLogs(groups, session, tail),
        scan.skipped(),
        scope,
        scan.snapshot().now());
  }
}
