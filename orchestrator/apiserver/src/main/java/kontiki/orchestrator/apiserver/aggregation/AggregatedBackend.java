package kontiki.orchestrator.apiserver.aggregation;

import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.apiserver.outbound.WebhookEndpoint;
import org.jspecify.annotations.Nullable;

/**
 * The last known state of an aggregated API server. Immutable.
 *
 * @param types the resources from its last successful discovery
 * @param openApiHash the hash of its OpenAPI document; empty if it has none
 * @param condition its availability
 */
record AggregatedBackend(
    WebhookEndpoint target, List<ResourceType> types, String openApiHash, Condition condition) {
  AggregatedBackend {
    types = List.copyOf(types);
  }

  /** Returns the state after a failed check, keeping the last known resources. */
  static AggregatedBackend unavailable(
      WebhookEndpoint target, @Nullable AggregatedBackend last, Condition condition) {
    return last == null
        ? new AggregatedBackend(target, List.of(), "", condition)
        : new AggregatedBackend(target, last.types(), last.openApiHash(), condition);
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
