package kontiki.orchestrator.apiserver.bootstrap;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authorization.BootstrapPolicy;
import kontiki.orchestrator.apiserver.authorization.RbacRule;
import kontiki.orchestrator.apiserver.limits.NamespaceLimits;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ParallelWrites;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.ServiceAllocator;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the objects that every cluster needs: the system namespaces, priority classes, roles,
 * bindings and the kubernetes service. Existing objects are kept, but missing rules and subjects
 * are added unless autoupdate is disabled. Safe to run in several API servers at once.
 */
public final class SystemObjectsInitializer {
  private static final Logger LOG = LoggerFactory.getLogger(SystemObjectsInitializer.class);

  private static final String AUTOUPDATE = "rbac.authorization.kubernetes.io/autoupdate";
  private static final List<String> NAMESPACES =
      List.of("default", "kube-node-lease", "kube-public", "kube-system");
  private static final long CLUSTER_CRITICAL = 2_000_000_000L;
  private static final long NODE_CRITICAL = 2_000_001_000L;
  private static final long HTTPS_PORT = 443;

  private final ResourceRegistry registry;
  private final BootstrapPolicy policy;
  private final ServiceAllocator allocations;
  private final ServiceCidrReconciler network;
  private final Endpoint endpoint;

  /** The address and port behind the kubernetes service for this API server. */
  public record Endpoint(String address, int port) {}

  public SystemObjectsInitializer(
      ResourceRegistry registry,
      BootstrapPolicy policy,
      ServiceAllocator allocations,
      ServiceCidrReconciler network,
      Endpoint endpoint) {
    this.registry = registry;
    this.policy = policy;
    this.allocations = allocations;
    this.network = network;
    this.endpoint = endpoint;
  }

  public void run() throws InterruptedException {
    ParallelWrites.runAll(NAMESPACES, this::ensureNamespace);
    ParallelWrites.runAll(
        policy.objects(),
        object -> UnreadableObjects.skipIfNeededBy(() -> ensureRbacObject(object)));
    ensurePriorityClass(
        "system-cluster-critical",
        CLUSTER_CRITICAL,
        "must run in the cluster, but can be moved to another node if necessary");
    ensurePriorityClass(
        "system-node-critical", NODE_CRITICAL, "must not be moved from their current node");
    allocations.repair(registry.reader().latestWithUnreadable(registry.resource("services"), ""));
    UnreadableObjects.skipIfNeededBy(network::ensureDefaultServiceCidr);
    UnreadableObjects.skipIfNeededBy(this::ensureKubernetesService);
    LOG.info("bootstrap objects are in place");
  }

  private static JsonObject named(String name) {
    return JsonObject.of("name", name);
  }

  private boolean create(String groupResource, String namespace, JsonObject object) {
    StoredResource resource = registry.resource(groupResource);
    ResourceCall call =
        ResourceCall.internal(resource, namespace, ObjectMetadataAccessor.name(object));
    return resource.cache().get(call.key()) == null
        && resource.cache().unreadable().get(call.key()) == null
        && registry.createIfAbsent(call, object);
  }

  private void ensureNamespace(String name) {
    JsonObject metadata = named(name);
    if (name.equals("kube-system")) {
      // Only a new cluster lacks this namespace, so an existing one keeps accepting its writes.
      metadata.ensureObject("annotations").put(NamespaceLimits.ANNOTATION, NamespaceLimits.ENFORCE);
    }
    create("namespaces", "", JsonObject.of("metadata", metadata));
  }

  private void ensureRbacObject(JsonObject object) {
    String group = "rbac.authorization.k8s.io";
    String plural =
        switch (object.string("kind", "")) {
          case "ClusterRole" -> "clusterroles.";
          case "ClusterRoleBinding" -> "clusterrolebindings.";
          case "Role" -> "roles.";
          case "RoleBinding" -> "rolebindings.";
          default -> throw new IllegalStateException("not a role: " + object);
        };
    String namespace = ObjectMetadataAccessor.namespace(object);
    if (!create(plural + group, namespace, object.deepCopy())) {
      reconcile(plural + group, namespace, object);
    }
  }

