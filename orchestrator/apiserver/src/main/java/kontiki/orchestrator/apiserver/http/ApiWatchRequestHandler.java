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
import kontiki.orchestrator.apiserver.cache.UnreadableValues;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.cache.WatchCache.PollResult;
import kontiki.orchestrator.apiserver.cache.WatchCacheEvent;
import kontiki.orchestrator.apiserver.limits.ResponseMemoryBudget;
import kontiki.orchestrator.apiserver.registry.HistoryScope;
import kontiki.orchestrator.apiserver.registry.ObjectConverter;
import kontiki.orchestrator.apiserver.registry.ObjectReader;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceVersions;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Serves one watch on the request's thread. An object is encoded once, when it enters the cache,
 * and all JSON watchers share those bytes.
 */
final class ApiWatchRequestHandler {
  /** The interval between bookmarks, for clients that allow them. */
  static final long BOOKMARK_MILLIS = 60_000;

  /** A watch without timeoutSeconds times out after between one and two times this duration. */
  static final long DEFAULT_TIMEOUT_SECONDS = 1_800;

  private static final byte[] ADDED = eventPrefix("ADDED");
  private static final byte[] MODIFIED = eventPrefix("MODIFIED");
  private static final byte[] DELETED = eventPrefix("DELETED");
  private static final byte[] END = "}\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] LINE_END = {'\n'};
  private static final String INITIAL_EVENTS_END = "k8s.io/initial-events-end";

  private final ApiRequest request;
  private final ResourceCall call;
  private final Predicate<CachedObject> filter;
  private final ResponseFormat format;
  private final TableConverter tables;
  private final ObjectReader reader;
  private final HistoryScope scope;
  private final ResponseMemoryEstimator sizes;
  private final ResponseMemoryBudget.Reservation memory;
  private final boolean bookmarks;
  private long lastSent;
  private boolean columnsSent;

  ApiWatchRequestHandler(
      ApiRequest request,
      ResourceCall call,
      Predicate<CachedObject> filter,
      TableConverter tables,
      ObjectReader reader) {
    this.request = request;
    this.call = call;
    this.filter = filter;
    this.tables = tables;
    this.reader = reader;
    this.scope = reader.watchScope(call, request.info().name());
    this.format = ResponseWriter.format(request, call.type());
    this.sizes = new ResponseMemoryEstimator(call.type(), format);
    this.memory = request.responseMemory();
    this.bookmarks = request.query().isTrue("allowWatchBookmarks");
  }

  /** The objects that a watch sends first, if any, and the revision that its changes follow. */
  private record InitialState(
      List<CachedObject> objects, long revision, boolean sendInitialEventsEnd) {}

  void run(RandomGenerator random) throws IOException, InterruptedException {
    InitialState start = initialState();
    memory.reserveList((long) Long.BYTES * start.objects().size());
    memory.keepObjects(start.objects());
    requireReadable();
    try (WatchEventSink out =
        WatchEventSink.begin(request, format.media(), start.sendInitialEventsEnd())) {
      Thread watcher = Thread.currentThread();
      request.exchange().onClose(watcher::interrupt);
      try {
        deliver(out, start, deadline(random));
      } catch (StatusException e) {
        write(out, "ERROR", e.toStatus());
        out.flush();
      } catch (InterruptedException e) {
        if (!out.isClosedByClient() && !request.exchange().isClosed()) {
          throw e;
        }
      }
    }
  }

  /** Fails the watch while an object that it could include cannot be read. */
  private void requireReadable() {
    UnreadableValues unreadable = call.resource().cache().unreadable();
    if (!unreadable.isEmpty()) {
      String keyPrefix = call.namespace().isEmpty() ? "" : call.namespace() + "/";
      call.resource().requireReadable(unreadable.under(keyPrefix), request.info().name());
    }
  }

  private long deadline(RandomGenerator random) {
    Long requested = request.query().number("timeoutSeconds");
    long seconds =
        requested != null && requested > 0
            ? requested
            : DEFAULT_TIMEOUT_SECONDS + random.nextLong(DEFAULT_TIMEOUT_SECONDS);
    return System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
  }

  private InitialState initialState() throws InterruptedException {
    QueryParameters query = request.query();
    String version = query.get("resourceVersion");
    boolean initialGiven = query.has("sendInitialEvents");
    boolean initial = query.isTrue("sendInitialEvents");
    String match = query.get("resourceVersionMatch");
    if (initialGiven && !match.equals("NotOlderThan")) {
      throw ApiErrors.invalidListOptions(
          "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan");
    }
    if (!initialGiven && !match.isEmpty()) {
      throw ApiErrors.invalidListOptions(
          "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided");
    }
    // Without a resource version, Kubernetes defaults resourceVersionMatch to NotOlderThan.
    boolean hasMatch = !match.isEmpty() || version.isEmpty() || version.equals("0");
    if (hasMatch && !query.get("continue").isEmpty()) {
      throw ApiErrors.invalidListOptions(
          "resourceVersionMatch is forbidden when continue is provided");
    }
    long revision = ResourceVersions.parse(version);
    WatchCache cache = call.resource().cache();
    String keyPrefix = call.namespace().isEmpty() ? "" : call.namespace() + "/";
    if (initial || (!initialGiven && revision == 0)) {
      WatchCache.Snapshot snapshot;
      if (version.isEmpty()) {
        snapshot = reader.latestWithUnreadable(call.resource(), call.namespace());
      } else {
        reader.awaitRevision(revision);
        snapshot = cache.snapshot(keyPrefix);
      }
      call.resource().requireReadable(snapshot.unreadable(), request.info().name());
      return new InitialState(snapshot.objects(), snapshot.revision(), initial && bookmarks);
    }
    if (version.isEmpty()) {
      return new InitialState(
          List.of(),
          reader.latestWithUnreadable(call.resource(), call.namespace()).revision(),
          false);
    }
    // Resource version 0 allows any starting point, so use the current one.
    long from = revision == 0 ? cache.snapshot(keyPrefix).revision() : revision;
    return new InitialState(List.of(), from, false);
  }

