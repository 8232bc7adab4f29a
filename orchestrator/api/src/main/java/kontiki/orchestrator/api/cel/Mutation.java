package kontiki.orchestrator.api.cel;

import com.google.common.collect.ImmutableMap;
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
import kontiki.orchestrator.api.cel.internal.functions.CelBaseEnvironment;
import kontiki.orchestrator.api.cel.internal.runtime.CelValues;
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
  private static final Pattern OBJECT_TYPE_NAME =
      RegularExpressions.compile("\\bObject(?:\\.[A-Za-z_][A-Za-z0-9_]*)*");
  private static final Pattern IDENTIFIER = RegularExpressions.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final StructType PATCH =
      CelBaseEnvironment.struct(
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
    for (Matcher names = IDENTIFIER.matcher(text); names.find(); ) {
      fields.put(names.group(), SimpleType.DYN);
    }
    Set<String> types = new LinkedHashSet<>();
    for (Matcher literal = OBJECT_TYPE_NAME.matcher(text); literal.find(); ) {
      types.add(literal.group());
    }
    // An immutable map is shared by all types instead of copied for each.
    Map<String, CelType> shared = ImmutableMap.copyOf(fields);
    return types.stream().map(name -> CelBaseEnvironment.struct(name, shared)).toList();
  }

  /** Returns true if this produces an apply configuration, false if it produces a JSON patch. */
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
    checkTypeName(value, OBJECT);
    if (CelValues.toTree(value) instanceof JsonObject tree) {
      return tree;
    }
    throw new EvaluationException("unsupported return type from ApplyConfiguration expression");
  }

  /** Evaluates the mutation to JSON patch operations; see {@link #configuration}. */
  public JsonArray patch(Variables variables, Budget budget) {
    Object value = expression.evaluate(variables, budget);
    for (Object operation : value instanceof List<?> operations ? operations : List.of()) {
      Object added = CelValues.find(operation, "value");
      if (added instanceof CelValues.ObjectLiteral literal) {
        checkTypeName(literal, literal.type());
      }
    }
    return CelValues.toTree(value) instanceof JsonArray operations ? operations : new JsonArray();
  }

  private static void checkTypeName(Object value, String expectedType) {
    switch (value) {
      case CelValues.ObjectLiteral literal -> {
        if (!literal.type().equals(expectedType)) {
          throw new EvaluationException(
              String.format(
                  "type mismatch: unexpected type name \"%s\", expected \"%s\", which matches field"
                      + " name path from root Object type",
                  literal.type(), expectedType));
        }
        literal.forEach((key, child) -> checkTypeName(child, expectedType + "." + key));
      }
      case Map<?, ?> map -> map.values().forEach(child -> checkTypeName(child, expectedType));
      case List<?> items -> items.forEach(item -> checkTypeName(CelValues.of(item), expectedType));
      default -> {
        // Scalars have no type name to check.
      }
    }
  }
}
