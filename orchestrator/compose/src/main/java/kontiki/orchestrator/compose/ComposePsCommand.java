package kontiki.orchestrator.compose;

import java.io.IOException;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.run.ServiceTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kontiki compose ps}: lists a project's services. */
@Command(
    name = "ps",
    description = "List the project's services, with their status and addresses.",
    footer = {"", "Example:", "  kontiki compose -p shop ps"})
final class ComposePsCommand extends AbstractComposeCommand {
  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();

  @Override
  public Integer call() throws IOException {
    try (ProjectClient client = connect(kubeconfig, projectName())) {
      ServiceTable.print(client, out());
      return 0;
    }
  }
}
