package kontiki.orchestrator.compose;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.run.ProjectRemover;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki compose down}: deletes a project's services. */
@Command(
    name = "down",
    description = "Delete the project's services. Its volumes and its namespace are kept.",
    footer = {
      "",
      "Examples:",
      "  kontiki compose down",
      "  kontiki compose -p shop down --volumes"
    })
final class ComposeDownCommand extends AbstractComposeCommand {
  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();
  @Mixin private final WaitTimeoutOption timeout = new WaitTimeoutOption();

  @Option(
      names = {"-v", "--volumes"},
      description = "Also delete the volumes that 'up' manages, and their data.")
  private boolean volumes;

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<String> external = volumes ? externalPvcNames() : List.of();
    try (ProjectClient client = connect(kubeconfig, projectName())) {
      ProjectRemover remover =
          new ProjectRemover(client, InstantSource.system(), timeout.duration(), out());
      Set<String> services = remover.services();
      if (services.isEmpty()) {
        out().println("The project " + client.project() + " has no services in the cluster.");
      }
      remover.removeServices(services);
      if (volumes) {
        remover.removeVolumesExcept(external);
      } else {
        remover
            .volumes()
            .forEach(name ->
                out().println("The volume " + name + " is kept. Add --volumes to delete it."));
      }
      return 0;
    }
  }
}
