package kontiki.orchestrator.api.cel;

import org.jspecify.annotations.Nullable;

/** An executable node of a compiled expression. Immutable and thread-safe. */
interface Program {
  /**
   * Evaluates this node.
   *
   * @throws EvaluationException if evaluation fails
   */
  Object run(Frame frame);

  /** The variables and accumulated cost of one evaluation. Not thread-safe. */
  final class Frame {
    private final Variables variables;
    private final @Nullable Object[] locals;
    private final Meter meter = new Meter();

    Frame(Variables variables, int locals) {
      this.variables = variables;
      this.locals = new @Nullable Object[locals];
    }

    Meter meter() {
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

    /**
     * Returns a macro's local variable. If computing it failed, the deferred error is thrown here.
     */
    Object local(int at) {
      Object value = locals[at];
      if (value instanceof EvaluationException failed) {
        throw failed;
      }
      if (value == null) {
        throw new IllegalStateException("macro variable is used outside its scope");
      }
      return value;
    }

    void bind(int at, Object value) {
      locals[at] = value;
    }

    /** Evaluates a node and stores its value, or its error, in a slot. */
    void bindResult(int at, Program part) {
      try {
        locals[at] = part.run(this);
      } catch (EvaluationException failed) {
        locals[at] = failed;
      }
    }
  }
}
