package kontiki.orchestrator.compose;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.compose.run.ContainerTable;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.run.ServicePod;
import kontiki.orchestrator.compose.run.ServiceTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose ps}: lists a project's services. */
@Command(
    name = "ps",
    description = "List the project's services, with their status and addresses.",
    footer = {"", "Examples:", "  kontiki compose -p shop ps", "  kontiki compose ps -q web"})
final class ComposePsCommand extends AbstractComposeCommand {
  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();

  @Option(
      names = {"-q", "--quiet"},
      description = "Print only the names of the running pods.")
  private boolean quiet;

  @Option(names = "--services", description = "Print only the names of the running services.")
  private boolean onlyServices;

  @Option(
      names = {"-a", "--all"},
      description = "Also those that do not run. The default table always has them.")
  private boolean all;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "table (default), json for one line a container, or a template of fields such as"
              + " 'table {{.Service}}\\t{{.State}}'.")
  private String format = "table";

  @Option(
      names = "--status",
      paramLabel = "STATE",
      description = "Only containers that are created, running, restarting or exited.")
  private List<String> states = List.of();

  @Option(names = "--filter", paramLabel = "status=STATE", description = "The same as --status.")
  private String filter = "";

  @Option(names = "--no-trunc", description = "Shorten nothing. This is always the case.")
  boolean noTruncation;

  @Parameters(paramLabel = "SERVICE", description = "Only these services.")
  private List<String> services = List.of();

  @Override
  public Integer call() throws IOException {
    if (!filter.isEmpty() && !filter.startsWith("status=")) {
      throw usageError("--filter must be status=STATE");
    }
    List<String> wanted = new ArrayList<>(states);
    if (!filter.isEmpty()) {
      wanted.add(filter.substring("status=".length()));
    }
    List<String> names = checkServices(services);
    try (ProjectClient client = connect(kubeconfig, projectName())) {
      if (!wanted.isEmpty() || !(format.equals("table") || quiet || onlyServices)) {
        printContainers(
            ContainerTable.rows(client, names, InstantSource.system().instant()), wanted);
      } else if (onlyServices && all && !quiet) {
        client.workloads().keySet().stream()
            .filter(name -> names.isEmpty() || names.contains(name))
            .forEach(out()::println);
      } else if (quiet || onlyServices) {
        ServicePod.list(client, names).stream()
            .filter(pod -> all || pod.isRunning())
            .map(pod -> quiet ? pod.pod().name() : pod.pod().service())
            .distinct()
            .forEach(out()::println);
      } else {
        ServiceTable.print(client, names, out());
      }
      return 0;
    }
  }

  private void printContainers(List<JsonObject> containers, List<String> wanted)
      throws IOException {
    List<String> shown = wanted.isEmpty() && !all ? List.of("running", "restarting") : wanted;
    List<JsonObject> rows =
        containers.stream()
            .filter(row -> shown.isEmpty() || shown.contains(row.string("State")))
            .toList();
    if (quiet || onlyServices) {
      rows.stream()
          .map(row -> row.string(quiet ? "ID" : "Service"))
          .distinct()
          .forEach(out()::println);
    } else {
      String columns = "table {{.Name}}\t{{.Image}}\t{{.Service}}\t{{.Status}}\t{{.Ports}}";
      printDocument(ContainerTable.format(rows, format.equals("table") ? columns : format));
    }
  }
}
