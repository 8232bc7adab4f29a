package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.openapi.OpenApi;
import kontiki.orchestrator.api.openapi.OpenApiProtobuf;
import kontiki.orchestrator.api.openapi.OpenApiV2Merger;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.health.ServerVersion;
import kontiki.orchestrator.apiserver.http.EtagResponses.Document;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.pki.transport.Headers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /openapi/v2} and {@code /openapi/v3}. Documents are generated on first request and
 * cached compressed, so they add nothing to startup time and use little memory. Aggregated API
 * servers supply the documents for their own groups. Thread-safe.
 */
public final class OpenApiRoutes implements RequestDispatcher.PathRoute {
  private static final String JSON = "application/json";

  private static final Logger LOG = LoggerFactory.getLogger(OpenApiRoutes.class);

  private final Supplier<ResourceCatalog> served;
  private final AggregatedOpenApiSource aggregated;
  private volatile DocumentCache cache;

  /** The cached documents for one set of served resources. */
  private record DocumentCache(
      ResourceCatalog catalog,
      Map<GroupVersion, String> aggregated,
      Map<String, Document> documents,
      Map<GroupVersion, String> hashes) {
    /** Returns a cache for a new set of resources that retains what is not affected. */
    DocumentCache of(ResourceCatalog other, Map<GroupVersion, String> otherAggregated) {
      DocumentCache next =
          new DocumentCache(
              other,
              otherAggregated,
              new ConcurrentHashMap<>(documents),
              new ConcurrentHashMap<>(hashes));
      next.documents.keySet().removeIf(name -> !isSameIn(other, versionOf(name)));
      next.hashes.keySet().removeIf(version -> !isSameIn(other, version));
      return next;
    }

    private boolean isSameIn(ResourceCatalog other, @Nullable GroupVersion version) {
      return version != null
          && catalog
              .resources(version.group(), version.version())
              .equals(other.resources(version.group(), version.version()));
    }

    String hash(GroupVersion version) {
      return hashes.computeIfAbsent(
          version, _ -> OpenApi.hash(catalog, version, ServerVersion.GIT_VERSION));
    }
  }

