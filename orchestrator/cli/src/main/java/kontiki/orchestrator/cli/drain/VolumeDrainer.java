package kontiki.orchestrator.cli.drain;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import kontiki.base.time.Deadline;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.volume.MovePlanner;
import kontiki.orchestrator.cli.volume.MoveRunner;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.MovableVolumes;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMove;

/** Takes the volumes of the default StorageClass off a node that is being drained. */
final class VolumeDrainer {
  private final CtlApiConnection session;
  private final String node;
  private final MovePlanner planner;

  VolumeDrainer(CtlApiConnection session, String node) {
    this.session = session;
    this.node = node;
    this.planner = new MovePlanner(session);
  }

  /**
   * Returns the node's volumes.
   *
   * @param pods if present, only the volumes that these pods use
   */
  List<PersistentVolume> volumes(Optional<List<Pod>> pods) {
    return planner.volumesOn(node).stream()
        .filter(volume ->
            pods.map(some -> !MovableVolumes.users(List.of(volume), some).isEmpty()).orElse(true))
        .toList();
  }

  /** Returns those of the pods that cannot run elsewhere. Empty if the user may not list PVs. */
  List<Pod> tiedPods(List<Pod> pods) {
    try {
      return pods.stream().allMatch(pod -> Claims.of(pod).isEmpty())
          ? List.of()
          : MovableVolumes.users(planner.volumesOn(node), pods);
    } catch (ApiException e) {
      if (!e.isForbidden()) {
        throw e;
      }
      return List.of();
    }
  }

  /** Moves a volume, unless it has left the node together with an earlier one. */
  void move(PersistentVolume listed, Deadline deadline, PrintWriter out)
      throws IOException, InterruptedException {
    Optional<PersistentVolume> volume =
        session
            .client()
            .resource(PersistentVolume.class)
            .find(listed.getMetadata().getName())
            .filter(pv -> NodeDisk.node(pv).equals(node) || VolumeMove.holdsPods(pv));
    if (volume.isPresent()) {
      new MoveRunner(session, out).move(volume.get(), Optional.empty(), deadline);
    }
  }

  String describeMove(PersistentVolume volume) throws IOException, InterruptedException {
    return planner.plan(volume, Optional.empty()).describe();
  }
}
