package kontiki.orchestrator.compose;

import java.io.IOException;
import java.util.List;
import kontiki.orchestrator.cli.KubeconfigOptions;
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
      description = "With -q or --services: also those that do not run. The table always has them.")
  private boolean all;

  @Parameters(paramLabel = "SERVICE", description = "Only these services.")
  private List<String> services = List.of();

  @Override
  public Integer call() throws IOException {
    List<String> names = checkServices(services);
    try (ProjectClient client = connect(kubeconfig, projectName())) {
      if (onlyServices && all && !quiet) {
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
}
