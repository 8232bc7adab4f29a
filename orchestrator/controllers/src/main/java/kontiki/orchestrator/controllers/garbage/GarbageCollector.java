package kontiki.orchestrator.controllers.garbage;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Discovery;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.garbage.GarbageCollectionPlan.ClassifiedOwner;
import kontiki.orchestrator.controllers.garbage.GarbageCollectionPlan.OwnerState;
import org.jspecify.annotations.Nullable;

/**
 * Deletes objects whose owners are all gone, and implements foreground and orphan deletion.
 * Level-triggered by UID. Because the cache may be stale, it reads the object and its missing
 * owners from the API server before deleting.
 */
public final class GarbageCollector extends Controller {
  private static final String KINDS = "kinds";
  private static final String CRDS = "customresourcedefinitions.apiextensions.k8s.io";
  private static final Duration DISCOVERY_PERIOD = Duration.ofSeconds(30);

  private static final Duration SYNC_RETRY = Duration.ofMillis(200);

  /**
   * The maximum number of owner lookups per object and sync. The remaining owners count as present
   * until the next sync.
   */
  static final int MAX_OWNER_LOOKUPS = 100;

  private final Events events = eventRecorder("garbage-collector-controller");
  private final OwnerGraph graph = new OwnerGraph();
  private final WorkQueue<String> discovery = new WorkQueue<>(clock);
  private final MetadataInformers metadataInformers;
  private final Consumer<Informer<PartialObjectMetadata>> informerStarter;

  private final List<Informer<?>> sharedInformers = new ArrayList<>();
  private volatile Map<String, ResourceRef> kinds = Map.of();

  /**
   * Creates the collector. Informers for newly discovered kinds are started through {@code
   * informerStarter}.
   *
   * @param observers create the handlers of other controllers, which are also registered for those
   *     kinds
   */
  public GarbageCollector(
      ControllerContext context,
      Consumer<Informer<PartialObjectMetadata>> informerStarter,
      List<Function<ResourceRef, ResourceHandler<HasMetadata>>> observers) {
    super("garbage-collector", context);
    this.informerStarter = informerStarter;
    addLoop(new WorkLoop<>("garbage-collector-kinds", discovery, _ -> refresh()));
    addLoop(this::reconcile);
    discovery.add(KINDS);
    Set<String> watched = new LinkedHashSet<>();
    for (Informer<? extends HasMetadata> informer : cluster.informers().all()) {
      if (informer == cluster.tokenSecrets || informer == cluster.bootstrapTokens) {
        continue; // these informers see only some Secrets
      }
      informer.handler(new Handler(informer.ref()));
      watched.add(informer.name());
      sharedInformers.add(informer);
    }
    var handlers = new ArrayList<>(observers);
    handlers.addFirst(Handler::new);
    this.metadataInformers = new MetadataInformers(context, watched, handlers);
  }

  @Override
  protected void stop() {
    super.stop();
    metadataInformers.close();
  }

  private @Nullable Duration refresh() {
    List<Discovery.Served> served = Discovery.all(client);
    Map<String, ResourceRef> found = new HashMap<>();
    for (Discovery.Served one : served) {
      found.putIfAbsent(one.ref().apiVersion() + "/" + one.ref().kind(), one.ref());
    }
    Set<String> before = kinds.keySet();
    kinds = Map.copyOf(found);
    // An owner of a new kind may have been deleted before its informer could see it.
    graph.dependentsOfOwners(owner -> !before.contains(kindOf(owner))).forEach(queue::add);
    metadataInformers.refresh(served).forEach(informerStarter);
    return DISCOVERY_PERIOD;
  }

  private static String kindOf(OwnerReference owner) {
    return owner.getApiVersion() + "/" + owner.getKind();
  }

  private final class Handler implements ResourceHandler<HasMetadata> {
    private final ResourceRef ref;

    Handler(ResourceRef ref) {
      this.ref = ref;
    }

    @Override
    public void added(HasMetadata object) {
      put(object);
    }

    @Override
    public void updated(HasMetadata old, HasMetadata object) {
      put(object);
    }

    @Override
    public void deleted(HasMetadata object) {
      OwnerGraph.Item item = OwnerGraph.Item.of(ref, object);
      graph.remove(item.uid());
      graph.dependentsOf(item.uid()).forEach(dependent -> queue.add(dependent.uid()));
      item.owners().forEach(owner -> queue.add(owner.getUid()));
    }

