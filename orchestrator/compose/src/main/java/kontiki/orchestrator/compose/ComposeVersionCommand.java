package kontiki.orchestrator.compose;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kontiki compose version}: for scripts that check their version of Docker Compose. */
@Command(
    name = "version",
    description = {
      "Print the version of Docker Compose that these commands follow.",
      "'kontiki version' prints Kontiki's own."
    },
    footer = {"", "Example:", "  kontiki compose version --short"})
final class ComposeVersionCommand extends AbstractComposeCommand {
  /** The version that the tests compare with. */
  private static final String DOCKER_COMPOSE_VERSION = "5.5.1";

  @Option(names = "--short", description = "Print only the number.")
  private boolean onlyNumber;

  @Option(
      names = {"-f", "--format"},
      paramLabel = "FORMAT",
      description = "pretty (default) or json.")
  private String format = "pretty";

  @Override
  public Integer call() {
    String template =
        switch (format) {
          case "pretty" -> "Kontiki, following Docker Compose version v%s";
          case "json" -> "{\"version\":\"v%s\"}";
          default -> throw usageError("--format must be pretty or json");
        };
    out().println(onlyNumber ? DOCKER_COMPOSE_VERSION : template.formatted(DOCKER_COMPOSE_VERSION));
    return 0;
  }
}
