package kontiki.orchestrator.cli.drain;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.cli.GoDurationConverter;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ObjectWaiter;
import kontiki.orchestrator.cli.drain.DrainFilter.Decision;
import kontiki.orchestrator.client.PodEvictor;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki ctl drain}: cordons nodes, and evicts their pods one node after another. */
@Command(
    name = "drain",
    description = {
      "Cordon nodes, evict their pods, and wait until those have stopped.",
      "Evictions respect PodDisruptionBudgets. Afterwards, run 'kontiki ctl uncordon'."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki ctl drain kn1 --ignore-daemonsets",
      "  kontiki ctl drain kn1 --ignore-daemonsets --delete-emptydir-data --timeout 10m",
      "  kontiki ctl drain -l pool=old --ignore-daemonsets --dry-run"
    })
public final class DrainCommand extends AbstractNodeCommand implements PodEvictor.Listener {
  @Mixin private final DrainFilter filter = new DrainFilter();

  @Option(
      names = "--pod-selector",
      paramLabel = "LABELS",
      description = "Evict only the pods that match this label selector.")
  private String podSelector = "";

  @Option(
      names = "--grace-period",
      paramLabel = "SECONDS",
      description = "The time allowed for graceful termination (default: each pod's own).")
  private int gracePeriodSeconds = -1;

  @Option(
      names = "--timeout",
      converter = GoDurationConverter.class,
      paramLabel = "DURATION",
      description = "How long to wait for each node (default: 0, without a limit).")
  private Duration timeout = Duration.ZERO;

  @Option(
      names = "--disable-eviction",
      description = "Delete the pods, which ignores PodDisruptionBudgets.")
  private boolean disableEviction;

  @Override
  public Integer call() throws IOException, InterruptedException {
    LabelSelector labels = LabelSelector.parse(podSelector);
    if (timeout.isNegative()) {
      throw usageError("--timeout must not be negative");
    }
    try (CtlApiConnection session = cluster.open()) {
      List<CtlFetchedObject> nodes = setUnschedulable(session, true);
      // Otherwise evicted pods could be scheduled on a node that is about to be drained.
      if (exitCode() == 0) {
        forEach(nodes, node -> drain(session, node, labels));
      }
      return exitCode();
    }
  }

  private void drain(CtlApiConnection session, CtlFetchedObject node, LabelSelector labels)
      throws InterruptedException {
    List<Pod> pods = podsToEvict(session, node.name(), labels);
    if (write.isClientDryRun()) {
      pods.forEach(this::evicting);
    } else {
      Set<String> uids =
          pods.stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet());
      Supplier<List<Pod>> remaining =
          () ->
              PodEvictor.podsOn(session.client(), node.name()).stream()
                  .filter(
                      pod -> uids.contains(pod.getMetadata().getUid()) && !filter.isOverdue(pod))
                  .toList();
      var settings = new PodEvictor.Settings(gracePeriodSeconds, disableEviction, write.isDryRun());
      List<Pod> left =
          new PodEvictor(session.client(), settings, this)
              .evictAll(remaining, timeout.isZero() ? ObjectWaiter.FOREVER : timeout);
      if (!left.isEmpty()) {
        throw new IllegalStateException(
            "timed out with these pods still on node %s: %s. The node stays cordoned; run this command again to go on waiting"
                .formatted(node.name(), names(left)));
      }
    }
    report(node, "drained");
  }

  /** Throws IllegalStateException if evicting one of the pods needs a flag that was not given. */
  private List<Pod> podsToEvict(CtlApiConnection session, String node, LabelSelector labels) {
    Map<Decision, List<Pod>> decided = new TreeMap<>();
    for (Pod pod : PodEvictor.podsOn(session.client(), node)) {
      if (labels.matches(pod.getMetadata().getLabels()::get)) {
        decided.computeIfAbsent(filter.decide(session, pod), _ -> new ArrayList<>()).add(pod);
      }
    }
    List<String> refusals = new ArrayList<>();
    decided.forEach((decision, pods) -> {
      if (decision.refuses()) {
        refusals.add("\n  " + decision.note + ": " + names(pods));
      }
    });
    if (!refusals.isEmpty()) {
      throw new IllegalStateException(
          "node " + node + " was not drained, because it has" + String.join("", refusals));
    }
    List<Pod> evicted = new ArrayList<>();
    decided.forEach((decision, pods) -> {
      if (!decision.note.isEmpty()) {
        err().println("Warning: " + decision.note + ": " + names(pods));
      }
      if (decision.evicts()) {
        evicted.addAll(pods);
      }
    });
    return evicted;
  }

  private static String names(List<Pod> pods) {
    return pods.stream().map(PodEvictor::name).collect(Collectors.joining(", "));
  }

  @Override
  public void evicting(Pod pod) {
    if (!disableEviction || write.isClientDryRun()) {
      out().println("evicting pod " + PodEvictor.name(pod) + write.dryRunSuffix());
      out().flush();
    }
  }

  @Override
  public void blocked(Pod pod, String reason) {
    err().println("waiting to evict pod " + PodEvictor.name(pod) + ": " + reason);
    err().flush();
  }

  @Override
  public void gone(Pod pod) {
    out()
        .println(
            "pod/" + pod.getMetadata().getName() + (disableEviction ? " deleted" : " evicted"));
    out().flush();
  }
}
