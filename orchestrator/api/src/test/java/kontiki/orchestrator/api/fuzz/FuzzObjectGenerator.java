package kontiki.orchestrator.api.fuzz;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.schema.Field;
import kontiki.orchestrator.api.schema.Schema;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/** Generates objects of a type from fuzzer input. Each byte selects one field or value. */
final class FuzzObjectGenerator {
  private static final int MAX_DEPTH = 12;
  private static final int MAX_ITEMS = 3;
  private static final int MAX_TEXT_LENGTH = 20;

  /** Strings that many validation rules look for, so the fuzzer does not have to discover them. */
  private static final List<String> WORDS =
      List.of(
          "",
          "a",
          "b",
          "Always",
          "Never",
          "OnFailure",
          "TCP",
          "UDP",
          "ClusterIP",
          "NodePort",
          "None",
          "ExternalName",
          "LoadBalancer",
          "10.0.0.1",
          "::1",
          "10.0.0.0/8",
          "IPv4",
          "IPv6",
          "80%",
          "*",
          "/",
          "..",
          "cpu",
          "memory",
          "Exists",
          "In",
          "DoesNotExist",
          "Equal",
          "NoExecute",
          "Recreate",
          "RollingUpdate",
          "Filesystem",
          "Block",
          "ReadWriteOnce",
          "apps/v1",
          "v1",
          "get",
          "User",
          "Prefix",
          "Exact",
          "Resource",
          "Utilization",
          "Indexed",
          "object.spec == 1",
          "* * * * *");

  private static final List<String> QUANTITIES =
      List.of("0", "1", "100m", "1Gi", "-1", "1e3", "9E");

  private final ByteBuffer choices;

  FuzzObjectGenerator(byte[] choices) {
    this.choices = ByteBuffer.wrap(choices);
  }

  JsonObject generate(ResourceType kind, StructType type) {
    JsonObject object = struct(type, 0);
    object.put("apiVersion", kind.apiVersion());
    object.put("kind", kind.kind());
    return object;
  }

  /** Selects fields by index, so that one byte picks one field out of many. */
  private JsonObject struct(StructType type, int depth) {
    JsonObject object = new JsonObject();
    List<Map.Entry<String, Field>> fields = List.copyOf(type.flat().entrySet());
    int wanted = fields.isEmpty() || depth > MAX_DEPTH ? 0 : choose(fields.size() + 1);
    for (int i = 0; i < wanted && choices.hasRemaining(); i++) {
      Map.Entry<String, Field> field = pick(fields);
      object.put(field.getKey(), value(field.getValue().schema(), depth + 1));
    }
    return object;
  }

  private Object value(Schema schema, int depth) {
    return switch (schema.kind()) {
      case STRUCT -> struct(schema.struct(), depth);
      case MAP -> map(schema, depth);
      case LIST -> list(schema, depth);
      case STRING -> text();
      case INT32, INT64 -> number();
      case DOUBLE -> number() / 2.0;
      case BOOLEAN, SCHEMA_OR_BOOL -> choose(2) == 1;
      case BYTES -> "YQ==";
      case TIME -> "2025-12-31T23:59:59Z";
      case MICRO_TIME -> "2025-12-31T23:59:59.000001Z";
      case DURATION -> "1m0s";
      case QUANTITY -> pick(QUANTITIES);
      case INT_OR_STRING -> choose(2) == 1 ? number() : text();
      case ANY -> JsonObject.of("a", text());
      case STRINGS, SCHEMA_OR_STRINGS -> JsonArray.of(text());
      case SCHEMA_OR_ARRAY -> struct(schema.struct(), depth);
    };
  }

  private JsonObject map(Schema schema, int depth) {
    JsonObject map = new JsonObject();
    for (int left = choose(MAX_ITEMS + 1); left > 0; left--) {
      map.put(text(), value(schema.element(), depth + 1));
    }
    return map;
  }

  private JsonArray list(Schema schema, int depth) {
    JsonArray list = new JsonArray();
    for (int left = choose(MAX_ITEMS + 1); left > 0; left--) {
      list.add(value(schema.element(), depth + 1));
    }
    return list;
  }

  private long number() {
    int size = choose(8);
    return size < 6
        ? size - 1
        : choices.remaining() < Integer.BYTES ? Integer.MAX_VALUE : choices.getInt();
  }

  private String text() {
    if (choose(4) > 0) {
      return pick(WORDS);
    }
    byte[] letters = new byte[Math.min(choose(MAX_TEXT_LENGTH), choices.remaining())];
    choices.get(letters);
    return new String(letters, StandardCharsets.ISO_8859_1);
  }

  <T> T pick(List<T> of) {
    return of.get(choose(of.size()));
  }

  /** Returns a number from 0 to {@code bound - 1}, or 0 once the input is exhausted. */
  private int choose(int bound) {
    return choices.hasRemaining() ? (choices.get() & 0xff) % bound : 0;
  }
}
