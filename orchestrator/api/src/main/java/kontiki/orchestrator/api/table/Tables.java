package kontiki.orchestrator.api.table;

import java.util.HashMap;
import java.util.Map;

/** Registry of the table layouts of built-in kinds. Kinds without one show name and age. */
public final class Tables {
  /** The default layout, with the name and age columns. */
  public static final TableLayout DEFAULT =
      TableLayout.of((object, row) -> row.name(object).age(object), "Name", "Age");

  /** The layout with the name and the creation time. */
  static final TableLayout CREATED_AT =
      TableLayout.of(
          (object, row) ->
              row.name(object).add(TableCells.text(object, "metadata", "creationTimestamp")),
          "Name",
          "Created At");

  private static final Map<String, TableLayout> LAYOUTS = layouts();

  private Tables() {}

  private static Map<String, TableLayout> layouts() {
    Map<String, TableLayout> all = new HashMap<>();
    PodTables.addTo(all);
    WorkloadTables.addTo(all);
    ServicePrinterColumns.addTo(all);
    CoreTables.addTo(all);
    StorageTables.addTo(all);
    RbacAndExtensionTables.addTo(all);
    PolicyPrinterColumns.addTo(all);
    DraPrinterColumns.addTo(all);
    ResourceMetricsTables.addTo(all);
    return Map.copyOf(all);
  }

  /**
   * Returns the layout of a kind.
   *
   * @param group the API group; empty for the core group
   */
  public static TableLayout of(String group, String kind) {
    return LAYOUTS.getOrDefault(key(group, kind), DEFAULT);
  }

  static String key(String group, String kind) {
    return group.isEmpty() ? kind : kind + "." + group;
  }
}
