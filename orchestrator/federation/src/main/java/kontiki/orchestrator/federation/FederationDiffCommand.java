package kontiki.orchestrator.federation;

import java.io.IOException;
import kontiki.orchestrator.cli.FilenameOptions;
import kontiki.orchestrator.federation.api.ClusterClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kontiki federation diff}. */
@Command(
    name = "diff",
    description =
        "Show what apply would change in each cluster, compared with what the hub last sent.",
    footer = {"", "Example:", "  kontiki federation diff -f set.yaml -f manifests/"})
final class FederationDiffCommand extends AbstractFederationCommand {
  @Mixin private final FilenameOptions files = new FilenameOptions();

  @Override
  void run(ClusterClient hub) throws IOException {
    ManifestSetClient sets = new ManifestSetClient(hub);
    sets.diff(sets.assemble(files.readRequired())).print(out());
  }
}
