package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import kontiki.base.process.SecretValueRedactor;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;

/**
 * Replaces the values of a pod's Secrets in the output of its probes and hooks, which goes into
 * events and its status. It reads only cached Secrets, so an API outage cannot delay a probe.
 * Thread-safe.
 */
record PodOutputRedactor(KubeletApiObjectLookup objects) {
  /** Bounds the work, which each failure of a probe repeats. */
  private static final int MAX_SECRET_BYTES = 256 << 10;

  String redact(Pod pod, String output) {
    return SecretValueRedactor.redact(
        output,
        objects.cachedSecrets(new PodObjectReferences(pod).secrets, MAX_SECRET_BYTES).stream()
            .flatMap(secret -> KubeletApiObjectLookup.decode(secret).values().stream()));
  }
}
