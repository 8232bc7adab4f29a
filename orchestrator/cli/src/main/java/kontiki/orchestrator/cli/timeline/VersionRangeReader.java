package kontiki.orchestrator.cli.timeline;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.cli.history.ObjectWrite;
import kontiki.orchestrator.cli.history.PastObjectVersionReader;
import kontiki.orchestrator.client.ApiException;

/**
 * Reads the versions that objects had in a range of time. They come from the datastore, so a
 * restart of the API server loses none. Thread-safe.
 */
final class VersionRangeReader {
  private static final int MAX_VERSIONS_PER_OBJECT = 300;
  private static final int MAX_OBJECTS_PER_NAME = 5;
  private static final long MAX_BYTES = 24 << 20;

  /** A kubelet reports an exit some time after it happened. */
  private static final Duration STATUS_DELAY = Duration.ofMinutes(1);

  private final CtlApiConnection api;
  private final String namespace;
  private final TimelineRange range;
  private final long current;
  private final long oldest;
  private final boolean startsAtNamespaceCreation;
  private final AtomicLong bytes = new AtomicLong();

  /** An object that existed at a revision. */
  record KnownObject(String name, String uid, long revision) {
    /** Takes an object's metadata, or an event's reference, whose revision can be any text. */
    static KnownObject of(JsonObject reference) {
      String revision = reference.string("resourceVersion", "");
      return new KnownObject(
          reference.string("name", ""),
          reference.string("uid", ""),
          revision.matches("\\d{1,18}") ? Long.parseLong(revision) : 0);
    }

    boolean is(JsonObject object) {
      return uid.equals(object.at("metadata", "uid"));
    }
  }

  /** Throws ApiException if the user may not list the workload's resource. */
  VersionRangeReader(CtlApiConnection api, WorkloadName workload, TimelineRange range) {
    this.api = api;
    this.namespace = workload.namespace();
    this.range = range;
    this.current =
        PastObjectVersionReader.revision(api.get(workload.resource().path(namespace) + "?limit=1"));
    PastObjectVersionReader.OldestRevision first =
        PastObjectVersionReader.oldestRevision(api, workload.resource(), namespace, current);
    this.oldest = first.revision();
    this.startsAtNamespaceCreation = first.isNamespaceCreation();
  }

  long currentRevision() {
    return current;
  }

  long oldestRevision() {
    return oldest;
  }

  boolean startsAtNamespaceCreation() {
    return startsAtNamespaceCreation;
  }

  /** Returns the objects that had a name, newest first. It may miss a short-lived one. */
  List<ObjectVersions> read(Resource resource, String name, TimelineGaps gaps) {
    PastObjectVersionReader past = new PastObjectVersionReader(api, resource, namespace, name);
    Function<PastObjectVersionReader.Deletion, ObjectVersions> deleted =
        one -> readBack(past, one.lastVersion(), one.revision(), gaps);
    List<ObjectVersions> all = new ArrayList<>();
    Optional<ObjectVersions> next =
        past.at(current)
            .map(last -> readBack(past, last, 0, gaps))
            .or(() -> past.findLastByList(current).or(past::lastDeletion).map(deleted));
    while (next.isPresent()) {
      if (all.size() == MAX_OBJECTS_PER_NAME) {
        gaps.add(
            "only the last %d objects named %s/%s were read"
                .formatted(all.size(), resource.kind(), name));
        break;
      }
      all.add(next.get());
      JsonObject first = next.get().versions().getFirst();
      next =
          next.get().fromCreation() && !lastWrite(first).isBefore(range.since())
              ? past.findLastByList(PastObjectVersionReader.revision(first) - 1).map(deleted)
              : Optional.empty();
    }
    return all;
  }

  /** Returns empty if the object was deleted before the oldest revision. */
  Optional<ObjectVersions> read(Resource resource, KnownObject object, TimelineGaps gaps) {
    PastObjectVersionReader past =
        new PastObjectVersionReader(api, resource, namespace, object.name());
    Optional<JsonObject> existing = past.at(current).filter(object::is);
    if (existing.isPresent()) {
      return Optional.of(readBack(past, existing.get(), 0, gaps));
    }
    long presentAt = Math.clamp(object.revision(), oldest, current);
    if (past.at(presentAt).filter(object::is).isEmpty()) {
      return Optional.empty();
    }
    long deletion = past.deletionBetween(object.uid(), presentAt, current);
    return past.at(deletion - 1).map(last -> readBack(past, last, deletion, gaps));
  }

  private ObjectVersions readBack(
      PastObjectVersionReader past, JsonObject last, long deletion, TimelineGaps gaps) {
    JsonObject version = firstAfterRange(past, last);
    long deletionInRange = version.equals(last) ? deletion : 0;
    List<JsonObject> versions = new ArrayList<>(List.of(version));
    while (PastObjectVersionReader.revision(version) > oldest) {
      if (versions.size() == MAX_VERSIONS_PER_OBJECT
          || bytes.addAndGet(Json.write(version).length) > MAX_BYTES) {
        gaps.add(
            "%s/%s was read back only to %s, because of its many or large versions: choose an earlier range for more"
                .formatted(last.get("kind"), last.at("metadata", "name"), lastWrite(version)));
        break;
      }
      JsonObject before;
      try {
        before = past.at(PastObjectVersionReader.revision(version) - 1).orElse(null);
      } catch (ApiException e) {
        if (!PastObjectVersionReader.isSecretHistory(e)) {
          throw e;
        }
        if (!lastWrite(version).isBefore(range.since())) {
          gaps.add(
              "Secret/%s was read back only to %s. %s"
                  .formatted(
                      past.name(),
                      lastWrite(version),
                      PastObjectVersionReader.SECRET_HISTORY_HINT));
        }
        break;
      }
      if (before == null) {
        return new ObjectVersions(versions.reversed(), true, deletionInRange);
      }
      versions.add(before);
      Instant time = ObjectWrite.of(before, version).time();
      if (time != null && time.isBefore(range.since())) {
        break;
      }
      version = before;
    }
    return new ObjectVersions(versions.reversed(), false, deletionInRange);
  }

  /** Bisects, so that the versions after the range use up no limit. */
  private JsonObject firstAfterRange(PastObjectVersionReader past, JsonObject last) {
    KnownObject object = KnownObject.of(last.objectOrEmpty("metadata"));
    Predicate<JsonObject> isLater =
        one -> object.is(one) && lastWrite(one).isAfter(range.until().plus(STATUS_DELAY));
    JsonObject first = last;
    long low = oldest;
    while (isLater.test(first) && PastObjectVersionReader.revision(first) - low > 1) {
      long middle = low + (PastObjectVersionReader.revision(first) - low) / 2;
      Optional<JsonObject> later = past.at(middle).filter(isLater);
      if (later.isPresent()) {
        first = later.get();
      } else {
        low = middle;
      }
    }
    return first;
  }

  /** Returns the time of the last write that recorded one. */
  private static Instant lastWrite(JsonObject object) {
    JsonObject metadata = object.objectOrEmpty("metadata");
    return Stream.concat(
            Stream.of(metadata.string("creationTimestamp", "")),
            metadata.objects("managedFields").stream().map(one -> one.string("time", "")))
        .flatMap(text -> Stream.ofNullable(Timestamps.parse(text)))
        .max(Comparator.naturalOrder())
        .orElse(Instant.EPOCH);
  }
}
