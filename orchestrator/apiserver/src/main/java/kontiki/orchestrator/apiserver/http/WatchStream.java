package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.Change;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.cache.WatchCache.Delivery;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.Conversion;
import kontiki.orchestrator.apiserver.registry.ObjectReader;
import kontiki.orchestrator.apiserver.registry.ResourceVersions;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Serves one watch on the request's thread. An object is encoded once, when it enters the cache,
 * and all JSON watchers share those bytes.
 */
final class WatchStream {
  /** The interval between bookmarks, for clients that allow them. */
  static final long BOOKMARK_MILLIS = 60_000;

  /**
   * The minimum duration of a watch without timeoutSeconds. The actual timeout is up to twice as
   * long.
   */
  static final long DEFAULT_TIMEOUT_SECONDS = 1_800;

  private static final byte[] ADDED = begin("ADDED");
  private static final byte[] MODIFIED = begin("MODIFIED");
  private static final byte[] DELETED = begin("DELETED");
  private static final byte[] END = "}\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] LINE_END = {'\n'};
  private static final String INITIAL_EVENTS_END = "k8s.io/initial-events-end";

  private final ApiRequest request;
  private final Call call;
  private final Predicate<CachedObject> filter;
  private final Format format;
  private final Tables tables;
  private final ObjectReader reader;
  private final boolean bookmarks;
  private long lastSent;
  private boolean columnsSent;

  WatchStream(
      ApiRequest request,
      Call call,
      Predicate<CachedObject> filter,
      Tables tables,
      ObjectReader reader) {
    this.request = request;
    this.call = call;
    this.filter = filter;
    this.tables = tables;
    this.reader = reader;
    this.format = Answers.format(request, call.type());
    this.bookmarks = request.query().isTrue("allowWatchBookmarks");
  }

  /**
   * The objects that a watch sends first, if any, and the revision after which it sends changes.
   */
  private record Start(List<CachedObject> objects, long revision, boolean marksEnd) {}

  void run(RandomGenerator random) throws IOException, InterruptedException {
    Start start = start();
    try (EventSink out = EventSink.begin(request, format.media())) {
      Thread watcher = Thread.currentThread();
      request.exchange().onClose(watcher::interrupt);
      try {
        deliver(out, start, deadline(random));
      } catch (StatusException e) {
        write(out, "ERROR", e.toStatus());
        out.flush();
      } catch (InterruptedException e) {
        if (!out.hasLeft() && !request.exchange().isClosed()) {
          throw e;
        }
      }
    }
  }

  private long deadline(RandomGenerator random) {
    Long wanted = request.query().number("timeoutSeconds");
    long seconds =
        wanted != null && wanted > 0
            ? wanted
            : DEFAULT_TIMEOUT_SECONDS + random.nextLong(DEFAULT_TIMEOUT_SECONDS);
    return System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
  }

  private Start start() throws InterruptedException {
    Query query = request.query();
    String version = query.get("resourceVersion");
    boolean initialGiven = query.has("sendInitialEvents");
    boolean initial = query.isTrue("sendInitialEvents");
    String match = query.get("resourceVersionMatch");
    if (initialGiven && !match.equals("NotOlderThan")) {
      throw Failures.invalidListOptions(
          "sendInitialEvents requires setting" + " resourceVersionMatch to NotOlderThan");
    }
    if (!initialGiven && !match.isEmpty()) {
      throw Failures.invalidListOptions(
          "resourceVersionMatch is forbidden for watch unless" + " sendInitialEvents is provided");
    }
    long revision = ResourceVersions.parse(version);
    WatchCache cache = call.resource().cache();
    String below = call.namespace().isEmpty() ? "" : call.namespace() + "/";
    if (initial || (!initialGiven && revision == 0)) {
      WatchCache.Snapshot snapshot;
      if (version.isEmpty()) {
        snapshot = reader.newest(call.resource(), call.namespace());
      } else {
        reader.awaitRevision(revision);
        snapshot = cache.snapshot(below);
      }
      return new Start(snapshot.objects(), snapshot.revision(), initial && bookmarks);
    }
    if (version.isEmpty()) {
      return new Start(
          List.of(), reader.newest(call.resource(), call.namespace()).revision(), false);
    }
    // Resource version 0 allows any starting point, so use the current one.
    long from = revision == 0 ? cache.snapshot(below).revision() : revision;
    return new Start(List.of(), from, false);
  }

