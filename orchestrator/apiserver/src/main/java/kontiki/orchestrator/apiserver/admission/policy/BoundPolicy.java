package kontiki.orchestrator.apiserver.admission.policy;

import java.util.List;
import java.util.function.Function;
import kontiki.orchestrator.api.cel.CompilationException;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * An admission policy and its bindings. Its expressions are compiled on the first matching request
 * and cached until the policy changes. Otherwise immutable; thread-safe.
 *
 * @param <P> the compiled form of the policy
 */
record BoundPolicy<P>(
    String name,
    JsonObject spec,
    MatchResources constraints,
    List<PolicyBinding> bindings,
    Compiled<P> program) {

  /** Compiles a policy lazily and keeps the result across binding changes. */
  static final class Compiled<P> {
    private final JsonObject spec;
    private final Function<JsonObject, P> compiler;
    private volatile @Nullable P cached;

    Compiled(JsonObject spec, Function<JsonObject, P> compiler) {
      this.spec = spec;
      this.compiler = compiler;
    }

    P get() {
      P result = cached;
      if (result == null) {
        result = compiler.apply(spec);
        cached = result;
      }
      return result;
    }
  }

  /** Throws IllegalArgumentException if a selector is malformed. */
  BoundPolicy(String name, JsonObject spec, List<PolicyBinding> bindings, Compiled<P> compiled) {
    this(
        name,
        spec,
        MatchResources.of(spec.objectOrEmpty("matchConstraints")),
        List.copyOf(bindings),
        compiled);
  }

  /** Returns whether a request is allowed when the policy cannot be evaluated. */
  boolean failsOpen() {
    return spec.string("failurePolicy", "").equals("Ignore");
  }

  /** Throws {@link CompilationException} if an expression is invalid. */
  P compiled() {
    return program.get();
  }
}
