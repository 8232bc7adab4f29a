package kontiki.orchestrator.controllers.namespace;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.NamespaceCondition;
import io.fabric8.kubernetes.api.model.NamespaceStatus;
import io.fabric8.kubernetes.api.model.NamespaceStatusBuilder;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Discovery;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceList;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the content of a terminating namespace: first its pods, then the objects of every other
 * namespaced kind, including custom resources. Removes the namespace's finalizer once nothing
 * remains. Level-triggered by namespace name.
 */
public final class NamespaceController extends Controller {
  private static final String FINALIZER = "kubernetes";
  private static final long MIN_RECHECK_MILLIS = 300;
  private static final long MAX_RECHECK_MILLIS = 10_000;

  private final Resource<Namespace> namespaces = client.resource(Namespace.class);
  private final Store<Namespace> store = cluster.namespaces.store();

  public NamespaceController(ControllerContext context) {
    super("namespace", context);
    addLoop(cluster.namespaces, this::reconcile);
    enqueueChanges(cluster.namespaces);
  }

  private @Nullable Duration reconcile(String name) {
    // The cached namespace may be gone, and a new one of its name may have content already.
    Optional<Namespace> found =
        store
            .get(name)
            .filter(Namespace::isMarkedForDeletion)
            .flatMap(cached -> ApiCalls.findLive(namespaces, cached));
    if (found.isEmpty()) {
      return null;
    }
    Namespace namespace = found.get();
    if (namespace.getSpec() == null || !namespace.getSpec().getFinalizers().contains(FINALIZER)) {
      return null;
    }
    Map<String, Integer> remaining = new TreeMap<>();
    Map<String, Integer> finalizers = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    List<Discovery.Served> served;
    try {
      served = Discovery.all(client);
    } catch (ApiException e) {
      updateConditions(
          namespace,
          remaining,
          finalizers,
          failures,
          Optional.of("Discovery failed: " + e.getMessage()));
      throw e;
    }
    List<Discovery.Served> kinds =
        Discovery.distinct(served).stream()
            .filter(kind -> kind.ref().namespaced())
            .filter(kind -> kind.verbs().contains("list"))
            .toList();
    kinds.stream()
        .filter(NamespaceController::isPods)
        .forEach(pods -> deleteContent(pods, name, remaining, finalizers, failures));
    // Objects that pods depend on, such as NetworkPolicies, must outlive them (KEP-5080).
    if (remaining.isEmpty() && failures.isEmpty()) {
      kinds.stream()
          .filter(kind -> !isPods(kind))
          .forEach(kind -> deleteContent(kind, name, remaining, finalizers, failures));
    }
    Namespace updated =
        updateConditions(namespace, remaining, finalizers, failures, Optional.empty());
    if (remaining.isEmpty() && failures.isEmpty()) {
      finalizeNamespace(updated);
      return null;
    }
    Instant deleted = Instant.parse(namespace.getMetadata().getDeletionTimestamp());
    return recheckDelay(Duration.between(deleted, clock.instant()));
  }

  /** Grows with the time since the deletion, because each check can list every kind. */
  static Duration recheckDelay(Duration waited) {
    return Duration.ofMillis(
        Math.clamp(waited.toMillis() / 10, MIN_RECHECK_MILLIS, MAX_RECHECK_MILLIS));
  }

  private static boolean isPods(Discovery.Served kind) {
    return kind.ref().qualifiedName().equals("pods");
  }

  private void deleteContent(
      Discovery.Served served,
      String namespace,
      Map<String, Integer> remaining,
      Map<String, Integer> finalizers,
      List<String> failures) {
    Resource<PartialObjectMetadata> resource =
        client.resource(served.ref(), PartialObjectMetadata.class).inNamespace(namespace);
    if (!served.verbs().contains("delete")) {
      return;
    }
    try {
      ResourceList<PartialObjectMetadata> first = resource.list(ListOptions.ALL.page(1, null));
      if (first.items().isEmpty() && first.continueToken() == null) {
        return;
      }
      deleteAll(served, resource);
      List<PartialObjectMetadata> items = resource.listAll(ListOptions.ALL).items();
      if (!items.isEmpty()) {
        remaining.merge(
            served.ref().plural() + "." + served.ref().group(), items.size(), Integer::sum);
      }
      for (PartialObjectMetadata item : items) {
        item.getMetadata().getFinalizers().forEach(f -> finalizers.merge(f, 1, Integer::sum));
      }
    } catch (ApiException e) {
      // A kind may have been removed or may not support deletion. Neither is a failure.
      if (!isUnsupported(e)) {
        failures.add(served.ref().qualifiedName() + ": " + e.getMessage());
      }
    }
  }

  private static boolean isUnsupported(ApiException failure) {
    return failure.isNotFound() || failure.code() == 405;
  }

  private static void deleteAll(Discovery.Served served, Resource<PartialObjectMetadata> resource) {
    DeleteOptions options = DeleteOptions.DEFAULT.propagating("Background");
    if (served.verbs().contains("deletecollection")) {
      try {
        resource.deleteCollection(options, ListOptions.ALL);
        return;
      } catch (ApiException e) {
        // An aggregated API may list the verb in discovery without serving it.
        if (!isUnsupported(e)) {
          throw e;
        }
      }
    }
    for (PartialObjectMetadata item : resource.listAll(ListOptions.ALL).items()) {
      if (!item.isMarkedForDeletion()) {
        ApiCalls.ignoring(
            NamespaceController::isUnsupported,
            () -> resource.delete(item.getMetadata().getName(), options));
      }
    }
  }

  private void finalizeNamespace(Namespace namespace) {
    List<String> others = new ArrayList<>(namespace.getSpec().getFinalizers());
    others.remove(FINALIZER);
    String name = namespace.getMetadata().getName();
    Namespace done =
        new NamespaceBuilder(namespace).editSpec().withFinalizers(others).endSpec().build();
    ApiCalls.ignoring(
        ApiException::isNotFound, () -> namespaces.subresource("PUT", name, "finalize", done));
  }

  private Namespace updateConditions(
      Namespace namespace,
      Map<String, Integer> remaining,
      Map<String, Integer> finalizers,
      List<String> failures,
      Optional<String> discoveryFailure) {
    List<NamespaceCondition> old =
        namespace.getStatus() == null ? List.of() : namespace.getStatus().getConditions();
    List<NamespaceCondition> desired =
        NamespaceConditions.of(
            old, remaining, finalizers, failures, discoveryFailure, clock.instant());
    if (!desired.equals(old)) {
      NamespaceStatus status =
          new NamespaceStatusBuilder().withPhase("Terminating").withConditions(desired).build();
      return namespaces.updateStatus(new NamespaceBuilder(namespace).withStatus(status).build());
    }
    return namespace;
  }
}
