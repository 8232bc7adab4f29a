package kontiki.orchestrator.apiserver.definitions;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.custom.Definition;
import kontiki.orchestrator.api.custom.DefinitionNames;
import kontiki.orchestrator.api.custom.ObjectSchema;
import kontiki.orchestrator.api.custom.VersionConverter;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.ResyncMetrics;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.outbound.WebhookClient;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.StorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches CustomResourceDefinitions and serves their resources. Every API server runs its own
 * instance. A CRD's status reports it as established only once its objects can be read and written.
 * A deleted CRD is served until its last object is gone: the API server that finalizes it stops
 * serving it before removing the CRD, and the others stop when their watch reports the deletion.
 * All work runs on one dedicated thread, which publishes its results to the registry atomically.
 */
public final class CrdController implements AutoCloseable {
  /** Delay before retrying work that failed or is waiting on something else. */
  static final long RETRY_MILLIS = 200;

  static final long IDLE_MILLIS = 60_000;

  private static final Logger LOG = LoggerFactory.getLogger(CrdController.class);

  private final ResourceRegistry registry;
  private final WatchCacheUpdater feed;
  private final WebhookClient webhookClient;
  private final InstantSource clock;
  private final StoredResource definitions;
  private final CrdFinalizer cleanup;
  private final ResyncMetrics resyncs;
  private final Thread thread;
  private Map<String, ServedResource> resources = Map.of();
  private Map<String, ParsedCrd> crds = new HashMap<>();

  /** UIDs of finalized CRDs that are still in the cache. */
  private final Set<String> finalizedUids = new HashSet<>();

  /** The last write error of each CRD, so that a repeated error is logged only once. */
  private final Map<String, String> lastErrors = new HashMap<>();

  private final CountDownLatch served = new CountDownLatch(1);

  /**
   * One revision of a CRD, with the results for it, so that a change costs no work for other CRDs.
   */
  private static final class ParsedCrd {
    final long revision;
    final JsonObject tree;

    /** The names with which {@link #definition} was read. */
    @Nullable DefinitionNames readNames;

    @Nullable Definition definition;

    /** The names that the CRD's status is known to have. */
    @Nullable DefinitionNames recordedNames;

    /** The names that the CRD gets, given the others of its group. */
    @Nullable DefinitionNames names;

    ParsedCrd(CachedObject stored, @Nullable ParsedCrd previous) {
      revision = stored.revision();
      tree = stored.tree();
      // They can be as large as the schemas, and nothing here reads them.
      ObjectMetadataAccessor.of(tree).remove("annotations");
      ObjectMetadataAccessor.of(tree).remove("managedFields");
      if (previous != null && definesTheSameAs(previous.tree)) {
        tree.put("spec", previous.tree.get("spec"));
        readNames = previous.readNames;
        definition = previous.definition;
      }
    }

    private boolean definesTheSameAs(JsonObject other) {
      return tree.objectOrEmpty("spec").equals(other.objectOrEmpty("spec"))
          && ObjectMetadataAccessor.isBeingDeleted(tree)
              == ObjectMetadataAccessor.isBeingDeleted(other);
    }

    String group() {
      return tree.stringOrEmpty("spec", "group");
    }
  }

  /** A served custom resource. */
  private record ServedResource(Definition definition, StoredResource stored) {}

  /**
   * @param webhookClient calls conversion webhooks
   */
  public CrdController(
      ResourceRegistry registry,
      WatchCacheUpdater feed,
      WebhookClient webhookClient,
      InstantSource clock) {
    this.registry = registry;
    this.webhookClient = webhookClient;
    this.feed = feed;
    this.clock = clock;
    this.definitions = registry.resource("customresourcedefinitions.apiextensions.k8s.io");
    this.resyncs = definitions.cache().measureResyncs("crdEstablishing");
    this.cleanup = new CrdFinalizer(registry, definitions);
    this.thread = Thread.ofVirtual().name("definitions").unstarted(this::run);
  }

