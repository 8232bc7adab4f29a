package kontiki.orchestrator.cli.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import kontiki.base.time.Deadline;
import kontiki.base.time.Poller;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.MovableVolumes;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMove;
import kontiki.orchestrator.objects.volume.VolumeMove.Phase;

/**
 * Starts, follows and cancels moves. The cluster does the work, so a move goes on if this process
 * is killed. Not thread-safe.
 */
public final class MoveRunner {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);

  /** A controller reports progress within this time of a move's start. */
  private static final Duration SILENCE = Duration.ofSeconds(30);

  private static final int MAX_CONFLICTS = 20;

  private final MovePlanner planner;
  private final Resource<PersistentVolume> volumes;
  private final PrintWriter out;
  private String lastLine = "";

  public MoveRunner(CtlApiConnection session, PrintWriter out) {
    this.planner = new MovePlanner(session);
    this.volumes = session.client().resource(PersistentVolume.class);
    this.out = out;
  }

  /**
   * Moves a volume, or follows the move that it is in, and waits until its pods are ready again.
   *
   * @param wanted the node, or empty for any that suits
   * @throws IllegalStateException if the volume has not moved, and stays in use where it was
   * @throws IOException if the move is not over by the deadline, or its pods are not ready again
   */
  public void move(PersistentVolume volume, Optional<String> wanted, Deadline deadline)
      throws IOException, InterruptedException {
    Optional<VolumeMove> running =
        VolumeMove.unfinished(volume).filter(move -> wanted.orElse(move.to()).equals(move.to()));
    if (running.isPresent()) {
      say(
          "%s is already moving to node %s"
              .formatted(MovableVolumes.describe(volume), running.get().to()));
      follow(volume, running.get(), deadline);
      return;
    }
    MovePlanner.Plan plan = planner.plan(volume, wanted);
    List<String> names = plan.volumes().stream().map(pv -> pv.getMetadata().getName()).toList();
    VolumeMove move = VolumeMove.start(plan.from(), plan.to(), names, new SecureRandom());
    update(
        names.getFirst(),
        current -> {
          if (VolumeMove.unfinished(current).isPresent()
              || !NodeDisk.node(current).equals(move.from())) {
            throw new IllegalStateException(
                "another command has just moved " + MovableVolumes.describe(volume));
          }
          return move.writeTo(current);
        });
    say("moving " + plan.describe());
    follow(volume, move, deadline);
    awaitPods(plan);
  }

  /** Cancels the move that a volume is in, and waits until its pods can run where they were. */
  public void cancel(PersistentVolume volume, Deadline deadline)
      throws IOException, InterruptedException {
    String subject = MovableVolumes.describe(volume);
    VolumeMove move =
        VolumeMove.unfinished(volume)
            .orElseThrow(() -> new IllegalStateException(subject + " is not moving"));
    update(
        move.leader(),
        leader -> {
          VolumeMove current =
              VolumeMove.of(leader).filter(its -> its.id().equals(move.id())).orElse(null);
          if (current == null || current.node().equals(move.to())) {
            throw new IllegalStateException("it is too late to cancel the move of " + subject);
          }
          return current.cancelled("a user has cancelled the move").orElse(current).writeTo(leader);
        });
    var _ = awaitDecision(move, deadline);
    say(subject + " stays on node " + move.from());
  }

  private void update(String name, UnaryOperator<PersistentVolume> change) {
    for (int conflicts = 0; ; conflicts++) {
      try {
        volumes.update(change.apply(volumes.get(name)));
        return;
      } catch (ApiException e) {
        if (!e.isConflict() || conflicts == MAX_CONFLICTS) {
          throw e;
        }
      }
    }
  }

  private void follow(PersistentVolume volume, VolumeMove move, Deadline deadline)
      throws IOException, InterruptedException {
    PersistentVolume leader = awaitDecision(move, deadline);
    String subject = MovableVolumes.describe(volume);
    if (!NodeDisk.node(leader).equals(move.to())) {
      String reason =
          VolumeMove.of(leader)
              .map(VolumeMove::status)
              .orElse(Claims.annotation(leader.getMetadata(), VolumeMove.ERROR));
      throw new IllegalStateException(
          "%s stays on node %s: %s".formatted(subject, NodeDisk.node(leader), reason));
    }
    say("%s moved to node %s".formatted(subject, move.to()));
  }

  /** Returns the leader once the pods can run again, on one node or the other. */
  private PersistentVolume awaitDecision(VolumeMove move, Deadline deadline)
      throws IOException, InterruptedException {
    Poller poller = new Poller(deadline.remaining(), POLL_INTERVAL);
    do {
      try {
        PersistentVolume leader = volumes.get(move.leader());
        VolumeMove now =
            VolumeMove.of(leader).filter(its -> its.id().equals(move.id())).orElse(null);
        if (now == null || now.phase().isDecided()) {
          return leader;
        }
        report(now, poller.elapsed());
      } catch (ApiException e) {
        if (e.code() != 0 && !e.isRetriable()) {
          throw e;
        }
        say("  waiting for the API server: " + e.getMessage());
      }
    } while (poller.pause());
    throw new IOException(
        "timed out, and the move goes on. Run this command again to follow it, or stop it with 'kontiki ctl move pv/%s --cancel'"
            .formatted(move.leader()));
  }

  private void report(VolumeMove move, Duration elapsed) {
    if (move.phase() == Phase.REVERTING) {
      say("  going back to node %s, because %s".formatted(move.from(), move.status()));
    } else if (!move.status().isEmpty()) {
      say("  " + move.status());
    } else if (move.phase() == Phase.STOPPING) {
      say("  stopping the pods");
    } else if (move.phase() == Phase.COPYING && elapsed.compareTo(SILENCE) > 0) {
      say("  waiting for the controller node-disk-mover: 'kontiki ctl problems -A' checks it");
    }
  }

  private void awaitPods(MovePlanner.Plan plan) throws IOException, InterruptedException {
    long before = plan.pods().stream().filter(Pods::isActive).filter(Pods::isReady).count();
    if (before == 0) {
      return;
    }
    say("  waiting until its pods are ready");
    if (!new Poller(READY_TIMEOUT, POLL_INTERVAL).await(() -> readyPods(plan) >= before)) {
      throw new IOException(
          "the volume has moved, but its pods are not ready after %d minutes: 'kontiki ctl problems -n %s' says why"
              .formatted(
                  READY_TIMEOUT.toMinutes(), plan.pods().getFirst().getMetadata().getNamespace()));
    }
    say("  its pods are ready");
  }

  private long readyPods(MovePlanner.Plan plan) {
    List<String> claims =
        plan.volumes().stream().flatMap(pv -> MovableVolumes.claimKey(pv).stream()).toList();
    return planner.podsBeside(plan.volumes().getFirst()).stream()
        .filter(pod -> Pods.nodeName(pod).equals(plan.to()))
        .filter(pod -> !Collections.disjoint(Claims.keysOf(pod), claims))
        .filter(pod -> Pods.isReady(pod) || Pods.phase(pod).equals("Succeeded"))
        .count();
  }

  private void say(String line) {
    if (!line.equals(lastLine)) {
      lastLine = line;
      // A node chooses a part of the text.
      out.println(line.replaceAll("\\p{Cc}", " "));
      out.flush();
    }
  }
}