  public OpenApiRoutes(Supplier<ResourceCatalog> served, AggregatedOpenApiSource aggregated) {
    this.served = served;
    this.aggregated = aggregated;
    this.cache =
        new DocumentCache(
            served.get(), Map.of(), new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
  }

  private DocumentCache currentCache() {
    ResourceCatalog current = served.get();
    Map<GroupVersion, String> hashes = aggregated.hashes();
    DocumentCache cached = cache;
    if (cached.catalog() != current || !cached.aggregated().equals(hashes)) {
      cached = cached.of(current, hashes);
      cache = cached;
    }
    return cached;
  }

  @Override
  public boolean serve(ApiRequest request) throws InterruptedException {
    String path = request.info().path();
    DocumentCache current = currentCache();
    if (path.equals("/openapi/v2")) {
      serveV2(request, current);
      return true;
    }
    if (path.equals("/openapi/v3") || path.equals("/openapi/v3/")) {
      send(request, JSON, document(current, "index", () -> Json.write(index(current))));
      return true;
    }
    return path.startsWith("/openapi/v3/")
        && serveV3(request, current, path.substring("/openapi/v3/".length()));
  }

  private static JsonObject index(DocumentCache current) {
    JsonObject index = OpenApi.index(current.catalog(), current::hash);
    JsonObject paths = index.ensureObject("paths");
    current
        .aggregated()
        .forEach((version, hash) -> {
          String address = "/openapi/v3" + version.path() + "?hash=" + hash;
          paths.put(version.path().substring(1), JsonObject.of("serverRelativeURL", address));
        });
    return index;
  }

  private void serveV2(ApiRequest request, DocumentCache current) throws InterruptedException {
    boolean protobuf = false;
    for (MediaRange range : MediaRange.parseAll(request.header("accept"))) {
      protobuf =
          range.type().equals(OpenApiProtobuf.ACCEPTED_MEDIA_TYPE)
              || range.type().equals(OpenApiProtobuf.MEDIA_TYPE);
      if (protobuf || range.accepts(JSON)) {
        break;
      }
    }
    String name = protobuf ? "v2.pb" : "v2.json";
    Document cached = current.documents().get(name);
    if (cached == null) {
      Map<GroupVersion, JsonObject> aggregatedSpecs = fetch(current.aggregated().keySet());
      boolean inProtobuf = protobuf;
      Supplier<byte[]> generator = () -> mergeV2(current.catalog(), aggregatedSpecs, inProtobuf);
      boolean complete = aggregatedSpecs.size() == current.aggregated().size();
      cached = complete ? document(current, name, generator) : Document.of(generator.get());
    }
    send(request, protobuf ? OpenApiProtobuf.MEDIA_TYPE : JSON, cached);
  }

  private static byte[] mergeV2(
      ResourceCatalog catalog, Map<GroupVersion, JsonObject> aggregatedSpecs, boolean protobuf) {
    JsonObject document = OpenApi.v2(catalog, ServerVersion.GIT_VERSION);
    aggregatedSpecs.forEach((version, other) -> OpenApiV2Merger.merge(document, other, version));
    return protobuf ? OpenApiProtobuf.encode(document) : Json.write(document);
  }

  /** Fetches the OpenAPI v2 documents of the aggregated API servers that are reachable. */
  private Map<GroupVersion, JsonObject> fetch(Set<GroupVersion> versions)
      throws InterruptedException {
    Map<GroupVersion, JsonObject> found = new TreeMap<>();
    for (GroupVersion version : versions) {
      try {
        found.put(version, aggregated.fetchV2(version));
      } catch (IOException e) {
        LOG.warn("omitting {} from OpenAPI v2 cause={}", version, e.getMessage());
      }
    }
    return found;
  }

  private boolean serveV3(ApiRequest request, DocumentCache current, String path)
      throws InterruptedException {
    ResourceCatalog catalog = current.catalog();
    GroupVersion version = versionOf(path);
    boolean isAggregated = version != null && current.aggregated().containsKey(version);
    if (version == null
        || !isAggregated && catalog.resources(version.group(), version.version()).isEmpty()) {
      return false;
    }
    String accept = request.header("accept");
    boolean json =
        accept.isEmpty()
            || MediaRange.parseAll(accept).stream().anyMatch(range -> range.accepts(JSON));
    if (!json) {
      throw ApiErrors.notAcceptable(JSON);
    }
    send(
        request,
        JSON,
        isAggregated
            ? fetch(version)
            : document(
                current,
                path,
                () -> Json.write(OpenApi.v3(catalog, version, ServerVersion.GIT_VERSION))));
    return true;
  }

  private Document fetch(GroupVersion version) throws InterruptedException {
    try {
      return Document.of(aggregated.fetchV3(version));
    } catch (IOException e) {
      throw ApiErrors.unavailable("error trying to reach service: " + e.getMessage());
    }
  }

  /** Parses {@code api/v1} or {@code apis/GROUP/VERSION}. Returns null for any other path. */
  private static @Nullable GroupVersion versionOf(String path) {
    String[] parts = path.split("/");
    if (parts.length == 2 && parts[0].equals("api")) {
      return new GroupVersion("", parts[1]);
    }
    return parts.length == 3 && parts[0].equals("apis")
        ? new GroupVersion(parts[1], parts[2])
        : null;
  }

  private static Document document(DocumentCache current, String name, Supplier<byte[]> generator) {
    return current.documents().computeIfAbsent(name, key -> Document.of(generator.get()));
  }

  private static void send(ApiRequest request, String contentType, Document document) {
    String cacheControl = request.query().has("hash") ? "public, immutable" : "no-cache, private";
    EtagResponses.send(
        request, Headers.of("content-type", contentType, "cache-control", cacheControl), document);
  }
}
