package kontiki.orchestrator.apiserver.aggregation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.StorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers an APIService for each locally served group version, and periodically checks the
 * availability of aggregated API servers. Runs on its own thread and publishes its results to
 * readers atomically.
 */
public final class AggregationLoop implements AutoCloseable {
  /** How often the local groups are reconciled with their APIServices. */
  static final long TICK_MILLIS = 1_000;

  /** How often an available aggregated server is checked again. */
  static final long CHECK_MILLIS = 10_000;

  private static final Logger LOG = LoggerFactory.getLogger(AggregationLoop.class);

  private final ResourceRegistry registry;
  private final CountDownLatch ready;
  private final StoredResource resource;
  private final ServiceRecords records;
  private final List<ResourceType> yielding;
  private final Probe probe;
  private final Thread thread;
  private volatile View view;
  private volatile boolean hasAsked;

  /** A snapshot of the aggregated backends and the combined catalog for discovery. */
  private record View(
      ResourceCatalog own, Map<GroupVersion, Backend> backends, ResourceCatalog all) {}

  /**
   * @param ready released when the server is ready, so that this controller does not slow down
   *     startup
   * @param yielding types served locally unless an APIService routes them elsewhere. They get no
   *     local APIService, so that a replacement can be installed without a conflict
   */
  public AggregationLoop(
      ResourceRegistry registry,
      CountDownLatch ready,
      FrontProxy proxy,
      ServiceRecords records,
      List<ResourceType> yielding) {
    this.registry = registry;
    this.ready = ready;
    this.resource = registry.resource(ServiceRecords.RESOURCE);
    this.records = records;
    this.probe = new Probe(proxy, registry.resource("services"));
    this.yielding = List.copyOf(yielding);
    this.view = view(registry.catalog(), Map.of());
    this.thread = Thread.ofVirtual().name("aggregation").unstarted(this::run);
  }

  private View view(ResourceCatalog own, Map<GroupVersion, Backend> backends) {
    List<ResourceType> types = new ArrayList<>();
    for (ResourceType type : yielding) {
      if (!backends.containsKey(type.groupVersion())) {
        types.add(type);
      }
    }
    backends.values().forEach(backend -> types.addAll(backend.types()));
    return new View(own, Map.copyOf(backends), own.with(types));
  }

  public void start() {
    thread.start();
  }

  /** Returns all resources, both local and aggregated. */
  public ResourceCatalog catalog() {
    View now = view;
    ResourceCatalog own = registry.catalog();
    if (now.own() != own) {
      now = view(own, now.backends());
      view = now;
    }
    return now.all();
  }

  /** Returns whether a version is aggregated and has not been checked since this server started. */
  boolean isUnasked(GroupVersion version) {
    CachedObject record =
        hasAsked ? null : resource.cache().named(version.version() + "." + version.group());
    return record != null && isOfOthers(version, record.tree().ensureObject("spec"));
  }

  private boolean isOfOthers(GroupVersion version, JsonObject spec) {
    return spec.object("service") != null
        && !registry.catalog().versions(version.group()).contains(version.version());
  }

  /** Returns the aggregated server for a group version, or null if there is none. */
  @Nullable Backend backend(GroupVersion version) {
    return view.backends().get(version);
  }

  /**
   * Returns the OpenAPI document hash of each available aggregated group version that has a
   * document.
   */
  Map<GroupVersion, String> documented() {
    Map<GroupVersion, String> hashes = new TreeMap<>();
    view.backends()
        .forEach((version, backend) -> {
          if (backend.condition().available() && !backend.documented().isEmpty()) {
            hashes.put(version, backend.documented());
          }
        });
    return hashes;
  }

  private void run() {
    try {
      ready.await();
      long checkAgain = System.nanoTime();
      long changes = -1;
      while (true) {
        WatchCache.Snapshot state = resource.cache().snapshot("");
        try {
          ResourceCatalog own = registry.catalog();
          boolean due =
              System.nanoTime() - checkAgain >= 0 || changes != resource.cache().changes();
          if (due) {
            changes = resource.cache().changes();
            boolean settled = check(own, state.objects());
            long pause = settled ? CHECK_MILLIS : TICK_MILLIS;
            checkAgain = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pause);
          }
          records.keepLocal(own, state.objects());
        } catch (StorageException | StatusException e) {
          LOG.warn("APIService sync failed retry_ms={} cause={}", TICK_MILLIS, e.getMessage());
        }
        WatchCache.Cursor cursor = resource.cache().cursorAfter(state.revision());
        if (cursor != null) {
          cursor.poll(TICK_MILLIS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Checks all aggregated servers in parallel and returns whether all are available. */
  private boolean check(ResourceCatalog own, List<CachedObject> services)
      throws InterruptedException {
    Map<GroupVersion, Backend> before = view.backends();
    Map<GroupVersion, Future<Backend>> asked = new HashMap<>();
    Map<GroupVersion, String> names = new TreeMap<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (CachedObject each : services) {
        JsonObject spec = each.tree().ensureObject("spec");
        GroupVersion version =
            new GroupVersion(spec.string("group", ""), spec.string("version", ""));
        if (isOfOthers(version, spec)) {
          Backend last = before.get(version);
          names.put(version, each.name());
          asked.put(version, threads.submit(() -> probe.probe(version, spec, last)));
        }
      }
    }
    Map<GroupVersion, Backend> found = new HashMap<>();
    for (Map.Entry<GroupVersion, Future<Backend>> each : asked.entrySet()) {
      found.put(each.getKey(), result(each.getValue()));
    }
    view = view(own, found);
    hasAsked = true;
    names.forEach((version, name) -> {
      Backend backend = found.get(version);
      if (backend != null) {
        records.record(name, backend.condition());
      }
    });
    return found.values().stream().allMatch(backend -> backend.condition().available());
  }

  private static Backend result(Future<Backend> probe) throws InterruptedException {
    try {
      return probe.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("failed to check an aggregated API server", e.getCause());
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
