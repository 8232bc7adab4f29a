package kontiki.orchestrator.apiserver.aggregation;

import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.apiserver.outbound.Target;
import org.jspecify.annotations.Nullable;

/**
 * The last known state of an aggregated API server. Immutable.
 *
 * @param types the resources from its last successful discovery
 * @param documented the hash of its OpenAPI document; empty if it has none
 * @param condition its availability
 */
record Backend(Target target, List<ResourceType> types, String documented, Condition condition) {
  Backend {
    types = List.copyOf(types);
  }

  /** Returns the state after a failed check, keeping the last known resources. */
  static Backend lost(Target target, @Nullable Backend last, Condition condition) {
    return last == null
        ? new Backend(target, List.of(), "", condition)
        : new Backend(target, last.types(), last.documented(), condition);
  }

  /** The Available condition of an APIService. */
  record Condition(boolean available, String reason, String message) {
    static final Condition LOCAL =
        new Condition(true, "Local", "Local APIServices are always available");
    static final Condition PASSED = new Condition(true, "Passed", "all checks passed");

    static Condition failed(String reason, String message) {
      return new Condition(false, reason, message);
    }
  }
}
