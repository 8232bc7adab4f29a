package kontiki.orchestrator.api.schema;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.schema.Schema.Kind;
import org.jspecify.annotations.Nullable;

/**
 * Parses a {@code .types} resource, which lists the types of one group version. The format is
 * described in the file's header.
 */
final class TypeTableParser {
  private static final Map<Character, Schema> SCALARS =
      Map.ofEntries(
          Map.entry('s', Schema.scalar(Kind.STRING)),
          Map.entry('i', Schema.scalar(Kind.INT32)),
          Map.entry('l', Schema.scalar(Kind.INT64)),
          Map.entry('b', Schema.scalar(Kind.BOOLEAN)),
          Map.entry('d', Schema.scalar(Kind.DOUBLE)),
          Map.entry('y', Schema.scalar(Kind.BYTES)),
          Map.entry('T', Schema.scalar(Kind.TIME)),
          Map.entry('M', Schema.scalar(Kind.MICRO_TIME)),
          Map.entry('D', Schema.scalar(Kind.DURATION)),
          Map.entry('Q', Schema.scalar(Kind.QUANTITY)),
          Map.entry('N', Schema.scalar(Kind.INT_OR_STRING)),
          Map.entry('R', Schema.scalar(Kind.ANY)),
          Map.entry('E', Schema.scalar(Kind.STRINGS)));

  private final String home;
  private final Map<String, StructType> types = new LinkedHashMap<>();
  private final List<Field> fields = new ArrayList<>();
  private String @Nullable [] typeHeader;

  private TypeTableParser(String home) {
    this.home = home;
  }

  static Map<String, StructType> read(String home) {
    String name = home.replace('/', '_') + ".types";
    try (InputStream table = TypeTableParser.class.getResourceAsStream(name)) {
      if (table == null) {
        return Map.of();
      }
      TypeTableParser parser = new TypeTableParser(home);
      new String(table.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(parser::parseLine);
      parser.finishType();
      return Collections.unmodifiableMap(parser.types);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(name, unreadable);
    }
  }

  private void parseLine(String line) {
    if (line.startsWith("#")) {
      return;
    }
    if (line.startsWith("  ")) {
      parseField(line.substring(2).split(" ", 5));
    } else {
      finishType();
      typeHeader = line.split(" ");
    }
  }

  private void finishType() {
    String[] tokens = typeHeader;
    if (tokens != null) {
      List<String> modifiers = List.of(tokens).subList(1, tokens.length);
      types.put(
          tokens[0],
          new StructType(
              home, tokens[0], modifiers.contains("typed"), modifiers.contains("atomic"), fields));
    }
    fields.clear();
  }

  private void parseField(String[] cells) {
    String flags = cells[2];
    Schema schema = parseSchema(cells[3]);
    if (cells.length > 4 && cells[4].equals("granular")) {
      schema = schema.granular();
    }
    boolean inline = flags.indexOf('I') >= 0;
    fields.add(
        new Field(
            inline ? "" : cells[0].intern(),
            Integer.parseInt(cells[1]),
            fields.size(),
            cells.length > 4 ? schema.merging(parseMerge(cells[4])) : schema,
            flags.indexOf('p') >= 0,
            flags.indexOf('a') >= 0,
            flags.indexOf('z') >= 0,
            inline));
  }

  private Schema parseSchema(String cell) {
    return switch (cell.charAt(0)) {
      case '[' -> Schema.list(parseSchema(cell.substring(1)));
      case '{' -> Schema.map(parseSchema(cell.substring(1)));
      case '#' -> reference(cell.substring(1));
      case 'B' -> Schema.schemaOr(Kind.SCHEMA_OR_BOOL, this::jsonSchema);
      case 'A' -> Schema.schemaOr(Kind.SCHEMA_OR_ARRAY, this::jsonSchema);
      case 'S' -> Schema.schemaOr(Kind.SCHEMA_OR_STRINGS, this::jsonSchema);
      default -> {
        Schema scalar = SCALARS.get(cell.charAt(0));
        if (scalar == null || cell.length() != 1) {
          throw new IllegalStateException(home + ": no such type: " + cell);
        }
        yield scalar;
      }
    };
  }

  private Schema reference(String name) {
    int dot = name.lastIndexOf('.');
    String targetPackage = dot < 0 ? home : name.substring(0, dot);
    String type = name.substring(dot + 1);
    return Schema.struct(() -> BuiltinSchemas.struct(targetPackage, type));
  }

  private StructType jsonSchema() {
    return BuiltinSchemas.struct(home, "JSONSchemaProps");
  }

  /**
   * {@code map=name|merge,retainKeys=name}, {@code atomic}, {@code set|merge}, {@code |replace}.
   */
  private static Merge parseMerge(String cell) {
    int bar = cell.indexOf('|');
    String apply = bar < 0 ? cell : cell.substring(0, bar);
    String patch = bar < 0 ? "" : cell.substring(bar + 1);
    String keys = after(apply, '=');
    String strategies = before(patch, '=');
    String patchKey = after(patch, '=');
    return new Merge(
        switch (before(apply, '=')) {
          case "set" -> ListType.SET;
          case "map" -> ListType.MAP;
          case "atomic", "granular", "" -> ListType.ATOMIC;
          default -> throw new IllegalStateException("no such list type: " + cell);
        },
        keys.isEmpty() ? List.of() : List.of(keys.split(",")),
        apply.equals("atomic"),
        strategies.isEmpty() ? Set.of() : Set.of(strategies.split(",")),
        patchKey.isEmpty() ? null : patchKey);
  }

  private static String before(String text, char separator) {
    int at = text.indexOf(separator);
    return at < 0 ? text : text.substring(0, at);
  }

  private static String after(String text, char separator) {
    int at = text.indexOf(separator);
    return at < 0 ? "" : text.substring(at + 1);
  }
}
