package kontiki.node.setup.maintenance.backup.simulation;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import kontiki.node.setup.host.system.MemoryHost;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.PodControl;
import kontiki.orchestrator.client.ApiException;

/**
 * Runs commands in a simulated cluster, some with an error, a kill or an event at a random call.
 */
record CommandRuns(SimulatedCluster cluster, RandomGenerator random, List<String> log) {
  interface Action {
    /** Returns the errors that make the command exit with 1. */
    List<String> run() throws IOException, InterruptedException;
  }

  /**
   * What came of a command.
   *
   * @param errors null if it has thrown, or was killed
   */
  record Outcome(List<String> errors, Faults.Kind fault) {
    boolean isSuccess() {
      return errors != null && errors.isEmpty();
    }

    boolean isUndisturbed() {
      return fault == Faults.Kind.NONE;
    }
  }

  /**
   * @param calls about how many calls the command makes; 0 to disturb none
   * @param event what may happen meanwhile; returns its description
   */
  Outcome run(int calls, Supplier<String> event, Action action) {
    Faults.Kind kind =
        calls == 0 || random.nextBoolean()
            ? Faults.Kind.NONE
            : Faults.Kind.values()[1 + random.nextInt(3)];
    cluster.faults.arm(
        kind,
        random.nextInt(calls + 1),
        () -> {
          log.add("  meanwhile: " + event.get());
          cluster.reconcile();
        });
    List<String> errors = null;
    try {
      errors = action.run();
      log.add(errors.isEmpty() ? "  succeeded" : "  errors: " + errors);
    } catch (IOException | ApiException | MemoryHost.Killed | InterruptedException failed) {
      log.add("  " + failed);
    }
    Outcome outcome = new Outcome(errors, cluster.faults.disarm());
    supervise();
    return outcome;
  }

  Outcome run(Action action) {
    return run(0, () -> "", action);
  }

  /** Does what each host's supervisor does after a command, and checks that no pod is stuck. */
  private void supervise() {
    for (SimulatedNode node : cluster.nodes.values()) {
      try {
        PodControl.recover(node.host, SimulatedNode.LAYOUT, _ -> node, true);
      } catch (IOException impossible) {
        throw new AssertionError(impossible);
      }
      for (SimulatedNode.Container container : node.containers.values()) {
        if (container.isPaused || container.isLocked) {
          throw new AssertionError(BackupPlan.key(container.pod) + " is still paused or locked");
        }
      }
    }
    cluster.reconcile();
  }
}
