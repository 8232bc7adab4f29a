package kontiki.orchestrator.compose;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeProject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose config}: prints the loaded model. */
@Command(
    name = "config",
    description = "Print the project after merging files and substituting variables.",
    footer = {
      "",
      "Example:",
      "  kontiki compose -f compose.yaml -f production.yaml config --format json"
    })
final class ComposeConfigCommand extends AbstractComposeCommand {
  @Option(names = "--format", paramLabel = "FORMAT", description = "yaml (default) or json.")
  private String format = "yaml";

  @Option(
      names = {"-q", "--quiet"},
      description = "Only check the files.")
  private boolean quiet;

  @Option(names = "--services", description = "Print only the names of the services.")
  private boolean services;

  @Option(names = "--volumes", description = "Print only the names of the volumes.")
  private boolean volumes;

  @Option(names = "--networks", description = "Print only the names of the networks.")
  private boolean networks;

  @Option(names = "--profiles", description = "Print only the names of the profiles.")
  private boolean profiles;

  @Option(names = "--images", description = "Print only the names of the images.")
  private boolean images;

  @Parameters(paramLabel = "SERVICE", description = "Only these services and their dependencies.")
  private List<String> selected = List.of();

  @Override
  public Integer call() throws IOException {
    if (!format.matches("yaml|json")) {
      throw usageError("--format must be yaml or json");
    }
    // As in Docker Compose, listing the services needs no env files.
    ComposeProject project =
        services && !quiet && selected.isEmpty() ? loader().loadUnchecked() : load(selected);
    if (quiet) {
      return 0;
    }
    if (services || volumes || networks || profiles || images) {
      printDocument(names(project).map(name -> name + "\n").collect(Collectors.joining()));
    } else {
      JsonObject model = project.toJson();
      printDocument(format.equals("yaml") ? yaml(model) : json(model));
    }
    return 0;
  }

  private Stream<String> names(ComposeProject project) {
    if (services) {
      return project.services().keySet().stream();
    }
    if (volumes || networks) {
      return project.model().get(volumes ? "volumes" : "networks").entries().keySet().stream();
    }
    if (profiles) {
      return project.allServices().entries().values().stream()
          .flatMap(service -> service.get("profiles").texts().stream())
          .distinct()
          .sorted();
    }
    return project.services().keySet().stream().map(project::image);
  }
}
