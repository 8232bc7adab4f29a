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
  private static final String PREFIX_ORDER = "fkvi";

  private static final Comparator<String> ORDER =
      (one, other) ->
          one.charAt(0) == other.charAt(0)
              ? one.compareTo(other)
              : PREFIX_ORDER.indexOf(one.charAt(0)) - PREFIX_ORDER.indexOf(other.charAt(0));

  private static final class Node {
    boolean member;
    @Nullable FieldSet children;

    boolean isUnused() {
      return !member && (children == null || children.isEmpty());
    }
  }

  private final TreeMap<String, Node> nodes = new TreeMap<>(ORDER);

  boolean isEmpty() {
    return nodes.isEmpty();
  }

  void insert(List<String> path) {
    FieldSet current = this;
    for (int i = 0; i < path.size(); i++) {
      Node node = current.nodes.computeIfAbsent(path.get(i), step -> new Node());
      if (i == path.size() - 1) {
        node.member = true;
      } else {
        current = childrenOf(node);
      }
    }
  }

  private static FieldSet childrenOf(Node node) {
    FieldSet children = node.children;
    if (children == null) {
      children = new FieldSet();
      node.children = children;
    }
    return children;
  }

  /** Returns whether the single-element path is a member of the set. */
  boolean has(String step) {
    Node node = nodes.get(step);
    return node != null && node.member;
  }

  /** Returns whether any path in the set starts with this element. */
  boolean hasPrefix(String step) {
    return nodes.containsKey(step);
  }

  /** Returns the paths that start with this element, with it stripped, or null if none do. */
  @Nullable FieldSet withPrefix(String step) {
    Node node = nodes.get(step);
    return node == null ? null : node.children;
  }

  FieldSet union(FieldSet other) {
    if (isEmpty() || other.isEmpty()) {
      return isEmpty() ? other : this;
    }
    FieldSet union = new FieldSet();
    union.nodes.putAll(nodes);
    other.nodes.forEach((step, node) -> union.nodes.merge(step, node, FieldSet::mergeNodes));
    return union;
  }

  private static Node mergeNodes(Node one, Node other) {
    Node both = new Node();
    both.member = one.member || other.member;
    both.children =
        one.children == null || other.children == null
            ? one.children == null ? other.children : one.children
            : one.children.union(other.children);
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
    FieldSet result = new FieldSet();
    nodes.forEach((step, node) -> {
      Node otherNode = other.nodes.get(step);
      if (otherNode == null) {
        if (!common) {
          result.nodes.put(step, node);
        }
        return;
      }
      if (recursive && otherNode.member) {
        return;
      }
      Node filtered = new Node();
      filtered.member = node.member && otherNode.member == common;
      if (node.children != null) {
        FieldSet otherChildren = otherNode.children == null ? new FieldSet() : otherNode.children;
        FieldSet children = node.children.filter(otherChildren, common, recursive);
        filtered.children = children.isEmpty() ? null : children;
      }
      if (!filtered.isUnused()) {
        result.nodes.put(step, filtered);
      }
    });
    return result;
  }

  /** Serializes the set as fieldsV1. */
  JsonObject toTree() {
    JsonObject tree = new JsonObject(nodes.size());
    nodes.forEach((step, node) -> {
      JsonObject value = new JsonObject();
      if (node.children != null && !node.children.isEmpty()) {
        if (node.member) {
          value.append(".", new JsonObject(0));
        }
        node.children.toTree().forEach(value::append);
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
      if (!(value instanceof JsonObject children)) {
        throw new IllegalArgumentException("invalid fieldsV1 under " + step);
      }
      Node node = new Node();
      node.member = children.isEmpty() || children.has(".");
      FieldSet inner = of(children);
      node.children = inner.isEmpty() ? null : inner;
      set.nodes.put(step, node);
    });
    return set;
  }

  /** Visits every path, formatted as in errors: {@code .spec.containers[name="a"].image}. */
  void forEachPath(Consumer<String> action) {
    visitPaths("", action);
  }

  private void visitPaths(String prefix, Consumer<String> action) {
    for (Map.Entry<String, Node> entry : nodes.entrySet()) {
      String path = prefix + formatElement(entry.getKey());
      if (entry.getValue().member) {
        action.accept(path);
      }
      FieldSet children = entry.getValue().children;
      if (children != null) {
        children.visitPaths(path, action);
      }
    }
  }

  private static String formatElement(String step) {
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
