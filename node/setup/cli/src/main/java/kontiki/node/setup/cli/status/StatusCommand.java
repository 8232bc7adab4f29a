package kontiki.node.setup.cli.status;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.base.cli.TextColumns;
import kontiki.base.text.Units;
import kontiki.node.setup.bootstrap.controlplane.EtcdMembership;
import kontiki.node.setup.bootstrap.controlplane.EtcdQuorumStatus;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.container.ClusterContainer;
import kontiki.node.setup.cli.container.ContainerFlags;
import kontiki.node.setup.cli.options.ClusterFlags;
import kontiki.node.setup.doctor.network.ConnectivityCollector;
import kontiki.node.setup.doctor.network.ConnectivityReport;
import kontiki.node.setup.host.preflight.DiskSpaceCheck;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.maintenance.backup.BackupStatus;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.node.setup.supervisor.CertificateValidityCheck;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.ComponentLogFile;
import kontiki.node.setup.supervisor.ComponentPhase;
import kontiki.node.setup.supervisor.ComponentReport;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.node.setup.supervisor.SupervisorStateFile;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.problems.checks.BackupProblem;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki status}: shows the components of the cluster on this host. */
@Command(
    name = "status",
    description = {
      "Show each component's state, uptime, restart count and log file.",
      "Prints the last error of any unhealthy component, and then exits with code 1.",
      "Warns about a nearly full disk, a failed backup or an unreadable object, and lists the named"
          + " clusters.",
      "On a control plane, also lists the etcd members and how many failures they tolerate.",
      "An unreachable member on another host does not change the exit code.",
      "With --nodes, also exits with code 1 if any node is not Ready.",
      "With --network, shows the connectivity between nodes and the cause of any failure."
    },
    footer = {
      "",
      "Examples:",
      "  " + ProgramName.IN_HELP + " status",
      "  sudo " + ProgramName.IN_HELP + " status --nodes",
      "  sudo " + ProgramName.IN_HELP + " status --network"
    })
public final class StatusCommand extends HostCommand {

  private static final String DEAD = "dead";

  /** A row of the status table. */
  record Row(
      String name,
      String state,
      String pid,
      String uptime,
      int restarts,
      Path log,
      String problem,
      String lastExit) {
    boolean isHealthy() {
      return state.equals(ComponentPhase.RUNNING.label());
    }

    JsonObject toJson() {
      return JsonObject.of(
          "name", name,
          "state", state,
          "pid", pid.equals("-") ? null : Long.valueOf(pid),
          "restarts", restarts,
          "log", log.toString(),
          "problem", problem,
          "lastEnd", lastExit);
    }
  }

  @Mixin private ContainerFlags container = new ContainerFlags();
  @Mixin private ClusterFlags dataDir = new ClusterFlags();

  @Option(names = "--network", description = "Show the connectivity between nodes.")
  private boolean network;

