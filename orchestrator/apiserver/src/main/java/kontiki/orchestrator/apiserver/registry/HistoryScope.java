package kontiki.orchestrator.apiserver.registry;

import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.cache.WatchCache.PollResult;
import kontiki.orchestrator.apiserver.cache.WatchCacheEvent;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import org.jspecify.annotations.Nullable;

/**
 * The revisions that one list or watch may read. A request for a namespace's objects, or for the
 * Namespace itself, reads only from the creation of that namespace to its deletion, and so nothing
 * of another namespace with the same name. Cluster-wide requests, and users who may make them, read
 * all revisions. Secrets from before the {@link SecretHistoryWindow} need the verb {@code history}
 * too. Every request for past revisions must ask this class.
 *
 * <p>It reads only the cache of namespaces, which is never behind the other caches. It asks the
 * authorizer at most once for each permission, and only before it would refuse. Used by one thread.
 */
public final class HistoryScope {
  private static final long NONE = Long.MAX_VALUE;

  private final WatchCache namespaces;
  private final SecretHistoryWindow window;
  private final Authorizer authorizer;
  private final ResourceCall call;
  private final String verb;
  private final String name;
  private final boolean isNamespaceObject;
  private final boolean isSecret;

  /** Empty for a cluster-wide request. */
  private final String namespace;

  /** The revisions that created and deleted the first namespace that the request has seen. */
  private long created;

  private long deleted = NONE;
  private @Nullable Boolean readsClusterWide;
  private @Nullable Boolean readsSecretHistory;

  /** Whether a watch may send a change. */
  public enum Visibility {
    VISIBLE,
    /** It is in a namespace with another name. */
    UNRELATED,
    /** It is from before the namespace was created, or from before the window for Secrets. */
    TOO_OLD,
    AFTER_DELETION
  }

  /** What the scopes of all requests share. */
  public record Sources(WatchCache namespaces, SecretHistoryWindow window, Authorizer authorizer) {}

  /**
   * @param name the only name that the request selects; empty for any
   */
  HistoryScope(Sources sources, ResourceCall call, String verb, String name) {
    this.namespaces = sources.namespaces();
    this.window = sources.window();
    this.authorizer = sources.authorizer();
    this.call = call;
    this.verb = verb;
    this.name = name;
    this.isSecret = call.type().groupResource().equals("secrets");
    this.isNamespaceObject = call.type().groupResource().equals("namespaces");
    this.namespace = isNamespaceObject ? name : call.namespace();
    this.created = namespace.isEmpty() ? 0 : currentCreateRevision();
    if (isSecret) {
      window.sample();
    }
  }

  /** Fails with status 410 if a list may not read a revision, which is 0 for the latest. */
  void checkList(long revision) {
    if (revision != 0 && firstInNamespaceFrom(revision) != revision) {
      throw ApiErrors.beforeNamespace(namespace);
    }
    if (hidesSecretsAt(revision)) {
      throw ApiErrors.secretHistory();
    }
  }

  /** Returns whether a revision, which is 0 for the latest, is too old to show its Secrets. */
  boolean hidesSecretsAt(long revision) {
    return revision != 0 && firstInWindowFrom(revision) != revision;
  }

  /** Returns the revision if the request may read it, and otherwise the first that it may read. */
  public long firstReadableFrom(long revision) {
    return firstInWindowFrom(firstInNamespaceFrom(revision));
  }

  private long firstInWindowFrom(long revision) {
    long first = isSecret ? window.oldestRevision() : 0;
    return revision >= first || readsSecretHistory() ? revision : first;
  }

  private long firstInNamespaceFrom(long revision) {
    // If the namespace does not exist, only the present can be read.
    long first = created == NONE ? namespaces.snapshot(namespace + "/").revision() : created;
    return namespace.isEmpty() || revision >= first || readsClusterWide() ? revision : first;
  }

  /** Returns whether a watch may send a change, and if not, why. */
  public Visibility classify(WatchCacheEvent change) throws InterruptedException {
    Visibility visibility = classifyByNamespace(change);
    // A change can contain the value that the revision before it had.
    long before = change.revision() - 1;
    return visibility == Visibility.VISIBLE && firstInWindowFrom(before) != before
        ? Visibility.TOO_OLD
        : visibility;
  }

  private Visibility classifyByNamespace(WatchCacheEvent change) throws InterruptedException {
    if (namespace.isEmpty()) {
      return Visibility.VISIBLE;
    }
    CachedObject object = change.object();
    if (!namespace.equals(isNamespaceObject ? object.name() : object.namespace())) {
      return Visibility.UNRELATED;
    }
    long current = currentCreateRevision();
    if (created == NONE) {
      created = current;
    } else if (created != current && deleted == NONE) {
      deleted = findDeletion();
    }
    if ((created <= change.revision() && change.revision() <= deleted) || readsClusterWide()) {
      return Visibility.VISIBLE;
    }
    return change.revision() < created ? Visibility.TOO_OLD : Visibility.AFTER_DELETION;
  }

  private long currentCreateRevision() {
    CachedObject current = namespaces.getByName(namespace);
    return current == null ? NONE : current.createRevision();
  }

  /**
   * Returns the revision of the namespace's deletion, or 0 if the cache has dropped that change.
   */
  private long findDeletion() throws InterruptedException {
    WatchCache.Cursor cursor = namespaces.cursorAfter(namespaces.oldestRevision());
    while (cursor != null
        && cursor.poll(0) instanceof PollResult.Changes(List<WatchCacheEvent> changes, _)
        && !changes.isEmpty()) {
      for (WatchCacheEvent change : changes) {
        if (change.type() == WatchCacheEvent.Type.DELETED
            && change.object().createRevision() == created
            && change.object().name().equals(namespace)) {
          return change.revision();
        }
      }
    }
    return 0;
  }

  private boolean readsSecretHistory() {
    if (readsSecretHistory == null) {
      readsSecretHistory =
          authorizer.allows(
              AuthorizationAttributes.ofResource(
                  call.user(), "history", "", "secrets", namespace, name));
    }
    return readsSecretHistory;
  }

  private boolean readsClusterWide() {
    if (readsClusterWide == null) {
      ResourceType type = call.type();
      readsClusterWide =
          authorizer.allows(
              AuthorizationAttributes.ofResource(
                  call.user(), verb, type.group(), type.plural(), "", ""));
    }
    return readsClusterWide;
  }
}
