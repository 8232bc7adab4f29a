package kontiki.node.host;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import kontiki.node.host.bringup.Clusters;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.SecretKeys;
import kontiki.node.host.machine.DiskRoom;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.network.NetworkOutlook;
import kontiki.node.host.network.NetworkSurvey;
import kontiki.node.host.plane.StoreMembers;
import kontiki.node.host.supervise.ComponentReport;
import kontiki.node.host.supervise.LogFile;
import kontiki.node.host.supervise.Phase;
import kontiki.node.host.supervise.StateFile;
import kontiki.node.host.supervise.Topology;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code kontiki status}: shows the components of the cluster on this host. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Show each component's state, uptime, restart count and log file.",
      "Prints the last error of any unhealthy component, and then exits with code 1.",
      "Warns before a disk is full.",
      "On a control plane, also lists the etcd members and how many failures they tolerate.",
      "With --network, shows the connectivity between nodes and the cause of any failure."
    },
    footer = {
      "",
      "Examples:",
      "  " + Called.IN_HELP + " status",
      "  sudo " + Called.IN_HELP + " status --network"
    })
public final class StatusCommand implements Callable<Integer> {

  private static final String DEAD = "dead";

  /** A row of the status table. */
  private record Line(
      String name,
      String state,
      String pid,
      String uptime,
      int restarts,
      Path log,
      String problem,
      String lastEnd) {
    boolean isHealthy() {
      return state.equals(Phase.RUNNING.word());
    }

    JsonObject toJson() {
      return JsonObject.of(
          "name", name,
          "state", state,
          "pid", pid.equals("-") ? null : Long.valueOf(pid),
          "restarts", restarts,
          "log", log.toString(),
          "problem", problem,
          "lastEnd", lastEnd);
    }
  }

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The data directory (default: the running cluster's, or /var/lib/kontiki).")
  private @Nullable Path dataDirectory;

  @Option(names = "--network", description = "Show the connectivity between nodes.")
  private boolean network;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "json",
      description = "Print JSON.")
  private @Nullable String output;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (output != null && !output.equals("json")) {
      throw new ParameterException(spec.commandLine(), "-o takes json only, not '" + output + "'");
    }
    Path folder = Clusters.folder(dataDirectory);
    ClusterSpec cluster =
        Clusters.in(folder)
            .orElseThrow(() ->
                new IOException(
                    "there is no cluster in "
                        + folder
                        + ": start one with '"
                        + Called.NAME
                        + " up'"));
    if (network) {
      NetworkOutlook outlook = new NetworkSurvey(cluster).take();
      tell(output == null ? outlook.text() : json(outlook.toJson()));
      return outlook.isWell() ? 0 : Main.FAILED;
    }
    List<Line> lines = lines(cluster);
    if (output != null) {
      tell(json(JsonObject.of("components", lines.stream().map(Line::toJson).toList())));
      return lines.stream().allMatch(Line::isHealthy) ? 0 : Main.FAILED;
    }
    print(lines);
    if (lines.stream().anyMatch(line -> line.name().startsWith("store-") && line.isHealthy())) {
      printStore(cluster);
    }
    printDisks(cluster);
    return lines.stream().allMatch(Line::isHealthy) ? 0 : Main.FAILED;
  }

  private static String json(JsonObject object) {
    return new String(Json.writeIndented(object), StandardCharsets.UTF_8);
  }

  private void tell(String text) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(text.stripTrailing());
    out.flush();
  }

  private void printStore(ClusterSpec cluster) {
    PrintWriter out = spec.commandLine().getOut();
    out.println();
    try {
      out.println(
          StoreMembers.outlook(
                  Addresses.storeEndpoints(cluster.members()),
                  PkiDirectory.open(cluster.layout().pki()))
              .text());
      if (SecretKeys.arePlain(cluster.layout().pki())) {
        out.println("Warning: " + SecretKeys.PLAIN_HINT + ".");
      }
    } catch (IOException | PkiException silent) {
      out.println("Store: " + silent.getMessage());
    }
    out.flush();
  }

  private void printDisks(ClusterSpec cluster) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    DiskRoom.warnings(cluster).forEach(warning -> out.println("Warning: " + warning + "."));
    out.flush();
  }

  private static List<Line> lines(ClusterSpec cluster) throws IOException {
    Layout layout = cluster.layout();
    List<Line> lines = new ArrayList<>();
    Optional<ProcessIdentity> supervisor =
        StateFile.supervisor(layout.state()).filter(ProcessIdentity::isAlive);
    lines.add(
        new Line(
            Topology.SUPERVISOR,
            supervisor.isPresent() ? Phase.RUNNING.word() : DEAD,
            supervisor.map(one -> Long.toString(one.pid())).orElse("-"),
            supervisor.map(StatusCommand::uptime).orElse("-"),
            0,
            layout.log(Topology.SUPERVISOR),
            supervisor.isPresent() ? "" : "not running: '" + Called.NAME + " up' restarts it",
            ""));
    for (ComponentReport report : StateFile.read(layout.state())) {
      lines.add(line(report, layout.log(report.processName()), supervisor.isPresent()));
    }
    return lines;
  }

  private static Line line(ComponentReport report, Path log, boolean isSupervised) {
    Optional<ProcessIdentity> process = report.process().filter(ProcessIdentity::isAlive);
    String state = report.phase().word();
    if (report.process().isPresent() && process.isEmpty()) {
      state = isSupervised ? Phase.RESTARTING.word() : DEAD;
    }
    return new Line(
        report.name(),
        state,
        process.map(one -> Long.toString(one.pid())).orElse("-"),
        process.map(StatusCommand::uptime).orElse("-"),
        report.restarts(),
        log,
        report.problem(),
        report.lastEnd());
  }

  private static String uptime(ProcessIdentity process) {
    return ProcessHandle.of(process.pid())
        .flatMap(handle -> handle.info().startInstant())
        .map(start -> words(Duration.between(start, Instant.now())))
        .orElse("-");
  }

  /** Formats an age as kubectl does, with the two largest units. */
  static String words(Duration age) {
    long seconds = Math.max(0, age.toSeconds());
    if (seconds < 120) {
      return seconds + "s";
    }
    if (seconds < 7200) {
      return seconds / 60 + "m" + seconds % 60 + "s";
    }
    return seconds < 172_800
        ? seconds / 3600 + "h" + seconds % 3600 / 60 + "m"
        : seconds / 86_400 + "d" + seconds % 86_400 / 3600 + "h";
  }

  private void print(List<Line> lines) {
    PrintWriter out = spec.commandLine().getOut();
    String format = "%-16s %-11s %-8s %-8s %-8s %s";
    out.println(format.formatted("COMPONENT", "STATE", "PID", "UPTIME", "RESTARTS", "LOG"));
    for (Line line : lines) {
      out.println(
          format.formatted(
              line.name(), line.state(), line.pid(), line.uptime(), line.restarts(), line.log()));
    }
    lines.stream().filter(line -> !line.isHealthy()).forEach(line -> explain(line, out));
    tellRestarts(lines, out);
    out.flush();
  }

  private static void explain(Line line, PrintWriter out) {
    out.println();
    out.println(line.name() + ": " + (line.problem().isEmpty() ? line.state() : line.problem()));
    String last = LogFile.lastWords(line.log());
    if (!last.isEmpty()) {
      out.println("  " + last);
    }
  }

  /** Prints why each restarted process last exited, once for components that share a process. */
  private static void tellRestarts(List<Line> lines, PrintWriter out) {
    Map<String, List<Line>> again =
        lines.stream()
            .filter(line -> line.isHealthy() && !line.lastEnd().isEmpty())
            .collect(Collectors.groupingBy(Line::pid, LinkedHashMap::new, Collectors.toList()));
    if (!again.isEmpty()) {
      out.println();
    }
    again
        .values()
        .forEach(together -> {
          String names = together.stream().map(Line::name).collect(Collectors.joining(", "));
          Line one = together.getFirst();
          out.println(names + ": restarted " + one.uptime() + " ago: " + one.lastEnd());
        });
  }
}
