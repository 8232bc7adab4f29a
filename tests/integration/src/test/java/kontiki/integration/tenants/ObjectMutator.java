package kontiki.integration.tenants;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.Field;
import kontiki.orchestrator.api.schema.Schema;
import kontiki.orchestrator.api.schema.Schema.Kind;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Changes API objects at random: extreme values, odd text, absent fields of the schema, and long
 * lists. Kinds without a built-in schema are changed by the shape of their values.
 */
final class ObjectMutator {
  private static final List<String> TEXTS =
      List.of(
          "",
          "a",
          "0",
          "-1",
          "true",
          "false",
          "None",
          "*",
          "/",
          "..",
          "-o x",
          "a b",
          "a,b",
          "a;b",
          "\"",
          "\\",
          "{",
          "#",
          "%",
          "%s",
          "%2F",
          "$(A)$(A)",
          "$1",
          "$9",
          "café",
          "100%",
          "99999999999%",
          "0.0.0.0",
          "0.0.0.0/0",
          "::",
          "::/0",
          "10.0.0.1/8",
          "010.0.0.1",
          "192.0.2.7",
          "192.0.2.0/24",
          "2001:db8::1",
          "2001:DB8::/32",
          "::ffff:192.0.2.7",
          "::ffff:192.0.2.0/120",
          "255.255.255.255/32",
          "a.example",
          "*.example",
          "a.example.",
          "((a{1000}){1000}){1000}",
          "/(",
          "TCP",
          "UDP",
          "SCTP",
          "IPv6",
          "FQDN",
          "Local",
          "ClientIP",
          "NodePort",
          "LoadBalancer",
          "ExternalName",
          "Exact",
          "ImplementationSpecific",
          "RegularExpression",
          "Ingress",
          "Egress",
          "In",
          "NotIn",
          "Exists",
          "DoesNotExist",
          "Gt",
          "Always",
          "Never",
          "OnFailure",
          "Indexed",
          "Parallel",
          "Recreate",
          "Memory",
          "-----BEGIN CERTIFICATE-----END CERTIFICATE-----");
  private static final List<String> AFFIXES =
      List.of("\r", "\n", "\r\nA: b", " ", "\t", "\0", "\u001b[2J", "\"", ".", "/", "-", "0", "é");
  private static final List<Long> NUMBERS =
      List.of(
          0L,
          1L,
          -1L,
          2L,
          53L,
          80L,
          443L,
          1000L,
          30080L,
          65535L,
          65536L,
          2147483647L,
          Long.MAX_VALUE);
  private static final List<String> QUANTITIES =
      List.of(
          "0",
          "1n",
          "1m",
          "1",
          "1500m",
          "1Gi",
          "8Ei",
          "9223372036854775807",
          "1e30",
          "1e999999999");
  private static final List<Integer> LENGTHS = List.of(1, 1, 2, 15, 60, 400);
  private static final Pattern NUMBER = Pattern.compile("\\d{1,4}");
  private static final Schema UNKNOWN = Schema.scalar(Kind.ANY);
  private static final int MAX_DEPTH = 3;
  private static final int MAX_GROWTH_BYTES = 200_000;

  /** A value in an object, and how to replace it; null removes it. */
  private record Slot(Object value, Schema schema, Consumer<Object> set) {}

  private final Random random;
  private final List<String> words;

  /**
   * @param words texts that mean something to the planner, or that another namespace uses
   */
  ObjectMutator(Random random, List<String> words) {
    this.random = random;
    this.words = words;
  }

  /** Returns a copy of the object with one change. */
  JsonObject of(JsonObject original) {
    JsonObject object = original.deepCopy();
    StructType type = BuiltinSchemas.forKind(object.string("apiVersion"), object.string("kind"));
    Schema schema = type == null ? UNKNOWN : Schema.struct(() -> type);
    List<Slot> slots = new ArrayList<>();
    for (String key : object.keys()) {
      if (!Set.of("apiVersion", "kind", "metadata", "status").contains(key)) {
        collect(object, key, child(schema, key), slots);
      }
    }
    for (String key : List.of("labels", "annotations")) {
      object.ensureObject("metadata").ensureObject(key);
      collect(object.object("metadata"), key, Schema.map(Schema.scalar(Kind.STRING)), slots);
    }
    // Early slots are preferred, or one long list would take nearly all changes.
    change(
        slots.get(
            random.nextInt(random.nextBoolean() ? slots.size() : Math.min(slots.size(), 200))));
    return object;
  }

  private static Schema child(Schema parent, String key) {
    return switch (parent.kind()) {
      case STRUCT -> Objects.requireNonNull(parent.struct().find(key), key).schema();
      case MAP, LIST -> parent.element();
      default -> UNKNOWN;
    };
  }

  private static void collect(JsonObject parent, String key, Schema schema, List<Slot> slots) {
    Consumer<Object> set =
        value -> {
          if (value == null) {
            parent.remove(key);
          } else {
            parent.put(key, value);
          }
        };
    collect(new Slot(parent.get(key), schema, set), slots);
  }

