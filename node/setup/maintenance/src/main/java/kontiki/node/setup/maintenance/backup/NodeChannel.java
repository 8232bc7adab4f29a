package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import kontiki.node.cri.CriException;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.orchestrator.client.ApiException;

/** Carries tasks from a control plane to the nodes. Call it from a platform thread. */
public interface NodeChannel {
  /** How many other hosts work at a time. */
  int PARALLEL_NODES = 4;

  /** What came of a task. */
  sealed interface Outcome {}

  /** The node has returned a result, which may list failures. */
  record Done(NodeTask.Result result) implements Outcome {}

  /** The node has returned no result. */
  record Failed(String cause) implements Outcome {}

  /** Returns the nodes of the control plane's own host. */
  List<String> localNodes();

  /** Runs a task on a node, or throws. */
  NodeTask.Result run(String node, NodeTask task, Consumer<String> progress) throws IOException;

  /** Runs one task on each of these nodes. */
  Map<String, Outcome> runAll(Map<String, NodeTask> tasks, Consumer<String> progress);

  /** Like {@link #run}, but puts the node's name before its progress, and returns any error. */
  default Outcome tryRun(String node, NodeTask task, Consumer<String> progress) {
    try {
      return new Done(run(node, task, text -> progress.accept(node + ": " + text)));
    } catch (IOException | ApiException | CriException failed) {
      return new Failed(ErrorText.of(failed));
    }
  }
}
