package kontiki.orchestrator.apiserver.http;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.openapi.JoinedDocuments;
import kontiki.orchestrator.api.openapi.OpenApi;
import kontiki.orchestrator.api.openapi.OpenApiProtobuf;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.health.Version;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.pki.transport.Headers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /openapi/v2} and {@code /openapi/v3}. Documents are generated on first request and
 * cached compressed, so they add nothing to startup time and use little memory. Aggregated API
 * servers supply the documents for their own groups. Thread-safe.
 */
public final class OpenApiRoutes implements Dispatcher.PathRoute {
  private static final String JSON = "application/json";

  private static final Logger LOG = LoggerFactory.getLogger(OpenApiRoutes.class);

  private final Supplier<ResourceCatalog> served;
  private final OtherDocuments others;
  private volatile View view;

  /** A cached, gzip-compressed document. */
  private record Document(byte[] zipped, String etag) {}

  /** The cached documents for one set of served resources. */
  private record View(
      ResourceCatalog catalog, Map<GroupVersion, String> others, Map<String, Document> documents) {
    /** Returns a cache for a new set of resources that retains the unaffected documents. */
    View of(ResourceCatalog other, Map<GroupVersion, String> hashes) {
      Map<String, Document> kept = new ConcurrentHashMap<>();
      documents.forEach((name, document) -> {
        GroupVersion version = versionOf(name);
        boolean same =
            version != null
                && catalog
                    .resources(version.group(), version.version())
                    .equals(other.resources(version.group(), version.version()));
        if (same) {
          kept.put(name, document);
        }
      });
      return new View(other, hashes, kept);
    }
  }

  public OpenApiRoutes(Supplier<ResourceCatalog> served, OtherDocuments others) {
    this.served = served;
    this.others = others;
    this.view = new View(served.get(), Map.of(), new ConcurrentHashMap<>());
  }

  private View view() {
    ResourceCatalog now = served.get();
    Map<GroupVersion, String> hashes = others.hashes();
    View known = view;
    if (known.catalog() != now || !known.others().equals(hashes)) {
      known = known.of(now, hashes);
      view = known;
    }
    return known;
  }

  @Override
  public boolean serve(ApiRequest request) throws InterruptedException {
    String path = request.info().path();
    View now = view();
    if (path.equals("/openapi/v2")) {
      v2(request, now);
      return true;
    }
    if (path.equals("/openapi/v3") || path.equals("/openapi/v3/")) {
      send(request, JSON, document(now, "index", () -> Json.write(index(now))));
      return true;
    }
    return path.startsWith("/openapi/v3/")
        && v3(request, now, path.substring("/openapi/v3/".length()));
  }

  private static JsonObject index(View now) {
    ResourceCatalog catalog = now.catalog();
    JsonObject index = OpenApi.index(catalog, version -> OpenApi.hash(catalog, version, release()));
    JsonObject paths = index.ensureObject("paths");
    now.others()
        .forEach((version, hash) -> {
          String address = "/openapi/v3" + version.path() + "?hash=" + hash;
          paths.put(version.path().substring(1), JsonObject.of("serverRelativeURL", address));
        });
    return index;
  }

  private static String release() {
    return Version.GIT_VERSION;
  }

  private void v2(ApiRequest request, View now) throws InterruptedException {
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
    Document known = now.documents().get(name);
    if (known == null) {
      Map<GroupVersion, JsonObject> theirs = fetched(now.others().keySet());
      boolean inProtobuf = protobuf;
      Supplier<byte[]> make = () -> joined(now.catalog(), theirs, inProtobuf);
      boolean whole = theirs.size() == now.others().size();
      known = whole ? document(now, name, make) : zipped(make.get());
    }
    send(request, protobuf ? OpenApiProtobuf.MEDIA_TYPE : JSON, known);
  }

  private static byte[] joined(
      ResourceCatalog catalog, Map<GroupVersion, JsonObject> theirs, boolean protobuf) {
    JsonObject document = OpenApi.v2(catalog, release());
    theirs.forEach((version, other) -> JoinedDocuments.join(document, other, version));
    return protobuf ? OpenApiProtobuf.encode(document) : Json.write(document);
  }

  /** Fetches the OpenAPI v2 documents of the aggregated API servers that are reachable. */
  private Map<GroupVersion, JsonObject> fetched(Set<GroupVersion> versions)
      throws InterruptedException {
    Map<GroupVersion, JsonObject> found = new TreeMap<>();
    for (GroupVersion version : versions) {
      try {
        found.put(version, others.second(version));
      } catch (IOException e) {
        LOG.warn("omitting {} from OpenAPI v2 cause={}", version, e.getMessage());
      }
    }
    return found;
  }

  private boolean v3(ApiRequest request, View now, String path) throws InterruptedException {
    ResourceCatalog catalog = now.catalog();
    GroupVersion version = versionOf(path);
    boolean elsewhere = version != null && now.others().containsKey(version);
    if (version == null
        || !elsewhere && catalog.resources(version.group(), version.version()).isEmpty()) {
      return false;
    }
    String accept = request.header("accept");
    boolean json =
        accept.isEmpty()
            || MediaRange.parseAll(accept).stream().anyMatch(range -> range.accepts(JSON));
    if (!json) {
      throw Failures.notAcceptable(JSON);
    }
    send(
        request,
        JSON,
        elsewhere
            ? fetched(version)
            : document(now, path, () -> Json.write(OpenApi.v3(catalog, version, release()))));
    return true;
  }

  private Document fetched(GroupVersion version) throws InterruptedException {
    try {
      return zipped(others.third(version));
    } catch (IOException e) {
      throw Failures.unavailable("error trying to reach service: " + e.getMessage());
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

  private static Document document(View now, String name, Supplier<byte[]> make) {
    return now.documents().computeIfAbsent(name, key -> zipped(make.get()));
  }

  private static Document zipped(byte[] content) {
    ByteArrayOutputStream zipped = new ByteArrayOutputStream(content.length / 8);
    try (GZIPOutputStream out = new GZIPOutputStream(zipped)) {
      out.write(content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Document(zipped.toByteArray(), Documents.etag(content));
  }

  private static void send(ApiRequest request, String contentType, Document document) {
    String freshness = request.query().has("hash") ? "public, immutable" : "no-cache, private";
    Headers headers =
        Headers.of(
            "content-type",
            contentType,
            "etag",
            document.etag(),
            "vary",
            "Accept",
            "cache-control",
            freshness);
    if (Documents.hasIt(request, document.etag())) {
      request.respond(304, headers, new byte[0]);
    } else if (Answers.acceptsGzip(request)) {
      request.respond(200, headers.with("content-encoding", "gzip"), document.zipped());
    } else {
      request.respond(200, headers, unzipped(document.zipped()));
    }
  }

  private static byte[] unzipped(byte[] zipped) {
    try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(zipped))) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
