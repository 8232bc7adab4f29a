package kontiki.orchestrator.federation;

import java.io.IOException;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.FilenameOptions;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.ManifestSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki federation apply}. */
@Command(
    name = "apply",
    description = {
      "Show the diff for each cluster, and roll it out in waves.",
      "The files contain one ManifestSet. All other objects in them become its manifests."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki federation apply -f set.yaml -f manifests/",
      "  helm template shop ./chart | kontiki federation apply -f set.yaml -f -"
    })
final class FederationApplyCommand extends AbstractFederationCommand {
  @Mixin private final FilenameOptions files = new FilenameOptions();
  @Mixin private final RolloutWaiter waiter = new RolloutWaiter();

  @Option(names = "--prune", description = "Allow the change to delete objects.")
  private boolean prune;

  @Option(
      names = "--overwrite",
      description =
          "Also update clusters that are ahead of a restored or new hub. Nothing is deleted in"
              + " them.")
  private boolean overwrite;

  @Override
  void run(ClusterClient hub) throws IOException, InterruptedException {
    ManifestSetClient sets = new ManifestSetClient(hub);
    JsonObject set = sets.assemble(files.readRequired());
    ClusterDiff diff = sets.diff(set);
    diff.print(out());
    if (diff.deletes() && !prune) {
      throw new IOException(
          "nothing was applied, because this change deletes objects; add --prune to allow that");
    }
    if (overwrite) {
      // The time exceeds the values that a restored hub has lost, which a counter would not.
      long previous = set.objectOrEmpty("spec").integer(ManifestSet.OVERWRITE_SEQUENCE, 0);
      set.ensureObject("spec")
          .put(ManifestSet.OVERWRITE_SEQUENCE, Math.max(previous + 1, System.currentTimeMillis()));
    }
    waiter.await(sets, sets.save(set), out());
  }
}