  @Option(
      names = "--nodes",
      description = "Also check that all nodes are Ready; on a worker, that its own node is.")
  private boolean nodes;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "json",
      description = "Print JSON.")
  private @Nullable String output;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (output != null && !output.equals("json")) {
      throw usageError("-o takes json only, not '" + output + "'");
    }
    if (nodes && network) {
      throw usageError("--nodes cannot be combined with --network");
    }
    Optional<ClusterContainer> selected = container.select(dataDir.name());
    if (selected.isPresent()) {
      return selected.get().run("status", container.innerArguments());
    }
    Path directory = dataDir.directory();
    Optional<String> others = ClusterFlags.otherClusters(directory);
    ClusterSpec cluster =
        ClusterLocator.find(directory)
            .orElseThrow(() ->
                new IOException(
                    "there is no cluster in %s: start one with '%s up'%s"
                        .formatted(
                            directory,
                            ProgramName.NAME,
                            others.map(line -> ". " + line).orElse(""))));
    if (network) {
      ConnectivityReport outlook = new ConnectivityCollector(cluster).collect();
      printText(output == null ? outlook.text() : json(outlook.toJson()));
      return outlook.isHealthy() ? 0 : FAILED;
    }
    List<Row> rows = rows(cluster);
    boolean hasMember =
        rows.stream().anyMatch(row -> row.name().startsWith("store-") && row.isHealthy());
    List<String> nodeProblems = nodes ? NodeReadinessCheck.problems(cluster) : List.of();
    List<String> unreadableObjects =
        canAskApiServer(cluster, rows) ? UnreadableObjectCheck.warnings(cluster) : List.of();
    if (output != null) {
      JsonObject status = JsonObject.of("components", rows.stream().map(Row::toJson).toList());
      status.putUnlessEmpty("backupProblems", JsonArray.copyOf(backupProblems(cluster, rows)));
      status.putUnlessEmpty("unreadableObjects", JsonArray.copyOf(unreadableObjects));
      status.putUnlessEmpty("nodeProblems", JsonArray.copyOf(nodeProblems));
      printText(json(hasMember ? status.put("datastore", etcdStatusJson(cluster)) : status));
    } else {
      print(rows);
      if (hasMember) {
        printEtcdStatus(cluster);
      }
      if (nodes) {
        out()
            .println(
                "Nodes: "
                    + (nodeProblems.isEmpty() ? "Ready" : String.join("; ", nodeProblems))
                    + ".");
      }
      DiskSpaceCheck.warnings(cluster)
          .forEach(warning -> out().println("Warning: " + warning + "."));
      CertificateValidityCheck.problem(cluster, Instant.now())
          .ifPresent(problem -> out().println("Warning: " + problem + "."));
      backupProblems(cluster, rows).forEach(cause -> out().println("Warning: " + cause));
      unreadableObjects.forEach(line -> out().println("Warning: " + line + "."));
      others.ifPresent(out()::println);
    }
    return rows.stream().allMatch(Row::isHealthy) && nodeProblems.isEmpty() ? 0 : FAILED;
  }

  private static EtcdQuorumStatus etcdStatus(ClusterSpec cluster) throws IOException {
    return EtcdMembership.quorumStatus(
        cluster.slot().etcdEndpoints(cluster.members()), PkiDirectory.open(cluster.layout().pki()));
  }

  private static JsonObject etcdStatusJson(ClusterSpec cluster) {
    try {
      return etcdStatus(cluster).toJson();
    } catch (IOException | PkiException failure) {
      return JsonObject.of("error", failure.getMessage());
    }
  }

  private static String json(JsonObject object) {
    return new String(Json.writeIndented(object), StandardCharsets.UTF_8);
  }

  private void printText(String text) {
    out().println(text.stripTrailing());
  }

  private void printEtcdStatus(ClusterSpec cluster) {
    PrintWriter out = out();
    out.println();
    try {
      EtcdQuorumStatus status = etcdStatus(cluster);
      out.println(status.text());
      status.advice().ifPresent(out::println);
      if (SecretEncryptionKeys.isEncryptionOff(cluster.layout().pki())) {
        out.println("Warning: " + SecretEncryptionKeys.UNENCRYPTED_HINT + ".");
      }
    } catch (IOException | PkiException failure) {
      out.println("Datastore: " + failure.getMessage());
    }
  }

  /** Only root on a control plane can ask. */
  private static boolean canAskApiServer(ClusterSpec cluster, List<Row> rows) {
    return rows.stream()
            .anyMatch(row -> row.name().equals(ProcessTopology.API_SERVER) && row.isHealthy())
        && Files.isReadable(cluster.layout().adminKubeconfig());
  }

  private static List<String> backupProblems(ClusterSpec cluster, List<Row> rows) {
    if (!canAskApiServer(cluster, rows)) {
      return List.of();
    }
    try (ApiClient api = KubeconfigGenerator.connectAsAdmin(cluster)) {
      return BackupProblem.of(BackupStatus.readCached(api), Instant.now()).stream()
          .map(BackupProblem::cause)
          .toList();
    } catch (ApiException | PkiException failure) {
      return List.of("the state of backups is unknown: " + failure.getMessage());
    }
  }

  private static List<Row> rows(ClusterSpec cluster) throws IOException {
    ClusterDataDirLayout layout = cluster.layout();
    List<Row> rows = new ArrayList<>();
    Optional<ProcessIdentity> supervisor = SupervisorStateFile.runningSupervisor(layout.state());
    rows.add(
        new Row(
            ProcessTopology.SUPERVISOR,
            supervisor.isPresent() ? ComponentPhase.RUNNING.label() : DEAD,
            supervisor.map(one -> Long.toString(one.pid())).orElse("-"),
            supervisor.map(StatusCommand::uptime).orElse("-"),
            0,
            layout.log(ProcessTopology.SUPERVISOR),
            supervisor.isPresent()
                ? ""
                : "not running: '" + cluster.slot().command("up") + "' restarts it",
            ""));
    for (ComponentReport report : SupervisorStateFile.read(layout.state())) {
      rows.add(row(report, layout.log(report.processName()), supervisor.isPresent()));
    }
    return rows;
  }

  private static Row row(ComponentReport report, Path log, boolean isSupervised) {
    Optional<ProcessIdentity> process = report.process().filter(ProcessIdentity::isAlive);
    String state = report.phase().label();
    if (report.process().isPresent() && process.isEmpty()) {
      state = isSupervised ? ComponentPhase.RESTARTING.label() : DEAD;
    }
    return new Row(
        report.name(),
        state,
        process.map(one -> Long.toString(one.pid())).orElse("-"),
        process.map(StatusCommand::uptime).orElse("-"),
        report.restarts(),
        log,
        report.problem(),
        report.lastExitReason());
  }

  private static String uptime(ProcessIdentity process) {
    return ProcessHandle.of(process.pid())
        .flatMap(handle -> handle.info().startInstant())
        .map(start -> Units.formatAge(Duration.between(start, Instant.now())))
        .orElse("-");
  }

  static void printTable(List<Row> rows, PrintWriter out) {
    List<List<String>> table = new ArrayList<>();
    table.add(List.of("COMPONENT", "STATE", "PID", "UPTIME", "RESTARTS", "LOG"));
    for (Row row : rows) {
      table.add(
          List.of(
              row.name(),
              row.state(),
              row.pid(),
              row.uptime(),
              "" + row.restarts(),
              "" + row.log()));
    }
    new TextColumns(1, List.of(16, 11, 8, 8, 8, 0)::get, _ -> false)
        .format(table)
        .forEach(out::println);
  }

  private void print(List<Row> rows) {
    PrintWriter out = out();
    printTable(rows, out);
    rows.stream().filter(row -> !row.isHealthy()).forEach(row -> explain(row, out));
    printRestarts(rows, out);
  }

  private static void explain(Row row, PrintWriter out) {
    out.println();
    out.println(row.name() + ": " + (row.problem().isEmpty() ? row.state() : row.problem()));
    String last = ComponentLogFile.lastRelevantLine(row.log());
    if (!last.isEmpty()) {
      out.println("  " + last);
    }
  }

  /** Prints why each restarted process last exited, once for components that share a process. */
  private static void printRestarts(List<Row> rows, PrintWriter out) {
    Map<String, List<Row>> restarted =
        rows.stream()
            .filter(row -> row.isHealthy() && !row.lastExit().isEmpty())
            .collect(Collectors.groupingBy(Row::pid, LinkedHashMap::new, Collectors.toList()));
    if (!restarted.isEmpty()) {
      out.println();
    }
    restarted
        .values()
        .forEach(sameProcess -> {
          String names = sameProcess.stream().map(Row::name).collect(Collectors.joining(", "));
          Row one = sameProcess.getFirst();
          out.println(names + ": restarted " + one.uptime() + " ago: " + one.lastExit());
        });
  }
}
