package kontiki.orchestrator.federation;

import java.io.IOException;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code kontiki federation delete}. */
@Command(
    name = "delete",
    description = {
      "Delete a ManifestSet's objects from all clusters, in waves, and then the set.",
      "Namespaces, CRDs, PVCs and PersistentVolumes are kept, except for PVCs that a deleted object"
          + " owns."
    },
    footer = {"", "Example:", "  kontiki federation delete shop"})
final class FederationDeleteCommand extends AbstractFederationCommand {
  @Mixin private final RolloutWaiter waiter = new RolloutWaiter();

  @Parameters(paramLabel = "NAME", description = "The ManifestSet.")
  private String name = "";

  @Override
  void run(ClusterClient hub) throws IOException, InterruptedException {
    ManifestSetClient sets = new ManifestSetClient(hub);
    JsonObject set = sets.get(name);
    set.ensureObject("spec").put("manifests", new JsonArray()).remove("patches");
    sets.diff(set).print(out());
    if (waiter.await(sets, sets.save(set), out())) {
      hub.delete(ApiKind.MANIFEST_SET, set);
      out().println("Deleted " + name);
    } else {
      out().println("The empty ManifestSet remains. To delete it, repeat this without --timeout.");
    }
  }
}
