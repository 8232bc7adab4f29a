package kontiki.orchestrator.cli.drain;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kontiki.base.time.Deadline;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.cli.GoDurationConverter;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ObjectWaiter;
import kontiki.orchestrator.cli.drain.DrainFilter.Decision;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.PodEvictor;
import kontiki.orchestrator.objects.volume.MovableVolumes;
import kontiki.orchestrator.objects.volume.NodeDisk;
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
      "  kontiki ctl drain kn1 --ignore-daemonsets --move-volumes",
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

  @Option(
      names = "--move-volumes",
      description =
          "Also move the node's volumes of the default StorageClass to other nodes, one pod at a"
              + " time.")
  private boolean moveVolumes;

  @Override
  public Integer call() throws IOException, InterruptedException {
    LabelSelector labels = LabelSelector.parse(podSelector);
    if (timeout.isNegative()) {
      throw usageError("--timeout must not be negative");
    }
    if (moveVolumes && (disableEviction || gracePeriodSeconds >= 0)) {
      throw usageError("--move-volumes takes neither --disable-eviction nor --grace-period");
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
    Deadline deadline = Deadline.after(timeout.isZero() ? ObjectWaiter.FOREVER : timeout);
    List<Pod> pods = podsToEvict(session, node.name(), labels);
    var drainer = new VolumeDrainer(session, node.name());
    List<Pod> tied = drainer.tiedPods(pods);
    if (!moveVolumes) {
      if (!tied.isEmpty()) {
        err()
            .println(
                "Warning: without --move-volumes, these pods can run only on this node: "
                    + names(tied));
      }
      evict(session, node, pods, deadline);
    } else {
      // A move evicts a pod at its end, but only one that a controller recreates.
      List<Pod> early = new ArrayList<>(pods);
      early.removeIf(pod -> tied.contains(pod) && Owners.controllerOf(pod).isPresent());
      evict(session, node, early, deadline);
      moveAll(
          drainer, node, podSelector.isEmpty() ? Optional.empty() : Optional.of(pods), deadline);
    }
    report(node, "drained");
  }

  /** A volume that cannot move fails alone. A pod that does not come back stops the drain. */
  private void moveAll(
      VolumeDrainer drainer, CtlFetchedObject node, Optional<List<Pod>> pods, Deadline deadline)
      throws InterruptedException {
    forEach(
        drainer.volumes(pods),
        volume -> {
          try {
            if (write.isDryRun()) {
              out().println("moving " + drainer.describeMove(volume) + write.dryRunSuffix());
            } else {
              drainer.move(volume, deadline, out());
            }
          } catch (IOException unfinished) {
            throw new UncheckedIOException(unfinished.getMessage(), unfinished);
          }
        });
    List<PersistentVolume> left =
        write.isDryRun()
            ? List.of()
            : drainer.volumes(pods).stream()
                .filter(pv -> NodeDisk.node(pv).equals(node.name()))
                .toList();
    if (!left.isEmpty()) {
      throw new IllegalStateException(
          "node %s stays cordoned, and still has %s"
              .formatted(
                  node.name(),
                  left.stream().map(MovableVolumes::describe).collect(Collectors.joining(", "))));
    }
  }

  private void evict(
      CtlApiConnection session, CtlFetchedObject node, List<Pod> pods, Deadline deadline)
      throws InterruptedException {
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
              .evictAll(remaining, deadline.remaining());
      if (!left.isEmpty()) {
        throw new IllegalStateException(
            "timed out with these pods still on node %s: %s. The node stays cordoned; run this command again to go on waiting"
                .formatted(node.name(), names(left)));
      }
    }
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
