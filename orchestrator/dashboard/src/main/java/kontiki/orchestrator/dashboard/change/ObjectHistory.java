package kontiki.orchestrator.dashboard.change;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.history.PastObjectVersionReader;
import kontiki.orchestrator.cli.history.PastObjectVersionReader.Deletion;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.ExpiringCache;
import kontiki.orchestrator.dashboard.cluster.Target;
import kontiki.orchestrator.dashboard.server.Parameters;
import org.jspecify.annotations.Nullable;

/**
 * Reads the changes to single objects. Past revisions are cached, so that asking again about an
 * unchanged object costs one request. Thread-safe.
 */
public final class ObjectHistory {
  /** The most versions that one call reads, including those that differ only in their status. */
  private static final int MAX_READS = 300;

  private static final int MAX_DIFF_CHARACTERS = 16 << 10;
  private static final int MAX_CACHED_HISTORIES = 32;
  private static final int MAX_CACHED_OBJECTS = 512;

  /** After this time a history is read again, and loses what has been compacted. */
  private static final Duration HISTORY_LIFETIME = Duration.ofMinutes(5);

  private static final Duration DELETION_LIFETIME = Duration.ofSeconds(10);

  private final ClusterAccess cluster;
  private final ChangeTimeEstimator times;
  private final ExpiringCache<Query, AtomicReference<Known>> histories;
  private final ExpiringCache<Query, AtomicReference<Known>> lastChanges;
  private final ExpiringCache<Target, Optional<Deletion>> deletions;

  /**
   * An object that no longer exists.
   *
   * @param revision the revision to pass to undo; the object's own may have been compacted
   */
  public record DeletedObject(JsonObject lastVersion, String revision) {}

  private record Query(Target target, boolean reveal, boolean system, int maxChanges) {}

  /** The history up to and including the write at a revision. */
  private record Known(long revision, History history) {
    static final Known NOTHING = new Known(-1, new History(List.of(), History.LIMIT, 0));
  }

  public ObjectHistory(ClusterAccess cluster) {
    this.cluster = cluster;
    this.times = new ChangeTimeEstimator(cluster);
    this.histories = new ExpiringCache<>(cluster.clock(), HISTORY_LIFETIME, MAX_CACHED_HISTORIES);
    this.lastChanges = new ExpiringCache<>(cluster.clock(), HISTORY_LIFETIME, MAX_CACHED_OBJECTS);
    this.deletions = new ExpiringCache<>(cluster.clock(), DELETION_LIFETIME, MAX_CACHED_HISTORIES);
  }

  /** The route {@code history}. */
  public History read(Parameters parameters) {
    History.requireSupport(cluster);
    Target target = cluster.resources().target(parameters);
    return read(
            new Query(
                target, parameters.flag("reveal"), parameters.flag("system"), History.MAX_CHANGES),
            histories)
        .orElseThrow(() ->
            new ApiException(
                404,
                "NotFound",
                ObjectWriter.title(target) + " not found, now or in any retained revision"));
  }

  /**
   * Returns a user's last change to an object, which may be its deletion, with Secret values
   * masked. Returns empty if none is retained, the server is not Kontiki, or the user may not read
   * it.
   */
  public Optional<Change> lastChange(Target target) {
    return ifAvailable(() ->
        read(new Query(target, false, false, 1), lastChanges)
            .flatMap(history -> history.changes().stream().findFirst()));
  }

  /**
   * Returns an absent object as it last was, unmasked. Returns empty if it is not retained, the
   * server is not Kontiki, or the user may not list the resource.
   */
  public Optional<DeletedObject> deleted(Target target) {
    return ifAvailable(() ->
        deletion(target)
            .map(one ->
                new DeletedObject(
                    one.lastVersion().deepCopy(), Long.toString(one.revision() - 1))));
  }

  private <T> Optional<T> ifAvailable(Supplier<Optional<T>> reader) {
    try {
      return cluster.isKontiki() ? reader.get() : Optional.empty();
    } catch (ApiException e) {
      if (e.isForbidden() || e.isGone()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private Optional<Deletion> deletion(Target target) {
    return deletions.get(target, () -> versions(cluster, target).lastDeletion());
  }

  static PastObjectVersionReader versions(ClusterAccess cluster, Target target) {
    return new PastObjectVersionReader(
        cluster.api(), target.resource(), target.namespace(), target.name());
  }

  private Optional<History> read(Query query, ExpiringCache<Query, AtomicReference<Known>> cache) {
    Target target = query.target();
    JsonObject current = cluster.api().find(target.path()).orElse(null);
    Optional<Long> newest =
        current == null
            ? deletion(target).map(Deletion::revision)
            : Optional.of(PastObjectVersionReader.revision(current));
    if (newest.isEmpty()) {
      return Optional.empty();
    }
    AtomicReference<Known> known = cache.get(query, () -> new AtomicReference<>(Known.NOTHING));
    History history =
        times.addTimes(readBack(query, newest.get(), current, Objects.requireNonNull(known.get())));
    known.set(new Known(newest.get(), history));
    return Optional.of(
        AllowedActions.allowsUndo(cluster, target, current != null)
            ? history
            : new History(
                history.changes().stream().map(Change::withoutUndo).toList(),
                history.end(),
                history.hidden()));
  }

  /**
   * Reads back from the write at a revision, whose result is null for a deletion, to what is known.
   */
  private History readBack(Query query, long newest, @Nullable JsonObject result, Known known) {
    PastObjectVersionReader versions = versions(cluster, query.target());
    DiffFormat format = new DiffFormat(query.reveal(), MAX_DIFF_CHARACTERS);
    List<Change> changes = new ArrayList<>();
    long revision = newest;
    int hidden = 0;
    JsonObject after = result;
    for (int reads = 0; revision != known.revision(); reads++) {
      if (reads == MAX_READS || changes.size() == query.maxChanges()) {
        return History.limited(changes, History.LIMIT, hidden);
      }
      JsonObject before;
      try {
        before = versions.at(revision - 1).orElse(null);
      } catch (ApiException e) {
        if (e.isGone()) {
          boolean compacted = !PastObjectVersionReader.isBeforeNamespace(e);
          return History.limited(changes, compacted ? History.COMPACTED : History.CREATED, hidden);
        }
        throw e;
      }
      Optional<Change> change = Change.of(query.target().ref(), revision, before, after, format);
      if (!query.system() && change.filter(Change::system).isPresent()) {
        hidden++;
      } else {
        change.ifPresent(changes::add);
      }
      after = before;
      if (before != null) {
        revision = PastObjectVersionReader.revision(before);
        continue;
      }
      // An earlier object may have had the same name.
      Optional<Deletion> earlier =
          query.maxChanges() == 1 ? Optional.empty() : versions.findLastByList(revision - 1);
      if (earlier.isEmpty()) {
        return History.limited(changes, History.CREATED, hidden);
      }
      revision = earlier.get().revision();
    }
    known.history().changes().stream()
        .limit(query.maxChanges() + 1L - changes.size())
        .forEach(changes::add);
    return History.limited(changes, known.history().end(), hidden + known.history().hidden());
  }
}
