package kontiki.orchestrator.compose.load;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import kontiki.base.files.YamlEscapes;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Parses one file. Unlike the parser for manifests, it keeps line numbers and merge tags, and reads
 * {@code no} and {@code on} as text.
 */
final class ComposeYamlParser {
  private static final int MAX_DEPTH = 50;
  private static final int MAX_VALUES = 100_000;
  private static final Pattern INTEGER =
      Pattern.compile("[-+]?(0[xX][0-9a-fA-F]{1,15}|0o?[0-7]{1,20}|0|[1-9][0-9]{0,17})");
  private static final Pattern DECIMAL =
      Pattern.compile("[-+]?([0-9]{1,6}(\\.[0-9]{0,20})?|\\.[0-9]{1,20})([eE][-+]?[0-9])?");

  private final String file;
  private final Consumer<String> warnings;
  private final Iterator<Event> events;
  private final Map<Anchor, ComposeNode> anchors = new HashMap<>();
  private final SizeLimit keys = new SizeLimit();
  private int values;
  private int line = 1;

  private ComposeYamlParser(String file, String text, Consumer<String> warnings) {
    this.warnings = warnings;
    this.file = file;
    // With one buffer for the whole text, the reader never splits a surrogate pair.
    LoadSettings settings = LoadSettings.builder().setBufferSize(text.length() + 1).build();
    this.events =
        new Parse(settings)
            .parseString(YamlEscapes.forParser(YamlAnchors.forParser(text)))
            .iterator();
  }

  /** Returns the documents that are not empty. */
  static List<ComposeNode> parse(String file, String text, Consumer<String> warnings) {
    return new ComposeYamlParser(file, text, warnings).documents(text);
  }

  private List<ComposeNode> documents(String text) {
    List<ComposeNode> documents = new ArrayList<>();
    try {
      while (events.hasNext()) {
        if (events.next() instanceof NodeEvent event) {
          documents.add(node(event, locate(event, ""), 0));
        }
      }
    } catch (MarkedYamlEngineException e) {
      // The full message quotes the source, which may contain a password.
      int problemLine = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(line);
      throw new SourceLocation(file, problemLine, "")
          .error("invalid YAML: " + e.getProblem() + YamlEscapes.syntaxHint(text));
    } catch (YamlEngineException | IllegalArgumentException e) {
      throw new ComposeException(
          file + ": invalid YAML: a control character or an invalid escape sequence", e);
    }
    return documents.stream().filter(ComposeNode::isSet).toList();
  }

  private SourceLocation locate(Event event, String key) {
    line = event.getStartMark().map(mark -> mark.getLine() + 1).orElse(line);
    return new SourceLocation(file, line, key);
  }

  private ComposeNode node(NodeEvent event, SourceLocation location, int depth) {
    count(ComposeNode.at(location), depth);
    if (event instanceof AliasEvent alias) {
      ComposeNode target = anchors.get(alias.getAlias());
      if (target == null) {
        throw location.error("the alias has no anchor above it; quote text that starts with '*'");
      }
      count(target, depth);
      return new ComposeNode(location, target.value(), target.tag());
    }
    ComposeNode node =
        switch (event) {
          case ScalarEvent scalar ->
              tagged(location, scalar.getTag())
                  .withValue(
                      scalar.isPlain() && !scalar.getTag().orElse("").endsWith(":str")
                          ? resolve(scalar.getValue())
                          : scalar.getValue());
          case SequenceStartEvent start ->
              tagged(location, start.getTag()).withItems(items(location.key(), depth + 1));
          case MappingStartEvent start ->
              tagged(location, start.getTag()).withEntries(entries(depth + 1));
          default -> throw new IllegalStateException("unexpected event " + event.getEventId());
        };
    event.getAnchor().ifPresent(anchor -> anchors.put(anchor, node));
    return node;
  }

  private void count(ComposeNode node, int depth) {
    if (depth > MAX_DEPTH || ++values > MAX_VALUES) {
      throw node.error(
          "the file exceeds the limit of %d values or %d levels, including aliases"
              .formatted(MAX_VALUES, MAX_DEPTH));
    }
    node.items().forEach(item -> count(item, depth + 1));
    node.entries()
        .forEach((key, entry) -> {
          keys.add(key.length(), entry.location());
          count(entry, depth + 1);
        });
  }

  private ComposeNode tagged(SourceLocation location, Optional<String> tag) {
    return new ComposeNode(
        location,
        null,
        switch (tag.orElse("").replace("tag:yaml.org,2002:", "")) {
          case "!reset" -> ComposeNode.MergeTag.RESET;
          case "!override" -> ComposeNode.MergeTag.OVERRIDE;
          case "", "str", "int", "float", "bool", "null", "map", "seq", "timestamp" ->
              ComposeNode.MergeTag.MERGE;
          case "binary" -> throw location.error("!!binary is not supported; write the text itself");
          default -> {
            warnings.accept(
                location.format(
                    "as in Docker, an unknown YAML tag is dropped; quote text that starts with"
                        + " '!'"));
            yield ComposeNode.MergeTag.MERGE;
          }
        });
  }

  private List<ComposeNode> items(String key, int depth) {
    List<ComposeNode> items = new ArrayList<>();
    while (events.next() instanceof NodeEvent event) {
      items.add(node(event, locate(event, key), depth));
    }
    return items;
  }

  private Map<String, ComposeNode> entries(int depth) {
    Map<String, ComposeNode> entries = new LinkedHashMap<>();
    while (events.next() instanceof NodeEvent event) {
      String resolved = node(event, locate(event, ""), depth).text();
      String key = event instanceof ScalarEvent scalar ? scalar.getValue() : resolved;
      SourceLocation location = locate(event, key);
      ComposeNode earlier = entries.put(key, node((NodeEvent) events.next(), location, depth));
      if (earlier != null) {
        throw location.error("already defined on line " + earlier.location().line());
      }
    }
    ComposeNode merged = entries.remove("<<");
    if (merged != null) {
      for (ComposeNode source : merged.isList() ? merged.items() : List.of(merged)) {
        if (!source.isMap()) {
          throw source.error("expected a mapping");
        }
        source.entries().forEach(entries::putIfAbsent);
      }
    }
    return entries;
  }

  /** Returns the value of an unquoted scalar. */
  static @Nullable Object resolve(String text) {
    String digits = text.startsWith("_") ? text : text.replace("_", "");
    if (INTEGER.matcher(digits).matches()) {
      return Long.decode(digits.replace("o", ""));
    }
    return switch (text) {
      case "", "~", "null", "Null", "NULL" -> null;
      case "true", "True", "TRUE" -> true;
      case "false", "False", "FALSE" -> false;
      default -> DECIMAL.matcher(digits).matches() ? Double.valueOf(digits) : text;
    };
  }
}
