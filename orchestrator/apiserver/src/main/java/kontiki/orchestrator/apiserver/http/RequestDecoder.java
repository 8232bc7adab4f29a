package kontiki.orchestrator.apiserver.http;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.apiserver.limits.RequestMemoryBudget;
import kontiki.orchestrator.apiserver.registry.ObjectPruningAndDefaulting;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.status.ApiErrors;

/** Decodes request bodies. Stateless. */
final class RequestDecoder {
  static final String ACCEPTED =
      "application/json, application/yaml, application/vnd.kubernetes.protobuf";

  private RequestDecoder() {}

  /** A decoded object and its duplicate fields. */
  record Decoded(JsonObject object, List<String> duplicates) {}

  static String mediaType(ApiRequest request) {
    String header = request.header("content-type");
    return header.isEmpty() ? "application/json" : MediaRange.parse(header).type();
  }

  /** Decodes the object in the request body. */
  static Decoded readObject(ApiRequest request) {
    byte[] body = request.body();
    List<String> duplicates = new ArrayList<>();
    return switch (mediaType(request)) {
      case "application/json" -> {
        Object value = ObjectPruningAndDefaulting.parseJson(body, duplicates);
        if (value instanceof JsonObject object) {
          yield new Decoded(object, duplicates);
        }
        if (value == null) {
          yield new Decoded(new JsonObject(), duplicates);
        }
        throw ApiErrors.badRequest("the request body must be an object, got " + Json.kindOf(value));
      }
      case "application/yaml" -> new Decoded(parseYaml(body, duplicates::add), duplicates);
      case KubernetesProtobuf.MEDIA_TYPE -> new Decoded(parseProtobuf(body), duplicates);
      default -> throw ApiErrors.unsupportedMediaType(ACCEPTED);
    };
  }

  /** Decodes the object in the request body, and rejects one of another kind or version. */
  static JsonObject readKind(
      ApiRequest request, ResourceCall call, String apiVersion, String kind) {
    JsonObject object = readObject(request).object();
    checkKind(call, apiVersion, kind, object);
    return object;
  }

  /** Decodes an optional body such as DeleteOptions, or returns an empty object if absent. */
  static JsonObject readOptionalObject(ApiRequest request) {
    byte[] body = request.body();
    if (body.length == 0) {
      return new JsonObject();
    }
    if (KubernetesProtobuf.matches(body)) {
      return parseProtobuf(body);
    }
    return mediaType(request).equals("application/yaml")
        ? parseYaml(body, _ -> {})
        : RequestMemoryBudget.parse(limits -> Json.parseObject(body, limits));
  }

  private static JsonObject parseYaml(byte[] body, Consumer<String> duplicateField) {
    return RequestMemoryBudget.parse(limits -> Yaml.parseObject(body, limits, duplicateField));
  }

  private static JsonObject parseProtobuf(byte[] body) {
    return RequestMemoryBudget.parse(limits -> KubernetesProtobuf.decode(body, limits.keys()));
  }

  /** Rejects an object whose kind or version does not match the request path. */
  static void checkKind(ResourceCall call, String apiVersion, String kind, JsonObject object) {
    String givenVersion = object.string("apiVersion", "");
    String givenKind = object.string("kind", "");
    if (!givenKind.isEmpty() && !givenKind.equals(kind)) {
      throw ApiErrors.badRequest(
          givenKind
              + " in version \""
              + (givenVersion.isEmpty()
                  ? call.type().version()
                  : GroupVersion.parse(givenVersion).version())
              + "\" cannot be handled as a "
              + kind);
    }
    if (!givenVersion.isEmpty() && !givenVersion.equals(apiVersion)) {
      throw ApiErrors.badRequest(
          "the API version in the data (%s) does not match the expected API version (%s)"
              .formatted(givenVersion, apiVersion));
    }
  }

  /** Rejects an object that has a value of the wrong type. */
  static void checkTypes(StructType type, JsonObject object) {
    try {
      TypedReader.read(type, object);
    } catch (TypeMismatchException e) {
      throw ApiErrors.badRequest("cannot parse " + type.name() + ": " + e.getMessage());
    }
  }
}
