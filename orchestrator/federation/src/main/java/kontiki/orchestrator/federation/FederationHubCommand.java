package kontiki.orchestrator.federation;

import java.time.InstantSource;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.federation.api.PeriodicController;
import kontiki.orchestrator.federation.hub.HubController;
import picocli.CommandLine.Command;

/** {@code kontiki federation hub}. */
@Command(
    name = "hub",
    description = "Run the hub's controllers, which admit members and roll out ManifestSets.",
    footer = {"", "Example:", "  kontiki federation hub --context hub"})
final class FederationHubCommand extends AbstractControllerCommand {
  @Override
  PeriodicController newController(KubeConfig config) {
    return new HubController(config, InstantSource.system());
  }
}