  public void writeMetrics(MetricsWriter out) {
    resyncs.write(out);
  }

  public void start() {
    thread.start();
  }

  /** Returns a latch that opens once the caches sync and the CRDs existing then are served. */
  public CountDownLatch served() {
    return served;
  }

  public boolean isFollowing() {
    return served.getCount() == 0;
  }

  private void run() {
    try {
      while (!feed.await(0, IDLE_MILLIS)) {
        LOG.debug("waiting for caches to sync");
      }
      while (true) {
        resyncs.syncStarted();
        WatchCache.Snapshot state = definitions.cache().snapshot("");
        boolean converged;
        try {
          converged = reconcile(state);
        } catch (StorageException e) {
          LOG.warn("CRD sync failed, retry_ms={} cause={}", RETRY_MILLIS, e.getMessage());
          converged = false;
        }
        resyncs.syncFinished(!converged);
        WatchCache.Cursor cursor = definitions.cache().cursorAfter(state.revision());
        if (cursor != null) {
          cursor.poll(converged ? IDLE_MILLIS : RETRY_MILLIS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reconciles all CRDs. Returns true if no retry is needed. */
  private boolean reconcile(WatchCache.Snapshot state) throws InterruptedException {
    update(state);
    lastErrors.keySet().retainAll(crds.keySet());
    finalizedUids.removeIf(uid ->
        crds.values().stream().noneMatch(crd -> uid.equals(ObjectMetadataAccessor.uid(crd.tree))));
    serve();
    served.countDown();
    boolean converged = true;
    for (Map.Entry<String, ParsedCrd> each : crds.entrySet()) {
      converged &= reconcile(each.getKey(), each.getValue(), each.getValue().names);
    }
    return converged;
  }

  /** Parses the CRDs that have changed, and decides the names in their groups again. */
  private void update(WatchCache.Snapshot state) {
    Map<String, ParsedCrd> current = LinkedHashMap.newLinkedHashMap(state.objects().size());
    Set<String> changedGroups = new HashSet<>();
    for (CachedObject each : state.objects()) {
      String name = each.name();
      ParsedCrd crd = crds.remove(name);
      if (crd == null || crd.revision != each.revision()) {
        crd = new ParsedCrd(each, crd);
        changedGroups.add(crd.group());
      }
      current.put(name, crd);
    }
    crds.values().forEach(deleted -> changedGroups.add(deleted.group()));
    crds = current;
    List<ParsedCrd> affected =
        crds.values().stream().filter(crd -> changedGroups.contains(crd.group())).toList();
    Map<String, DefinitionNames> names =
        DefinitionNames.decide(affected.stream().map(crd -> crd.tree).toList());
    affected.forEach(crd -> crd.names = names.get(ObjectMetadataAccessor.name(crd.tree)));
  }

  /**
   * Reconciles one CRD. A CRD that cannot be written, for example after validation rules have
   * changed, does not block the others.
   */
  private boolean reconcile(String name, ParsedCrd crd, @Nullable DefinitionNames acceptedNames)
      throws InterruptedException {
    JsonObject definition = crd.tree;
    try {
      if (acceptedNames != null && !acceptedNames.equals(crd.recordedNames)) {
        updateStatus(name, definition, acceptedNames);
        crd.recordedNames = acceptedNames;
      }
      if (!ObjectMetadataAccessor.isBeingDeleted(definition)) {
        return true;
      }
      ServedResource resource = resources.get(name);
      StoredResource objects = resource == null ? null : resource.stored();
      return cleanup.finish(definition, objects, () -> stopServing(definition));
    } catch (StatusException e) {
      String cause = String.valueOf(e.getMessage());
      if (!cause.equals(lastErrors.put(name, cause))) {
        LOG.warn("failed to reconcile CRD name={} cause={}", name, cause);
      }
      return false;
    }
  }

  private void serve() throws InterruptedException {
    Map<String, ServedResource> next = new HashMap<>();
    for (Map.Entry<String, ParsedCrd> each : crds.entrySet()) {
      DefinitionNames acceptedNames = each.getValue().names;
      Definition definition =
          acceptedNames != null
                  && acceptedNames.serves(each.getValue().tree)
                  && !finalizedUids.contains(ObjectMetadataAccessor.uid(each.getValue().tree))
              ? definition(each.getKey(), each.getValue(), acceptedNames)
              : null;
      if (definition != null) {
        ServedResource existing = resources.get(each.getKey());
        StoredResource stored =
            existing != null
                    && (existing.definition() == definition
                        || existing.definition().servesSameObjectsAs(definition))
                ? existing.stored()
                : addToFeed(definition);
        next.put(each.getKey(), new ServedResource(definition, stored));
      }
    }
    replace(next);
  }

  private void stopServing(JsonObject definition) {
    finalizedUids.add(ObjectMetadataAccessor.uid(definition));
    Map<String, ServedResource> next = new HashMap<>(resources);
    next.remove(ObjectMetadataAccessor.name(definition));
    replace(next);
  }

  private void replace(Map<String, ServedResource> next) {
    if (next.equals(resources)) {
      return;
    }
    Set<WatchCache> removed = caches(resources);
    removed.removeAll(caches(next));
    publish(next.values());
    resources = next;
    removed.forEach(feed::remove);
    LOG.info("custom resources served={}", next.size());
  }

  private static Set<WatchCache> caches(Map<String, ServedResource> resources) {
    Set<WatchCache> caches = new HashSet<>();
    resources.values().forEach(resource -> caches.add(resource.stored().cache()));
    return caches;
  }

  private @Nullable Definition definition(String name, ParsedCrd crd, DefinitionNames names) {
    if (!names.equals(crd.readNames)) {
      crd.definition = read(name, crd.tree, names);
      crd.readNames = names;
    }
    return crd.definition;
  }

  private @Nullable Definition read(String name, JsonObject tree, DefinitionNames names) {
    try {
      Definition definition = Definition.of(tree, names.accepted(), converter(tree));
      return registry.isBuiltin(definition.stored()) ? null : definition;
    } catch (IllegalArgumentException e) {
      LOG.warn("cannot serve CRD name={} cause={}", name, e.getMessage());
      return null;
    }
  }

  private VersionConverter converter(JsonObject definition) {
    JsonObject conversion = definition.objectAt("spec", "conversion");
    return conversion != null && conversion.string("strategy", "").equals("Webhook")
        ? ConversionWebhook.of(conversion.ensureObject("webhook"), webhookClient)
        : VersionConverter.NONE;
  }

  private StoredResource addToFeed(Definition definition) throws InterruptedException {
    StoredResource stored = StoredResource.of(definition);
    feed.add(stored.cache());
    return stored;
  }

  private void publish(Collection<ServedResource> all) {
    List<ResourceType> types = new ArrayList<>();
    Map<String, StoredResource> stored = new HashMap<>();
    for (ServedResource resource : all) {
      types.addAll(resource.definition().served());
      stored.put(resource.stored().type().groupResource(), resource.stored());
    }
    registry.setCustomResources(types, stored);
  }

  /** Writes the accepted names and conditions to the CRD's status if they have changed. */
  private void updateStatus(String name, JsonObject tree, DefinitionNames names) {
    String now = Timestamps.seconds(clock.instant());
    JsonObject desired =
        JsonObject.of(
            "metadata", tree.get("metadata"), "status", tree.objectOrEmpty("status").deepCopy());
    names.record(desired, now);
    JsonObject normalized = ObjectSchema.of(definitions.type()).read(desired, field -> {});
    if (!normalized.objectOrEmpty("status").equals(tree.objectOrEmpty("status"))) {
      registry
          .writer()
          .guaranteedUpdate(
              ResourceCall.internal(definitions, "", name).ofSubresource("status"),
              old -> {
                names.record(old, now);
                return old;
              });
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
