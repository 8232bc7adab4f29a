package kontiki.orchestrator.api.cel;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import dev.cel.common.types.CelType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.StructType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.RegularExpressions;

/**
 * A compiled entry of a MutatingAdmissionPolicy's {@code mutations}. Its expression builds object
 * literals, such as {@code Object{spec: Object.spec{replicas: 2}}} or {@code JSONPatch{op: "add",
 * ...}} (apiserver, pkg/cel/mutation). Immutable and thread-safe.
 */
public final class Mutation {
  private static final String OBJECT = "Object";
  private static final Pattern WRITTEN =
      RegularExpressions.compile("\\bObject(?:\\.[A-Za-z_][A-Za-z0-9_]*)*");
  private static final Pattern NAME = RegularExpressions.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final StructType PATCH =
      Language.struct(
          "JSONPatch",
          Map.of(
              "op", SimpleType.STRING,
              "path", SimpleType.STRING,
              "from", SimpleType.STRING,
              "value", SimpleType.DYN));

  private final Expression expression;
  private final boolean applies;

  private Mutation(Expression expression, boolean applies) {
    this.expression = expression;
    this.applies = applies;
  }

  /**
   * Compiles a mutation.
   *
   * @param applies true if it returns an apply configuration, false if it returns JSON patch
   *     operations
   * @throws CompilationException if the expression is invalid
   */
  static Mutation of(Environment environment, String text, boolean applies) {
    List<StructType> types = new ArrayList<>(types(text));
    types.add(PATCH);
    return new Mutation(
        environment.with(types).compile(text, applies ? OBJECT : "list(JSONPatch)"), applies);
  }

  /**
   * Declares the object types that an expression instantiates. They have no schema, so every
   * identifier in the expression is accepted as a field.
   */
  private static List<StructType> types(String text) {
    Map<String, CelType> fields = new LinkedHashMap<>();
    for (Matcher names = NAME.matcher(text); names.find(); ) {
      fields.put(names.group(), SimpleType.DYN);
    }
    Set<String> types = new LinkedHashSet<>();
    for (Matcher written = WRITTEN.matcher(text); written.find(); ) {
      types.add(written.group());
    }
    return types.stream().map(name -> Language.struct(name, fields)).toList();
  }

  /**
   * Returns true if the mutation produces an apply configuration, false if it produces a JSON
   * patch.
   */
  public boolean applies() {
    return applies;
  }

  /**
   * Evaluates the mutation to an apply configuration; see {@link Expression#tree}.
   *
   * @throws EvaluationException if the type name of an object literal does not match its field path
   */
  public JsonObject configuration(Variables variables, Budget budget) {
    Object value = expression.evaluate(variables, budget);
    checkPlace(value, OBJECT);
    if (Values.toTree(value) instanceof JsonObject tree) {
      return tree;
    }
    throw new EvaluationException("unsupported return type from ApplyConfiguration expression");
  }

  /** Evaluates the mutation to JSON patch operations; see {@link #configuration}. */
  public JsonArray patch(Variables variables, Budget budget) {
    Object value = expression.evaluate(variables, budget);
    for (Object operation : value instanceof List<?> operations ? operations : List.of()) {
      Object added = Values.find(operation, "value");
      if (added instanceof Values.Written written) {
        checkPlace(written, written.type());
      }
    }
    return Values.toTree(value) instanceof JsonArray operations ? operations : new JsonArray();
  }

  private static void checkPlace(Object value, String place) {
    switch (value) {
      case Values.Written written -> {
        if (!written.type().equals(place)) {
          throw new EvaluationException(
              "type mismatch: unexpected type name \""
                  + written.type()
                  + "\", expected \""
                  + place
                  + "\", which matches field name path from root Object type");
        }
        written.forEach((key, part) -> checkPlace(part, place + "." + key));
      }
      case Map<?, ?> map -> map.values().forEach(part -> checkPlace(part, place));
      case List<?> items -> items.forEach(item -> checkPlace(Values.of(item), place));
      default -> {
        // Scalars have no type name to check.
      }
    }
  }
}
