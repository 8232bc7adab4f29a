package kontiki.orchestrator.api.table;

import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.table.TableLayout.Column;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;

/** Table layouts for NodeMetrics and PodMetrics (metrics.k8s.io). */
final class ResourceMetricsTables {
  private static final List<Column> COLUMNS =
      List.of(
          new Column("Name", "string", "name", "Name of the resource", 0),
          new Column("cpu", "string", "quantity", "", 0),
          new Column("memory", "string", "quantity", "", 0),
          new Column("Window", "string", "duration", "", 0));

  private ResourceMetricsTables() {}

  static void addTo(Map<String, TableLayout> all) {
    all.put(
        "NodeMetrics.metrics.k8s.io",
        new TableLayout(
            COLUMNS, (object, row) -> print(object, List.of(object.ensureObject("usage")), row)));
    all.put(
        "PodMetrics.metrics.k8s.io",
        new TableLayout(
            COLUMNS,
            (object, row) ->
                print(
                    object,
                    object.objects("containers").stream()
                        .map(container -> container.ensureObject("usage"))
                        .toList(),
                    row)));
  }

  private static void print(JsonObject object, List<JsonObject> usages, TableLayout.Row row) {
    row.name(object)
        .add(sum(usages, "cpu"))
        .add(sum(usages, "memory"))
        .add(object.string("window", ""));
  }

  private static String sum(List<JsonObject> usages, String resource) {
    return usages.stream()
        .map(usage -> Quantity.parse(usage.string(resource, "0")))
        .reduce(Quantity.ZERO, Quantity::plus)
        .toString();
  }
}
