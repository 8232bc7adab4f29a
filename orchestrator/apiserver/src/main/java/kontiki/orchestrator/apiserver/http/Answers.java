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
import kontiki.orchestrator.apiserver.registry.Conversion;
import kontiki.orchestrator.apiserver.registry.ObjectReader.ObjectList;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.pki.transport.Headers;

/**
 * Writes responses in the format that the client accepts. Cached objects are sent without
 * re-encoding when the format allows it. Thread-safe.
 */
public final class Answers {
  private final Tables tables;

  public Answers(Tables tables) {
    this.tables = tables;
  }

  private static boolean protobufPossible(ResourceType type) {
    return type.builtin() && KubernetesProtobuf.supports(type.apiVersion(), type.kind());
  }

  static Format format(ApiRequest request, ResourceType type) {
    return Format.negotiate(request, protobufPossible(type));
  }

  /** Sends an error, unless the response has already started. */
  public void error(ApiRequest request, StatusException failure) {
    if (request.exchange().responseBegun()) {
      return;
    }
    Format format;
    try {
      format = Format.negotiate(request, true);
    } catch (StatusException e) {
      format = Format.PLAIN;
    }
    Headers headers = Headers.of("content-type", format.contentType());
    Long retryAfter = failure.details().integer("retryAfterSeconds");
    if (retryAfter != null) {
      headers = headers.with("retry-after", retryAfter.toString());
    }
    request.respond(failure.code(), headers, whole(format, failure.toStatus()));
  }

  /** Sends a single decoded object. */
  public void object(ApiRequest request, int code, ResourceType type, JsonObject object) {
    Format format = format(request, type);
    JsonObject shown =
        switch (format.view()) {
          case WHOLE -> object;
          case TABLE -> tables.of(request, type, format, JsonArray.of(object));
          case PARTIAL -> partial(object, format);
        };
    request.respond(code, format.contentType(), whole(format, shown));
  }

  /** Sends an object of a different kind than the resource, such as Scale or Status. */
  public void other(ApiRequest request, int code, JsonObject object) {
    Format format = Format.negotiate(request, true);
    request.respond(code, format.contentType(), whole(format, object));
  }

  /** Sends an object from the cache. */
  public void cached(ApiRequest request, ResourceType type, CachedObject object) {
    Format format = format(request, type);
    if (format.equals(Format.PLAIN) && isStoredVersion(object, type)) {
      request.respond(200, format.contentType(), line(object.json()));
    } else if (format.equals(Format.PROTOBUF) && isStoredVersion(object, type)) {
      byte[] shown = KubernetesProtobuf.encode(object.protobuf(), object.apiVersion(), type.kind());
      request.respond(200, format.contentType(), shown);
    } else {
      object(request, 200, type, Conversion.convert(object.tree(), type));
    }
  }

  static boolean isStoredVersion(CachedObject object, ResourceType type) {
    return object.apiVersion().equals(type.apiVersion());
  }

  /** Sends a list, item by item. */
  public void list(ApiRequest request, ResourceType type, ObjectList list) throws IOException {
    Format format = format(request, type);
    AnswerBody body = new AnswerBody(request, format.contentType());
    new ListWriter(type, format, list).write(body, tables, request.query().get("includeObject"));
    if (format.media() == Format.Media.JSON && !format.pretty()) {
      body.write('\n');
    }
    body.end();
  }

  /** Sends a list of generated objects that have no kind or apiVersion of their own. */
  public void made(ApiRequest request, ResourceType type, JsonArray objects) throws IOException {
    Format format = format(request, type);
    JsonObject metadata = new JsonObject();
    JsonObject list =
        switch (format.view()) {
          case WHOLE ->
              JsonObject.of(
                  "kind",
                  type.listKind(),
                  "apiVersion",
                  type.apiVersion(),
                  "metadata",
                  metadata,
                  "items",
                  objects);
          case TABLE -> tables.of(request, type, format, objects);
          case PARTIAL ->
              JsonObject.of(
                  "kind",
                  "PartialObjectMetadataList",
                  "apiVersion",
                  "meta.k8s.io/" + format.version(),
                  "metadata",
                  metadata,
                  "items",
                  JsonArray.copyOf(
                      objects.objects().stream().map(each -> partial(each, format)).toList()));
        };
    send(request, format.contentType(), whole(format, list));
  }

  /** Sends a complete body, compressed if it is large and the client accepts gzip. */
  static void send(ApiRequest request, String contentType, byte[] content) throws IOException {
    AnswerBody body = new AnswerBody(request, contentType);
    body.write(content);
    body.end();
  }

  static boolean acceptsGzip(ApiRequest request) {
    return request.header("accept-encoding").contains("gzip");
  }

  /** Returns the object as PartialObjectMetadata. */
  static JsonObject partial(JsonObject object, Format format) {
    return JsonObject.of(
        "kind",
        "PartialObjectMetadata",
        "apiVersion",
        "meta.k8s.io/" + format.version(),
        "metadata",
        object.get("metadata"));
  }

  private static byte[] whole(Format format, JsonObject object) {
    byte[] encoded = encode(format, object);
    return format.media() == Format.Media.JSON && !format.pretty() ? line(encoded) : encoded;
  }

  /** Appends a newline, as kube-apiserver does. */
  private static byte[] line(byte[] json) {
    byte[] line = Arrays.copyOf(json, json.length + 1);
    line[json.length] = '\n';
    return line;
  }

  static byte[] encode(Format format, JsonObject object) {
    return switch (format.media()) {
      case JSON -> format.pretty() ? Json.writeIndented(object) : Json.write(object);
      case PROTOBUF -> KubernetesProtobuf.encode(object);
      case YAML -> Yaml.write(object).getBytes(StandardCharsets.UTF_8);
    };
  }
}
