package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriver;
import io.fabric8.kubernetes.api.model.storage.VolumeNodeResources;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.node.csi.CsiDriverClient;
import kontiki.node.kubelet.task.PeriodicTask;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a driver's volume limit in the CSINode up to date, if its CSIDriver sets {@code
 * nodeAllocatableUpdatePeriodSeconds} (KEP-4876). Thread-safe.
 */
final class CsiAllocatableUpdater {
  private static final Logger LOG = LoggerFactory.getLogger(CsiAllocatableUpdater.class);

  /** How often the CSIDriver is read if it has no period. */
  private static final Duration IDLE_PERIOD = Duration.ofMinutes(1);

  private final ApiClient client;
  private final String node;
  private final Map<String, CsiDriverClient> connections = new ConcurrentHashMap<>();

  CsiAllocatableUpdater(ApiClient client, String node) {
    this.client = client;
    this.node = node;
  }

  /** Starts the updates for a driver, and returns what stops them. */
  Runnable start(String driver, CsiDriverClient connection) {
    connections.put(driver, connection);
    PeriodicTask task =
        new PeriodicTask("csi-allocatable", () -> update(driver).orElse(IDLE_PERIOD));
    task.start();
    return () -> {
      task.close();
      connections.remove(driver, connection);
    };
  }

  /**
   * Updates the limit now. Returns the driver's period, or empty if it has none or the update
   * failed.
   */
  Optional<Duration> update(String driver) {
    try {
      Optional<Duration> period =
          client
              .resource(CSIDriver.class)
              .find(driver)
              .map(one -> one.getSpec().getNodeAllocatableUpdatePeriodSeconds())
              .filter(seconds -> seconds > 0)
              .map(Duration::ofSeconds);
      CsiDriverClient connection = connections.get(driver);
      if (period.isPresent() && connection != null) {
        write(driver, connection.info().getMaxVolumesPerNode());
      }
      return period;
    } catch (IOException | ApiException failure) {
      LOG.warn("driver={} event=volume-limit-not-updated error={}", driver, failure.getMessage());
      return Optional.empty();
    }
  }

  private void write(String driver, long maxVolumes) {
    VolumeNodeResources limit =
        maxVolumes > 0
            ? new VolumeNodeResources((int) Math.min(maxVolumes, Integer.MAX_VALUE))
            : null;
    CSINode csiNode = client.resource(CSINode.class).get(node);
    for (CSINodeDriver entry : csiNode.getSpec().getDrivers()) {
      if (entry.getName().equals(driver) && !Objects.equals(entry.getAllocatable(), limit)) {
        entry.setAllocatable(limit);
        client.resource(CSINode.class).update(csiNode);
      }
    }
  }
}
