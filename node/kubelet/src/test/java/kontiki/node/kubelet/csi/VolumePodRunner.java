package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;

/** Runs pods with a volume on one kubelet. */
record VolumePodRunner(KubeletUnderTest kubelet) {
  /** Runs a pod that uses a PVC and waits until it is ready. */
  Pod run(String name, String claim) {
    kubelet.create(
        name,
        StorageObjectFactory.pod(FakeNode.container().build(), StorageObjectFactory.volume(claim)));
    return kubelet.await(name, "ready", KubeletUnderTest::ready);
  }

  void delete(String pod) {
    kubelet.delete(pod);
    kubelet.awaitGone(pod);
  }

  /** Returns the host path at which a pod's volume is mounted. */
  Path mountPath(Pod pod, String volume) {
    return kubelet
        .config()
        .rootDir()
        .resolve("pods")
        .resolve(pod.getMetadata().getUid())
        .resolve("volumes/kubernetes.io~csi")
        .resolve(volume)
        .resolve("mount");
  }
}
