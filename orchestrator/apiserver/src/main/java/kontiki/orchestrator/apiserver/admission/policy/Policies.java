package kontiki.orchestrator.apiserver.admission.policy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the bound policies of one kind, and reloads them when a policy or binding changes.
 * Thread-safe.
 *
 * @param <P> the compiled form of a policy
 */
final class Policies<P> {
  private static final Logger LOG = LoggerFactory.getLogger(Policies.class);

  private final WatchCache policies;
  private final WatchCache bindings;
  private final Function<JsonObject, P> compiler;
  private volatile Read<P> read = new Read<>(-1, List.of(), Map.of());

  private record Read<P>(
      long changes, List<Policy<P>> policies, Map<Version, Policy.Compiled<P>> compiled) {}

  /** Identifies one revision of a policy. */
  private record Version(String name, long revision) {}

  /**
   * @param compiler compiles a policy spec
   */
  Policies(WatchCache policies, WatchCache bindings, Function<JsonObject, P> compiler) {
    this.policies = policies;
    this.bindings = bindings;
    this.compiler = compiler;
  }

  /** Returns all policies in effect, sorted by name. */
  List<Policy<P>> all() {
    long changes = policies.changes() + bindings.changes();
    Read<P> known = read;
    if (known.changes() != changes) {
      // Load after reading the counter, so that a concurrent change only causes another reload on
      // the next call.
      known = read(changes, known.compiled());
      read = known;
    }
    return known.policies();
  }

  private Read<P> read(long changes, Map<Version, Policy.Compiled<P>> before) {
    Map<String, List<Binding>> bound = new HashMap<>();
    for (CachedObject each : bindings.snapshot("").objects()) {
      JsonObject tree = each.tree();
      String policy = String.valueOf(tree.stringAt("spec", "policyName"));
      try {
        bound.computeIfAbsent(policy, name -> new ArrayList<>()).add(Binding.of(each.name(), tree));
      } catch (IllegalArgumentException malformed) {
        unusable(each, malformed);
      }
    }
    List<Policy<P>> found = new ArrayList<>();
    Map<Version, Policy.Compiled<P>> compiled = new HashMap<>();
    for (CachedObject each : policies.snapshot("").objects()) {
      List<Binding> ours = bound.get(each.name());
      if (ours != null) {
        JsonObject spec = each.tree().ensureObject("spec");
        Version version = new Version(each.name(), each.revision());
        Policy.Compiled<P> kept = before.get(version);
        Policy.Compiled<P> program = kept == null ? new Policy.Compiled<>(spec, compiler) : kept;
        compiled.put(version, program);
        try {
          found.add(new Policy<>(each.name(), spec, ours, program));
        } catch (IllegalArgumentException malformed) {
          unusable(each, malformed);
        }
      }
    }
    return new Read<>(changes, List.copyOf(found), compiled);
  }

  private static void unusable(CachedObject object, IllegalArgumentException cause) {
    LOG.warn(
        "ignoring invalid admission policy or binding object={} cause={}",
        object.name(),
        cause.getMessage());
  }
}
