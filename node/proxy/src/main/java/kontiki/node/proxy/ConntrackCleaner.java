package kontiki.node.proxy;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;

/**
 * Runs the calls that delete stale conntrack entries, a few in each round, so that a Service with
 * thousands of UDP ports does not delay the rules of others. The newest run first. For one thread.
 */
final class ConntrackCleaner {
  private static final int MAX_CALLS_PER_ROUND = 64;

  /** Beyond this the oldest calls are dropped; their entries stay until they time out. */
  private static final int MAX_PENDING_CALLS = 20_000;

  private final NetworkNamespaceCommandRunner node;
  private final SequencedSet<List<String>> pending = new LinkedHashSet<>();

  ConntrackCleaner(NetworkNamespaceCommandRunner node) {
    this.node = node;
  }

  /** Queues the calls and runs one batch. Returns whether the queue is empty. */
  boolean run(List<List<String>> calls) throws IOException {
    calls.reversed().forEach(pending::addFirst);
    while (pending.size() > MAX_PENDING_CALLS) {
      pending.removeLast();
    }
    for (int i = 0; i < MAX_CALLS_PER_ROUND && !pending.isEmpty(); i++) {
      List<String> command = node.command("conntrack");
      command.addAll(pending.removeFirst());
      // conntrack fails if there was nothing to delete, so the exit code is ignored.
      CommandRunner.tryRun("", command);
    }
    return pending.isEmpty();
  }
}