    private void put(HasMetadata object) {
      if (ref.qualifiedName().equals(CRDS)) {
        // Discovery takes longer with more kinds, so it then covers more changes at once.
        discovery.addAfter(KINDS, Duration.ofMillis(kinds.size()));
      }
      OwnerGraph.Item item = OwnerGraph.Item.of(ref, object);
      if (graph.get(item.uid()).isEmpty()) {
        // Dependents that were listed before their owner could not check its namespace.
        graph.dependentsOf(item.uid()).forEach(dependent -> queue.add(dependent.uid()));
      }
      Optional<OwnerGraph.Item> old = graph.put(item);
      boolean same =
          old.filter(o ->
                  o.owners().equals(item.owners())
                      && o.finalizers().equals(item.finalizers())
                      && o.terminating() == item.terminating())
              .isPresent();
      if (same) {
        return;
      }
      if (!item.isIdle()) {
        queue.add(item.uid());
      }
      if (item.isForeground()) {
        graph.dependentsOf(item.uid()).forEach(dependent -> queue.add(dependent.uid()));
      }
      for (OwnerReference owner : item.owners()) {
        graph
            .get(owner.getUid())
            .filter(o -> o.isForeground() || o.isOrphaning())
            .ifPresent(o -> queue.add(o.uid()));
      }
      old.ifPresent(o -> o.owners().forEach(owner -> queue.add(owner.getUid())));
    }
  }

  private @Nullable Duration reconcile(String uid) {
    Optional<OwnerGraph.Item> cached = graph.get(uid);
    if (cached.isEmpty() || cached.get().isIdle()) {
      return null;
    }
    // A dependent that is not listed yet would not be orphaned, and then be deleted with its owner.
    if ((cached.get().isOrphaning() || cached.get().isForeground())
        && (metadataInformers.areSyncing()
            || sharedInformers.stream().anyMatch(Informer::hasStoreReadError))) {
      return SYNC_RETRY;
    }
    List<ClassifiedOwner> known = owners(cached.get());
    Supplier<List<OwnerGraph.Item>> dependents = () -> graph.dependentsOf(uid);
    if (GarbageCollectionPlan.decide(cached.get(), dependents, known)
        instanceof GarbageCollectionPlan.Keep) {
      return null;
    }
    // Decide again on the live object before acting, since the cached one may be stale.
    Optional<PartialObjectMetadata> live = fetchLive(cached.get());
    if (live.isEmpty()) {
      return null;
    }
    OwnerGraph.Item item = OwnerGraph.Item.of(cached.get().ref(), live.get());
    GarbageCollectionPlan plan = GarbageCollectionPlan.decide(item, dependents, owners(item));
    reportingFailuresOn(
        item.asObject(),
        () -> ApiCalls.ignoring(ApiException::isNotFound, () -> perform(item, live.get(), plan)));
    return null;
  }

  private Resource<PartialObjectMetadata> resource(OwnerGraph.Item item) {
    Resource<PartialObjectMetadata> all = client.resource(item.ref(), PartialObjectMetadata.class);
    String namespace = item.namespace();
    return namespace == null ? all : all.inNamespace(namespace);
  }

  private Optional<PartialObjectMetadata> fetchLive(OwnerGraph.Item item) {
    return resource(item)
        .find(item.name())
        .filter(object -> item.uid().equals(object.getMetadata().getUid()));
  }

  private List<ClassifiedOwner> owners(OwnerGraph.Item item) {
    List<ClassifiedOwner> out = new ArrayList<>();
    int lookups = 0;
    for (OwnerReference reference : item.owners()) {
      boolean deferred = graph.get(reference.getUid()).isEmpty() && ++lookups > MAX_OWNER_LOOKUPS;
      out.add(new ClassifiedOwner(reference, deferred ? OwnerState.SOLID : state(item, reference)));
    }
    return out;
  }

