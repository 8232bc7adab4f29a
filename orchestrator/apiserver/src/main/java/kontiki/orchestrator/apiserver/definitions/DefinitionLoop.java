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
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.custom.Definition;
import kontiki.orchestrator.api.custom.DefinitionNames;
import kontiki.orchestrator.api.custom.ObjectSchema;
import kontiki.orchestrator.api.custom.VersionConverter;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.StoreFeed;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.outbound.Callouts;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.ObjectMeta;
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
public final class DefinitionLoop implements AutoCloseable {
  /** Delay before retrying work that failed or is waiting on something else. */
  static final long RETRY_MILLIS = 200;

  static final long IDLE_MILLIS = 60_000;

  private static final Logger LOG = LoggerFactory.getLogger(DefinitionLoop.class);

  private final ResourceRegistry registry;
  private final StoreFeed feed;
  private final Callouts callouts;
  private final InstantSource clock;
  private final StoredResource definitions;
  private final Cleanup cleanup;
  private final Thread thread;
  private Map<String, Resource> resources = Map.of();

  /** UIDs of finalized CRDs that are still in the cache. */
  private final Set<String> ended = new HashSet<>();

  /** The last write error of each CRD, so that a repeated error is logged only once. */
  private final Map<String, String> refused = new HashMap<>();

  private final CountDownLatch served = new CountDownLatch(1);

  /** A served custom resource. */
  private record Resource(Definition definition, StoredResource stored) {}

  /**
   * @param callouts calls conversion webhooks
   */
  public DefinitionLoop(
      ResourceRegistry registry, StoreFeed feed, Callouts callouts, InstantSource clock) {
    this.registry = registry;
    this.callouts = callouts;
    this.feed = feed;
    this.clock = clock;
    this.definitions = registry.resource("customresourcedefinitions.apiextensions.k8s.io");
    this.cleanup = new Cleanup(registry, definitions);
    this.thread = Thread.ofVirtual().name("definitions").unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  /**
   * Returns a latch that opens once the caches have synced and the CRDs existing at that time are
   * served.
   */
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
        WatchCache.Snapshot state = definitions.cache().snapshot("");
        boolean settled;
        try {
          settled = settle(state);
        } catch (StorageException e) {
          LOG.warn("CRD sync failed, retry_ms={} cause={}", RETRY_MILLIS, e.getMessage());
          settled = false;
        }
        WatchCache.Cursor cursor = definitions.cache().cursorAfter(state.revision());
        if (cursor != null) {
          cursor.poll(settled ? IDLE_MILLIS : RETRY_MILLIS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reconciles all CRDs. Returns true if no retry is needed. */
  private boolean settle(WatchCache.Snapshot state) throws InterruptedException {
    Map<String, JsonObject> trees = new LinkedHashMap<>();
    for (CachedObject each : state.objects()) {
      trees.put(each.name(), each.tree());
    }
    refused.keySet().retainAll(trees.keySet());
    ended.retainAll(trees.values().stream().map(ObjectMeta::uid).toList());
    Map<String, DefinitionNames> names = DefinitionNames.decide(trees.values());
    serve(trees, names);
    served.countDown();
    boolean settled = true;
    for (Map.Entry<String, JsonObject> each : trees.entrySet()) {
      settled &= settle(each.getKey(), each.getValue(), names.get(each.getKey()));
    }
    return settled;
  }

  /**
   * Reconciles one CRD. A CRD that cannot be written, for example after validation rules have
   * changed, does not block the others.
   */
  private boolean settle(String name, JsonObject definition, @Nullable DefinitionNames decided)
      throws InterruptedException {
    try {
      if (decided != null) {
        record(name, definition, decided);
      }
      if (!ObjectMeta.isBeingDeleted(definition)) {
        return true;
      }
      Resource resource = resources.get(name);
      StoredResource objects = resource == null ? null : resource.stored();
      return cleanup.finish(definition, objects, () -> stopServing(definition));
    } catch (StatusException e) {
      String cause = String.valueOf(e.getMessage());
      if (!cause.equals(refused.put(name, cause))) {
        LOG.warn("failed to reconcile CRD name={} cause={}", name, cause);
      }
      return false;
    }
  }

  private void serve(Map<String, JsonObject> trees, Map<String, DefinitionNames> names)
      throws InterruptedException {
    Map<String, Resource> next = new HashMap<>();
    for (Map.Entry<String, JsonObject> each : trees.entrySet()) {
      DefinitionNames decided = names.get(each.getKey());
      Definition definition =
          decided != null
                  && decided.serves(each.getValue())
                  && !ended.contains(ObjectMeta.uid(each.getValue()))
              ? read(each.getKey(), each.getValue(), decided)
              : null;
      if (definition != null) {
        Resource known = resources.get(each.getKey());
        StoredResource stored =
            known != null && known.definition().showsAs(definition)
                ? known.stored()
                : join(definition);
        next.put(each.getKey(), new Resource(definition, stored));
      }
    }
    replace(next);
  }

  private void stopServing(JsonObject definition) {
    ended.add(ObjectMeta.uid(definition));
    Map<String, Resource> next = new HashMap<>(resources);
    next.remove(ObjectMeta.name(definition));
    replace(next);
  }

  private void replace(Map<String, Resource> next) {
    if (next.equals(resources)) {
      return;
    }
    List<WatchCache> gone = caches(resources);
    gone.removeAll(caches(next));
    publish(next.values());
    resources = next;
    gone.forEach(feed::remove);
    LOG.info("custom resources served={}", next.size());
  }

  private static List<WatchCache> caches(Map<String, Resource> resources) {
    List<WatchCache> caches = new ArrayList<>();
    resources.values().forEach(resource -> caches.add(resource.stored().cache()));
    return caches;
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
        ? ConversionWebhook.of(conversion.ensureObject("webhook"), callouts)
        : VersionConverter.NONE;
  }

  private StoredResource join(Definition definition) throws InterruptedException {
    StoredResource stored = StoredResource.of(definition);
    feed.add(stored.cache());
    return stored;
  }

  private void publish(Collection<Resource> all) {
    List<ResourceType> types = new ArrayList<>();
    Map<String, StoredResource> stored = new HashMap<>();
    for (Resource resource : all) {
      types.addAll(resource.definition().served());
      stored.put(resource.stored().type().groupResource(), resource.stored());
    }
    registry.serve(types, stored);
  }

  /** Writes the accepted names and conditions to the CRD's status if they have changed. */
  private void record(String name, JsonObject tree, DefinitionNames names) {
    String now = Timestamps.seconds(clock.instant());
    JsonObject wanted = tree.deepCopy();
    names.record(wanted, now);
    if (!ObjectSchema.of(definitions.type()).read(wanted, field -> {}).equals(tree)) {
      registry
          .writer()
          .change(
              Call.internal(definitions, "", name).ofSubresource("status"),
              null,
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
