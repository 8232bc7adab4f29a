package kontiki.orchestrator.controllers.garbage;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.Discovery;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.controllers.ControllerContext;

/**
 * Metadata-only informers for every served kind that no other controller watches, including custom
 * resources. Not thread-safe: only the garbage collector's discovery worker uses it.
 */
final class MetadataInformers {
  /** Resources that have no owners or change too often to be worth watching. */
  private static final Set<String> IGNORED_RESOURCES =
      Set.of("events", "events.events.k8s.io", "componentstatuses", "bindings");

  /** A kind that cannot be listed holds up the deletion of owners only for this long. */
  private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(1);

  private final ControllerContext context;
  private final List<Function<ResourceRef, ResourceHandler<HasMetadata>>> handlers;
  private final Set<String> alreadyWatched;
  private final Map<ResourceRef, Informer<PartialObjectMetadata>> informers =
      new ConcurrentHashMap<>();

  private final Map<Informer<?>, Instant> startTimes = new ConcurrentHashMap<>();
  private volatile boolean hasDiscovered;
  private volatile boolean isClosed;

  MetadataInformers(
      ControllerContext context,
      Set<String> alreadyWatched,
      List<Function<ResourceRef, ResourceHandler<HasMetadata>>> handlers) {
    this.context = context;
    this.alreadyWatched = Set.copyOf(alreadyWatched);
    this.handlers = List.copyOf(handlers);
  }

  /**
   * Creates and returns informers for new kinds, and closes those of kinds and versions no longer
   * in use.
   */
  List<Informer<PartialObjectMetadata>> refresh(List<Discovery.Served> served) {
    List<Informer<PartialObjectMetadata>> created = new ArrayList<>();
    Set<ResourceRef> wanted = new HashSet<>();
    for (Discovery.Served one : Discovery.distinct(served)) {
      String name = one.ref().qualifiedName();
      boolean watchable = one.verbs().containsAll(Set.of("list", "watch", "delete"));
      if (!watchable || IGNORED_RESOURCES.contains(name) || alreadyWatched.contains(name)) {
        continue;
      }
      wanted.add(one.ref());
      if (!informers.containsKey(one.ref())) {
        Informer<PartialObjectMetadata> informer = informer(one.ref());
        informers.put(one.ref(), informer);
        startTimes.put(informer, now());
        created.add(informer);
      }
    }
    informers.forEach((ref, informer) -> {
      if (!wanted.contains(ref)) {
        informer.close();
        startTimes.remove(informer);
      }
    });
    informers.keySet().retainAll(wanted);
    hasDiscovered = true;
    if (isClosed) {
      close();
    }
    return created;
  }

  /** Closes all informers, also those of a refresh in progress. Any thread may call this. */
  void close() {
    isClosed = true;
    informers.values().forEach(Informer::close);
  }

  /** Returns whether some kind has not been listed yet. Any thread may call this. */
  boolean areSyncing() {
    Instant expired = now().minus(SYNC_TIMEOUT);
    boolean isDiscovering = !hasDiscovered; // Read first: it is set after the start times.
    startTimes
        .entrySet()
        .removeIf(one -> one.getKey().hasSynced() || one.getValue().isBefore(expired));
    return isDiscovering || !startTimes.isEmpty();
  }

  private Instant now() {
    return MonotonicClock.of(context.clock()).instant();
  }

  private Informer<PartialObjectMetadata> informer(ResourceRef ref) {
    Informer<PartialObjectMetadata> informer =
        new Informer<>(
            context.client().resource(ref, PartialObjectMetadata.class),
            ListOptions.ALL,
            context.clock(),
            context.random());
    handlers.forEach(each -> informer.handler(each.apply(ref)));
    return informer;
  }
}
