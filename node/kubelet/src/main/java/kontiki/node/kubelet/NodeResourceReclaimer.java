package kontiki.node.kubelet;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import kontiki.node.kubelet.eviction.EvictionManager;
import kontiki.node.kubelet.logs.ContainerLogStore;
import kontiki.node.kubelet.plan.PodKillRequest;
import kontiki.node.kubelet.pod.ImageGarbageCollector;
import kontiki.node.kubelet.pod.PodEventRecorder;
import kontiki.node.kubelet.pod.PodWorkers;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.volume.DeletedVolumeStore;

/** Reclaims node resources for the eviction manager. */
record NodeResourceReclaimer(
    PodWorkers pods,
    ImageGarbageCollector images,
    ContainerLogStore logs,
    PodEventRecorder events,
    DeletedVolumeStore deletedVolumes,
    Path rootDir)
    implements EvictionManager.ResourceReclaimer {
  @Override
  public boolean freeDeletedVolume(EvictionSignal signal) {
    return signal.isOfImageDisk()
        ? images.filesystems().stream().anyMatch(deletedVolumes::freeOldest)
        : deletedVolumes.freeOldest(rootDir);
  }

  @Override
  public boolean shrinkLogArchive() {
    return logs.shrinkArchive();
  }

  @Override
  public boolean freeFinishedPods() {
    return pods.finishedPods().freeDiskSpace();
  }

  @Override
  public boolean removeUnusedImages() {
    if (deletedVolumes.isEmpty()) {
      images.removeUnused();
      return false;
    }
    // Deleted volumes would go next, and a download or a short wait is cheaper than their loss.
    images.removeUnusedOfAnyAge();
    return images.isReleasingSpace();
  }

  @Override
  public void evict(Pod pod, PodKillRequest request) {
    events.warning(pod, null, request.reason().reason(), request.reason().message());
    pods.requestKill(pod.getMetadata().getUid(), request);
  }
}
