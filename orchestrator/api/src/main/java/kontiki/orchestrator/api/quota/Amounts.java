package kontiki.orchestrator.api.quota;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/** Quantities sorted by resource name, like {@code v1.ResourceList}. Immutable and pure. */
public record Amounts(SortedMap<String, Quantity> byName) {
  public static final Amounts NONE = new Amounts(new TreeMap<>());

  public Amounts {
    byName = Collections.unmodifiableSortedMap(new TreeMap<>(byName));
  }

  /**
   * Parses a JSON resource list; null gives an empty result. Throws IllegalArgumentException if a
   * value is not a quantity.
   */
  public static Amounts of(@Nullable JsonObject list) {
    if (list == null || list.isEmpty()) {
      return NONE;
    }
    SortedMap<String, Quantity> amounts = new TreeMap<>();
    list.forEach((name, value) -> {
      if (value != null) {
        amounts.put(name, Quantity.ofTree(value));
      }
    });
    return new Amounts(amounts);
  }

  public static Amounts of(String name, Quantity quantity) {
    SortedMap<String, Quantity> one = new TreeMap<>();
    one.put(name, quantity);
    return new Amounts(one);
  }

  public boolean isEmpty() {
    return byName.isEmpty();
  }

  public Set<String> names() {
    return byName.keySet();
  }

  public @Nullable Quantity get(String name) {
    return byName.get(name);
  }

  public boolean has(String name) {
    return byName.containsKey(name);
  }

  /** Returns a copy with one quantity added or replaced. */
  public Amounts with(String name, Quantity quantity) {
    SortedMap<String, Quantity> more = new TreeMap<>(byName);
    more.put(name, quantity);
    return new Amounts(more);
  }

  /** Returns the sum. A resource that only one side has keeps its quantity. */
  public Amounts plus(Amounts other) {
    return combine(other, Quantity::plus);
  }

  /** Returns the larger quantity of each resource. */
  public Amounts max(Amounts other) {
    return combine(other, (mine, theirs) -> theirs.compareTo(mine) > 0 ? theirs : mine);
  }

  /** Returns these quantities, plus those of the resources that only the other list has. */
  public Amounts orElse(Amounts other) {
    return combine(other, (mine, theirs) -> mine);
  }

  private Amounts combine(Amounts other, BinaryOperator<Quantity> mergeFunction) {
    if (other.isEmpty()) {
      return this;
    }
    SortedMap<String, Quantity> all = new TreeMap<>(byName);
    other.byName.forEach((name, quantity) -> all.merge(name, quantity, mergeFunction));
    return new Amounts(all);
  }

  /** Returns each resource's increase over an earlier list, omitting those that did not grow. */
  public Amounts growthSince(Amounts before) {
    SortedMap<String, Quantity> growth = new TreeMap<>();
    byName.forEach((name, quantity) -> {
      Quantity old = before.get(name);
      Quantity more = old == null ? quantity : quantity.minus(old);
      if (more.signum() > 0) {
        growth.put(name, more);
      }
    });
    return new Amounts(growth);
  }

  public Amounts only(Predicate<String> names) {
    SortedMap<String, Quantity> filtered = new TreeMap<>(byName);
    filtered.keySet().removeIf(names.negate());
    return new Amounts(filtered);
  }

  public Amounts only(Collection<String> names) {
    return only(names::contains);
  }

  /** Returns the names of the resources that have a limit and exceed it. */
  public List<String> beyond(Amounts limits) {
    List<String> exceeded = new ArrayList<>();
    byName.forEach((name, quantity) -> {
      Quantity limit = limits.get(name);
      if (limit != null && quantity.compareTo(limit) > 0) {
        exceeded.add(name);
      }
    });
    return exceeded;
  }

  public JsonObject toTree() {
    JsonObject tree = new JsonObject(byName.size());
    byName.forEach((name, quantity) -> tree.append(name, quantity.toString()));
    return tree;
  }

  /** Formats the list for messages: {@code cpu=1,memory=1Gi}. */
  @Override
  public String toString() {
    List<String> parts = new ArrayList<>();
    byName.forEach((name, quantity) -> parts.add(name + "=" + quantity));
    return String.join(",", parts);
  }
}
