package kontiki.orchestrator.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.OptionalFields;
import org.jspecify.annotations.Nullable;

/**
 * Annotates each node with how long its kubelet may cache Secrets and ConfigMaps. The time grows
 * with the cluster. Level-triggered by node name.
 */
public final class NodeTtlController extends Controller {
  private static final String ANNOTATION = "node.alpha.kubernetes.io/ttl";

  /** The TTL for a range of cluster sizes. Ranges overlap so that the TTL does not flap. */
  private record Tier(int minNodes, int maxNodes, String seconds) {}

  private static final List<Tier> TIERS =
      List.of(
          new Tier(0, 100, "0"),
          new Tier(90, 500, "15"),
          new Tier(450, 1000, "30"),
          new Tier(900, 2000, "60"),
          new Tier(1800, Integer.MAX_VALUE, "300"));

  private final Resource<Node> nodes = client.resource(Node.class);
  private final Store<Node> store = cluster.nodes.store();
  private int tier;

  public NodeTtlController(ControllerContext context) {
    super("ttl", context);
    addLoop(cluster.nodes, this::reconcile);
    enqueueChanges(cluster.nodes);
  }

  private @Nullable Duration reconcile(String name) {
    String seconds = secondsFor(store.size());
    store
        .get(name)
        .filter(
            node -> !seconds.equals(OptionalFields.annotations(node.getMetadata()).get(ANNOTATION)))
        .ifPresent(_ ->
            ApiCalls.ignoring(
                ApiException::isNotFound,
                () ->
                    nodes.mergePatch(
                        name,
                        Map.of("metadata", Map.of("annotations", Map.of(ANNOTATION, seconds))))));
    return null;
  }

  private synchronized String secondsFor(int size) {
    while (size > TIERS.get(tier).maxNodes()) {
      tier++;
    }
    while (size < TIERS.get(tier).minNodes()) {
      tier--;
    }
    return TIERS.get(tier).seconds();
  }
}
