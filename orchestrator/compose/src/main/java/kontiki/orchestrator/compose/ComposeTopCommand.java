package kontiki.orchestrator.compose;

import java.io.IOException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.compose.run.ProcessTable;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.run.ServicePod;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose top}: lists the processes of services. */
@Command(
    name = "top",
    description = {
      "List the processes of the running containers.",
      "This needs sh and tr in the image. PIDs are those in the container."
    },
    footer = {"", "Example:", "  kontiki compose top web"})
final class ComposeTopCommand extends AbstractComposeCommand {
  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();

  @Parameters(paramLabel = "SERVICE", description = "Only these services.")
  private List<String> services = List.of();

  @Override
  public Integer call() throws IOException {
    try (ProjectClient client = connect(kubeconfig, projectName())) {
      List<ServicePod> pods =
          ServicePod.list(client, services).stream().filter(ServicePod::isRunning).toList();
      List<String> errors = new ArrayList<>();
      printDocument(
          ProcessTable.format(pods, ZonedDateTime.now(ZoneId.systemDefault()), errors::add));
      errors.forEach(error -> err().println("error: " + error));
      return errors.isEmpty() ? 0 : 1;
    }
  }
}
