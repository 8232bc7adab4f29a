package kontiki.node.kubelet.usage;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.node.cri.CriException;
import kontiki.node.kubelet.volume.VolumeDiskReporter;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeDisk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the space that is left for volumes to an annotation of the Node, for the scheduler.
 *
 * @param node supplies the Node as the API server last had it, or empty until it is registered
 */
public record FreeSpacePublisher(
    ApiClient client, Supplier<Optional<Node>> node, VolumeDiskReporter disk) {
  private static final Duration PERIOD = Duration.ofMinutes(1);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  /** A smaller change is not worth an update, which every watcher of Nodes gets. */
  private static final int MIN_CHANGE_PERCENT = 5;

  private static final Logger LOG = LoggerFactory.getLogger(FreeSpacePublisher.class);

  /** Returns the delay before the next call. */
  public Duration sync() {
    Node self = node.get().orElse(null);
    if (self == null) {
      return RETRY_DELAY;
    }
    try {
      VolumeDisk.Free space = disk.report().bytes();
      long free = Math.max(0, space.available() - space.reserved());
      if (NodeDisk.freeBytes(self)
          .filter(old -> Math.abs(old - free) <= old / 100 * MIN_CHANGE_PERCENT)
          .isEmpty()) {
        Map<String, String> annotations = Map.of(NodeDisk.FREE_BYTES, Long.toString(free));
        client
            .resource(Node.class)
            .mergePatch(
                self.getMetadata().getName(),
                Map.of("metadata", Map.of("annotations", annotations)));
      }
    } catch (IOException | ApiException | CriException failure) {
      LOG.warn("event=free-space-not-sent error={}", failure.toString());
    }
    return PERIOD;
  }
}
