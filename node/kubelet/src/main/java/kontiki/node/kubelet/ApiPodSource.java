package kontiki.node.kubelet;

import io.fabric8.kubernetes.api.model.Pod;
import kontiki.node.kubelet.manifest.MirrorPods;
import kontiki.node.kubelet.plan.PodOrigin;
import kontiki.node.kubelet.pod.PodWorkers;
import kontiki.node.kubelet.pod.Told;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.UnreadableObject;

/** Forwards pod events from the API server to the pod workers. */
record ApiPodSource(PodWorkers pods, MirrorPods mirrors, Told told, EventRecorder events)
    implements ResourceHandler<Pod> {
  @Override
  public void added(Pod pod) {
    if (PodOrigin.isMirror(pod)) {
      mirrors.known(pod);
      return;
    }
    told.pod(pod);
    pods.put(pod);
  }

  @Override
  public void updated(Pod old, Pod pod) {
    if (!old.getMetadata().getUid().equals(pod.getMetadata().getUid())
        || PodOrigin.isMirror(old) != PodOrigin.isMirror(pod)) {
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
    if (PodOrigin.isMirror(pod)) {
      mirrors.gone(pod);
      return;
    }
    forget(pod.getMetadata().getUid());
  }

  /** Handles a pod that no longer exists in the API server. */
  void forget(String uid) {
    told.gone(uid);
    pods.remove(uid);
  }
}
