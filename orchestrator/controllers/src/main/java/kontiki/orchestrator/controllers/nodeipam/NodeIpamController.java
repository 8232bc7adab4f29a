package kontiki.orchestrator.controllers.nodeipam;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each node without a pod CIDR a free one from each cluster CIDR. All nodes share one queue
 * key, so only one worker allocates at a time. Assignments are remembered until the cache reflects
 * them.
 */
public final class NodeIpamController extends Controller {
  private static final String ALL = "nodes";
  private static final Duration EXHAUSTED_RETRY = Duration.ofSeconds(10);

  private final Resource<Node> nodes = client.resource(Node.class);
  private final Store<Node> nodeStore = cluster.nodes.store();
  private final Events events = eventRecorder("cidrAllocator");
  private final List<PodCidrSet> clusterCidrs;
  private final Map<String, List<String>> assigned = new HashMap<>();

  public NodeIpamController(ControllerContext context, List<PodCidrSet> clusterCidrs) {
    super("node-ipam", context);
    this.clusterCidrs = clusterCidrs;
    addLoop(this::reconcile);
    // A sync scans all nodes, so only a node that needs a CIDR triggers one.
    enqueueChanges(cluster.nodes, node -> podCidrs(node).isEmpty(), _ -> ALL);
  }

  private @Nullable Duration reconcile(String key) {
    Set<String> taken = new HashSet<>();
    Set<String> known = new HashSet<>();
    for (Node node : nodeStore.list()) {
      String uid = node.getMetadata().getUid();
      known.add(uid);
      List<String> current = podCidrs(node);
      if (!current.isEmpty()) {
        taken.addAll(current);
        assigned.remove(uid);
      }
    }
    assigned.keySet().retainAll(known);
    assigned.values().forEach(taken::addAll);
    boolean exhausted = false;
    ApiException failure = null;
    for (Node node : nodeStore.list()) {
      try {
        exhausted |= !assignCidrs(node, taken);
      } catch (ApiException e) {
        events.warning(node, "CIDRAssignmentFailed", "cannot set the pod CIDR: " + e.getMessage());
        if (e.isRetriable()) {
          // The write may have succeeded, so no other node may get these CIDRs in this sync.
          throw e;
        }
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
    return exhausted ? EXHAUSTED_RETRY : null;
  }

  private static List<String> podCidrs(Node node) {
    NodeSpec spec = node.getSpec();
    if (spec == null || spec.getPodCIDR() == null || spec.getPodCIDR().isEmpty()) {
      return List.of();
    }
    return spec.getPodCIDRs().isEmpty() ? List.of(spec.getPodCIDR()) : spec.getPodCIDRs();
  }

  /** Assigns pod CIDRs to a node that has none. Returns false if a cluster CIDR is exhausted. */
  private boolean assignCidrs(Node node, Set<String> taken) {
    String uid = node.getMetadata().getUid();
    if (!podCidrs(node).isEmpty() || assigned.containsKey(uid)) {
      return true;
    }
    List<String> free = clusterCidrs.stream().flatMap(range -> range.next(taken).stream()).toList();
    if (free.size() < clusterCidrs.size()) {
      events.warning(node, "CIDRNotAvailable", "no free pod CIDR is left in the cluster CIDR");
      return false;
    }
    nodes.mergePatch(
        node.getMetadata().getName(),
        Map.of(
            "metadata", Map.of("uid", uid),
            "spec", Map.of("podCIDR", free.getFirst(), "podCIDRs", free)));
    assigned.put(uid, free);
    taken.addAll(free);
    return true;
  }
}
