package kontiki.orchestrator.cli.output;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Summarizes a row of a server-side Table in a few words, such as {@code 1/1 Running}. */
public final class RowStatus {
  private static final Set<String> STATUS_COLUMNS =
      Set.of("Ready", "Status", "Completions", "Desired");

  private RowStatus() {}

  /** Returns the values of the row's status columns. The result is empty if there are none. */
  public static String text(List<JsonObject> columns, @Nullable JsonArray cells) {
    Map<String, String> values = new LinkedHashMap<>();
    for (int i = 0; cells != null && i < Math.min(columns.size(), cells.size()); i++) {
      String column = columns.get(i).string("name", "");
      if (STATUS_COLUMNS.contains(column) && cells.get(i) != null) {
        values.put(column, String.valueOf(cells.get(i)));
      }
    }
    String desired = values.remove("Desired");
    if (desired != null) {
      // Combine the two as ready/desired, like the Ready column of other kinds.
      values.computeIfPresent("Ready", (column, ready) -> ready + "/" + desired);
    }
    return String.join(" ", values.values());
  }
}
