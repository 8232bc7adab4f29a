package kontiki.orchestrator.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import kontiki.base.cli.TextColumns;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Formats server-side tables (meta.k8s.io/v1 Table) as kubectl does: three spaces between columns,
 * upper-case headers, and low-priority columns only in wide output.
 */
public final class TableFormatter {
  /**
   * The table print options.
   *
   * @param wide whether to include low-priority columns
   * @param namespaces whether to add a first column with the namespace
   * @param labels whether to add a last column with the labels
   * @param headers whether to print the header line
   * @param prefix written before each name, for example {@code pod/}; may be empty
   */
  public record Style(
      boolean wide, boolean namespaces, boolean labels, boolean headers, String prefix) {
    public Style withoutHeaders() {
      return new Style(wide, namespaces, labels, false, prefix);
    }
  }

  private static final int GAP = 3;
  private static final int MIN_WIDTH = 3;

  private final TextColumns layout = new TextColumns(GAP, _ -> MIN_WIDTH, _ -> false);

  /** Formats a table, with a newline after each line. */
  public static String format(JsonObject table, Style style) {
    return new TableFormatter().formatNext(table, style);
  }

  /** Formats a table, aligned with this instance's earlier output. */
  public String formatNext(JsonObject table, Style style) {
    List<JsonObject> columns = table.objects("columnDefinitions");
    List<List<String>> lines = new ArrayList<>();
    if (style.headers()) {
      lines.add(headers(columns, style));
    }
    for (JsonObject row : table.objects("rows")) {
      lines.add(cells(columns, row, style));
    }
    return align(lines);
  }

  public static List<String> headers(List<JsonObject> columns, Style style) {
    List<String> out = new ArrayList<>();
    if (style.namespaces()) {
      out.add("NAMESPACE");
    }
    for (JsonObject column : columns) {
      if (isVisible(column, style)) {
        out.add(column.string("name", "").toUpperCase(Locale.ROOT));
      }
    }
    if (style.labels()) {
      out.add("LABELS");
    }
    return out;
  }

  public static List<String> cells(List<JsonObject> columns, JsonObject row, Style style) {
    List<String> out = new ArrayList<>();
    JsonObject metadata = row.objectOrEmpty("object", "metadata");
    if (style.namespaces()) {
      out.add(metadata.string("namespace", ""));
    }
    JsonArray cells = row.list("cells");
    for (int i = 0; i < columns.size(); i++) {
      if (isVisible(columns.get(i), style)) {
        Object cell = cells == null || i >= cells.size() ? null : cells.get(i);
        String text = cell == null ? "<none>" : String.valueOf(cell);
        out.add(out.size() == (style.namespaces() ? 1 : 0) ? style.prefix() + text : text);
      }
    }
    if (style.labels()) {
      out.add(labels(metadata.object("labels")));
    }
    return out;
  }

  /** Formats labels as {@code key=value,key=value}, or {@code <none>}. */
  static String labels(@Nullable JsonObject labels) {
    if (labels == null || labels.isEmpty()) {
      return "<none>";
    }
    List<String> pairs = new ArrayList<>();
    labels.forEach((key, value) -> pairs.add(key + "=" + value));
    pairs.sort(null);
    return String.join(",", pairs);
  }

  private static boolean isVisible(JsonObject column, Style style) {
    return style.wide() || column.integer("priority", 0) == 0;
  }

  /** Replaces control characters, so that a value cannot send escape sequences to a terminal. */
  public static String printable(String text) {
    char[] characters = text.toCharArray();
    for (int i = 0; i < characters.length; i++) {
      characters[i] = Character.isISOControl(characters[i]) ? ' ' : characters[i];
    }
    return new String(characters);
  }

  /** Formats rows of cells, aligned with this instance's earlier output. */
  public String align(List<List<String>> lines) {
    StringBuilder out = new StringBuilder();
    layout.format(lines).forEach(line -> out.append(printable(line)).append('\n'));
    return out.toString();
  }
}
