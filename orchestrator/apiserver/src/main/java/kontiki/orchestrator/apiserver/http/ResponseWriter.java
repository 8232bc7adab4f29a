package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ObjectConverter;
import kontiki.orchestrator.apiserver.registry.ObjectReader.ObjectList;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.pki.transport.Headers;

/**
 * Writes responses in the format that the client accepts. Cached objects are sent without
 * re-encoding when the format allows it. Thread-safe.
 */
public final class ResponseWriter {
  private final TableConverter tables;

  public ResponseWriter(TableConverter tables) {
    this.tables = tables;
  }

  private static boolean supportsProtobuf(ResourceType type) {
    return type.builtin() && KubernetesProtobuf.supports(type.apiVersion(), type.kind());
  }

  static ResponseFormat format(ApiRequest request, ResourceType type) {
    return ResponseFormat.negotiate(request, supportsProtobuf(type));
  }

  /** Sends an error, unless the response has already started. */
  public void sendError(ApiRequest request, StatusException failure) {
    if (request.exchange().responseBegun()) {
      return;
    }
    ResponseFormat format;
    try {
      format = ResponseFormat.negotiate(request, true);
    } catch (StatusException e) {
      format = ResponseFormat.PLAIN;
    }
    Headers headers = Headers.of("content-type", format.contentType());
    Long retryAfter = failure.details().integer("retryAfterSeconds");
    if (retryAfter != null) {
      headers = headers.with("retry-after", retryAfter.toString());
    }
    request.respond(failure.code(), headers, encodeBody(format, failure.toStatus()));
  }

  /** Sends a single decoded object. */
  public void sendObject(ApiRequest request, int code, ResourceType type, JsonObject object) {
    ResponseFormat format = format(request, type);
    JsonObject result =
        switch (format.view()) {
          case WHOLE -> object;
          case TABLE -> tables.of(request, type, format, JsonArray.of(object));
          case PARTIAL -> partial(object, format);
        };
    request.respond(code, format.contentType(), encodeBody(format, result));
  }

  /** Sends an object of a different kind than the resource, such as Scale or Status. */
  public void sendOtherKind(ApiRequest request, int code, JsonObject object) {
    ResponseFormat format = ResponseFormat.negotiate(request, true);
    request.respond(code, format.contentType(), encodeBody(format, object));
  }

  /** Sends an object from the cache. */
  public void sendCached(ApiRequest request, ResourceType type, CachedObject object) {
    ResponseFormat format = format(request, type);
    if (format.equals(ResponseFormat.PLAIN) && isStoredVersion(object, type)) {
      request.respond(200, format.contentType(), withNewline(object.json()));
    } else if (format.equals(ResponseFormat.PROTOBUF) && isStoredVersion(object, type)) {
      byte[] result =
          KubernetesProtobuf.encode(object.protobuf(), object.apiVersion(), type.kind());
      request.respond(200, format.contentType(), result);
    } else {
      sendObject(request, 200, type, ObjectConverter.convert(object.tree(), type));
    }
  }

  static boolean isStoredVersion(CachedObject object, ResourceType type) {
    return object.apiVersion().equals(type.apiVersion());
  }

  /** Sends a list, item by item. */
  public void sendList(ApiRequest request, ResourceType type, ObjectList list) throws IOException {
    ResponseFormat format = format(request, type);
    request.responseMemory().keepObjects(list.items());
    BufferedResponseBody body = new BufferedResponseBody(request, format.contentType());
    new ListWriter(type, format, list).write(body, tables, request.query().get("includeObject"));
    if (format.media() == ResponseFormat.Media.JSON && !format.pretty()) {
      body.write('\n');
    }
    body.finish();
  }

  /** Sends a list of generated objects that have no kind or apiVersion of their own. */
  public void sendGeneratedList(ApiRequest request, ResourceType type, JsonArray objects)
      throws IOException {
    ResponseFormat format = format(request, type);
    JsonObject metadata = new JsonObject();
    JsonObject list =
        switch (format.view()) {
          case WHOLE ->
              new JsonObject()
                  .put("kind", type.listKind())
                  .put("apiVersion", type.apiVersion())
                  .put("metadata", metadata)
                  .put("items", objects);
          case TABLE -> tables.of(request, type, format, objects);
          case PARTIAL ->
              new JsonObject()
                  .put("kind", "PartialObjectMetadataList")
                  .put("apiVersion", "meta.k8s.io/" + format.version())
                  .put("metadata", metadata)
                  .put(
                      "items",
                      JsonArray.copyOf(
                          objects.objects().stream().map(each -> partial(each, format)).toList()));
        };
    send(request, format.contentType(), encodeBody(format, list));
  }

  /** Sends a complete body, compressed if it is large and the client accepts gzip. */
  static void send(ApiRequest request, String contentType, byte[] content) throws IOException {
    BufferedResponseBody body = new BufferedResponseBody(request, contentType);
    body.write(content);
    body.finish();
  }

  static boolean acceptsGzip(ApiRequest request) {
    return request.header("accept-encoding").contains("gzip");
  }

  /** Returns a Status that reports success. */
  static JsonObject successStatus() {
    return JsonObject.of("kind", "Status", "apiVersion", "v1")
        .put("metadata", new JsonObject())
        .put("status", "Success");
  }

  /** Returns the object as PartialObjectMetadata. */
  static JsonObject partial(JsonObject object, ResponseFormat format) {
    return new JsonObject()
        .put("kind", "PartialObjectMetadata")
        .put("apiVersion", "meta.k8s.io/" + format.version())
        .put("metadata", object.get("metadata"));
  }

  private static byte[] encodeBody(ResponseFormat format, JsonObject object) {
    byte[] encoded = encode(format, object);
    return format.media() == ResponseFormat.Media.JSON && !format.pretty()
        ? withNewline(encoded)
        : encoded;
  }

  /** Appends a newline, as kube-apiserver does. */
  private static byte[] withNewline(byte[] json) {
    byte[] line = Arrays.copyOf(json, json.length + 1);
    line[json.length] = '\n';
    return line;
  }

  static byte[] encode(ResponseFormat format, JsonObject object) {
    return switch (format.media()) {
      case JSON -> format.pretty() ? Json.writeIndented(object) : Json.write(object);
      case PROTOBUF -> KubernetesProtobuf.encode(object);
      case YAML -> Yaml.write(object).getBytes(StandardCharsets.UTF_8);
    };
  }
}
