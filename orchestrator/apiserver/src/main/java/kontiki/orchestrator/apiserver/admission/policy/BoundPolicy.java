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
final class BoundPolicy<P> {
  private final String name;
  private final JsonObject spec;
  private final MatchResources constraints;
  private final List<PolicyBinding> bindings;
  private final Compiled<P> compiled;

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
    this.name = name;
    this.spec = spec;
    JsonObject matching = spec.object("matchConstraints");
    this.constraints = MatchResources.of(matching == null ? new JsonObject() : matching);
    this.bindings = List.copyOf(bindings);
    this.compiled = compiled;
  }

  String name() {
    return name;
  }

  JsonObject spec() {
    return spec;
  }

  MatchResources constraints() {
    return constraints;
  }

  List<PolicyBinding> bindings() {
    return bindings;
  }

  /** Returns whether a request is allowed when the policy cannot be evaluated. */
  boolean failsOpen() {
    return spec.string("failurePolicy", "").equals("Ignore");
  }

  /** Throws {@link CompilationException} if an expression is invalid. */
  P compiled() {
    return compiled.get();
  }
}
