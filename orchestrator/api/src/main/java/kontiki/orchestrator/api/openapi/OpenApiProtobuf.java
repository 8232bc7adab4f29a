package kontiki.orchestrator.api.openapi;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.wire.ProtoWriter;
import org.jspecify.annotations.Nullable;

/**
 * Encodes OpenAPI v2 documents as protobuf, {@code
 * application/com.github.proto-openapi.spec.v2@v1.0+protobuf} (gnostic's package openapi.v2), which
 * kubectl 1.30 and earlier reads for apply. Supports only the constructs that {@link OpenApi#v2}
 * generates, and throws IllegalArgumentException for anything else.
 */
public final class OpenApiProtobuf {
  /** The Content-Type of responses, which is valid MIME syntax. */
  public static final String MEDIA_TYPE =
      "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";

  /** An alternative media type that clients request. It is invalid MIME, so no response uses it. */
  public static final String ACCEPTED_MEDIA_TYPE =
      "application/com.github.proto-openapi.spec.v2@v1.0+protobuf";

  /** How a field is encoded. */
  private enum Encoding {
    STRING,
    BOOL,
    STRINGS,
    /** A message of the given type. */
    MESSAGE,
    MESSAGES,
    /** A message that holds pairs of a name and a message. */
    NAMED,
    /** A message that holds strings: gnostic's TypeItem. */
    STRING_ITEM,
    /** A message that holds one schema in a list: gnostic's ItemsItem. */
    ONE_IN_LIST,
    /** A oneof wrapper that holds the given message as field 1. */
    FIRST_CHOICE
  }

  private record ProtoField(int number, Encoding encoding, String message) {
    static ProtoField of(int number, Encoding encoding) {
      return new ProtoField(number, encoding, "");
    }
  }

  private static final Map<String, Map<String, ProtoField>> MESSAGES =
      Map.of(
          "Document",
          Map.of(
              "swagger", ProtoField.of(1, Encoding.STRING),
              "info", new ProtoField(2, Encoding.MESSAGE, "Info"),
              "paths", new ProtoField(8, Encoding.MESSAGE, "Paths"),
              "definitions", new ProtoField(9, Encoding.NAMED, "Schema"),
              "parameters", new ProtoField(10, Encoding.NAMED, "Parameter"),
              "security", new ProtoField(12, Encoding.MESSAGES, "SecurityRequirement"),
              "securityDefinitions", new ProtoField(13, Encoding.NAMED, "SecurityDefinitionsItem")),
          "Info",
          Map.of(
              "title",
              ProtoField.of(1, Encoding.STRING),
              "version",
              ProtoField.of(2, Encoding.STRING)),
          "PathItem",
          Map.of(
              "get", new ProtoField(2, Encoding.MESSAGE, "Operation"),
              "put", new ProtoField(3, Encoding.MESSAGE, "Operation"),
              "post", new ProtoField(4, Encoding.MESSAGE, "Operation"),
              "delete", new ProtoField(5, Encoding.MESSAGE, "Operation"),
              "options", new ProtoField(6, Encoding.MESSAGE, "Operation"),
              "head", new ProtoField(7, Encoding.MESSAGE, "Operation"),
              "patch", new ProtoField(8, Encoding.MESSAGE, "Operation"),
              "parameters", new ProtoField(9, Encoding.MESSAGES, "ParametersItem")),
          "Operation",
          Map.of(
              "tags", ProtoField.of(1, Encoding.STRINGS),
              "description", ProtoField.of(3, Encoding.STRING),
              "operationId", ProtoField.of(5, Encoding.STRING),
              "produces", ProtoField.of(6, Encoding.STRINGS),
              "consumes", ProtoField.of(7, Encoding.STRINGS),
              "parameters", new ProtoField(8, Encoding.MESSAGES, "ParametersItem"),
              "responses", new ProtoField(9, Encoding.NAMED, "ResponseValue"),
              "schemes", ProtoField.of(10, Encoding.STRINGS)),
          "BodyParameter",
          Map.of(
              "name", ProtoField.of(2, Encoding.STRING),
              "in", ProtoField.of(3, Encoding.STRING),
              "required", ProtoField.of(4, Encoding.BOOL),
              "schema", new ProtoField(5, Encoding.MESSAGE, "Schema")),
          "QueryParameter",
          Map.of(
              "in", ProtoField.of(2, Encoding.STRING),
              "description", ProtoField.of(3, Encoding.STRING),
              "name", ProtoField.of(4, Encoding.STRING),
              "type", ProtoField.of(6, Encoding.STRING),
              "uniqueItems", ProtoField.of(20, Encoding.BOOL)),
          "PathParameter",
          Map.of(
              "required", ProtoField.of(1, Encoding.BOOL),
              "in", ProtoField.of(2, Encoding.STRING),
              "description", ProtoField.of(3, Encoding.STRING),
              "name", ProtoField.of(4, Encoding.STRING),
              "type", ProtoField.of(5, Encoding.STRING),
              "uniqueItems", ProtoField.of(19, Encoding.BOOL)),
          "Response",
          Map.of(
              "description",
              ProtoField.of(1, Encoding.STRING),
              "schema",
              new ProtoField(2, Encoding.FIRST_CHOICE, "Schema")),
          "ApiKeySecurity",
          Map.of(
              "type", ProtoField.of(1, Encoding.STRING),
              "name", ProtoField.of(2, Encoding.STRING),
              "in", ProtoField.of(3, Encoding.STRING),
              "description", ProtoField.of(4, Encoding.STRING)),
          "Schema",
          Map.of(
              "$ref", ProtoField.of(1, Encoding.STRING),
              "format", ProtoField.of(2, Encoding.STRING),
              "description", ProtoField.of(4, Encoding.STRING),
              "required", ProtoField.of(19, Encoding.STRINGS),
              "additionalProperties", new ProtoField(21, Encoding.FIRST_CHOICE, "Schema"),
              "type", ProtoField.of(22, Encoding.STRING_ITEM),
              "items", new ProtoField(23, Encoding.ONE_IN_LIST, "Schema"),
              "properties", new ProtoField(25, Encoding.NAMED, "Schema")));

