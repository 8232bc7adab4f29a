package kontiki.orchestrator.federation;

import java.time.InstantSource;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.federation.api.PeriodicController;
import kontiki.orchestrator.federation.services.MultiClusterServiceController;
import picocli.CommandLine.Command;

/** {@code kontiki federation services}. */
@Command(
    name = "services",
    description = {
      "Run a member's controller for ServiceExports and ServiceImports.",
      "The agent must also run, and pod traffic must be routed between the members."
    },
    footer = {"", "Example:", "  kontiki federation services --context east"})
final class FederationServicesCommand extends AbstractControllerCommand {
  @Override
  PeriodicController newController(KubeConfig config) {
    return new MultiClusterServiceController(config, interval, InstantSource.system());
  }
}
