package kontiki.orchestrator.cli.simulate;

import java.io.IOException;
import kontiki.orchestrator.cli.bench.AbstractLoadCommand;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.transport.internal.bench.ProgressReporter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki simulate}: load-tests a control plane with simulated nodes and pods. */
@Command(
    name = "simulate",
    description = {
      "Load-test a control plane with simulated nodes, which send heartbeats and",
      "report their pods as running. The API server, controllers and scheduler",
      "are real. The simulated objects are labelled, and deleted afterwards.",
    },
    footer = {
      "",
      "Examples:",
      "  kontiki simulate --yes                            100 nodes, 1,000 pods",
      "  kontiki simulate --nodes 5000 --pods 50000 --yes  a large cluster",
      "  kontiki simulate --pods 10000 --nodes 1000 --deployment --yes",
      "  kontiki simulate --nodes 5000 --pods 20000 --lose 1000 --yes"
    })
public final class SimulateNodesCommand extends AbstractLoadCommand {
  @Mixin private SimulateNodesOptions options = new SimulateNodesOptions();

  @Option(
      names = "--yes",
      description = "Required: confirms adding nodes, pods and load to the cluster.")
  private boolean yes;

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.check();
    KubeConfig config = kubeconfig.load();
    if (!yes) {
      return notConfirmed(
          "creates simulated nodes and pods on "
              + config.server()
              + " and deletes them afterwards");
    }
    try (ProgressReporter progress = newProgressReporter();
        SimulatedNodesLoadTest simulation =
            new SimulatedNodesLoadTest(
                options,
                ApiClient.unlimited(config, "kontiki-simulate"),
                progress,
                spec.commandLine().getOut())) {
      simulation.run();
      return 0;
    }
  }
}
