package kontiki.node.setup.maintenance.backup.simulation;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import kontiki.node.setup.host.system.MemoryHost;
import kontiki.node.setup.maintenance.backup.PodControl;
import kontiki.orchestrator.client.ApiException;

/** Runs commands in a simulated cluster, some with errors, a kill or events at random calls. */
record CommandRuns(SimulatedCluster cluster, RandomGenerator random, List<String> log) {
  private static final int MAX_FAULTS = 3;

  interface Action {
    /** Returns the errors that make the command exit with 1. */
    List<String> run() throws IOException, InterruptedException;
  }

  /**
   * What came of a command.
   *
   * @param errors null if it has thrown, or was killed
   */
  record Outcome(List<String> errors, boolean isUndisturbed) {
    boolean isSuccess() {
      return errors != null && errors.isEmpty();
    }
  }

  /**
   * @param calls about how many calls the command makes; 0 to disturb none
   * @param event what may happen meanwhile; returns its description
   */
  Outcome run(int calls, Supplier<String> event, Action action) {
    Map<Integer, Faults.Kind> plan = new HashMap<>();
    int count = calls == 0 || random.nextBoolean() ? 0 : 1 + random.nextInt(MAX_FAULTS);
    for (int i = 0; i < count; i++) {
      Faults.Kind[] kinds = Faults.Kind.values();
      plan.put(random.nextInt(calls + 1), kinds[random.nextInt(kinds.length)]);
    }
    cluster.faults.arm(
        plan,
        () -> {
          log.add("  meanwhile: " + event.get());
          cluster.reconcile();
        },
        fault -> log.add("  " + fault));
    List<String> errors = null;
    try {
      errors = action.run();
      log.add(errors.isEmpty() ? "  succeeded" : "  errors: " + errors);
    } catch (IOException | ApiException | MemoryHost.Killed | InterruptedException failed) {
      log.add("  " + failed);
    }
    Outcome outcome = new Outcome(errors, !cluster.faults.disarm());
    supervise();
    return outcome;
  }

  Outcome run(Action action) {
    return run(0, () -> "", action);
  }

  /** Does what each host's supervisor does after a command, and checks that it frees the pods. */
  void supervise() {
    for (SimulatedNode node : cluster.nodes.values()) {
      try {
        PodControl.recover(node.host, SimulatedNode.LAYOUT, _ -> node, true);
      } catch (IOException impossible) {
        throw new AssertionError(impossible);
      }
      node.checkThatPodsAreFree();
    }
    cluster.reconcile();
  }
}
