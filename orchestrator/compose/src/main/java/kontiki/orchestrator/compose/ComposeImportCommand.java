package kontiki.orchestrator.compose;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.run.ClusterFactsReader;
import kontiki.orchestrator.compose.run.DockerVolumes;
import kontiki.orchestrator.compose.run.ImageChecker;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.run.VolumeImporter;
import kontiki.orchestrator.compose.translate.ProjectTranslator.BindMounts;
import kontiki.orchestrator.compose.translate.ProjectTranslator.LiveState;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose import-volumes}: copies a project's data from Docker. */
@Command(
    name = "import-volumes",
    description = {
      "Copy the project's named and anonymous volumes from this host's Docker to new PVCs.",
      "Run it as root before the first 'up', while Docker's containers are stopped. Docker's"
          + " volumes are not changed."
    },
    footer = {"", "Example:", "  kontiki compose import-volumes"})
final class ComposeImportCommand extends AbstractComposeCommand {
  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();
  @Mixin private final TranslationOptions translation = new TranslationOptions();
  @Mixin private final WaitTimeoutOption timeout = new WaitTimeoutOption();

  @Parameters(paramLabel = "SERVICE", description = "Only these services and their dependencies.")
  private List<String> services = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    ComposeProject project = load(services);
    DockerVolumes docker = DockerVolumes.read(project);
    try (ProjectClient client = connect(kubeconfig, project.name())) {
      var checker =
          new ImageChecker(client, InstantSource.system(), timeout.duration(), out(), this::warn);
      ComposeProject withVolumes = new ClusterFactsReader(checker).assume(project, docker::paths);
      BindMounts mode = client.nodesAreLocal() ? BindMounts.LOCAL : BindMounts.COPY;
      new VolumeImporter(checker, project, docker)
          .run(
              translate(
                  withVolumes, translation.resolve(mode, Map.of(), LiveState.NONE), translation));
      if (!docker.hasContainers()) {
        warn("Docker has no containers of the project, so no anonymous volume was imported");
      }
      out().println("Start the project with 'kontiki compose up'.");
      return 0;
    }
  }
}
