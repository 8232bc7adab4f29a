package kontiki.orchestrator.controllers.volumemove;

import kontiki.orchestrator.client.Indexes;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMove;

/**
 * Runs the {@link MoveReconciler} for each PV that has a move, or has had one. Level-triggered by
 * PV name.
 */
public final class VolumeMoveController extends Controller {
  public VolumeMoveController(ControllerContext context) {
    super("node-disk-mover", context);
    var cache =
        new MoveConditions.Cache(
            claim -> cluster.pods.store().byIndex(Indexes.CLAIM, claim),
            cluster.volumes.store()::list,
            cluster.volumeClaims.store()::get);
    var moves = new MoveReconciler(client, cache, eventRecorder(NodeDisk.DRIVER), clock);
    addLoop(cluster.volumes, moves::reconcile);
    enqueueChanges(
        cluster.volumes,
        volume ->
            VolumeMove.of(volume).isPresent()
                || !Claims.annotation(volume.getMetadata(), VolumeMove.MOVED_FROM).isEmpty());
    cluster.pods.handler(
        ResourceHandler.each(pod ->
            Claims.keysOf(pod).stream()
                .flatMap(claim -> cluster.volumes.store().byIndex(Indexes.CLAIM, claim).stream())
                .filter(volume -> StrayPodEvictor.isStray(pod, volume))
                .forEach(this::enqueue)));
  }
}
