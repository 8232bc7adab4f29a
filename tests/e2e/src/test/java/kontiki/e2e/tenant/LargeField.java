package kontiki.e2e.tenant;

import static kontiki.e2e.fixture.Documents.JSON;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import kontiki.e2e.fixture.Documents;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A string, list or map of a kind, found by a random walk through its schema, and objects in which
 * it has any size. The fields on the way to it get the values that their schemas require.
 */
public final class LargeField {
  private static final int MAX_DEPTH = 12;

  private final Kind kind;
  private final long seed;
  private String path = "";

  LargeField(Kind kind, long seed) {
    this.kind = kind;
    this.seed = seed;
  }

  /** Returns an object in which the field has about this many bytes, and at least one item. */
  ObjectNode object(int bytes) {
    ObjectNode object = kind.base().deepCopy();
    path = kind.name();
    object.withObject("/metadata").put("name", "probe");
    return enlarge(object, kind.root(), new Random(seed), bytes, 0).asObject();
  }

  private JsonNode enlarge(JsonNode value, JsonNode schema, Random random, int bytes, int depth) {
    boolean stops = depth >= MAX_DEPTH || random.nextInt(3) == 0;
    if (value instanceof ArrayNode list) {
      JsonNode items = kind.resolve(schema.path("items"));
      JsonNode first = list.isEmpty() ? minimal(items, random) : list.remove(0);
      path += "[]";
      list.insert(0, stops ? first : enlarge(first, items, random, bytes, depth + 1));
      for (int i = 1; stops && i < bytes / (first.toString().length() + 8); i++) {
        list.add(numbered(first, i));
      }
      return list;
    }
    if (value instanceof ObjectNode map && schema.path("additionalProperties").isObject()) {
      JsonNode values = kind.resolve(schema.path("additionalProperties"));
      JsonNode first = minimal(values, random);
      path += "{}";
      map.set("k", stops ? first : enlarge(first, values, random, bytes, depth + 1));
      for (int i = 1; stops && i < bytes / (first.toString().length() + 12); i++) {
        map.set("k" + i, first);
      }
      return map;
    }
    if (value instanceof ObjectNode struct) {
      List<String> fields =
          kind.fields(schema).stream().filter(field -> canGrow(child(schema, field))).toList();
      if (fields.isEmpty() || depth >= MAX_DEPTH) {
        return struct;
      }
      String field = fields.get(random.nextInt(fields.size()));
      path += "." + field;
      JsonNode present =
          struct.has(field) ? struct.get(field) : minimal(child(schema, field), random);
      return struct.set(field, enlarge(present, child(schema, field), random, bytes, depth + 1));
    }
    // JSON needs six bytes for a control character, and Java two for any text that has a euro sign.
    String fill = List.of("aaaa", "aaaa", "\u0001", "€aaa").get(random.nextInt(4));
    String text =
        (value.isString() ? value.asString() : "")
            + "aaaa"
            + fill.repeat(bytes / (fill.equals("aaaa") ? 4 : 6));
    return value.isString() ? JSON.getNodeFactory().stringNode(text) : value;
  }

  /** Returns a copy whose generated strings differ, because a cache may share equal ones. */
  static ObjectNode withOtherText(ObjectNode object, int number) {
    String letters = "a" + Integer.toString(36 * 36 + number % (35 * 36 * 36), 36);
    return Documents.json(object.toString().replace("aaaa", letters)).asObject();
  }

  private JsonNode child(JsonNode schema, String field) {
    return kind.resolve(schema.path("properties").path(field));
  }

  private static boolean canGrow(JsonNode schema) {
    return Set.of("string", "array", "object").contains(schema.path("type").asString(""))
        && !schema.has("enum")
        && !schema.path("format").asString("").equals("date-time");
  }

  /** Returns a value with the required fields, and with random ones of the optional booleans. */
  private JsonNode minimal(JsonNode schema, Random random) {
    if (schema.has("enum")) {
      return schema.get("enum").get(random.nextInt(schema.get("enum").size()));
    }
    return switch (schema.path("type").asString("")) {
      case "string" -> JSON.getNodeFactory().stringNode("aaaa");
      case "boolean" -> JSON.getNodeFactory().booleanNode(random.nextBoolean());
      case "array" -> JSON.createArrayNode();
      case "object" -> {
        ObjectNode object = JSON.createObjectNode();
        for (String field : schema.path("properties").propertyNames()) {
          boolean isRequired = schema.path("required").toString().contains('"' + field + '"');
          if (isRequired
              || field.equals("name")
              || (child(schema, field).path("type").asString("").equals("boolean")
                  && random.nextBoolean())) {
            object.set(
                field,
                field.equals("apiVersion")
                    ? JSON.getNodeFactory().stringNode("v1")
                    : minimal(child(schema, field), random));
          }
        }
        yield object;
      }
      default -> JSON.getNodeFactory().numberNode(1);
    };
  }

  /** Returns a copy with other names and numbers, since many lists allow no duplicates. */
  private static JsonNode numbered(JsonNode item, int number) {
    if (item instanceof ObjectNode object) {
      ObjectNode copy = object.deepCopy();
      for (Map.Entry<String, JsonNode> field : object.properties()) {
        JsonNode value = field.getValue();
        if (field.getKey().equals("name")
            || value.isInt()
            || (value.isString() && value.asString().equals("aaaa"))) {
          copy.set(field.getKey(), numbered(value, number));
        }
      }
      return copy;
    }
    return item.isInt()
        ? JSON.getNodeFactory().numberNode(item.asInt() + number)
        : item.isString() ? JSON.getNodeFactory().stringNode(item.asString() + number) : item;
  }

  /** Returns the field's path, once an object has been made. */
  @Override
  public String toString() {
    return path;
  }
}
