package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.table.TableLayout;
import kontiki.orchestrator.api.table.Tables;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Builds the table layout of a custom resource from its CRD's {@code additionalPrinterColumns}. */
final class CrdPrinterColumns {
  private record Cell(String type, JsonPath path) {}

  private CrdPrinterColumns() {}

  static TableLayout of(List<JsonObject> definitions) {
    if (definitions.isEmpty()) {
      return Tables.DEFAULT;
    }
    List<TableLayout.Column> columns = new ArrayList<>();
    columns.add(Tables.DEFAULT.columns().getFirst());
    List<Cell> cells = new ArrayList<>();
    for (JsonObject definition : definitions) {
      String type = definition.string("type", "string");
      String name = definition.string("name", "");
      String path = definition.string("jsonPath", "");
      columns.add(
          new TableLayout.Column(
              name,
              type,
              definition.string("format", ""),
              definition.string(
                  "description", "Custom resource definition column (in JSONPath format): " + path),
              Math.toIntExact(definition.integer("priority", 0))));
      cells.add(new Cell(type, JsonPath.parseLeniently(path)));
    }
    return new TableLayout(
        List.copyOf(columns),
        (object, row) -> {
          row.name(object);
          for (Cell cell : cells) {
            addCell(row, cell, cell.path().first(object));
          }
        });
  }

  /** Adds a cell. As in Kubernetes, a value not of the column's type is shown as empty. */
  private static void addCell(TableLayout.Row row, Cell cell, @Nullable Object value) {
    switch (cell.type()) {
      case "integer" -> row.add(value instanceof Double real ? real.longValue() : number(value));
      case "number" -> row.add(number(value));
      case "boolean" -> row.add(value instanceof Boolean ? value : null);
      case "date" -> {
        if (value instanceof String time) {
          row.since(time);
        } else {
          row.add(null);
        }
      }
      default -> row.add(value == null || value instanceof String ? value : Json.writeText(value));
    }
  }

  private static @Nullable Object number(@Nullable Object value) {
    return value instanceof Number ? value : null;
  }
}
