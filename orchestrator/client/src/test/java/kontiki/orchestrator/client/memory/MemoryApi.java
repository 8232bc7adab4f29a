package kontiki.orchestrator.client.memory;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Timestamps;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory API server that implements the behavior that clients rely on: a single revision
 * counter, conflicts on stale resource versions, UID and version preconditions, generateName,
 * generation, finalizers, graceful pod deletion, the status and binding subresources, paginated
 * lists, selectors, and watches that start after a revision or fail with 410. It accepts any kind
 * and does no validation. Thread-safe, and deterministic with a seeded random source and one
 * thread.
 */
public final class MemoryApi implements ApiTransport {
  /** Chooses the fault to inject into a request, before the request is executed. */
  public interface Faults {
    Faults NONE = (method, path) -> Fault.NONE;

    Fault next(String method, String path);
  }

  /** A fault to inject. */
  public enum Fault {
    NONE,
    /** The request never reaches the server. */
    LOST_REQUEST,
    /** The request is executed, but the response is lost. */
    LOST_ANSWER,
    /** The server responds with 500. */
    SERVER_ERROR,
    /** The server responds with 403, as it does before its RBAC caches have synced. */
    FORBIDDEN
  }

  private final FakeApiObjectStore store = new FakeApiObjectStore();
  private final FakeApiWriteHandler writes;
  private Faults faults = Faults.NONE;
  private Set<String> permitted = Set.of();
  private final List<String> proxied = new ArrayList<>();

  public MemoryApi(InstantSource clock, RandomGenerator random) {
    this.writes = new FakeApiWriteHandler(store, () -> Timestamps.format(clock.instant()), random);
  }

  /** Sets the faults to inject into subsequent requests. */
  public synchronized void faults(Faults injector) {
    this.faults = injector;
  }

  /** Sets the users for which every SubjectAccessReview is allowed. */
  public synchronized void permit(String... users) {
    this.permitted = Set.of(users);
  }

  /** Returns the requests proxied to nodes, pods and services. They always succeed. */
  public synchronized List<String> proxied() {
    return List.copyOf(proxied);
  }

  /** Breaks every open watch, as a lost connection does. */
  public synchronized void breakWatches() {
    store.watches().forEach(FakeApiWatchStream::abort);
  }

  /** Closes every open watch normally, as a server does when the watch times out. */
  public synchronized void endWatches() {
    store.watches().forEach(FakeApiWatchStream::finish);
  }

  /** Sends a bookmark to every watch. */
  public synchronized void bookmark() {
    store.bookmark();
  }

  /** Discards all history, so that a watch from an older revision fails with 410. */
  public synchronized void compact() {
    store.compact(store.revision());
  }

  @Override
  public String server() {
    return "memory";
  }

  @Override
  public void close() {
    endWatches();
  }

  @Override
  public synchronized Answer send(ApiRequest request) throws IOException {
    Fault fault = faults.next(request.method(), request.path());
    return switch (fault) {
      case LOST_REQUEST -> throw new IOException("connection refused");
      case SERVER_ERROR -> failure(new ApiException(500, "InternalError", "injected fault"));
      case FORBIDDEN -> failure(new ApiException(403, "Forbidden", "injected fault"));
      case NONE -> execute(request);
      case LOST_ANSWER -> {
        execute(request).close();
        throw new IOException("connection reset");
      }
    };
  }

  private Answer execute(ApiRequest request) {
    try {
      String path = request.path();
      if (path.equals("/api") || path.equals("/apis")) {
        return ok(200, FakeApiDiscovery.document(path));
      }
      return route(request, FakeApiRequestPath.parse(path));
    } catch (ApiException e) {
      return failure(e);
    }
  }

