package kontiki.orchestrator.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.ca.TerminalWriter;
import org.jspecify.annotations.Nullable;

/** Prints objects in an {@code -o} format other than server-side tables. Not thread-safe. */
final class ObjectPrinter {
  static final String FORMATS = "json, yaml, name, jsonpath=TEMPLATE, jsonpath-file=FILE";

  private final String format;
  private final boolean headings;
  private final List<String> columnNames = new ArrayList<>();
  private final List<JsonPathExpression> columnPaths = new ArrayList<>();
  private final TableText table = new TableText();
  private @Nullable JsonPathTemplate template;
  private boolean printed;

  /**
   * Parses the value of {@code -o}.
   *
   * @throws IllegalArgumentException when the format is unknown or its template is malformed
   */
  ObjectPrinter(String output, boolean headings) throws IOException {
    String[] parts = output.split("=", 2);
    this.format = parts[0];
    this.headings = headings;
    switch (format) {
      case "json", "yaml", "name" -> {}
      case "jsonpath" -> template = new JsonPathTemplate(argument(parts));
      case "jsonpath-file" -> template = new JsonPathTemplate(Documents.text(argument(parts)));
      case "custom-columns" -> JsonPathExpression.split(argument(parts)).forEach(this::addColumn);
      default ->
          throw new IllegalArgumentException(
              "unknown output format \""
                  + format
                  + "\": use "
                  + FORMATS
                  + " or custom-columns=SPEC; for other formats, use kubectl");
    }
  }

  private static String argument(String[] parts) {
    if (parts.length < 2 || parts[1].isEmpty()) {
      throw new IllegalArgumentException("-o " + parts[0] + " needs a value after '='");
    }
    return parts[1];
  }

  private void addColumn(String column) {
    String[] parts = column.split(":", 2);
    if (parts.length < 2) {
      throw new IllegalArgumentException(
          "unexpected custom-columns spec: " + column + ", expected <header>:<json-path-expr>");
    }
    columnNames.add(parts[0]);
    columnPaths.add(JsonPathExpression.relaxed(parts[1]));
  }

  /** Formats one object. */
  String text(JsonObject object) {
    return text(object, List.of(object));
  }

  /** Formats several objects as a List. */
  String text(List<JsonObject> items) {
    JsonObject list = JsonObject.of("apiVersion", "v1", "items", items, "kind", "List");
    return text(list.put("metadata", JsonObject.of("resourceVersion", "")), items);
  }

  /** Returns the writer to print to. As in kubectl, data formats are not escaped. */
  PrintWriter destination(PrintWriter out) {
    return format.equals("name") || format.equals("custom-columns") ? out : TerminalWriter.raw(out);
  }

  private String text(JsonObject document, List<JsonObject> items) {
    boolean first = !printed;
    printed = true;
    if (template != null) {
      return template.execute(document);
    }
    return switch (format) {
      case "yaml" -> (first ? "" : "---\n") + Documents.yaml(document);
      case "json" -> new String(Json.writeIndented(document), StandardCharsets.UTF_8) + "\n";
      case "name" -> items.stream().map(item -> name(item) + "\n").collect(Collectors.joining());
      default -> columns(items, first && headings);
    };
  }

  private String columns(List<JsonObject> items, boolean withHeadings) {
    List<List<String>> lines = new ArrayList<>();
    if (withHeadings) {
      lines.add(columnNames);
    }
    for (JsonObject item : items) {
      lines.add(
          columnPaths.stream()
              .map(path -> path.find(item))
              .map(found -> found.isEmpty() ? "<none>" : JsonPathTemplate.join(",", found))
              .toList());
    }
    return table.aligned(lines);
  }

  /** Returns an object's kind and name, such as {@code deployment.apps/web}. */
  static String name(JsonObject object) {
    String apiVersion = object.string("apiVersion", "");
    int slash = apiVersion.indexOf('/');
    return object.string("kind", "").toLowerCase(Locale.ROOT)
        + (slash < 0 ? "" : "." + apiVersion.substring(0, slash))
        + "/"
        + Documents.name(object);
  }
}
