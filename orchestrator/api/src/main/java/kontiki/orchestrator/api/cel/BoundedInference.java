package kontiki.orchestrator.api.cel;

import dev.cel.checker.InferenceContext;
import dev.cel.checker.Types;
import dev.cel.common.types.CelKind;
import dev.cel.common.types.CelType;
import dev.cel.common.types.TypeType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Infers the types of one expression, and measures the types of each step before it is taken. A few
 * characters can double a type, so the length of an expression does not bound this work. The limits
 * depend only on the expression and its variables. Not thread-safe.
 */
final class BoundedInference extends InferenceContext {
  /** {@code map(string, list(int))} has four parts. An object is one, whatever its fields. */
  static final int MAX_TYPE_PARTS = 100;

  static final int MAX_STEPS = 500_000;

  private final Map<CelType, CelType> bindings = new HashMap<>();
  private long steps;

  long steps() {
    return steps;
  }

  @Override
  public boolean isAssignable(CelType first, CelType second) {
    return isAssignable(List.of(first), List.of(second));
  }

  @Override
  public boolean isAssignable(List<CelType> first, List<CelType> second) {
    if (first.size() != second.size()) {
      return false;
    }
    Measurement types = new Measurement();
    Stream.concat(first.stream(), second.stream()).forEach(types::add);
    // Binding a variable multiplies the types that others are bound to by its number of uses.
    long cost = types.parts;
    for (int uses : types.unboundUses.values()) {
      cost = Math.min(cost * uses, MAX_STEPS + 1);
    }
    spend(cost);
    // The library copies the bindings that it is given, so it gets only those that it can reach.
    Map<CelType, CelType> refined = Types.isAssignable(types.reachable, first, second);
    if (refined != null) {
      bindings.putAll(refined);
    }
    return refined != null;
  }

  @Override
  public CelType specialize(CelType type) {
    return substitute(type, false);
  }

  @Override
  public CelType finalize(CelType type) {
    return substitute(type, true);
  }

  private CelType substitute(CelType type, boolean unboundToDyn) {
    Measurement measured = new Measurement();
    measured.add(type);
    spend(measured.parts);
    return Types.substitute(bindings, type, unboundToDyn);
  }

  private void spend(long cost) {
    steps += cost;
    if (steps > MAX_STEPS) {
      throw tooComplex(
          "checking its types takes more than " + MAX_STEPS + " steps; split it into smaller ones");
    }
  }

  static CompilationException tooComplex(String cause) {
    return new CompilationException("compilation failed: the expression is too complex: " + cause);
  }

  /** The size and the type variables of some types, with the current bindings applied. */
  private final class Measurement {
    private final Map<CelType, CelType> reachable = new HashMap<>();
    private final Map<CelType, Integer> unboundUses = new HashMap<>();
    private int parts;

    void add(CelType type) {
      visit(type, parts + MAX_TYPE_PARTS);
    }

    private void visit(CelType type, int limit) {
      if (++parts > limit) {
        throw tooComplex(
            "one of its types has more than "
                + MAX_TYPE_PARTS
                + " parts; nest fewer lists and maps, or wrap an inner value in dyn()");
      }
      if (type instanceof TypeType of) {
        visit(of.type(), limit);
      } else if (type.kind() != CelKind.TYPE_PARAM) {
        type.parameters().forEach(parameter -> visit(parameter, limit));
      } else if (bindings.get(type) instanceof CelType bound) {
        reachable.put(type, bound);
        visit(bound, limit);
      } else {
        unboundUses.merge(type, 1, Integer::sum);
      }
    }
  }
}
