package kontiki.node.kubelet;

import io.fabric8.kubernetes.api.model.Pod;
import kontiki.node.kubelet.manifest.MirrorPodManager;
import kontiki.node.kubelet.plan.StaticMirrorCriticalPods;
import kontiki.node.kubelet.pod.PodCheckpointStore;
import kontiki.node.kubelet.pod.PodWorkers;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.UnreadableObject;

/** Forwards pod events from the API server to the pod workers. */
record ApiPodSource(
    PodWorkers pods, MirrorPodManager mirrors, PodCheckpointStore checkpoints, EventRecorder events)
    implements ResourceHandler<Pod> {
  @Override
  public void added(Pod pod) {
    if (StaticMirrorCriticalPods.isMirror(pod)) {
      mirrors.mirrorUpdated(pod);
      return;
    }
    checkpoints.savePod(pod);
    pods.put(pod);
  }

  @Override
  public void updated(Pod old, Pod pod) {
    if (!old.getMetadata().getUid().equals(pod.getMetadata().getUid())
        || StaticMirrorCriticalPods.isMirror(old) != StaticMirrorCriticalPods.isMirror(pod)) {
      deleted(old);
    }
    added(pod);
  }

  @Override
  public void unreadable(UnreadableObject pod) {
    events.warning(
        pod.metadata(),
        "FailedSync",
        "The kubelet cannot read this pod: " + pod.reason() + ". Delete it with --force");
  }

  @Override
  public void deleted(Pod pod) {
    if (StaticMirrorCriticalPods.isMirror(pod)) {
      mirrors.mirrorDeleted(pod);
      return;
    }
    forget(pod.getMetadata().getUid());
  }

  /** Handles a pod that no longer exists in the API server. */
  void forget(String uid) {
    checkpoints.removePod(uid);
    pods.remove(uid);
  }
}
