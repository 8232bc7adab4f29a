package kontiki.orchestrator.compose;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.ProjectTranslator;
import kontiki.orchestrator.compose.translate.ProjectTranslator.BindMounts;
import kontiki.orchestrator.compose.translate.ProjectTranslator.LiveState;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose convert}: prints the translated objects. */
@Command(
    name = "convert",
    description = {
      "Print the project's Kubernetes objects, without contacting a cluster.",
      "The output includes the project's secrets."
    },
    footer = {"", "Example:", "  kontiki compose convert --bind-mounts copy"})
final class ComposeConvertCommand extends AbstractComposeCommand {
  @Mixin private final TranslationOptions translation = new TranslationOptions();

  @Parameters(paramLabel = "SERVICE", description = "Only these services and their dependencies.")
  private List<String> services = List.of();

  @Override
  public Integer call() throws IOException {
    ComposeProject project = load(services);
    project
        .services()
        .forEach((name, service) -> {
          warnIfSet(
              service.get("build"),
              "only 'up' builds images; the nodes need " + project.image(name));
          warnIfSet(service.get("depends_on"), "only 'up' starts services in order");
          warnIfSet(
              service.get("deploy", "update_config", "failure_action"),
              "only 'up' acts on a failed update");
        });
    project
        .model()
        .get("networks")
        .entries()
        .values()
        .forEach(network -> warnIfSet(network.get("external"), "only 'up' connects projects"));
    Stream<JsonObject> objects =
        translate(
                project,
                translation.resolve(BindMounts.HOST, Map.of(), LiveState.NONE),
                translation)
            .stream()
            .flatMap(plan -> plan.objects().stream())
            .map(ProjectObject::json)
            .distinct();
    printDocument(
        Stream.concat(Stream.of(ProjectTranslator.namespace(project.name())), objects)
            .map(AbstractComposeCommand::yaml)
            .collect(Collectors.joining("---\n")));
    return 0;
  }

  private void warnIfSet(ComposeNode key, String message) {
    if (key.isSet()) {
      warn(key.location().format(message));
    }
  }
}
