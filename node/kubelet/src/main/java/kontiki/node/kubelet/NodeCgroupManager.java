package kontiki.node.kubelet;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.kubelet.node.MachineInfo;
import kontiki.node.kubelet.runtime.CgroupDriverDetector;
import kontiki.node.kubelet.runtime.CgroupLayout;
import kontiki.node.kubelet.runtime.CgroupManager;
import kontiki.node.kubelet.settings.CgroupSettings.Driver;
import kontiki.node.kubelet.settings.KubeletConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages the cgroup that contains all pods, and watches the container runtime's cgroup driver. */
record NodeCgroupManager(KubeletConfig config, CgroupManager cgroups, CriRuntime runtime) {
  private static final Logger LOG = LoggerFactory.getLogger(NodeCgroupManager.class);
  private static final Duration DRIVER_CHECK_INTERVAL = Duration.ofSeconds(30);

  void limitAllPods(MachineInfo machine) {
    String cgroup = CgroupLayout.of(config).allPods();
    try {
      cgroups.create(cgroup, machine.podLimits());
      if (cgroups.unified() && cgroups.canLimitSwap(cgroup)) {
        // This also covers sandboxes, and containers that started with another setting.
        cgroups.allowSwap(cgroup, config.settings().cgroups().limitedSwap());
      } else if (machine.swapBytes() > 0) {
        LOG.warn(
            "event=pods-can-swap error=only cgroup v2 can keep pods out of swap: turn swap off");
      }
    } catch (IOException busy) {
      // Pods that are already running may exceed the limit.
      LOG.warn("cgroup={} event=pods-not-limited error={}", cgroup, busy.toString());
    }
  }

  /** Blocks until the runtime has restarted with another driver, and returns a message. */
  String awaitDriverChange() throws InterruptedException {
    Driver own = config.settings().cgroups().driver();
    Driver current = own;
    while (current == own) {
      Thread.sleep(DRIVER_CHECK_INTERVAL);
      try {
        current = CgroupDriverDetector.detect(runtime).orElse(own);
      } catch (CriException unavailable) {
        LOG.debug("event=cgroup-driver-unknown error={}", unavailable.getMessage());
      }
    }
    return "the container runtime's cgroup driver is now %s: the kubelet must restart to use it"
        .formatted(current.name().toLowerCase(Locale.ROOT));
  }
}
