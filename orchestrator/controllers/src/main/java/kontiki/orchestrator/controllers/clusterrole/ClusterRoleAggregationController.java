package kontiki.orchestrator.controllers.clusterrole;

import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.PatchType;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the rules of aggregated ClusterRoles in sync with the roles they select, so that the {@code
 * view} role, for example, also covers an extension's resources
 * (https://kubernetes.io/docs/reference/access-authn-authz/rbac/#aggregated-clusterroles).
 */
public final class ClusterRoleAggregationController extends Controller {
  /** The name that Kubernetes uses, by which tools know to ignore the aggregated rules. */
  private static final String FIELD_MANAGER = "clusterrole-aggregation-controller";

  private final Resource<ClusterRole> roles = client.resource(ClusterRole.class);
  private final Store<ClusterRole> store = cluster.clusterRoles.store();

  public ClusterRoleAggregationController(ControllerContext context) {
    super("clusterrole-aggregation", context);
    addLoop(cluster.clusterRoles, this::reconcile);
    cluster.clusterRoles.handler(ResourceHandler.each(_ -> enqueueAll()));
  }

  /** Enqueues every aggregated role, since any of them may select the changed or deleted role. */
  private void enqueueAll() {
    store.list().stream().filter(AggregatedRoleRules::isAggregated).forEach(this::enqueue);
  }

  private @Nullable Duration reconcile(String name) {
    Optional<ClusterRole> role = store.get(name);
    Optional<List<PolicyRule>> rules =
        role.flatMap(found -> AggregatedRoleRules.decide(found, store.list()));
    if (rules.isPresent()) {
      String version = role.get().getMetadata().getResourceVersion();
      Map<String, @Nullable Object> patch = new LinkedHashMap<>();
      patch.put("metadata", Map.of("resourceVersion", version));
      patch.put("rules", rules.get().isEmpty() ? null : rules.get());
      String path = roles.ref().path(null, name, null) + "?fieldManager=" + FIELD_MANAGER;
      client.send(ApiRequest.of("PATCH", path, PatchType.MERGE.contentType(), Json.write(patch)));
    }
    return null;
  }
}
