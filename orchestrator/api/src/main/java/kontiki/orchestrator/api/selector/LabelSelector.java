package kontiki.orchestrator.api.selector;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.selector.Requirement.Operator;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * A label selector. It matches if all its requirements do.
 *
 * @param nothing whether it matches no object, regardless of its requirements
 */
public record LabelSelector(List<Requirement> requirements, boolean nothing) {
  public static final LabelSelector EVERYTHING = new LabelSelector(List.of(), false);
  public static final LabelSelector NOTHING = new LabelSelector(List.of(), true);

  public LabelSelector {
    requirements = List.copyOf(requirements);
  }

  /**
   * Parses the query parameter syntax, such as {@code a=b,c!=d,e in (f,g),!h}. Throws
   * IllegalArgumentException if it is malformed.
   */
  public static LabelSelector parse(String text) {
    return text.isBlank()
        ? EVERYTHING
        : new LabelSelector(new LabelSelectorParser(text).requirements(), false);
  }

  /**
   * Converts a meta/v1 LabelSelector with matchLabels and matchExpressions. Null matches nothing,
   * and an empty selector matches everything. Throws IllegalArgumentException for an unknown
   * operator.
   */
  public static LabelSelector of(@Nullable JsonObject tree) {
    if (tree == null) {
      return NOTHING;
    }
    List<Requirement> requirements = new ArrayList<>(labels(tree.object("matchLabels")));
    for (JsonObject expression : tree.objects("matchExpressions")) {
      requirements.add(
          new Requirement(
              expression.string("key", ""),
              operator(expression.string("operator", "")),
              expression.strings("values")));
    }
    return new LabelSelector(requirements, false);
  }

  /**
   * Converts a plain label map, as used by Services and ReplicationControllers. A null or empty map
   * matches nothing.
   */
  public static LabelSelector ofMap(@Nullable JsonObject map) {
    return map == null || map.isEmpty() ? NOTHING : new LabelSelector(labels(map), false);
  }

  private static List<Requirement> labels(@Nullable JsonObject map) {
    List<Requirement> requirements = new ArrayList<>();
    if (map != null) {
      for (String key : map.keys()) {
        requirements.add(new Requirement(key, Operator.IN, List.of(map.string(key, ""))));
      }
    }
    return requirements;
  }

  private static Operator operator(String name) {
    return switch (name) {
      case "In" -> Operator.IN;
      case "NotIn" -> Operator.NOT_IN;
      case "Exists" -> Operator.EXISTS;
      case "DoesNotExist" -> Operator.DOES_NOT_EXIST;
      case "Gt" -> Operator.GREATER_THAN;
      case "Lt" -> Operator.LESS_THAN;
      default ->
          throw new IllegalArgumentException(
              "\"" + name + "\" is not a valid label selector operator");
    };
  }

  public boolean matches(@Nullable JsonObject labels) {
    return matches(key -> labels == null ? null : labels.string(key));
  }

  public boolean matches(Function<String, @Nullable String> labels) {
    if (nothing) {
      return false;
    }
    for (Requirement requirement : requirements) {
      if (!requirement.holds(labels.apply(requirement.key()))) {
        return false;
      }
    }
    return true;
  }

  public boolean isEverything() {
    return !nothing && requirements.isEmpty();
  }

  /** Returns the query parameter syntax. The same requirements give the same string. */
  @Override
  public String toString() {
    return requirements.stream()
        .map(Requirement::toString)
        .sorted()
        .collect(Collectors.joining(","));
  }
}
