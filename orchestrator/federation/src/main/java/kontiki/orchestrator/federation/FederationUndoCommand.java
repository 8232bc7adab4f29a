package kontiki.orchestrator.federation;

import java.io.IOException;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.ManifestSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki federation undo}. */
@Command(
    name = "undo",
    description =
        "Roll out an earlier revision, in waves. Objects that were added since are deleted.",
    footer = {"", "Example:", "  kontiki federation undo shop"})
final class FederationUndoCommand extends AbstractFederationCommand {
  @Mixin private final RolloutWaiter waiter = new RolloutWaiter();

  @Parameters(paramLabel = "NAME", description = "The ManifestSet.")
  private String name = "";

  @Option(
      names = "--to-revision",
      paramLabel = "N",
      description =
          "The revision (default: the last completed one that has manifests and differs from the"
              + " current one).")
  private long revision;

  @Override
  void run(ClusterClient hub) throws IOException, InterruptedException {
    ManifestSetClient sets = new ManifestSetClient(hub);
    JsonObject current = sets.get(name);
    for (ManifestSet earlier : sets.revisions(current)) {
      JsonObject next = ManifestSetClient.withSpec(current, earlier.spec());
      if (revision == 0
          ? !next.equals(current) && !earlier.isEmpty()
          : earlier.revision() == revision) {
        out().println("Going back to the spec of revision " + earlier.revision());
        sets.diff(next).print(out());
        waiter.await(sets, sets.save(next), out());
        return;
      }
    }
    throw new IOException(
        "%s has no completed revision %s; see 'kontiki federation status %s'"
            .formatted(name, revision == 0 ? "to go back to" : revision, name));
  }
}