  private static void collect(Slot slot, List<Slot> slots) {
    slots.add(slot);
    if (slot.value() instanceof JsonObject object) {
      object.keys().forEach(key -> collect(object, key, child(slot.schema(), key), slots));
    } else if (slot.value() instanceof JsonArray list) {
      for (int i = 0; i < Math.min(list.size(), 8); i++) {
        int index = i;
        Consumer<Object> set =
            value -> {
              if (value == null) {
                list.remove(index);
              } else {
                list.set(index, value);
              }
            };
        collect(new Slot(list.get(i), child(slot.schema(), ""), set), slots);
      }
    }
  }

  private void change(Slot slot) {
    Schema schema = slot.schema();
    if (random.nextInt(8) == 0) {
      slot.set().accept(null);
      return;
    }
    switch (slot.value()) {
      case null -> slot.set().accept(generate(schema, 0));
      case JsonObject object -> addField(object, schema, 0);
      case JsonArray list -> grow(list, schema);
      case String text when schema.kind() == Kind.STRING || schema.kind() == Kind.ANY ->
          slot.set().accept(vary(text));
      case String text when schema.kind() == Kind.BYTES ->
          slot.set().accept(base64(vary(new String(Base64.getDecoder().decode(text), UTF_8))));
      case Boolean truth -> slot.set().accept(!truth);
      case Long _ when schema.kind() == Kind.ANY -> slot.set().accept(pick(NUMBERS));
      default -> slot.set().accept(generate(schema, 0));
    }
  }

  private void addField(JsonObject object, Schema schema, int depth) {
    if (schema.kind() != Kind.STRUCT) {
      object.put(pick(words), generate(child(schema, ""), depth));
    } else if (!schema.struct().flat().isEmpty()) {
      Field field = pick(List.copyOf(schema.struct().flat().values()));
      object.put(field.name(), generate(field.schema(), depth));
    }
  }

  private void grow(JsonArray list, Schema schema) {
    if (list.isEmpty() || schema.kind() == Kind.LIST && random.nextInt(4) == 0) {
      list.add(generate(child(schema, ""), 0));
      return;
    }
    Object model = pick(list);
    int count = Math.min(pick(LENGTHS), 1 + MAX_GROWTH_BYTES / Json.write(model).length);
    boolean allTexts = random.nextBoolean();
    for (int i = 0; i < count; i++) {
      list.add(numbered(model, list.size(), allTexts));
    }
  }

  /** Returns a copy with different names, ports and addresses, so that a long list can be valid. */
  private static Object numbered(Object value, int number, boolean allTexts) {
    if (value instanceof JsonObject object) {
      JsonObject copy = new JsonObject();
      object.forEach((key, inner) ->
          copy.put(
              key, key.equals("name") ? inner + "-" + number : numbered(inner, number, allTexts)));
      return copy;
    }
    return switch (value) {
      case null -> null;
      case JsonArray list ->
          JsonArray.copyOf(list.stream().map(item -> numbered(item, number, allTexts)).toList());
      case Long integer -> integer + number;
      case String text when text.matches("\\d+(\\.\\d+){3}(/\\d+)?") ->
          text.replaceFirst(
              "^(\\d+)\\.\\d+\\.\\d+", "$1." + number % 256 + "." + number / 256 % 256);
      case String text when allTexts && text.matches("[a-z/].*") -> text + number;
      default -> value;
    };
  }

  private String vary(String text) {
    Matcher number = NUMBER.matcher(text);
    return switch (random.nextInt(9)) {
      case 0 -> text + pick(AFFIXES);
      case 1 -> pick(AFFIXES) + text;
      case 2 ->
          text.repeat(Math.min(pick(LENGTHS) + 1, 1 + MAX_GROWTH_BYTES / (text.length() + 1)));
      case 3 ->
          number.find()
              ? number.replaceFirst(pick(NUMBERS).toString())
              : text.toUpperCase(Locale.ROOT);
      case 4 -> text.substring(0, random.nextInt(text.length() + 1));
      default -> text();
    };
  }

  private String text() {
    return pick(random.nextBoolean() ? words : TEXTS);
  }

  private Object generate(Schema schema, int depth) {
    return switch (schema.kind()) {
      case STRUCT, MAP -> {
        JsonObject object = new JsonObject();
        for (int i = depth < MAX_DEPTH ? random.nextInt(4) : 0; i > 0; i--) {
          addField(object, schema, depth + 1);
        }
        yield object;
      }
      case LIST -> JsonArray.of(generate(schema.element(), depth));
      case INT32, INT64, DOUBLE -> pick(NUMBERS);
      case BOOLEAN -> random.nextBoolean();
      case QUANTITY -> pick(QUANTITIES);
      case INT_OR_STRING -> random.nextBoolean() ? pick(NUMBERS) : text();
      case BYTES -> base64(text());
      case TIME -> pick(List.of("0001-01-01T00:00:01Z", "9999-12-31T23:59:59Z"));
      default -> text();
    };
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
