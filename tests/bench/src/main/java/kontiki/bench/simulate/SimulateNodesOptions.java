package kontiki.bench.simulate;

import java.util.Optional;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.cli.simulate.SimulatedNodes;
import picocli.CommandLine.Option;

/** The flags of {@code kontiki simulate}. */
final class SimulateNodesOptions {
  private static final int MAX_PODS = 1_000_000;
  private static final int MAX_ZONES = 100;
  private static final int MAX_SECONDS = 3_600;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "100",
      description = "The number of simulated nodes (default: ${DEFAULT-VALUE}).")
  int nodes;

  @Option(
      names = "--zones",
      paramLabel = "N",
      defaultValue = "5",
      description = "The number of zones (default: ${DEFAULT-VALUE}).")
  int zones;

  @Option(
      names = "--node-ips",
      paramLabel = "CIDR",
      description =
          "Give the nodes InternalIPs from this unused range. Real nodes then add routes for them"
              + " and probe them, as in a cluster of that size (default: no addresses).")
  private String nodeIps = "";

  @Option(
      names = "--pods",
      paramLabel = "N",
      defaultValue = "1000",
      description = "The number of pods to schedule (default: ${DEFAULT-VALUE}).")
  int pods;

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      defaultValue = "plain",
      converter = SimulateKindFlagParser.class,
      description = {
        "Pod constraints: plain (CPU and memory requests),",
        "node-affinity (one of two zones) or pod-anti-affinity",
        "(one pod per node) (default: ${DEFAULT-VALUE})."
      })
  SimulatedPodKind kind = SimulatedPodKind.PLAIN;

  @Option(
      names = "--deployment",
      description = "Create and delete the pods through one Deployment.")
  boolean deployment;

  @Option(
      names = "--lose",
      paramLabel = "N",
      defaultValue = "0",
      description = "Stop the heartbeats of N nodes once all pods are running.")
  int lostNodes;

  @Option(
      names = "--silence",
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "How long to observe after --lose (default: ${DEFAULT-VALUE}).")
  int outageSeconds;

  /** Validates the flags. */
  void check() {
    check("--nodes", nodes, 1, SimulatedNodes.MAX_NODES);
    check("--zones", zones, 1, MAX_ZONES);
    check("--pods", pods, 0, MAX_PODS);
    check("--lose", lostNodes, 0, nodes);
    check("--silence", outageSeconds, 1, MAX_SECONDS);
    if (!nodeIps.isEmpty()
        && nodeIps().filter(range -> Math.pow(2, range.hostBits()) >= nodes + 2).isEmpty()) {
      throw new IllegalArgumentException(
          "--node-ips must be a CIDR with room for %d nodes, such as 10.202.0.0/16"
              .formatted(nodes));
    }
    if (kind == SimulatedPodKind.POD_ANTI_AFFINITY && pods > nodes) {
      throw new IllegalArgumentException(
          "--kind pod-anti-affinity needs one node per pod: there are %d pods and %d nodes"
              .formatted(pods, nodes));
    }
  }

  Optional<Cidr> nodeIps() {
    return Cidr.parse(nodeIps);
  }

  /** Describes the workload, for the report. */
  String describe() {
    return "%s nodes, %s zones, %s %s pods".formatted(nodes, zones, pods, kind)
        + (deployment ? " of a Deployment" : "")
        + (lostNodes > 0 ? ", %s nodes lost for %s s".formatted(lostNodes, outageSeconds) : "");
  }

  static void check(String flag, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException("%s must be %d to %d".formatted(flag, min, max));
    }
  }
}
