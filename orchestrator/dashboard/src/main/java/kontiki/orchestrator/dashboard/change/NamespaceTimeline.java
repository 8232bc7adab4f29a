package kontiki.orchestrator.dashboard.change;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.cli.history.PastObjectVersionReader;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.dashboard.change.ResourceWrites.Write;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.ExpiringCache;
import kontiki.orchestrator.dashboard.cluster.Ref;
import kontiki.orchestrator.dashboard.cluster.ServedResources;
import kontiki.orchestrator.dashboard.cluster.Target;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The recent changes in one namespace, or in the whole cluster. It watches each resource on a
 * virtual thread for as long as the page polls, and reads the versions of each change once.
 * Thread-safe.
 */
final class NamespaceTimeline {
  private static final Logger LOG = LoggerFactory.getLogger(NamespaceTimeline.class);

  /** Resources that only components write. */
  private static final Set<String> IGNORED_RESOURCES =
      Set.of(
          "events",
          "events.events.k8s.io",
          "leases.coordination.k8s.io",
          "endpoints",
          "endpointslices.discovery.k8s.io",
          "ipaddresses.networking.k8s.io");

  /** The most writes that are examined, including those that turn out to change only the status. */
  private static final int MAX_EXAMINED_WRITES = 400;

  private static final Comparator<Write> NEWEST_FIRST =
      Comparator.comparingLong(Write::revision).reversed();
  private static final int MAX_CONCURRENT_READS = 8;
  private static final int MAX_DIFF_CHARACTERS = 2 << 10;
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(20);

  private final ClusterAccess cluster;
  private final String namespace;
  private final ExpiringCache<String, Retained> retained;
  private final Map<Resource, Follower> followers = new ConcurrentHashMap<>();
  private volatile Map<Write, Examined> examined = Map.of();
  private volatile Instant polled;

  /** The range of revisions that can be read, and the {@link History#end} that it implies. */
  private record Retained(long oldest, long current, String end) {}

  /** The thread that follows one resource. {@code caughtUp} fails if it cannot be read. */
  private record Follower(
      ResourceWrites writes, Thread thread, CompletableFuture<Boolean> caughtUp, Instant started) {}

  /** What a write changed, and the revision of the version before it, or 0 if there was none. */
  private record Examined(Optional<Change> change, long previousRevision) {}

  NamespaceTimeline(ClusterAccess cluster, String namespace) {
    this.cluster = cluster;
    this.namespace = namespace;
    this.retained = new ExpiringCache<>(cluster.clock(), RETRY_INTERVAL, 1);
    this.polled = cluster.clock().instant();
  }

  /** If the search is part of the names of some objects, only their changes are examined. */
  History read(boolean system, String search) {
    polled = cluster.clock().instant();
    List<Resource> resources =
        cluster.resources().discovery().listableResources().stream().filter(this::isShown).toList();
    Retained range = retained.get("", () -> findRetained(resources));
    List<Follower> all =
        resources.stream()
            .map(resource ->
                followers.compute(
                    resource, (_, old) -> isUsable(old) ? old : start(resource, range)))
            .toList();
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    Queue<Write> writes = new PriorityQueue<>(NEWEST_FIRST);
    boolean complete = true;
    for (Follower follower : all) {
      complete &= await(follower, deadline) && !follower.writes().isIncomplete();
      writes.addAll(follower.writes().writes());
    }
    writes.removeIf(write -> write.revision() <= range.oldest());
    Predicate<Write> isSought =
        write -> {
          Ref ref = write.target().ref();
          return String.join(" ", ref.kind(), ref.namespace(), ref.name())
              .toLowerCase(Locale.ROOT)
              .contains(search);
        };
    if (writes.stream().anyMatch(isSought)) {
      writes.removeIf(isSought.negate());
    }
    return examine(writes, system, !complete ? History.LIMIT : range.end());
  }

