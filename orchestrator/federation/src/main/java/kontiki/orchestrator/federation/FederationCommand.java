package kontiki.orchestrator.federation;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code kontiki federation}. */
@Command(
    name = "federation",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "Roll out manifests to several clusters.",
      "One cluster is the hub. The commands join, agent and leave use a member's kubeconfig"
          + " context, and all others use the hub's."
    },
    subcommands = {
      FederationHubCommand.class,
      FederationTokenCommand.class,
      FederationJoinCommand.class,
      FederationAgentCommand.class,
      FederationServicesCommand.class,
      FederationClustersCommand.class,
      FederationDiffCommand.class,
      FederationApplyCommand.class,
      FederationStatusCommand.class,
      FederationUndoCommand.class,
      FederationDeleteCommand.class,
      FederationLeaveCommand.class,
      FederationRemoveCommand.class
    },
    footer = {
      "",
      "Examples:",
      "  kontiki federation hub --context hub",
      "  kontiki federation token east --context hub > east.token",
      "  kontiki federation join east.token --context east",
      "  kontiki federation agent --context east",
      "  kontiki federation apply -f set.yaml -f manifests/ --context hub"
    })
public final class FederationCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
