package kontiki.orchestrator.federation;

import java.io.IOException;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.hub.MemberRegistry;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code kontiki federation remove}. */
@Command(
    name = "remove",
    description = "Remove a member from the hub and revoke its access. Its workloads keep running.",
    footer = {"", "Example:", "  kontiki federation remove east"})
final class FederationRemoveCommand extends AbstractFederationCommand {
  @Parameters(paramLabel = "CLUSTER", description = "The member's name.")
  private String cluster = "";

  @Override
  void run(ClusterClient hub) throws IOException {
    if (!new MemberRegistry(hub).remove(FederationNames.checkName(cluster))) {
      throw new IOException(
          "the hub has no cluster " + cluster + "; see 'kontiki federation clusters'");
    }
    out().println("Removed " + cluster + ". Its workloads keep running.");
  }
}