  /** Returns false if writes that the user may see are missing. One resource fails alone. */
  private static boolean await(Follower follower, long deadlineNanos) {
    try {
      return follower.caughtUp().get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ApiException failure && failure.code() == 0) {
        throw failure;
      }
      return e.getCause() instanceof ApiException failure && failure.isForbidden();
    } catch (TimeoutException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Closes the watches. */
  void stop() {
    followers.values().forEach(follower -> follower.thread().interrupt());
  }

  private boolean isShown(Resource resource) {
    return resource.verbs().contains("watch")
        && (namespace.isEmpty() || resource.namespaced())
        && !IGNORED_RESOURCES.contains(ServedResources.id(resource));
  }

  /** A resource that the server refused is not asked for again at once. */
  private boolean isUsable(@Nullable Follower follower) {
    return follower != null
        && (follower.thread().isAlive()
            || (wasRefused(follower) && polled.isBefore(follower.started().plus(RETRY_INTERVAL))));
  }

  private Follower start(Resource resource, Retained range) {
    ResourceWrites writes = new ResourceWrites(cluster, resource, namespace);
    CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
    Thread thread =
        Thread.ofVirtual()
            .name("timeline-" + resource.plural())
            .start(() -> follow(resource, range, writes, caughtUp));
    return new Follower(writes, thread, caughtUp, polled);
  }

  private static boolean wasRefused(Follower follower) {
    return follower.caughtUp().isCompletedExceptionally()
        && !(follower.caughtUp().exceptionNow() instanceof ApiException e && e.code() == 0);
  }

  private void follow(
      Resource resource,
      Retained shared,
      ResourceWrites writes,
      CompletableFuture<Boolean> caughtUp) {
    try {
      // The user may be allowed to read less of the history of Secrets.
      Retained range = resource.qualified().equals("secret") ? findRetained(resource) : shared;
      writes.readPast(range.oldest(), range.current());
      caughtUp.complete(true);
      while (cluster.clock().instant().isBefore(polled.plus(IDLE_TIMEOUT))) {
        writes.follow();
      }
    } catch (RuntimeException e) {
      // The next poll starts again.
      LOG.debug("a watch of the timeline failed", e);
      caughtUp.completeExceptionally(e);
    }
  }

  /** Uses the first resource that the user may list. Built-in resources come first. */
  private Retained findRetained(List<Resource> resources) {
    return findRetained(
        resources.stream()
            // Every service account may list these, which does not make a timeline useful.
            .filter(resource -> !resource.kind().equals("ClusterTrustBundle"))
            .filter(resource -> cluster.permissions().allows("list", resource, namespace, "", ""))
            .findFirst()
            .orElseThrow(() ->
                new ApiException(
                    403,
                    "Forbidden",
                    "you may not list any resource in "
                        + (namespace.isEmpty()
                            ? "all namespaces: choose one"
                            : "the namespace " + namespace))));
  }

  private Retained findRetained(Resource resource) {
    long current =
        PastObjectVersionReader.revision(cluster.api().get(resource.path(namespace) + "?limit=1"));
    PastObjectVersionReader.OldestRevision oldest =
        PastObjectVersionReader.oldestRevision(cluster.api(), resource, namespace, current);
    boolean compacted = oldest.revision() > 1 && !oldest.isNamespaceCreation();
    return new Retained(
        oldest.revision(), current, compacted ? History.COMPACTED : History.CREATED);
  }

  /** Turns writes into changes, newest first. */
  private History examine(Queue<Write> writes, boolean system, String end) {
    int all = writes.size();
    writes.removeIf(write -> write.system() && !system);
    int hidden = all - writes.size();
    Map<Write, Examined> known = prefetch(writes);
    Map<Write, Examined> used = new HashMap<>();
    Map<Target, Boolean> exists = new HashMap<>();
    List<Change> changes = new ArrayList<>();
    while (!writes.isEmpty()
        && changes.size() < History.MAX_CHANGES
        && used.size() < MAX_EXAMINED_WRITES) {
      Write write = writes.remove();
      Target target = write.target();
      Examined result = known.computeIfAbsent(write, this::examine);
      if (used.put(write, result) != null) {
        continue;
      }
      boolean present =
          exists.computeIfAbsent(
              target, _ -> result.change().filter(one -> one.type().equals("deleted")).isEmpty());
      if (!system && result.change().filter(Change::system).isPresent()) {
        hidden++;
      } else {
        result
            .change()
            .map(one -> allowsUndo(target, present) ? one : one.withoutUndo())
            .ifPresent(changes::add);
      }
      if (write.searchBack() && result.previousRevision() > 0) {
        writes.add(new Write(result.previousRevision(), target, true, false));
      }
    }
    known.keySet().removeIf(write -> !used.containsKey(write) && !writes.contains(write));
    examined = known;
    return new History(changes, writes.isEmpty() ? end : History.LIMIT, hidden);
  }

  /**
   * Returns the writes that are already examined, and the newest others, which it reads
   * concurrently.
   */
  private Map<Write, Examined> prefetch(Queue<Write> writes) {
    Map<Write, Examined> previous = examined;
    Map<Write, Examined> known = new HashMap<>(previous);
    writes.stream()
        .sorted(NEWEST_FIRST)
        .limit(History.MAX_CHANGES)
        .filter(write -> !previous.containsKey(write))
        .gather(
            Gatherers.mapConcurrent(
                MAX_CONCURRENT_READS, write -> Map.entry(write, examine(write))))
        .forEach(entry -> known.put(entry.getKey(), entry.getValue()));
    return known;
  }

  private Examined examine(Write write) {
    PastObjectVersionReader versions = ObjectHistory.versions(cluster, write.target());
    JsonObject before;
    JsonObject after;
    try {
      before = versions.at(write.revision() - 1).orElse(null);
      after = versions.at(write.revision()).orElse(null);
    } catch (ApiException e) {
      if (e.isGone()
          || e.isForbidden()
          || e.isNotFound()
          || Set.of(400, 414, 431).contains(e.code())) {
        // The revision has been compacted, or the user's rights or the CRD have been removed.
        // Or the server rejects a request with this name, which must not hide the other objects.
        return new Examined(Optional.empty(), 0);
      }
      throw e;
    }
    return new Examined(
        Change.of(
            write.target().ref(),
            write.revision(),
            before,
            after,
            new DiffFormat(false, MAX_DIFF_CHARACTERS)),
        before == null ? 0 : PastObjectVersionReader.revision(before));
  }

  /** Asks about the whole resource, because a review for each object would be too many requests. */
  private boolean allowsUndo(Target target, boolean exists) {
    return !cluster.readOnly()
        && cluster
            .permissions()
            .allows(exists ? "update" : "create", target.resource(), target.namespace(), "", "");
  }
}
