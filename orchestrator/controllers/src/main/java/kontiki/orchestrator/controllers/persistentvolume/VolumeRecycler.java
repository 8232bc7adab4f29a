package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.volume.VolumeMatch;

/**
 * Asks kubelets to scrub a released PV with the Recycle reclaim policy. A hostPath volume may have
 * been used on any node that its affinity allows, so all of those nodes scrub it.
 */
final class VolumeRecycler {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY = Duration.ofSeconds(30);

  private final Resource<Node> nodes;
  private final Store<Node> nodeStore;
  private final Events events;

  VolumeRecycler(ApiClient client, Store<Node> nodeStore, Events events) {
    this.nodes = client.resource(Node.class);
    this.nodeStore = nodeStore;
    this.events = events;
  }

  static boolean supports(PersistentVolumeSpec spec) {
    return spec.getHostPath() != null || spec.getNfs() != null;
  }

  /** Returns when to retry; empty once the volume has been scrubbed. */
  Optional<Duration> recycle(PersistentVolume volume) {
    boolean shared = volume.getSpec().getNfs() != null;
    List<String> names =
        nodeStore.list().stream()
            .filter(node -> VolumeMatch.matchesNodeAffinity(volume, node))
            .map(node -> node.getMetadata().getName())
            .sorted()
            .toList();
    String problem = "no node matches its node affinity";
    for (String node : names) {
      try {
        nodes.subresource("PUT", node, "proxy/disks/recycle", volume);
        if (shared || node.equals(names.getLast())) {
          return Optional.empty();
        }
      } catch (ApiException failure) {
        if (failure.code() == 409) {
          return Optional.of(POLL_INTERVAL);
        }
        problem = "node " + node + ": " + failure.getMessage();
        if (!shared) {
          break;
        }
      }
    }
    events.warning(
        volume, "VolumeFailedRecycle", "cannot recycle the volume, will retry: " + problem);
    return Optional.of(RETRY);
  }
}
