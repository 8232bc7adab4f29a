package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.List;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator.PodLimits;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator.Qos;
import kontiki.orchestrator.client.Pods;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the CPU weights of the QoS cgroups, which compete with the cgroups of Guaranteed pods:
 * BestEffort gets the minimum, and Burstable the sum of its pods' requests. Not thread-safe.
 */
public final class QosCgroupManager {
  private static final Logger LOG = LoggerFactory.getLogger(QosCgroupManager.class);

  private final CgroupManager cgroups;
  private final CgroupLayout layout;
  private long appliedMillis = -1;
  private boolean failing;

  public QosCgroupManager(CgroupManager cgroups, CgroupLayout layout) {
    this.cgroups = cgroups;
    this.layout = layout;
  }

  /** Writes the weights if they have changed, or if the last attempt failed. */
  public void update(List<Pod> pods) {
    long millis =
        pods.stream()
            .filter(pod -> !Pods.isFinished(pod))
            .map(Pod::getSpec)
            .filter(spec -> PodCgroupResourceCalculator.qos(spec) == Qos.BURSTABLE)
            .mapToLong(PodCgroupResourceCalculator::cpuRequestMillis)
            .sum();
    if (millis == appliedMillis && !failing) {
      return;
    }
    try {
      setWeight(Qos.BEST_EFFORT, 0);
      setWeight(Qos.BURSTABLE, millis);
      appliedMillis = millis;
      failing = false;
    } catch (IOException failure) {
      if (!failing) {
        LOG.warn(
            "cgroup={} event=qos-weights-not-set error={}", layout.allPods(), failure.toString());
      }
      failing = true;
    }
  }

  private void setWeight(Qos qos, long cpuMillis) throws IOException {
    cgroups.create(
        layout.qos(qos), new PodLimits(PodCgroupResourceCalculator.shares(cpuMillis), null, null));
  }
}