  private void deliver(WatchEventSink out, InitialState start, long deadline)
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
    if (start.sendInitialEventsEnd()) {
      bookmark(out, start.revision(), true);
    }
    out.flush();
    memory.reserveList(0);
    request.markInitialized();
    long nextBookmark = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(BOOKMARK_MILLIS);
    while (true) {
      requireReadable();
      long now = System.nanoTime();
      if (now >= deadline) {
        finalBookmark(out);
        return;
      }
      long until = bookmarks ? Math.min(deadline, nextBookmark) : deadline;
      long wait = Math.max(1, TimeUnit.NANOSECONDS.toMillis(until - now));
      memory.keepChanges(List.of());
      switch (cursor.poll(wait)) {
        case PollResult.Expired behind -> throw tooOld(lastSent, behind.oldestRevision());
        case PollResult.Changes changes -> {
          memory.keepChanges(changes.changes());
          for (WatchCacheEvent change : changes.changes()) {
            switch (scope.classify(change)) {
              case VISIBLE -> send(out, change);
              case UNRELATED -> {}
              // Skipping it would leave the client with stale objects.
              case TOO_OLD -> throw tooOld(lastSent, change.revision());
              // The client watches again, and is authorized for the new namespace.
              case AFTER_DELETION -> {
                out.flush();
                return;
              }
            }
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

  private void finalBookmark(WatchEventSink out) throws IOException {
    if (bookmarks) {
      bookmark(out, lastSent, false);
      out.flush();
    }
  }

  private StatusException tooOld(long requested, long oldest) {
    return ApiErrors.expired(
        "too old resource version: " + requested + " (" + scope.firstReadableFrom(oldest) + ")");
  }

  /** Sends a change. An object that stops matching the watcher's selector is sent as deleted. */
  private void send(WatchEventSink out, WatchCacheEvent change)
      throws IOException, InterruptedException {
    CachedObject object = change.object();
    CachedObject previous = change.previous();
    boolean now = change.type() != WatchCacheEvent.Type.DELETED && filter.test(object);
    if (previous != null && !filter.test(previous)) {
      previous = null;
    }
    if (now) {
      send(out, previous != null ? "MODIFIED" : "ADDED", object);
    } else if (previous != null) {
      boolean deleted = change.type() == WatchCacheEvent.Type.DELETED;
      memory.reserveEvent(deleted ? sizes.ofItem(object) : sizes.ofGet(previous));
      encode(out, "DELETED", deleted ? object : previous.deletedAt(object.revision()));
      memory.reserveEvent(0);
    }
  }

  private void send(WatchEventSink out, String type, CachedObject object)
      throws IOException, InterruptedException {
    memory.reserveEvent(sizes.ofItem(object));
    encode(out, type, object);
    memory.reserveEvent(0);
  }

  private void encode(WatchEventSink out, String type, CachedObject object) throws IOException {
    boolean direct =
        format.media() == ResponseFormat.Media.JSON
            && format.view() == ResponseFormat.View.WHOLE
            && ResponseWriter.isStoredVersion(object, call.type());
    if (direct) {
      out.sendJson(
          switch (type) {
            case "ADDED" -> ADDED;
            case "MODIFIED" -> MODIFIED;
            default -> DELETED;
          },
          object.json(),
          END);
      return;
    }
    if (format.equals(ResponseFormat.PROTOBUF)
        && ResponseWriter.isStoredVersion(object, call.type())) {
      String kind = call.type().kind();
      byte[] encoded = KubernetesProtobuf.encode(object.protobuf(), object.apiVersion(), kind);
      out.sendProtobuf(KubernetesProtobuf.watchEvent(type, encoded));
      return;
    }
    write(out, type, toView(ObjectConverter.convert(object.tree(), call.type())));
  }

  private JsonObject toView(JsonObject object) {
    return switch (format.view()) {
      case WHOLE -> object;
      case PARTIAL -> ResponseWriter.partial(object, format);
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

  private void bookmark(WatchEventSink out, long revision, boolean initialEnd) throws IOException {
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
    write(out, "BOOKMARK", bookmarkView(object));
  }

  private JsonObject bookmarkView(JsonObject object) {
    if (format.view() != ResponseFormat.View.TABLE) {
      return toView(object);
    }
    JsonObject table = tables.of(request, call.type(), format, new JsonArray());
    table.put("metadata", object.get("metadata"));
    table.put(
        "rows",
        JsonArray.of(
            JsonObject.of(
                "cells", new JsonArray(), "object", ResponseWriter.partial(object, format))));
    return table;
  }

  private void write(WatchEventSink out, String type, @Nullable JsonObject object)
      throws IOException {
    if (format.media() == ResponseFormat.Media.PROTOBUF) {
      byte[] encoded = object == null ? null : KubernetesProtobuf.encode(object);
      out.sendProtobuf(KubernetesProtobuf.watchEvent(type, encoded));
      return;
    }
    out.sendJson(Json.write(JsonObject.of("type", type, "object", object)), LINE_END);
  }

  private static byte[] eventPrefix(String type) {
    return ("{\"type\":\"" + type + "\",\"object\":").getBytes(StandardCharsets.US_ASCII);
  }
}
