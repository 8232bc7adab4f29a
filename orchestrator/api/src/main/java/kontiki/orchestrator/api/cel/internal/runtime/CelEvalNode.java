package kontiki.orchestrator.api.cel.internal.runtime;

import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.Variables;
import org.jspecify.annotations.Nullable;

/** An executable node of a compiled expression. Immutable and thread-safe. */
public interface CelEvalNode {
  /** Evaluates this node, or throws EvaluationException if that fails. */
  Object run(Frame frame);

  /** The variables and accumulated cost of one evaluation. Not thread-safe. */
  final class Frame {
    private final Variables variables;
    private final @Nullable Object[] locals;
    private final CelCostTracker meter = new CelCostTracker();

    public Frame(Variables variables, int locals) {
      this.variables = variables;
      this.locals = new @Nullable Object[locals];
    }

    public CelCostTracker meter() {
      return meter;
    }

    /** Returns the value of an input variable. */
    Object variable(String name) {
      Object value = variables.find(name);
      if (value == null) {
        throw new EvaluationException("no such attribute(s): " + name);
      }
      return value;
    }

    /** Returns a macro's local variable, or throws the deferred error from computing it. */
    Object local(int slot) {
      Object value = locals[slot];
      if (value instanceof EvaluationException failed) {
        throw failed;
      }
      if (value == null) {
        throw new IllegalStateException("macro variable is used outside its scope");
      }
      return value;
    }

    void bind(int slot, Object value) {
      locals[slot] = value;
    }

    /** Evaluates a node and stores its value, or its error, in a slot. */
    void bindResult(int slot, CelEvalNode node) {
      try {
        locals[slot] = node.run(this);
      } catch (EvaluationException failed) {
        locals[slot] = failed;
      }
    }
  }
}
