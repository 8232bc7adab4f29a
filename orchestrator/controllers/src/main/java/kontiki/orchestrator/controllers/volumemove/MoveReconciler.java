package kontiki.orchestrator.controllers.volumemove;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.objects.volume.MovableVolumes;
import kontiki.orchestrator.objects.volume.MoveReport;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMove;
import kontiki.orchestrator.objects.volume.VolumeMove.Phase;
import org.jspecify.annotations.Nullable;

/**
 * Takes each {@link VolumeMove} from phase to phase.
 *
 * <p>It gives the nodes no orders. It asks them to read the PV and do their part of its phase, and
 * moves on when they report that part as done. Each change of a PV is conditional on the version
 * that was read. So a late request, or a controller that has lost its Lease unnoticed, changes
 * nothing. Thread-safe for different PVs.
 */
public final class MoveReconciler {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** While the pods are stopped, each wait adds to their downtime. */
  private static final Duration SHORT_POLL_INTERVAL = Duration.ofMillis(100);

  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(10);

  /** How long a node may fail while the pods run. That is enough for a reboot. */
  private static final Duration MAX_OUTAGE_WHILE_COPYING = Duration.ofMinutes(5);

  private static final Duration MAX_OUTAGE_WHILE_STOPPED = Duration.ofSeconds(15);
  private static final int MAX_STATUS_LENGTH = 1000;

  private final Resource<PersistentVolume> volumes;
  private final Resource<Node> nodes;
  private final MoveConditions conditions;
  private final StrayPodEvictor strays;
  private final Events events;
  private final InstantSource clock;

  /** Since when a node of a move has not responded, by the name of the move's leader. */
  private final Map<String, Instant> outages = new ConcurrentHashMap<>();

  private final Map<String, Instant> nextReports = new ConcurrentHashMap<>();

  public MoveReconciler(
      ApiClient client, MoveConditions.Cache cache, Events events, InstantSource clock) {
    this.volumes = client.resource(PersistentVolume.class);
    this.nodes = client.resource(Node.class).withTimeout(NODE_TIMEOUT);
    this.conditions = new MoveConditions(client, cache, clock);
    this.strays = new StrayPodEvictor(conditions, clock);
    this.events = events;
    this.clock = MonotonicClock.of(clock);
  }

  /** The result of asking a node about all volumes of a move. */
  private sealed interface Progress {
    record Done() implements Progress {}

    record Working(String message) implements Progress {}

    record Refused(String message) implements Progress {}

    record Unreachable(String message) implements Progress {}
  }

  /** Takes the next step of a PV's move, and returns when to call again, or null for an event. */
  public @Nullable Duration reconcile(String name) {
    PersistentVolume volume = volumes.find(name).orElse(null);
    VolumeMove move = volume == null ? null : VolumeMove.of(volume).orElse(null);
    Duration strayDelay = volume == null ? null : strays.evictPodsOnOtherNodes(volume);
    if (volume == null || move == null) {
      outages.remove(name);
      nextReports.remove(name);
      return strayDelay;
    }
    if (!move.leader().equals(name)) {
      return adoptIfLeaderIsGone(volume, move);
    }
    List<PersistentVolume> group = new ArrayList<>(List.of(volume));
    for (String other : move.volumes().subList(1, move.volumes().size())) {
      Optional<PersistentVolume> follower = volumes.find(other).flatMap(pv -> follow(pv, move));
      follower.ifPresent(group::add);
      Optional<VolumeMove> cancelled =
          move.cancelled("PV " + other + " is gone, or is part of another move");
      if (follower.isEmpty() && cancelled.isPresent()) {
        return write(volume, cancelled.get());
      }
    }
    return advance(move, group);
  }

  /** Without its leader, the PV finishes or cancels the move as one of its own. */
  private @Nullable Duration adoptIfLeaderIsGone(PersistentVolume volume, VolumeMove move) {
    if (volumes.find(move.leader()).flatMap(pv -> sameMove(pv, move)).isPresent()) {
      return RETRY_DELAY;
    }
    List<String> alone = List.of(volume.getMetadata().getName());
    var own = new VolumeMove(move.id(), move.from(), move.to(), alone, move.phase(), "");
    return write(volume, own.cancelled("the other volumes no longer move").orElse(own));
  }

  private static Optional<VolumeMove> sameMove(PersistentVolume volume, VolumeMove move) {
    return VolumeMove.of(volume).filter(its -> its.id().equals(move.id()));
  }

