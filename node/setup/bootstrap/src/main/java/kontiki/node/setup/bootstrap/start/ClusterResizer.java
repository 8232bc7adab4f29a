package kontiki.node.setup.bootstrap.start;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import kontiki.node.setup.bootstrap.teardown.NodeTeardown;
import kontiki.node.setup.host.preflight.PreflightChecks;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.supervisor.SupervisorProcess;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.pki.ca.PkiDirectory;

/**
 * Changes the number of nodes of a running cluster of {@code up}. It replaces the supervisor, and
 * the new one adopts the processes that stay. The spec is written in one step, and a later run
 * completes what follows from it. The caller must hold the host lock.
 */
public final class ClusterResizer {
  private final StepPrinter printer;

  public ClusterResizer(StepPrinter printer) {
    this.printer = printer;
  }

  /** Adds or removes the nodes with the highest numbers. Returns whether anything changed. */
  public boolean run(ClusterSpec spec, int count) throws IOException, InterruptedException {
    boolean hasResumed = finishRemoval(spec);
    if (count == spec.nodes()) {
      return hasResumed;
    }
    ClusterReconfigurer.requireSupported(spec);
    ClusterSpec resized = spec.withNodes(count);
    if (count > spec.nodes()) {
      List<String> problems = PreflightChecks.growthProblems(resized, count - spec.nodes());
      if (!problems.isEmpty()) {
        throw new IOException("no node was added: " + String.join("; ", problems));
      }
    } else {
      try (ApiClient api = connect(spec)) {
        new NodeDrainer(api, spec.layout(), printer::step).drain(namesAfter(spec, count));
      }
      NodeTeardown.recordRemoval(spec);
    }
    SupervisorProcess.stop(spec);
    new ClusterUpSequence(resized, printer).run();
    var _ = finishRemoval(resized);
    return true;
  }

  /** Removes the nodes that have left the spec, and returns whether there were any. */
  private boolean finishRemoval(ClusterSpec spec) throws IOException, InterruptedException {
    List<String> nodes = namesAfter(NodeTeardown.withRemovedNodes(spec), spec.nodes());
    for (String node : nodes) {
      NodeTeardown teardown = new NodeTeardown(spec, node);
      try (ApiClient api = connect(spec)) {
        // After an interruption, the node may have been uncordoned and used again.
        new NodeDrainer(api, spec.layout(), printer::step).checkNothingIsLost(List.of(node));
        teardown.stop(step -> printer.step(node + ": " + step));
        api.resource(Node.class).deleteIfPresent(node, DeleteOptions.DEFAULT);
      }
      teardown.removeFiles();
      printer.step("node " + node + " is removed");
    }
    Files.deleteIfExists(spec.layout().nodeRemoval());
    return !nodes.isEmpty();
  }

  private static List<String> namesAfter(ClusterSpec spec, int count) {
    return spec.localNodes().stream().skip(count).map(LocalNode::name).toList();
  }

  private static ApiClient connect(ClusterSpec spec) {
    PkiDirectory pki = PkiDirectory.open(spec.layout().pki());
    return ApiClient.connect(new KubeconfigGenerator(pki, spec.network()).reloadingAdmin());
  }
}
