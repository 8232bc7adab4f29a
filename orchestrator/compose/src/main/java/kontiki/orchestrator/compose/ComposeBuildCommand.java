package kontiki.orchestrator.compose;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.translate.Diagnostics;
import kontiki.orchestrator.compose.translate.ProjectTranslator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose build}: builds the images of services. */
@Command(
    name = "build",
    description = "Build the services' images, and load them into the nodes of this host.",
    footer = {"", "Example:", "  kontiki compose build --no-cache --build-arg VERSION=2 web"})
final class ComposeBuildCommand extends AbstractComposeCommand {
  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();
  @Mixin private final BuilderOptions builder = new BuilderOptions();

  @Option(
      names = {"-q", "--quiet"},
      description = "Discard the builder's standard output.")
  private boolean quiet;

  @Option(names = "--no-cache", description = "Do not use the builder's cache.")
  private boolean noCache;

  @Option(names = "--pull", description = "Pull newer base images.")
  private boolean pull;

  @Option(names = "--build-arg", paramLabel = "NAME[=VALUE]", description = "Set a build argument.")
  private List<String> arguments = List.of();

  @Option(names = "--with-dependencies", description = "Also build the dependencies.")
  private boolean withDependencies;

  @Parameters(paramLabel = "SERVICE", description = "Only these services.")
  private List<String> services = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    JsonObject options =
        JsonObject.of("args", arguments)
            .putUnlessNull("no_cache", noCache ? true : null)
            .putUnlessNull("pull", pull ? true : null);
    ComposeProject project =
        loader()
            .load(
                services,
                withDependencies,
                (_, service) ->
                    service.get("build").isSet()
                        ? List.of(JsonObject.of("build", options))
                        : List.of());
    Diagnostics diagnostics = new Diagnostics();
    ProjectTranslator.reportBuildKeys(project, diagnostics);
    diagnostics.warnings().forEach(this::warn);
    try (ProjectClient client = connect(kubeconfig, project.name())) {
      PrintWriter progress = quiet ? new PrintWriter(Writer.nullWriter()) : err();
      if (builder.build(project, project.services().keySet(), client, progress, quiet).isEmpty()) {
        warn("no selected service has 'build'");
      }
    }
    return 0;
  }
}
