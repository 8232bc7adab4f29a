package kontiki.orchestrator.api.yaml;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.base.files.YamlEscapes;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Builds trees from the YAML parser's events. An instance is used once, by one thread. */
final class YamlReader {
  private final JsonLimits limits;
  private final Consumer<String> duplicateField;
  private final Map<Anchor, @Nullable Object> anchors = new HashMap<>();
  private long keys;
  private long copiedBytes;

  YamlReader(JsonLimits limits, Consumer<String> duplicateField) {
    this.limits = limits;
    this.duplicateField = duplicateField;
  }

  List<@Nullable Object> read(String text) {
    LoadSettings settings = LoadSettings.builder().setCodePointLimit(Integer.MAX_VALUE).build();
    List<@Nullable Object> documents = new ArrayList<>();
    try {
      Iterator<Event> events =
          new Parse(settings).parseString(YamlEscapes.forParser(text)).iterator();
      while (events.hasNext()) {
        Event event = events.next();
        if (event instanceof NodeEvent node) {
          Object document = value(node, events, 0);
          if (document != null) {
            documents.add(document);
          }
        } else if (event.getEventId() == Event.ID.DocumentStart) {
          anchors.clear();
        }
      }
    } catch (YamlEngineException e) {
      throw new TreeSyntaxException(
          "error converting YAML to JSON: yaml: " + oneLine(e) + YamlEscapes.syntaxHint(text));
    } catch (IllegalArgumentException e) {
      // The scanner throws this if the input ends inside an escape sequence.
      throw new TreeSyntaxException(
          "error converting YAML to JSON: yaml: invalid escape sequence", e);
    }
    return documents;
  }

  /** Returns the line number and problem, but not the source excerpt, which may hold a secret. */
  private static String oneLine(YamlEngineException e) {
    if (e instanceof MarkedYamlEngineException marked) {
      return marked.getProblemMark().map(mark -> "line " + (mark.getLine() + 1) + ": ").orElse("")
          + marked.getProblem();
    }
    return String.valueOf(e.getMessage()).replaceAll("\\s*\\n\\s*", " ").strip();
  }

  private @Nullable Object value(NodeEvent event, Iterator<Event> events, int depth) {
    return switch (event) {
      case AliasEvent alias -> copy(alias, depth);
      case ScalarEvent scalar -> recordAnchor(scalar, scalar(scalar));
      case SequenceStartEvent start -> recordAnchor(start, list(events, depth));
      case MappingStartEvent start -> recordAnchor(start, object(events, depth));
      default -> throw new IllegalStateException("expected a node, got " + event.getEventId());
    };
  }

  /** Called for each list and mapping with the number of enclosing collections. */
  private void checkDepth(int depth) {
    if (depth >= limits.depth()) {
      throw new TreeSyntaxException("the document is nested more than " + limits.depth() + " deep");
    }
  }

  private @Nullable Object recordAnchor(NodeEvent event, @Nullable Object value) {
    Optional<Anchor> anchor = event.getAnchor();
    if (anchor.isPresent()) {
      anchors.put(anchor.get(), value);
    }
    return value;
  }

  private @Nullable Object copy(AliasEvent alias, int depth) {
    if (!anchors.containsKey(alias.getAlias())) {
      throw new TreeSyntaxException(
          "error converting YAML to JSON: yaml: unknown anchor '"
              + alias.getAlias().getValue()
              + "' referenced");
    }
    Object original = anchors.get(alias.getAlias());
    countCopy(original, depth);
    return JsonObject.deepCopyOf(original);
  }

  /** Counts an alias's expansion against the limits as if it were written inline. */
  private void countCopy(@Nullable Object value, int depth) {
    count();
    switch (value) {
      case String text -> countBytes(text);
      case JsonArray list -> {
        checkDepth(depth);
        list.forEach(item -> countCopy(item, depth + 1));
      }
      case JsonObject object -> {
        checkDepth(depth);
        object.forEach((key, part) -> {
          countBytes(key);
          countCopy(part, depth + 1);
        });
      }
      case null, default -> {
        // Other scalars take no more space than the alias itself.
      }
    }
  }

  private void countBytes(String copied) {
    copiedBytes += copied.length();
    if (copiedBytes > limits.bytes()) {
      throw new TreeSyntaxException(
          "the document's aliases copy more than " + limits.bytes() + " bytes");
    }
  }

  private void count() {
    if (++keys > limits.keys()) {
      throw new TreeSyntaxException("the document has more than " + limits.keys() + " keys");
    }
  }

  private static @Nullable Object scalar(ScalarEvent event) {
    String tag = event.getTag().orElse("");
    if (tag.endsWith(":str") || tag.equals("!")) {
      return event.getValue();
    }
    if (tag.isEmpty() && event.getScalarStyle() != ScalarStyle.PLAIN) {
      return event.getValue();
    }
    Object value = YamlScalarResolver.resolve(event.getValue());
    if (value instanceof Double number && !Double.isFinite(number)) {
      throw new TreeSyntaxException(
          "error converting YAML to JSON: json: unsupported value: " + number);
    }
    return value;
  }

  private JsonArray list(Iterator<Event> events, int depth) {
    checkDepth(depth);
    JsonArray out = new JsonArray();
    while (events.next() instanceof NodeEvent node) {
      count();
      out.append(value(node, events, depth + 1));
    }
    return out;
  }

  private static String duplicateKeyMessage(NodeEvent at, String key) {
    int line = at.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
    return "line " + line + ": key \"" + key + "\" already set in map";
  }

  private JsonObject object(Iterator<Event> events, int depth) {
    checkDepth(depth);
    JsonObject out = new JsonObject();
    List<JsonObject> merged = new ArrayList<>();
    while (events.next() instanceof NodeEvent node) {
      count();
      boolean merge =
          node instanceof ScalarEvent scalar
              && scalar.getScalarStyle() == ScalarStyle.PLAIN
              && scalar.getValue().equals("<<");
      String key = key(value(node, events, depth + 1));
      if (!(events.next() instanceof NodeEvent next)) {
        throw new IllegalStateException("missing value for key " + key);
      }
      Object value = value(next, events, depth + 1);
      if (merge) {
        merged.addAll(mergeSources(value));
      } else {
        if (out.has(key)) {
          duplicateField.accept(duplicateKeyMessage(node, key));
        }
        out.put(key, value);
      }
    }
    for (JsonObject source : merged) {
      source.forEach((key, value) -> {
        if (!out.has(key)) {
          out.put(key, value);
        }
      });
    }
    return out;
  }

  private static List<JsonObject> mergeSources(@Nullable Object value) {
    if (value instanceof JsonObject object) {
      return List.of(object);
    }
    if (value instanceof JsonArray list && list.objects().size() == list.size()) {
      return list.objects();
    }
    throw new TreeSyntaxException(
        "error converting YAML to JSON: yaml: map merge requires map or sequence of maps as the"
            + " value");
  }

  private static String key(@Nullable Object key) {
    return switch (key) {
      case null -> "null";
      case JsonObject object -> throw nonScalarKey();
      case JsonArray list -> throw nonScalarKey();
      case Double number when number == Math.rint(number) && Math.abs(number) < 1e15 ->
          String.valueOf(number.longValue());
      default -> key.toString();
    };
  }

  private static TreeSyntaxException nonScalarKey() {
    return new TreeSyntaxException("error converting YAML to JSON: a key must be a scalar");
  }
}