  /** The field number for the x- extensions of each message. */
  private static final Map<String, Integer> EXTENSIONS = Map.of("Operation", 13, "Schema", 31);

  private final ProtoWriter out = new ProtoWriter(1 << 16);

  private OpenApiProtobuf() {}

  /** Encodes a document from {@link OpenApi#v2}. */
  public static byte[] encode(JsonObject document) {
    OpenApiProtobuf encoder = new OpenApiProtobuf();
    encoder.message("Document", document);
    return encoder.out.toByteArray();
  }

  /** Writes a message's fields in reverse order. */
  private void message(String name, JsonObject value) {
    switch (name) {
      case "Paths" -> writeNamedValues(2, "PathItem", value);
      case "Parameter" -> parameter(value);
      case "ParametersItem" -> {
        if (value.has("$ref")) {
          writeNested(2, () -> strings(1, List.of(value.string("$ref", ""))));
        } else {
          writeNested(1, () -> parameter(value));
        }
      }
      case "ResponseValue" -> writeNested(1, () -> writeFields("Response", value));
      case "SecurityDefinitionsItem" -> writeNested(2, () -> writeFields("ApiKeySecurity", value));
      case "SecurityRequirement" -> writeNamedValues(1, "StringArray", value);
      default -> writeFields(name, value);
    }
  }

  private void parameter(JsonObject value) {
    switch (value.string("in", "")) {
      case "body" -> writeNested(1, () -> writeFields("BodyParameter", value));
      case "query" ->
          writeNested(2, () -> writeNested(3, () -> writeFields("QueryParameter", value)));
      case "path" ->
          writeNested(2, () -> writeNested(4, () -> writeFields("PathParameter", value)));
      default ->
          throw new IllegalArgumentException("unsupported parameter location " + value.get("in"));
    }
  }

  private void writeNested(int number, Runnable content) {
    int mark = out.mark();
    content.run();
    out.finish(mark, number);
  }

  private void writeFields(String name, JsonObject value) {
    Map<String, ProtoField> fields = MESSAGES.get(name);
    if (fields == null) {
      throw new IllegalArgumentException("unknown message type " + name);
    }
    for (int i = value.size() - 1; i >= 0; i--) {
      String key = value.keyAt(i);
      Object content = value.valueAt(i);
      if (key.startsWith("x-")) {
        extension(name, key, content);
        continue;
      }
      ProtoField field = fields.get(key);
      if (field == null || content == null) {
        throw new IllegalArgumentException("unsupported field " + key + " in " + name);
      }
      writeField(field, content);
    }
  }

  private void extension(String message, String key, @Nullable Object value) {
    Integer number = EXTENSIONS.get(message);
    if (number == null) {
      throw new IllegalArgumentException("extensions are not supported in " + message);
    }
    int mark = out.mark();
    writeNested(
        2,
        () -> {
          out.string(Json.writeText(value));
          out.tag(2, ProtoWriter.LENGTH);
        });
    out.string(key);
    out.tag(1, ProtoWriter.LENGTH);
    out.finish(mark, number);
  }

  private void writeField(ProtoField field, Object value) {
    int number = field.number();
    switch (field.encoding()) {
      case STRING -> {
        out.string((String) value);
        out.tag(number, ProtoWriter.LENGTH);
      }
      case BOOL -> {
        out.varint(Boolean.TRUE.equals(value) ? 1 : 0);
        out.tag(number, ProtoWriter.VARINT);
      }
      case STRINGS -> strings(number, ((JsonArray) value).strings());
      case MESSAGE -> writeNested(number, () -> message(field.message(), (JsonObject) value));
      case MESSAGES -> {
        for (JsonObject item : ((JsonArray) value).objects().reversed()) {
          writeNested(number, () -> message(field.message(), item));
        }
      }
      case NAMED ->
          writeNested(number, () -> writeNamedValues(1, field.message(), (JsonObject) value));
      case STRING_ITEM -> writeNested(number, () -> strings(1, List.of((String) value)));
      case ONE_IN_LIST, FIRST_CHOICE ->
          writeNested(
              number, () -> writeNested(1, () -> message(field.message(), (JsonObject) value)));
    }
  }

  private void strings(int number, List<String> values) {
    for (String text : values.reversed()) {
      out.string(text);
      out.tag(number, ProtoWriter.LENGTH);
    }
  }

  private void writeNamedValues(int number, String message, JsonObject values) {
    for (int i = values.size() - 1; i >= 0; i--) {
      Object value = values.valueAt(i);
      int mark = out.mark();
      writeNested(
          2,
          () -> {
            if (value instanceof JsonArray texts) {
              strings(1, texts.strings());
            } else {
              message(message, (JsonObject) Objects.requireNonNull(value));
            }
          });
      out.string(values.keyAt(i));
      out.tag(1, ProtoWriter.LENGTH);
      out.finish(mark, number);
    }
  }
}
