package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.volume.RecycleResult;
import kontiki.orchestrator.objects.volume.VolumeMatch;

/**
 * Asks kubelets to scrub a released PV with the Recycle reclaim policy. A hostPath volume may have
 * been used on any node that its affinity allows, so all of those nodes are asked. Only those where
 * it was used scrub it.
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
    Map<String, RecycleResult> results = new TreeMap<>();
    for (String node : names) {
      try {
        results.put(
            node, RecycleResult.of(nodes.subresource("PUT", node, "proxy/disks/recycle", volume)));
        if (shared || node.equals(names.getLast())) {
          Optional<String> unresolved = problem(results);
          if (unresolved.isEmpty()) {
            return Optional.empty();
          }
          problem = unresolved.get();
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

  /**
   * Returns why the next PVC must not get the volume, given each node's result. Without any record
   * of use, files may be unrelated, or the last PVC's on a node that has lost its record.
   */
  static Optional<String> problem(Map<String, RecycleResult> results) {
    List<String> withFiles =
        results.keySet().stream()
            .filter(node -> results.get(node) == RecycleResult.FILES_LEFT)
            .toList();
    if (withFiles.isEmpty() || results.containsValue(RecycleResult.EMPTIED)) {
      return Optional.empty();
    }
    return Optional.of(
        ("its path has files on %s, but no node has a record that a pod used it. Delete the files,"
                + " or remove spec.claimRef to make the volume available with them")
            .formatted(String.join(", ", withFiles)));
  }
}