  /** Adds the rules and subjects that the default policy has and the stored object lacks. */
  private void reconcile(String groupResource, String namespace, JsonObject desired) {
    StoredResource resource = registry.resource(groupResource);
    ResourceCall call =
        ResourceCall.internal(resource, namespace, ObjectMetadataAccessor.name(desired));
    var cached = resource.cache().get(call.key());
    if (cached == null || isUpToDate(cached.tree(), desired)) {
      return;
    }
    String role = cached.tree().stringOrEmpty("roleRef", "name");
    if (!role.equals(desired.stringOrEmpty("roleRef", "name"))) {
      LOG.warn(
          "a default binding refers to another role, so it gets no default subjects name={}"
              + " role={}",
          call.name(),
          role);
      return;
    }
    registry.writer().guaranteedUpdate(call, old -> merge(old, desired));
  }

  private static boolean isUpToDate(JsonObject existing, JsonObject desired) {
    return ObjectMetadataAccessor.annotation(existing, AUTOUPDATE).equals("false")
        || (missingRules(existing, desired).isEmpty()
            && missingSubjects(existing, desired).isEmpty()
            && obsoleteRules(existing).isEmpty());
  }

  /** Before 2.0.0, the gateway could read all Secrets and ConfigMaps. */
  private static List<JsonObject> obsoleteRules(JsonObject existing) {
    return existing.objects("rules").stream()
        .filter(rule ->
            ObjectMetadataAccessor.name(existing).equals("kontiki:gateway")
                && ObjectMetadataAccessor.namespace(existing).isEmpty()
                && isObsolete(RbacRule.of(rule)))
        .toList();
  }

  private static boolean isObsolete(RbacRule rule) {
    return rule.resourceNames().isEmpty()
        && ((rule.verbs().equals(List.of("list", "watch")) && rule.resources().contains("secrets"))
            || (rule.verbs().equals(List.of("get"))
                && rule.resources().equals(List.of("configmaps"))));
  }

  /** An aggregated role gets its rules from a controller instead. */
  private static List<RbacRule> missingRules(JsonObject existing, JsonObject desired) {
    if (existing.has("aggregationRule")) {
      return List.of();
    }
    List<RbacRule> owned = RbacRule.ofRole(existing);
    return RbacRule.ofRole(desired).stream().filter(rule -> !RbacRule.covers(owned, rule)).toList();
  }

  private static List<JsonObject> missingSubjects(JsonObject existing, JsonObject desired) {
    return desired.objects("subjects").stream()
        .filter(subject -> !existing.objects("subjects").contains(subject))
        .toList();
  }

  private static JsonObject merge(JsonObject existing, JsonObject desired) {
    List<JsonObject> obsolete = obsoleteRules(existing);
    if (!obsolete.isEmpty()) {
      existing.put(
          "rules",
          JsonArray.copyOf(
              existing.objects("rules").stream()
                  .filter(rule -> !obsolete.contains(rule))
                  .toList()));
    }
    missingRules(existing, desired)
        .forEach(rule -> existing.ensureList("rules").append(rule.toObject()));
    missingSubjects(existing, desired)
        .forEach(subject -> existing.ensureList("subjects").append(subject));
    return existing;
  }

  private void ensurePriorityClass(String name, long value, String requirement) {
    create(
        "priorityclasses.scheduling.k8s.io",
        "",
        new JsonObject()
            .put("metadata", named(name))
            .put("value", value)
            .put("description", "Used for system critical pods that " + requirement + "."));
  }

  private void ensureKubernetesService() {
    JsonObject labels = JsonObject.of("component", "apiserver", "provider", "kubernetes");
    JsonObject port =
        new JsonObject()
            .put("name", "https")
            .put("port", HTTPS_PORT)
            .put("protocol", "TCP")
            .put("targetPort", (long) endpoint.port());
    JsonObject spec =
        JsonObject.of(
            "type", "ClusterIP",
            "clusterIP", allocations.configuredCidrs().getFirst().first(),
            "ports", JsonArray.of(port));
    create(
        "services",
        "default",
        JsonObject.of(
            "metadata", JsonObject.of("name", "kubernetes", "labels", labels), "spec", spec));
  }
}
