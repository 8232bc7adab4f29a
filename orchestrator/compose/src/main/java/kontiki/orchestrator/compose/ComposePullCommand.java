package kontiki.orchestrator.compose;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.run.ImageChecker;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.translate.PlacementTranslator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose pull}: pulls the images of services on the nodes. */
@Command(
    name = "pull",
    description =
        "Pull the services' images on all nodes. The next 'up' replaces the outdated pods.",
    footer = {"", "Example:", "  kontiki compose pull --ignore-buildable"})
final class ComposePullCommand extends AbstractComposeCommand {
  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();
  @Mixin private final WaitTimeoutOption timeout = new WaitTimeoutOption();

  @Option(
      names = {"-q", "--quiet"},
      description = "Print no progress.")
  private boolean quiet;

  @Option(names = "--include-deps", description = "Also pull the images of the dependencies.")
  private boolean withDependencies;

  @Option(names = "--ignore-pull-failures", description = "Exit with 0 even if a pull fails.")
  private boolean ignoreFailures;

  @Option(names = "--ignore-buildable", description = "Skip the services that have 'build'.")
  private boolean ignoreBuildable;

  @Parameters(paramLabel = "SERVICE", description = "Only these services.")
  private List<String> services = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    ComposeProject project = loader().load(services, withDependencies, (_, _) -> List.of());
    PrintWriter progress = quiet ? new PrintWriter(Writer.nullWriter()) : err();
    Set<List<String>> pulled = new HashSet<>();
    int code = 0;
    try (ProjectClient client = connect(kubeconfig, project.name())) {
      ImageChecker images =
          new ImageChecker(
              client, InstantSource.system(), timeout.duration(), progress, this::warn);
      for (ComposeNode service : project.services().values()) {
        String image = service.get("image").text();
        String architecture = PlacementTranslator.architecture(service);
        try {
          if (!image.isEmpty()
              && !service.get("pull_policy").text().matches("never|build")
              && !(ignoreBuildable && service.get("build").isSet())
              && pulled.add(List.of(image, architecture))) {
            images.pull(image, architecture);
          }
        } catch (ComposeException e) {
          err().println((ignoreFailures ? "Warning: " : "error: ") + e.getMessage());
          code = ignoreFailures ? 0 : 1;
        }
      }
    }
    return code;
  }
}