  private void deliver(EventSink out, Start start, long deadline)
      throws IOException, InterruptedException {
    WatchCache cache = call.resource().cache();
    WatchCache.Cursor cursor = cache.cursorAfter(start.revision());
    if (cursor == null) {
      throw tooOld(start.revision(), cache.oldestRevision());
    }
    for (CachedObject object : start.objects()) {
      if (filter.test(object)) {
        send(out, "ADDED", object);
      }
    }
    lastSent = start.revision();
    if (start.marksEnd()) {
      bookmark(out, start.revision(), true);
    }
    out.flush();
    request.settled();
    long nextBookmark = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(BOOKMARK_MILLIS);
    while (true) {
      long now = System.nanoTime();
      if (now >= deadline) {
        finalBookmark(out);
        return;
      }
      long until = bookmarks ? Math.min(deadline, nextBookmark) : deadline;
      long wait = Math.max(1, TimeUnit.NANOSECONDS.toMillis(until - now));
      switch (cursor.poll(wait)) {
        case Delivery.LeftBehind behind -> throw tooOld(lastSent, behind.oldestRevision());
        case Delivery.Changes changes -> {
          for (Change change : changes.changes()) {
            send(out, change);
          }
          lastSent = changes.revision();
          if (bookmarks && System.nanoTime() >= nextBookmark) {
            bookmark(out, lastSent, false);
            nextBookmark = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(BOOKMARK_MILLIS);
          }
          out.flush();
        }
      }
    }
  }

  private void finalBookmark(EventSink out) throws IOException {
    if (bookmarks) {
      bookmark(out, lastSent, false);
      out.flush();
    }
  }

  private static StatusException tooOld(long wanted, long oldest) {
    return Failures.expired("too old resource version: " + wanted + " (" + oldest + ")");
  }

  /**
   * Sends a change as this watcher sees it: an object that stops matching the selector is reported
   * as deleted.
   */
  private void send(EventSink out, Change change) throws IOException {
    CachedObject object = change.object();
    CachedObject previous = change.previous();
    if (!inScope(object)) {
      return;
    }
    boolean now = change.type() != Change.Type.DELETED && filter.test(object);
    if (previous != null && !filter.test(previous)) {
      previous = null;
    }
    if (now) {
      send(out, previous != null ? "MODIFIED" : "ADDED", object);
    } else if (previous != null) {
      boolean deleted = change.type() == Change.Type.DELETED;
      send(out, "DELETED", deleted ? object : previous.deletedAt(object.revision()));
    }
  }

  private boolean inScope(CachedObject object) {
    return call.namespace().isEmpty() || call.namespace().equals(object.namespace());
  }

  private void send(EventSink out, String type, CachedObject object) throws IOException {
    boolean direct =
        format.media() == Format.Media.JSON
            && format.view() == Format.View.WHOLE
            && Answers.isStoredVersion(object, call.type());
    if (direct) {
      out.json(
          switch (type) {
            case "ADDED" -> ADDED;
            case "MODIFIED" -> MODIFIED;
            default -> DELETED;
          },
          object.json(),
          END);
      return;
    }
    if (format.equals(Format.PROTOBUF) && Answers.isStoredVersion(object, call.type())) {
      String kind = call.type().kind();
      byte[] encoded = KubernetesProtobuf.encode(object.protobuf(), object.apiVersion(), kind);
      out.protobuf(KubernetesProtobuf.watchEvent(type, encoded));
      return;
    }
    write(out, type, shown(Conversion.convert(object.tree(), call.type())));
  }

  private JsonObject shown(JsonObject object) {
    return switch (format.view()) {
      case WHOLE -> object;
      case PARTIAL -> Answers.partial(object, format);
      case TABLE -> {
        JsonObject table = tables.of(request, call.type(), format, JsonArray.of(object));
        if (columnsSent) {
          table.put("columnDefinitions", null);
        }
        columnsSent = true;
        yield table;
      }
    };
  }

  private void bookmark(EventSink out, long revision, boolean initialEnd) throws IOException {
    JsonObject metadata =
        JsonObject.of("resourceVersion", Long.toString(revision), "creationTimestamp", null);
    if (initialEnd) {
      metadata.put("annotations", JsonObject.of(INITIAL_EVENTS_END, "true"));
    }
    JsonObject object =
        JsonObject.of(
            "kind", call.type().kind(),
            "apiVersion", call.type().apiVersion(),
            "metadata", metadata);
    write(out, "BOOKMARK", bookmarkShown(object));
  }

  private JsonObject bookmarkShown(JsonObject object) {
    if (format.view() != Format.View.TABLE) {
      return shown(object);
    }
    JsonObject table = tables.of(request, call.type(), format, new JsonArray());
    table.put("metadata", object.get("metadata"));
    table.put(
        "rows",
        JsonArray.of(
            JsonObject.of("cells", new JsonArray(), "object", Answers.partial(object, format))));
    return table;
  }

  private void write(EventSink out, String type, @Nullable JsonObject object) throws IOException {
    if (format.media() == Format.Media.PROTOBUF) {
      byte[] encoded = object == null ? null : KubernetesProtobuf.encode(object);
      out.protobuf(KubernetesProtobuf.watchEvent(type, encoded));
      return;
    }
    out.json(Json.write(JsonObject.of("type", type, "object", object)), LINE_END);
  }

  private static byte[] begin(String type) {
    return ("{\"type\":\"" + type + "\",\"object\":").getBytes(StandardCharsets.US_ASCII);
  }
}
