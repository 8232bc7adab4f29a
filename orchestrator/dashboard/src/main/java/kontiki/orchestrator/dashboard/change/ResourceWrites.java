package kontiki.orchestrator.dashboard.change;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.cli.history.ObjectWrite;
import kontiki.orchestrator.cli.history.PastObjectVersionReader;
import kontiki.orchestrator.cli.history.WatchReplay;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.WatchEvent;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.Target;

/**
 * Finds the revisions at which the objects of one resource changed, and follows new ones with a
 * watch. It keeps no object's content. Objects that a controller owns are left out.
 *
 * <p>The watch replays every write that the API server's watch cache retains. Before that, for
 * example before the server restarted, lists at a few revisions are compared, which can miss a
 * short-lived object. One thread calls {@link #follow}, and any may read the results.
 */
final class ResourceWrites {
  private static final int MAX_WRITES = 2 * History.MAX_CHANGES;

  /**
   * The most objects that are listed at past revisions, and the most fingerprints that are kept.
   */
  private static final int MAX_OBJECTS = 10_000;

  private static final int MAX_START_ATTEMPTS = 8;
  private static final int MAX_PAST_LISTS = 8;
  private static final int MIN_REVISIONS_BETWEEN_LISTS = 16;
  private static final int MAX_DELETION_SEARCHES = 10;
  private static final int WATCH_SECONDS = 30;

  private final ClusterAccess cluster;
  private final Resource resource;
  private final String collection;
  private final ConcurrentSkipListMap<Long, Write> writes = new ConcurrentSkipListMap<>();
  private final Map<Target, String> fingerprints = new HashMap<>();
  private long watched;
  private int listed;
  private volatile boolean incomplete;

  /**
   * A write that may have changed an object's content.
   *
   * @param searchBack whether earlier writes to the object must be found by reading its versions
   * @param system whether it is already known to be a write of the system
   */
  record Write(long revision, Target target, boolean searchBack, boolean system) {}

  /** An object in a list. */
  private record Version(Target target, long revision, String fingerprint) {}

  ResourceWrites(ClusterAccess cluster, Resource resource, String namespace) {
    this.cluster = cluster;
    this.resource = resource;
    this.collection = resource.path(namespace);
  }

  Collection<Write> writes() {
    return writes.values();
  }

  /** Returns whether a limit has left out writes. */
  boolean isIncomplete() {
    return incomplete;
  }

  /** Finds the writes after the oldest revision that has not been compacted. */
  void readPast(long oldest, long current) {
    long start = oldest;
    for (int attempt = 0; ; attempt++) {
      try {
        listed = 0;
        Map<String, Version> atStart = list(start);
        fingerprints.clear();
        atStart.values().forEach(one -> fingerprints.put(one.target(), one.fingerprint()));
        watched = start;
        watch(1);
        readBeforeWatch(oldest, start, atStart);
        return;
      } catch (ApiException e) {
        if (!e.isGone() || attempt == MAX_START_ATTEMPTS) {
          throw e;
        }
        start = WatchReplay.nextStart(e, attempt, start, current);
      }
    }
  }

  /** Records new writes for some seconds. */
  void follow() {
    watch(WATCH_SECONDS);
  }

  private void watch(int seconds) {
    WatchReplay.read(
        cluster.api(),
        collection + "?allowWatchBookmarks=true&timeoutSeconds=" + seconds,
        watched,
        event -> {
          watched = PastObjectVersionReader.revision(event.object());
          if (event.type() != WatchEvent.Type.BOOKMARK) {
            record(event.type(), event.object());
          }
        });
  }

  private void record(WatchEvent.Type type, JsonObject object) {
    boolean deleted = type == WatchEvent.Type.DELETED;
    Target target = target(object);
    String before = fingerprints.remove(target);
    if (isControlled(object)) {
      return;
    }
    String after = deleted ? ObjectContent.ABSENT : ObjectContent.fingerprint(object);
    if (!deleted && fingerprints.size() < MAX_OBJECTS) {
      fingerprints.put(target, after);
    }
    if (!after.equals(before)) {
      add(
          new Write(
              watched,
              target,
              false,
              type.equals("ADDED") && ObjectWrite.of(null, object).system()));
    }
  }

  private void readBeforeWatch(long oldest, long start, Map<String, Version> atStart) {
    atStart.values().stream()
        .filter(one -> one.revision() > oldest)
        .forEach(one -> add(new Write(one.revision(), one.target(), true, false)));
    long step = Math.max(MIN_REVISIONS_BETWEEN_LISTS, Math.ceilDiv(start - oldest, MAX_PAST_LISTS));
    Map<String, Version> newer = atStart;
    int searches = 0;
    for (long high = start; high > oldest; high -= step) {
      long low = Math.max(oldest, high - step);
      Map<String, Version> older = list(low);
      for (Map.Entry<String, Version> entry : older.entrySet()) {
        if (!newer.containsKey(entry.getKey())) {
          if (listed >= MAX_OBJECTS || ++searches > MAX_DELETION_SEARCHES) {
            incomplete = true;
            return;
          }
          Target target = entry.getValue().target();
          add(
              new Write(
                  ObjectHistory.versions(cluster, target)
                      .deletionBetween(entry.getKey(), low, high),
                  target,
                  true,
                  false));
        }
      }
      newer = older;
    }
  }

  /** Returns the objects at a revision by UID. */
  private Map<String, Version> list(long revision) {
    Map<String, Version> found = new HashMap<>();
    if (listed < MAX_OBJECTS) {
      PagedList.readAt(
          cluster.api(),
          collection,
          revision,
          item -> {
            if (!isControlled(item)) {
              found.put(
                  String.valueOf(item.at("metadata", "uid")),
                  new Version(
                      target(item),
                      PastObjectVersionReader.revision(item),
                      ObjectContent.fingerprint(resource.withTypeMeta(item))));
            }
            return ++listed < MAX_OBJECTS;
          });
    }
    if (listed >= MAX_OBJECTS) {
      incomplete = true;
    }
    return found;
  }

  private void add(Write write) {
    writes.put(write.revision(), write);
    if (writes.size() > MAX_WRITES) {
      writes.pollFirstEntry();
      incomplete = true;
    }
  }

  private Target target(JsonObject object) {
    JsonObject metadata = object.ensureObject("metadata");
    return new Target(resource, metadata.string("namespace", ""), metadata.string("name", ""));
  }

  private static boolean isControlled(JsonObject object) {
    return object.ensureObject("metadata").objects("ownerReferences").stream()
        .anyMatch(owner -> owner.bool("controller"));
  }
}