  private Answer route(ApiRequest request, FakeApiRequestPath path) {
    byte[] bytes = request.body();
    Map<String, Object> body = bytes == null ? Map.of() : Json.map(Json.tree(bytes));
    if (path.plural().equals("subjectaccessreviews")) {
      boolean allowed = permitted.contains(UnstructuredMaps.text(body, "spec", "user"));
      return ok(201, UnstructuredMaps.merge(body, Map.of("status", Map.of("allowed", allowed))));
    }
    if ("proxy".equals(path.subresource())) {
      proxied.add(request.method() + " " + request.path());
      return ok(200, Map.of());
    }
    return switch (request.method()) {
      case "GET" -> read(path);
      case "POST" ->
          ok(
              201,
              path.subresource() == null
                  ? writes.create(path, body)
                  : writes.postSubresource(path, body));
      case "PUT" -> ok(200, writes.replace(path, body));
      case "PATCH" ->
          ok(200, writes.patch(path, body, request.headers().first("Content-Type").orElse(null)));
      case "DELETE" -> ok(200, delete(path, body));
      default -> throw new ApiException(405, "MethodNotAllowed", request.method());
    };
  }

  private Object delete(FakeApiRequestPath path, Map<String, Object> options) {
    if (path.name() != null) {
      return writes.delete(path, path.name(), options);
    }
    for (Map<String, Object> object : store.list(path)) {
      FakeApiRequestPath objectPath =
          new FakeApiRequestPath(
              path.group(),
              path.version(),
              UnstructuredMaps.text(object, "metadata", "namespace"),
              path.plural(),
              null,
              null,
              Map.of());
      writes.delete(objectPath, UnstructuredMaps.text(object, "metadata", "name"), options);
    }
    return Map.of("kind", "Status", "status", "Success");
  }

  private Answer read(FakeApiRequestPath path) {
    if (path.name() != null) {
      return ok(200, writes.require(path, path.name()));
    }
    if ("true".equals(path.query().get("watch"))) {
      return new MemoryResponse(200, store.watch(path));
    }
    return ok(200, list(path));
  }

  private Map<String, Object> list(FakeApiRequestPath path) {
    List<Map<String, Object>> all = store.list(path);
    String token = path.query().get("continue");
    int from = 0;
    long version = store.revision();
    if (token != null) {
      String[] parts = token.split("\\.");
      version = Long.parseLong(parts[0]);
      from = Integer.parseInt(parts[1]);
      if (version != store.revision()) {
        throw new ApiException(410, "Expired", "The provided continue parameter is too old");
      }
    }
    int limit = Integer.parseInt(path.query().getOrDefault("limit", "0"));
    int to = limit == 0 ? all.size() : Math.min(all.size(), from + limit);
    Map<String, Object> meta = new LinkedHashMap<>();
    meta.put("resourceVersion", Long.toString(version));
    if (to < all.size()) {
      meta.put("continue", version + "." + to);
    }
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("kind", "List");
    out.put("apiVersion", path.apiVersion());
    out.put("metadata", meta);
    out.put("items", all.subList(from, to));
    return out;
  }

  private static Answer ok(int status, Object body) {
    return new MemoryResponse(status, new ByteArrayInputStream(Json.write(body)));
  }

  private static Answer failure(ApiException e) {
    Map<String, Object> status = new LinkedHashMap<>();
    status.put("kind", "Status");
    status.put("apiVersion", "v1");
    status.put("status", "Failure");
    status.put("reason", e.reason());
    status.put("message", Objects.requireNonNullElse(e.getMessage(), ""));
    status.put("code", e.code());
    return new MemoryResponse(e.code(), new ByteArrayInputStream(Json.write(status)));
  }

  private record MemoryResponse(int status, InputStream body) implements Answer {
    @Override
    public @Nullable String header(String name) {
      return null;
    }

    @Override
    public void close() {
      if (body instanceof FakeApiWatchStream watch) {
        watch.close();
      }
    }
  }

  /** Generates a UID from the given random source. */
  static String uid(RandomGenerator random) {
    return new UUID(random.nextLong(), random.nextLong()).toString();
  }
}