  /** Gives a PV the phase of its leader. Returns empty if it is not part of the move. */
  private Optional<PersistentVolume> follow(PersistentVolume volume, VolumeMove move) {
    Optional<VolumeMove> its = sameMove(volume, move);
    if (its.isEmpty()) {
      boolean canJoin =
          move.phase() == Phase.COPYING
              && VolumeMove.unfinished(volume).isEmpty()
              && NodeDisk.node(volume).equals(move.from());
      return canJoin ? Optional.of(volumes.update(move.writeTo(volume))) : Optional.empty();
    }
    Phase phase = its.get().phase();
    // Only a PV that has been through each phase has a complete copy on the new node.
    boolean hasMissedCopy =
        (move.phase() == Phase.SWITCHING && phase == Phase.COPYING)
            || (move.phase() == Phase.MOVED && !its.get().node().equals(move.to()));
    if (!its.get().leader().equals(move.leader()) || hasMissedCopy) {
      return Optional.empty();
    }
    // If the PV is ahead, the leader has changed since it was read.
    boolean isBehind = phase.compareTo(move.phase()) < 0;
    return Optional.of(isBehind ? volumes.update(changed(volume, move)) : volume);
  }

  private @Nullable Duration advance(VolumeMove move, List<PersistentVolume> group) {
    PersistentVolume leader = group.getFirst();
    return switch (move.phase()) {
      case COPYING -> copy(move, group);
      case STOPPING -> stop(move, group);
      case SWITCHING ->
          // No pod has used the new copy yet, so the old one is still complete.
          nodes.find(move.to()).isEmpty()
              ? write(leader, move.with(Phase.REVERTING, "node " + move.to() + " was deleted"))
              : await(move.to(), move, group, () -> write(leader, move.with(Phase.MOVED, "")));
      case REVERTING ->
          await(
              move.from(),
              move,
              group,
              () -> write(leader, move.with(Phase.CANCELLED, move.status())));
      case MOVED -> await(move.from(), move, group, () -> finish(move, group));
      case CANCELLED -> await(move.to(), move, group, () -> finish(move, group));
    };
  }

  private @Nullable Duration copy(VolumeMove move, List<PersistentVolume> group) {
    Progress progress =
        conditions
            .obstacle(move, group)
            .<Progress>map(Progress.Refused::new)
            .or(() -> conditions.reasonToWait(group).map(Progress.Working::new))
            .orElseGet(() -> askBoth(move, group));
    return proceed(move, group.getFirst(), progress, Phase.STOPPING);
  }

  private @Nullable Duration stop(VolumeMove move, List<PersistentVolume> group) {
    // A budget that blocks now would block for good, since the evicted pods cannot be replaced.
    Progress progress =
        conditions
            .obstacle(move, group)
            .or(() -> conditions.evictFrom(move.from(), group))
            .<Progress>map(Progress.Refused::new)
            .orElseGet(() -> askBoth(move, group));
    return proceed(move, group.getFirst(), progress, Phase.SWITCHING);
  }

  private Progress askBoth(VolumeMove move, List<PersistentVolume> group) {
    Progress source = ask(move.from(), move, group, Map.of());
    return source instanceof Progress.Done
        ? ask(move.to(), move, group, Map.of(MoveReport.SOURCE, kubeletOf(move.from())))
        : source;
  }

  /** Returns HOST:PORT, or an empty string. A node may not read the Node of another. */
  private String kubeletOf(String name) {
    NodeStatus status = nodes.find(name).map(Node::getStatus).orElse(null);
    if (status == null || status.getDaemonEndpoints() == null) {
      return "";
    }
    int port = status.getDaemonEndpoints().getKubeletEndpoint().getPort();
    return status.getAddresses().stream()
        .filter(address -> address.getType().equals("InternalIP"))
        .map(NodeAddress::getAddress)
        .map(ip -> (ip.contains(":") ? "[" + ip + "]" : ip) + ":" + port)
        .findFirst()
        .orElse("");
  }

  /** Handles the progress of a phase in which the move can still be cancelled. */
  private @Nullable Duration proceed(
      VolumeMove move, PersistentVolume leader, Progress progress, Phase next) {
    boolean isStopped = move.phase().holdsPods();
    if (!(progress instanceof Progress.Unreachable)) {
      outages.remove(move.leader());
    }
    return switch (progress) {
      case Progress.Done _ -> write(leader, move.with(next, ""));
      case Progress.Working(String message) -> {
        report(leader, move, message);
        yield isStopped ? SHORT_POLL_INTERVAL : POLL_INTERVAL;
      }
      case Progress.Refused(String message) -> write(leader, move.cancelled(message).orElseThrow());
      case Progress.Unreachable(String message) -> {
        Instant since = outages.computeIfAbsent(move.leader(), _ -> clock.instant());
        Duration limit = isStopped ? MAX_OUTAGE_WHILE_STOPPED : MAX_OUTAGE_WHILE_COPYING;
        if (clock.instant().isAfter(since.plus(limit))) {
          yield write(leader, move.cancelled(message).orElseThrow());
        }
        report(leader, move, message);
        yield POLL_INTERVAL;
      }
    };
  }

