package kontiki.orchestrator.apiserver.registry;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ObjectReader.ObjectList;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.storage.RevisionCompactedException;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.jspecify.annotations.Nullable;

/**
 * Reads a continuation page of a list from the datastore, at the list's original revision. The
 * datastore counts every key in a requested range, so this class requests short ranges, using the
 * cache to estimate where a page ends, and carries the remaining count in the token. One instance
 * reads one page.
 */
final class NextChunk {
  /** The minimum batch size when a selector may drop most objects. */
  static final int LOOKED_AT = 500;

  private final Storage storage;
  private final StoredResource resource;
  private final String prefix;
  private final ListOptions options;
  private final List<CachedObject> found = new ArrayList<>();
  private String after;
  private long revision;
  private @Nullable Long left;

  /**
   * @param prefix the common prefix of the list's keys
   */
  NextChunk(Storage storage, StoredResource resource, String prefix, ListOptions options) {
    ContinueToken token = ContinueToken.parse(options.continueToken());
    this.storage = storage;
    this.resource = resource;
    this.prefix = prefix;
    this.options = options;
    this.after = resource.prefix() + token.start();
    this.revision = token.revision();
    this.left = options.hasSelector() ? null : token.left();
    if (!after.startsWith(prefix)) {
      throw Failures.badRequest("continue key is not valid: it belongs to another list");
    }
  }

  ObjectList read(Predicate<CachedObject> filter) {
    String start = start();
    boolean goesOn;
    try {
      do {
        goesOn = readSome(filter);
      } while (goesOn && !isFull());
    } catch (RevisionCompactedException e) {
      throw Failures.expiredContinue(new ContinueToken(0, start, null).encode());
    }
    return goesOn
        ? new ObjectList(found, revision, new ContinueToken(revision, start(), left).encode(), left)
        : new ObjectList(found, revision, "", null);
  }

  private String start() {
    return after.substring(resource.prefix().length());
  }

  private boolean isFull() {
    return options.limit() > 0 && found.size() == options.limit();
  }

  /** Reads one range. Returns whether there may be more objects after the last one examined. */
  private boolean readSome(Predicate<CachedObject> filter) {
    int wanted = options.limit() == 0 ? 0 : options.limit() - found.size();
    int limit = wanted > 0 && options.hasSelector() ? Math.max(wanted, LOOKED_AT) : wanted;
    boolean counts = left == null && !options.hasSelector();
    String last = limit == 0 || counts ? "" : resource.cache().keyAfter(after, limit);
    if (!last.startsWith(prefix)) {
      last = "";
    }
    Storage.Page page = storage.list(prefix, after, last, limit, revision);
    revision = page.revision();
    Iterator<Storage.Entry> entries = page.entries().iterator();
    while (entries.hasNext() && !isFull()) {
      CachedObject object = ObjectReader.parse(resource, entries.next());
      after = object.key();
      if (filter.test(object)) {
        found.add(object);
      }
    }
    if (counts) {
      left = page.remaining();
    } else if (left != null) {
      left -= page.entries().size();
    }
    if (entries.hasNext() || page.remaining() > 0) {
      return true;
    }
    if (last.isEmpty() || (left != null && left == 0)) {
      return false;
    }
    if (!isFull()) {
      after = last;
    }
    return true;
  }
}
