package kontiki.orchestrator.federation;

import java.time.InstantSource;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.federation.agent.AgentController;
import kontiki.orchestrator.federation.api.PeriodicController;
import picocli.CommandLine.Command;

/** {@code kontiki federation agent}. */
@Command(
    name = "agent",
    description = "Run a member's agent, which pulls Works from the hub and applies them.",
    footer = {"", "Example:", "  kontiki federation agent --context east"})
final class FederationAgentCommand extends AbstractControllerCommand {
  @Override
  PeriodicController newController(KubeConfig config) {
    return new AgentController(config, interval, InstantSource.system());
  }
}
