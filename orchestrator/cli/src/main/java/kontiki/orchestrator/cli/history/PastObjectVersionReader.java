package kontiki.orchestrator.cli.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.client.ResourceArgument;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.WatchEvent;
import kontiki.orchestrator.logs.EventQuery;

/**
 * Reads past versions of an object by listing at an exact resourceVersion, which any user with list
 * permission can do. The API server's {@code --etcd-compaction-interval} determines how much
 * history is available. Secrets need the verb {@code history} too. Thread-safe.
 */
public record PastObjectVersionReader(
    CtlApiConnection session, ResourceDiscovery.Resource resource, String namespace, String name) {
  /** The metadata fields that the API server sets. */
  private static final List<String> SERVER_MANAGED_FIELDS =
      List.of(
          "creationTimestamp",
          "deletionGracePeriodSeconds",
          "deletionTimestamp",
          "generation",
          "managedFields",
          "resourceVersion",
          "uid");

  public static final String SECRET_HISTORY_HINT =
      "Reading Secrets from more than a few minutes ago needs the ClusterRole"
          + " kontiki:secret-history";

  private static final int MAX_WATCH_ATTEMPTS = 8;
  private static final int MAX_EVENT_REVISIONS = 5;

  /** The revision at which an object was deleted, and the object just before that. */
  public record Deletion(long revision, JsonObject lastVersion) {}

  /**
   * The oldest revision that the user can read.
   *
   * @param isNamespaceCreation whether the limit is the namespace's creation, and not a compaction
   */
  public record OldestRevision(long revision, boolean isNamespaceCreation) {}

  PastObjectVersionReader(CtlApiConnection session, ResourceArgument target) {
    this(session, target.resource(), session.namespace(), target.requireName());
  }

  String path() {
    return resource.path(namespace, name);
  }

  /** Returns the object's type and name, for messages. */
  String title() {
    return resource.qualified() + "/" + name;
  }

  /** Returns the message for an object that does not exist, and whose deletion was not found. */
  String notFoundMessage() {
    return title()
        + " not found, now or in any retained revision"
        + (resource.qualified().equals("secret")
            ? " that you may read. " + SECRET_HISTORY_HINT
            : "");
  }

  private String selector() {
    return "&fieldSelector=" + ApiRequest.escape(PagedList.fieldEquals("metadata.name", name));
  }

  /** Returns the current object, or empty if it does not exist. */
  Optional<JsonObject> current() {
    return session.find(path());
  }

  /**
   * Returns the object at a past revision, or empty if it did not exist then.
   *
   * @throws ApiException with {@link ApiException#isGone} if the revision has been compacted or
   *     {@link #isBeforeNamespace is before the namespace}
   */
  public Optional<JsonObject> at(long revision) {
    String query = "?resourceVersionMatch=Exact&resourceVersion=" + revision + selector();
    List<JsonObject> items = session.get(resource.path(namespace) + query).objects("items");
    items.forEach(
        item -> item.put("apiVersion", resource.apiVersion()).put("kind", resource.kind()));
    return items.stream().findFirst();
  }

  /**
   * Returns the object at a past revision, without its status and the metadata that the server
   * sets.
   *
   * @throws IllegalArgumentException if it did not exist then, or the revision has been compacted
   */
  public JsonObject objectToRestore(long revision) {
    JsonObject object = require(revision);
    object.remove("status");
    JsonObject metadata = object.ensureObject("metadata");
    SERVER_MANAGED_FIELDS.forEach(metadata::remove);
    return object;
  }

  /**
   * Like {@link #objectToRestore}, for an object that has been deleted. If a node has kept the data
   * of a PVC, returns the PVC that restores it.
   *
   * @throws IllegalArgumentException also if the data of a PVC on a node's disk is gone
   */
  public JsonObject objectToRecreate(long revision) {
    return isPvc()
        ? new DeletedVolumeClient(session, namespace)
            .findFor(require(revision))
            .map(DeletedVolumeClient.DeletedVolume::pvcToCreate)
            .orElseGet(() -> objectToRestore(revision))
        : objectToRestore(revision);
  }

  boolean isPvc() {
    return resource.apiVersion().equals("v1") && resource.kind().equals("PersistentVolumeClaim");
  }

  private JsonObject require(long revision) {
    try {
      return at(revision)
          .orElseThrow(() ->
              new IllegalArgumentException(title() + " did not exist at revision " + revision));
    } catch (ApiException e) {
      if (isBeforeNamespace(e)) {
        throw new IllegalArgumentException(
            "revision "
                + revision
                + " is from before the namespace was created: reading it needs cluster-wide access",
            e);
      }
      if (isSecretHistory(e)) {
        throw new IllegalArgumentException(
            "cannot read revision " + revision + ". " + SECRET_HISTORY_HINT, e);
      }
      if (e.isGone()) {
        throw new IllegalArgumentException(
            "revision " + revision + " has been compacted: see 'kontiki ctl history'", e);
      }
      throw e;
    }
  }

  /** Returns the last deletion of an absent object, or empty if it has been compacted. */
  public Optional<Deletion> lastDeletion() {
    long currentRevision = revision(session.get(resource.path(namespace) + "?limit=1"));
    return findLastByWatch(currentRevision)
        .or(() -> findLastByList(currentRevision))
        .or(() -> findPodByEvent(currentRevision));
  }

  /** Finds a short-lived pod after a restart of the API server. Its events name its revisions. */
  private Optional<Deletion> findPodByEvent(long currentRevision) {
    if (!resource.qualified().equals("pod")) {
      return Optional.empty();
    }
    try {
      return session
          .get(new EventQuery(Map.of("kind", "Pod", "name", name)).path(namespace))
          .objects("items")
          .reversed()
          .stream()
          .map(event -> event.stringOrEmpty("involvedObject", "resourceVersion"))
          .filter(text -> text.matches("[1-9]\\d{0,17}"))
          .map(Long::parseLong)
          .distinct()
          .limit(MAX_EVENT_REVISIONS)
          .filter(revision -> revision < currentRevision && at(revision).isPresent())
          .findFirst()
          .flatMap(revision -> deletionAt(bisect(revision, currentRevision, _ -> true)));
    } catch (ApiException e) {
      if (e.isNotFound() || e.isForbidden() || e.isGone()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Searches the watch events that the API server still retains, which include every deletion. */
  private Optional<Deletion> findLastByWatch(long currentRevision) {
    long from = 1;
    for (int attempt = 0; attempt < MAX_WATCH_ATTEMPTS; attempt++) {
      List<Long> deletions = new ArrayList<>();
      try {
        WatchReplay.read(
            session,
            resource.path(namespace) + "?timeoutSeconds=1" + selector(),
            from,
            event -> {
              if (event.type() == WatchEvent.Type.DELETED) {
                deletions.add(revision(event.object()));
              }
            });
      } catch (ApiException e) {
        if (!e.isGone()) {
          throw e;
        }
        from = WatchReplay.nextStart(e, attempt, from, currentRevision);
        continue;
      }
      return deletions.isEmpty() ? Optional.empty() : deletionAt(deletions.getLast());
    }
    return Optional.empty();
  }

  private Optional<Deletion> deletionAt(long revision) {
    return at(revision - 1).map(last -> new Deletion(revision, last));
  }

  /**
   * Returns the last deletion before a revision at which the object was absent. Finds a revision at
   * which it existed, then bisects, and so may miss a short-lived object.
   */
  public Optional<Deletion> findLastByList(long currentRevision) {
    long absentAt = currentRevision;
    for (long distance = 1; currentRevision - distance > 0; distance *= 2) {
      Optional<JsonObject> found;
      try {
        found = at(currentRevision - distance);
      } catch (ApiException e) {
        if (e.isGone()) {
          return Optional.empty();
        }
        throw e;
      }
      if (found.isPresent()) {
        return deletionAt(bisect(currentRevision - distance, absentAt, _ -> true));
      }
      absentAt = currentRevision - distance;
    }
    return Optional.empty();
  }

  /**
   * Returns the revision at which the object with a UID was deleted, given one before and one
   * after.
   */
  public long deletionBetween(String uid, long presentAt, long absentAt) {
    return bisect(presentAt, absentAt, object -> uid.equals(object.stringAt("metadata", "uid")));
  }

  /** Returns a revision at which a matching object has just ceased to exist. */
  private long bisect(long presentAt, long absentAt, Predicate<JsonObject> matches) {
    long low = presentAt;
    long high = absentAt;
    while (high - low > 1) {
      long middle = low + (high - low) / 2;
      if (at(middle).filter(matches).isPresent()) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return high;
  }

  /** Returns whether a list failed because its revision is older than the namespace. */
  public static boolean isBeforeNamespace(ApiException failure) {
    return hasCause(failure, "BeforeNamespaceCreation");
  }

  /** Returns whether a list failed because the user may not read Secrets of that age. */
  public static boolean isSecretHistory(ApiException failure) {
    return hasCause(failure, "SecretHistory");
  }

  private static boolean hasCause(ApiException failure, String reason) {
    var status = failure.status();
    return status != null
        && status.getDetails() != null
        && status.getDetails().getCauses().stream()
            .anyMatch(cause -> reason.equals(cause.getReason()));
  }

  /** Returns the oldest revision that can be read. It lists a name that no object can have. */
  public static OldestRevision oldestRevision(
      CtlApiConnection session,
      ResourceDiscovery.Resource resource,
      String namespace,
      long current) {
    PastObjectVersionReader nothing =
        new PastObjectVersionReader(session, resource, namespace, ".");
    long compacted = 0;
    long readable = current;
    boolean isNamespaceCreation = false;
    for (long next = 1; readable - compacted > 1; next = compacted + (readable - compacted) / 2) {
      try {
        nothing.at(next);
        readable = next;
      } catch (ApiException e) {
        if (!e.isGone()) {
          throw e;
        }
        compacted = next;
        isNamespaceCreation = isBeforeNamespace(e);
      }
    }
    return new OldestRevision(readable, isNamespaceCreation);
  }

  public static long revision(JsonObject object) {
    return Long.parseLong(
        Objects.requireNonNullElse(object.stringAt("metadata", "resourceVersion"), "0"));
  }
}