  /** Waits for a node in a phase that can only be completed. A deleted node has nothing to do. */
  private @Nullable Duration await(
      String node,
      VolumeMove move,
      List<PersistentVolume> group,
      Supplier<@Nullable Duration> next) {
    Progress progress = ask(node, move, group, Map.of());
    boolean isSwitching = move.phase() == Phase.SWITCHING;
    if (progress instanceof Progress.Done || (!isSwitching && nodes.find(node).isEmpty())) {
      return next.get();
    }
    // The status of a cancelled move stays the reason for that.
    if (move.node().equals(move.to())) {
      report(group.getFirst(), move, messageOf(progress));
    }
    return move.phase().holdsPods() || progress instanceof Progress.Working
        ? POLL_INTERVAL
        : RETRY_DELAY;
  }

  private static String messageOf(Progress progress) {
    return switch (progress) {
      case Progress.Done _ -> "";
      case Progress.Working(String message) -> message;
      case Progress.Refused(String message) -> message;
      case Progress.Unreachable(String message) -> message;
    };
  }

  /** Asks about every volume even if one is not done, so that the node copies them side by side. */
  private Progress ask(
      String node, VolumeMove move, List<PersistentVolume> group, Map<String, String> body) {
    Progress progress = new Progress.Done();
    for (PersistentVolume volume : group) {
      String path = "proxy/disks/" + volume.getMetadata().getName() + "/move";
      MoveReport report;
      try {
        report = Json.read(nodes.subresource("PUT", node, path, body), MoveReport.class);
      } catch (ApiException failed) {
        return failed.isNotFound()
            ? new Progress.Refused(
                "node %s does not exist, or its kubelet is too old to move volumes".formatted(node))
            : new Progress.Unreachable("node %s fails: %s".formatted(node, failed.getMessage()));
      }
      String subject = group.size() == 1 ? "" : MovableVolumes.describe(volume) + ": ";
      if (!MoveReport.stepOf(move).equals(report.step())) {
        return new Progress.Working(move.status());
      } else if (report.state() == MoveReport.State.REFUSED) {
        return new Progress.Refused(subject + "node " + node + " " + report.message());
      } else if (report.state() != MoveReport.State.DONE && progress instanceof Progress.Done) {
        progress = new Progress.Working(subject + report.message());
      }
    }
    return progress;
  }

  private void report(PersistentVolume leader, VolumeMove move, String message) {
    String status = message.substring(0, Math.min(message.length(), MAX_STATUS_LENGTH));
    Instant now = clock.instant();
    // Each write causes another call, which would find new progress to write.
    Instant allowed = nextReports.getOrDefault(move.leader(), now);
    if (!status.equals(move.status()) && !now.isBefore(allowed)) {
      nextReports.put(move.leader(), now.plus(REPORT_INTERVAL));
      volumes.update(move.with(move.phase(), status).writeTo(leader));
    }
  }

  private Duration write(PersistentVolume volume, VolumeMove next) {
    volumes.update(changed(volume, next));
    outages.remove(next.leader());
    return Duration.ZERO;
  }

  /**
   * Returns the PV in a phase. Its node changes in the same write, which is the moment it moves.
   */
  private PersistentVolume changed(PersistentVolume volume, VolumeMove next) {
    PersistentVolume changed = next.writeTo(volume);
    if (next.phase() == Phase.STOPPING) {
      // The old node has confirmed that it has the directory. No node may create an empty one now.
      changed.getMetadata().getAnnotations().put(NodeDisk.HAS_DATA, "true");
    }
    if (NodeDisk.node(volume).equals(next.node())) {
      return changed;
    }
    changed.getMetadata().getAnnotations().put(VolumeMove.MOVED_FROM, NodeDisk.node(volume));
    Node gone = new NodeBuilder().withNewMetadata().withName(next.node()).endMetadata().build();
    return NodeDisk.onNode(changed, nodes.find(next.node()).orElse(gone));
  }

  /** Removes the move from the leader last, so that a crash leaves no PV without one. */
  private @Nullable Duration finish(VolumeMove move, List<PersistentVolume> group) {
    boolean isMoved = move.phase() == Phase.MOVED;
    for (PersistentVolume volume : group.reversed()) {
      var changed =
          new PersistentVolumeBuilder(volume)
              .editMetadata()
              .removeFromAnnotations(VolumeMove.ANNOTATION);
      if (!isMoved && volume.getMetadata().getName().equals(move.leader())) {
        changed.addToAnnotations(VolumeMove.ERROR, move.status());
      }
      volumes.update(changed.endMetadata().build());
      HasMetadata subject =
          MovableVolumes.claimKey(volume)
              .<HasMetadata>flatMap(conditions.cache().claims())
              .orElse(volume);
      String route = "from node %s to node %s".formatted(move.from(), move.to());
      if (isMoved) {
        events.normal(subject, "VolumeMoved", "Moved the volume " + route);
      } else {
        events.warning(
            subject,
            "VolumeMoveFailed",
            "The volume has not moved " + route + ": " + move.status());
      }
    }
    return null;
  }
}
