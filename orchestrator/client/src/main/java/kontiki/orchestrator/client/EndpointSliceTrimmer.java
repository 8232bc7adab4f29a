package kontiki.orchestrator.client;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointConditions;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointHints;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import java.util.Map;
import kontiki.base.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Shrinks EndpointSlices to what is needed to route traffic, since every node caches all of them.
 * It drops each endpoint's target and zone, and shares equal values. Thread-safe.
 */
@Internal
public final class EndpointSliceTrimmer {
  private static final Interner<EndpointConditions> CONDITIONS = Interners.newWeakInterner();
  private static final Interner<EndpointHints> HINTS = Interners.newWeakInterner();
  private static final Interner<String> NODE_NAMES = Interners.newWeakInterner();

  private EndpointSliceTrimmer() {}

  /** Trims a slice in place, for {@link Informer#transform}. It must not be modified afterwards. */
  public static EndpointSlice trim(EndpointSlice slice) {
    for (Endpoint endpoint : slice.getEndpoints()) {
      endpoint.setTargetRef(null);
      endpoint.setZone(null);
      endpoint.setDeprecatedTopology(Map.of());
      endpoint.setAdditionalProperties(Map.of());
      endpoint.setAddresses(List.copyOf(endpoint.getAddresses()));
      endpoint.setConditions(intern(CONDITIONS, endpoint.getConditions()));
      endpoint.setHints(intern(HINTS, endpoint.getHints()));
      endpoint.setNodeName(intern(NODE_NAMES, endpoint.getNodeName()));
    }
    return slice;
  }

  private static <T> @Nullable T intern(Interner<T> values, @Nullable T value) {
    return value == null ? null : values.intern(value);
  }
}
