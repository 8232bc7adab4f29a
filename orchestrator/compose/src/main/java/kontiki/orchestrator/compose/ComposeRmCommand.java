package kontiki.orchestrator.compose;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import kontiki.base.cli.ConfirmationPrompt;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.run.ContainerTable;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.run.ProjectRemover;
import kontiki.orchestrator.compose.run.SharedNetworks;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose rm}: deletes stopped services. */
@Command(
    name = "rm",
    description = "Delete stopped services. Their named volumes are kept.",
    footer = {"", "Example:", "  kontiki compose rm --stop --force worker"})
final class ComposeRmCommand extends AbstractComposeCommand {
  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();
  @Mixin private final WaitTimeoutOption timeout = new WaitTimeoutOption();

  @Option(
      names = {"-f", "--force"},
      description = "Do not ask first.")
  private boolean force;

  @Option(
      names = {"-s", "--stop"},
      description = "Also delete services that run.")
  private boolean stop;

  @Option(
      names = {"-v", "--volumes"},
      description = "Also delete their anonymous volumes.")
  private boolean volumes;

  @Parameters(paramLabel = "SERVICE", description = "Only these services.")
  private List<String> services = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<String> names = checkServices(services);
    try (ProjectClient client = connect(kubeconfig, projectName())) {
      Set<String> selected = new TreeSet<>();
      client.workloads().values().stream()
          .filter(workload -> !workload.isOneOff() && (stop || ContainerTable.isStopped(workload)))
          .map(ProjectObject::name)
          .forEach(selected::add);
      if (!names.isEmpty()) {
        selected.retainAll(names);
      } else {
        loadIfFiles()
            .map(files -> files.services().keySet().stream().map(ObjectNames::dnsLabel).toList())
            .ifPresent(selected::retainAll);
      }
      if (selected.isEmpty()) {
        err().println("No stopped containers");
        return 0;
      }
      ProjectRemover remover =
          new ProjectRemover(client, InstantSource.system(), timeout.duration(), out());
      if (!volumes) {
        remover.checkVolumesAreMoved(selected);
      }
      if (!force && !ConfirmationPrompt.confirm("Delete " + String.join(", ", selected) + "?")) {
        throw new ComposeException("nothing was deleted; add --force to delete without asking");
      }
      remover.removeServices(selected);
      if (volumes) {
        remover.removeAnonymousVolumes(selected);
      }
      new SharedNetworks(client, out(), this::warn).update(List.of());
      return 0;
    }
  }
}