  private OwnerState state(OwnerGraph.Item item, OwnerReference reference) {
    Optional<OwnerGraph.Item> owner = graph.get(reference.getUid());
    ResourceRef ref = kinds.get(kindOf(reference));
    String namespace = owner.map(OwnerGraph.Item::namespace).orElse(null);
    if (namespace != null && !namespace.equals(item.namespace())) {
      events.warning(
          item.asObject(),
          "OwnerRefInvalidNamespace",
          "ownerRef [%s, namespace: %s, name: %s, uid: %s] does not exist in namespace \"%2$s\""
              .formatted(
                  kindOf(reference),
                  Objects.toString(item.namespace(), ""),
                  reference.getName(),
                  reference.getUid()));
      return OwnerState.SOLID;
    }
    if (owner.isPresent()) {
      return owner.get().isForeground() ? OwnerState.WAITING_FOR_DEPENDENTS : OwnerState.SOLID;
    }
    if (ref == null || (ref.namespaced() && item.namespace() == null)) {
      // An unknown kind may be discovered later, and a namespaced owner of a cluster-scoped object
      // cannot be looked up. Never delete in either case.
      return OwnerState.SOLID;
    }
    OwnerGraph.Item ownerItem =
        new OwnerGraph.Item(
            reference.getUid(),
            ref,
            ref.namespaced() ? item.namespace() : null,
            reference.getName(),
            List.of(),
            List.of(),
            false);
    return fetchLive(ownerItem).isPresent() ? OwnerState.SOLID : OwnerState.DANGLING;
  }

  private void perform(
      OwnerGraph.Item item, PartialObjectMetadata live, GarbageCollectionPlan plan) {
    switch (plan) {
      case GarbageCollectionPlan.Keep keep -> {}
      case GarbageCollectionPlan.Delete delete ->
          resource(item)
              .deleteIfPresent(
                  item.name(),
                  new DeleteOptions(
                      null,
                      item.uid(),
                      live.getMetadata().getResourceVersion(),
                      delete.propagation()));
      case GarbageCollectionPlan.RemoveOwnerReferences drop -> dropOwners(item, live, drop.uids());
      case GarbageCollectionPlan.UnblockOwners unblock -> {
        List<OwnerReference> owners =
            live.getMetadata().getOwnerReferences().stream()
                .map(o -> new OwnerReferenceBuilder(o).withBlockOwnerDeletion(false).build())
                .toList();
        patch(item, live, "ownerReferences", owners);
      }
      case GarbageCollectionPlan.OrphanDependents orphan -> {
        for (OwnerGraph.Item dependent : orphan.dependents()) {
          fetchLive(dependent).ifPresent(now -> orphan(dependent.ref(), now, item.uid()));
        }
        dropFinalizer(item, live, OwnerGraph.ORPHAN);
      }
      case GarbageCollectionPlan.AwaitDependents await -> await.uids().forEach(queue::add);
      case GarbageCollectionPlan.RemoveForegroundFinalizer release ->
          dropFinalizer(item, live, OwnerGraph.FOREGROUND);
    }
  }

  /** Also drops the owners that are gone, for which the object would otherwise be deleted next. */
  private void orphan(ResourceRef ref, PartialObjectMetadata live, String ownerUid) {
    OwnerGraph.Item item = OwnerGraph.Item.of(ref, live);
    List<String> uids = new ArrayList<>(List.of(ownerUid));
    if (GarbageCollectionPlan.decide(item, List::of, owners(item))
        instanceof GarbageCollectionPlan.RemoveOwnerReferences gone) {
      uids.addAll(gone.uids());
    }
    dropOwners(item, live, uids);
  }

  private void dropOwners(OwnerGraph.Item item, PartialObjectMetadata live, List<String> uids) {
    List<OwnerReference> remaining = new ArrayList<>(live.getMetadata().getOwnerReferences());
    if (remaining.removeIf(o -> uids.contains(o.getUid()))) {
      patch(item, live, "ownerReferences", remaining);
    }
  }

  private void dropFinalizer(OwnerGraph.Item item, PartialObjectMetadata live, String finalizer) {
    List<String> remaining = new ArrayList<>(live.getMetadata().getFinalizers());
    if (remaining.remove(finalizer)) {
      patch(item, live, "finalizers", remaining);
    }
  }

  private void patch(
      OwnerGraph.Item item, PartialObjectMetadata live, String field, List<?> value) {
    ApiCalls.patchMetadata(resource(item), live, Map.of(field, value));
  }
}
