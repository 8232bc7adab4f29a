package kontiki.node.proxy.rules;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The content of one nftables table: its sets, maps and chains by name. Renders a script that
 * replaces the table, or one that updates it from an earlier rule set. {@code nft -f} applies
 * either script atomically. Immutable.
 *
 * @param sets the set definitions, which never change; the kernel fills the session affinity sets
 * @param maps the verdict maps
 */
public record NftRuleSet(
    String family,
    String table,
    SortedMap<String, String> sets,
    SortedMap<String, VerdictMap> maps,
    SortedMap<String, Chain> chains) {

  /** A map from keys to verdicts, both in nftables syntax. */
  public record VerdictMap(String definition, SortedMap<String, String> elements) {}

  /**
   * A chain.
   *
   * @param hook the hook of a base chain, such as {@code type nat hook output priority -100;};
   *     empty for a regular chain
   */
  public record Chain(String hook, List<String> rules) {}

  /** Counts the table and its constant sets, maps, map elements, chains and rules. */
  long size() {
    return 1
        + sets.keySet().stream().filter(name -> !name.startsWith(ServiceChains.AFFINITY)).count()
        + maps.size()
        + elementCount()
        + chains.values().stream().mapToLong(chain -> 1 + chain.rules().size()).sum();
  }

  long elementCount() {
    return maps.values().stream().mapToLong(map -> map.elements().size()).sum();
  }

  /** Returns the transaction that replaces any existing table of this name. */
  public String replacement() {
    StringBuilder text = new StringBuilder();
    String name = family + " " + table;
    text.append("add table ").append(name).append('\n');
    text.append("delete table ").append(name).append('\n');
    text.append("table ").append(name).append(" {\n");
    sets.forEach((set, definition) -> text.append(block("set " + set, List.of(definition))));
    maps.forEach((map, content) -> text.append(block("map " + map, lines(content))));
    chains.forEach((chain, content) -> text.append(block("chain " + chain, lines(content))));
    return text.append("}\n").toString();
  }

  private static List<String> lines(VerdictMap map) {
    List<String> lines = new ArrayList<>(List.of(map.definition()));
    if (!map.elements().isEmpty()) {
      List<String> elements = new ArrayList<>();
      map.elements().forEach((key, verdict) -> elements.add("    " + key + " : " + verdict));
      lines.add("elements = {\n" + String.join(",\n", elements) + "\n  }");
    }
    return lines;
  }

  private static List<String> lines(Chain chain) {
    List<String> lines = new ArrayList<>();
    if (!chain.hook().isEmpty()) {
      lines.add(chain.hook());
    }
    lines.addAll(chain.rules());
    return lines;
  }

  private static String block(String head, List<String> lines) {
    StringBuilder text = new StringBuilder(" ").append(head).append(" {\n");
    lines.forEach(line -> text.append("  ").append(line).append('\n'));
    return text.append(" }\n").toString();
  }

  /**
   * Returns the transaction that turns {@code earlier} into this rule set, or an empty string if
   * they are equal. Unchanged objects are not touched, so dynamic sets keep their elements.
   */
  public String changeFrom(NftRuleSet earlier) {
    if (!earlier.family.equals(family) || !earlier.table.equals(table)) {
      throw new IllegalArgumentException("cannot compare with a different table: " + earlier.table);
    }
    Change change = new Change(family + " " + table + " ");
    sets.forEach((name, definition) -> change.set(name, definition, earlier.sets.get(name)));
    maps.forEach((name, map) -> change.declare(name, map, earlier.maps.get(name)));
    chains.forEach((name, chain) -> change.declare(name, chain, earlier.chains.get(name)));
    chains.forEach((name, chain) -> change.fill(name, chain, earlier.chains.get(name)));
    maps.forEach((name, map) -> change.elements(name, map, earlier.maps.get(name)));
    List<String> removed =
        earlier.chains.keySet().stream().filter(name -> !chains.containsKey(name)).toList();
    // Delete in dependency order: rules refer to maps, and maps refer to chains.
    removed.forEach(name -> change.add("flush chain", name, ""));
    earlier.maps.keySet().stream()
        .filter(name -> !maps.containsKey(name))
        .forEach(name -> change.add("delete map", name, ""));
    removed.forEach(name -> change.add("delete chain", name, ""));
    earlier.sets.keySet().stream()
        .filter(name -> !sets.containsKey(name))
        .forEach(name -> change.add("delete set", name, ""));
    return change.text.toString();
  }

  /** Collects the commands of an update, in an order that the kernel accepts. */
  private record Change(String tablePrefix, StringBuilder text) {
    Change(String tablePrefix) {
      this(tablePrefix, new StringBuilder());
    }

    void add(String verb, String name, String rest) {
      text.append(verb).append(' ').append(tablePrefix).append(name).append(rest).append('\n');
    }

    void set(String name, String definition, @Nullable String before) {
      if (before == null) {
        add("add set", name, " { " + definition + " }");
      } else if (!before.equals(definition)) {
        throw new IllegalStateException("the definition of a set must not change: " + name);
      }
    }

    void declare(String name, VerdictMap map, @Nullable VerdictMap before) {
      if (before == null) {
        add("add map", name, " { " + map.definition() + " }");
      }
    }

    void declare(String name, Chain chain, @Nullable Chain before) {
      if (before == null) {
        add("add chain", name, chain.hook().isEmpty() ? "" : " { " + chain.hook() + " }");
      }
    }

    void fill(String name, Chain chain, @Nullable Chain before) {
      if (chain == before || before != null && before.rules().equals(chain.rules())) {
        return;
      }
      if (before != null) {
        add("flush chain", name, "");
      }
      chain.rules().forEach(rule -> add("add rule", name, " " + rule));
    }

    /** Both maps are sorted by key, so one pass finds the differences. */
    void elements(String name, VerdictMap map, @Nullable VerdictMap before) {
      if (map == before) {
        return;
      }
      List<String> removed = new ArrayList<>();
      List<String> added = new ArrayList<>();
      Iterator<Map.Entry<String, String>> oldEntries =
          (before == null ? new TreeMap<String, String>() : before.elements())
              .entrySet()
              .iterator();
      Iterator<Map.Entry<String, String>> newEntries = map.elements().entrySet().iterator();
      Map.Entry<String, String> old = next(oldEntries);
      Map.Entry<String, String> current = next(newEntries);
      while (old != null && current != null) {
        int order = old.getKey().compareTo(current.getKey());
        boolean isSame = order == 0 && old.getValue().equals(current.getValue());
        if (order <= 0) {
          if (!isSame) {
            removed.add(old.getKey());
          }
          old = next(oldEntries);
        }
        if (order >= 0) {
          if (!isSame) {
            added.add(current.getKey() + " : " + current.getValue());
          }
          current = next(newEntries);
        }
      }
      for (; old != null; old = next(oldEntries)) {
        removed.add(old.getKey());
      }
      for (; current != null; current = next(newEntries)) {
        added.add(current.getKey() + " : " + current.getValue());
      }
      if (!removed.isEmpty()) {
        add("delete element", name, " { " + String.join(", ", removed) + " }");
      }
      if (!added.isEmpty()) {
        add("add element", name, " { " + String.join(", ", added) + " }");
      }
    }

    private static Map.@Nullable Entry<String, String> next(
        Iterator<Map.Entry<String, String>> entries) {
      return entries.hasNext() ? entries.next() : null;
    }
  }
}
