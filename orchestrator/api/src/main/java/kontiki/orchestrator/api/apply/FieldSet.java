package kontiki.orchestrator.api.apply;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * A set of field paths, as stored in {@code metadata.managedFields} ({@code fieldsV1}). Path
 * elements use the same notation: {@code f:NAME} for a field, {@code k:{"name":"a"}} for the list
 * item with these keys, {@code v:"x"} for the item with this value. One thread inserts the paths
 * while the set is built. It must not change afterwards, because derived sets share its nodes.
 */
final class FieldSet {
  private static final String KINDS = "fkvi";

  private static final Comparator<String> ORDER =
      (one, other) ->
          one.charAt(0) == other.charAt(0)
              ? one.compareTo(other)
              : KINDS.indexOf(one.charAt(0)) - KINDS.indexOf(other.charAt(0));

  private static final class Node {
    boolean member;
    @Nullable FieldSet below;

    boolean nothing() {
      return !member && (below == null || below.isEmpty());
    }
  }

  private final TreeMap<String, Node> nodes = new TreeMap<>(ORDER);

  boolean isEmpty() {
    return nodes.isEmpty();
  }

  void insert(List<String> path) {
    FieldSet here = this;
    for (int i = 0; i < path.size(); i++) {
      Node node = here.nodes.computeIfAbsent(path.get(i), step -> new Node());
      if (i == path.size() - 1) {
        node.member = true;
      } else {
        here = below(node);
      }
    }
  }

  private static FieldSet below(Node node) {
    FieldSet below = node.below;
    if (below == null) {
      below = new FieldSet();
      node.below = below;
    }
    return below;
  }

  /** Returns whether the single-element path is a member of the set. */
  boolean has(String step) {
    Node node = nodes.get(step);
    return node != null && node.member;
  }

  /** Returns whether any path in the set starts with this element. */
  boolean touches(String step) {
    return nodes.containsKey(step);
  }

  /**
   * Returns the paths that start with this element, with the element stripped, or null if there are
   * none.
   */
  @Nullable FieldSet under(String step) {
    Node node = nodes.get(step);
    return node == null ? null : node.below;
  }

  FieldSet union(FieldSet other) {
    if (isEmpty() || other.isEmpty()) {
      return isEmpty() ? other : this;
    }
    FieldSet union = new FieldSet();
    union.nodes.putAll(nodes);
    other.nodes.forEach((step, node) -> union.nodes.merge(step, node, FieldSet::together));
    return union;
  }

  private static Node together(Node one, Node other) {
    Node both = new Node();
    both.member = one.member || other.member;
    both.below =
        one.below == null || other.below == null
            ? one.below == null ? other.below : one.below
            : one.below.union(other.below);
    return both;
  }

  /** Returns the paths that are not in the other set. */
  FieldSet difference(FieldSet other) {
    return filter(other, false, false);
  }

  /** Returns the paths that are neither in the other set nor below one of its paths. */
  FieldSet recursiveDifference(FieldSet other) {
    return filter(other, false, true);
  }

  /** Returns the paths that are in both sets. */
  FieldSet intersection(FieldSet other) {
    return filter(other, true, false);
  }

  private FieldSet filter(FieldSet other, boolean common, boolean recursive) {
    if (other.isEmpty()) {
      return common ? other : this;
    }
    FieldSet kept = new FieldSet();
    nodes.forEach((step, node) -> {
      Node there = other.nodes.get(step);
      if (there == null) {
        if (!common) {
          kept.nodes.put(step, node);
        }
        return;
      }
      if (recursive && there.member) {
        return;
      }
      Node left = new Node();
      left.member = node.member && there.member == common;
      if (node.below != null) {
        FieldSet belowThere = there.below == null ? new FieldSet() : there.below;
        FieldSet below = node.below.filter(belowThere, common, recursive);
        left.below = below.isEmpty() ? null : below;
      }
      if (!left.nothing()) {
        kept.nodes.put(step, left);
      }
    });
    return kept;
  }

  /** Serializes the set as fieldsV1. */
  JsonObject toTree() {
    JsonObject tree = new JsonObject(nodes.size());
    nodes.forEach((step, node) -> {
      JsonObject value = new JsonObject();
      if (node.below != null && !node.below.isEmpty()) {
        if (node.member) {
          value.append(".", new JsonObject(0));
        }
        node.below.toTree().forEach(value::append);
      }
      tree.append(step, value);
    });
    return tree;
  }

  /** Parses fieldsV1. Throws IllegalArgumentException if it is malformed. */
  static FieldSet of(JsonObject tree) {
    FieldSet set = new FieldSet();
    tree.forEach((step, value) -> {
      if (step.equals(".")) {
        return;
      }
      if (step.length() < 2 || step.charAt(1) != ':' || "fkvi".indexOf(step.charAt(0)) < 0) {
        throw new IllegalArgumentException("invalid path element: " + step);
      }
      if (!(value instanceof JsonObject below)) {
        throw new IllegalArgumentException("invalid fieldsV1 under " + step);
      }
      Node node = new Node();
      node.member = below.isEmpty() || below.has(".");
      FieldSet inner = of(below);
      node.below = inner.isEmpty() ? null : inner;
      set.nodes.put(step, node);
    });
    return set;
  }

  /**
   * Visits every path, formatted as in error messages: {@code .spec.containers[name="a"].image}.
   */
  void forEachPath(Consumer<String> action) {
    tell("", action);
  }

  private void tell(String prefix, Consumer<String> action) {
    for (Map.Entry<String, Node> entry : nodes.entrySet()) {
      String path = prefix + text(entry.getKey());
      if (entry.getValue().member) {
        action.accept(path);
      }
      FieldSet below = entry.getValue().below;
      if (below != null) {
        below.tell(path, action);
      }
    }
  }

  private static String text(String step) {
    String content = step.substring(2);
    return switch (step.charAt(0)) {
      case 'f' -> "." + content;
      case 'k' -> {
        List<String> keys = new ArrayList<>();
        Json.parseObject(content)
            .forEach((key, value) -> keys.add(key + "=" + Json.writeText(value)));
        yield "[" + String.join(",", keys) + "]";
      }
      case 'v' -> "[=" + content + "]";
      default -> "[" + content + "]";
    };
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other || other instanceof FieldSet set && set.toTree().equals(toTree());
  }

  @Override
  public int hashCode() {
    return toTree().hashCode();
  }

  @Override
  public String toString() {
    return toTree().toString();
  }
}
