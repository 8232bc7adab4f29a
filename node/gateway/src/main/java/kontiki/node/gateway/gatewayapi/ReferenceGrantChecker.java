package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ReferenceGrant;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ReferenceGrantFrom;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ReferenceGrantSpec;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ReferenceGrantTo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Checks cross-namespace references against the ReferenceGrants. */
final class ReferenceGrantChecker {
  static final String GROUP = "gateway.networking.k8s.io";

  private final Map<String, List<ReferenceGrantSpec>> byNamespace = new HashMap<>();

  ReferenceGrantChecker(Collection<ReferenceGrant> grants) {
    for (ReferenceGrant grant : grants) {
      if (grant.getSpec() != null) {
        byNamespace
            .computeIfAbsent(grant.getMetadata().getNamespace(), absent -> new ArrayList<>())
            .add(grant.getSpec());
      }
    }
  }

  boolean allows(HasMetadata from, GatewayApiObjectRef to) {
    return to.namespace().equals(from.getMetadata().getNamespace())
        || byNamespace.getOrDefault(to.namespace(), List.of()).stream()
            .anyMatch(grant ->
                grant.getFrom().stream().anyMatch(one -> isFrom(one, from))
                    && grant.getTo().stream().anyMatch(one -> isTo(one, to)));
  }

  /** Returns the condition for a reference that is not allowed. */
  static GatewayApiCondition notPermitted(GatewayApiObjectRef to) {
    return GatewayApiCondition.unresolved(
        "RefNotPermitted", "no ReferenceGrant allows the reference to " + to);
  }

  private static boolean isFrom(ReferenceGrantFrom granted, HasMetadata from) {
    return GROUP.equals(granted.getGroup())
        && from.getKind().equals(granted.getKind())
        && from.getMetadata().getNamespace().equals(granted.getNamespace());
  }

  private static boolean isTo(ReferenceGrantTo granted, GatewayApiObjectRef to) {
    String name = Objects.requireNonNullElse(granted.getName(), "");
    return Objects.requireNonNullElse(granted.getGroup(), "").equals(to.group())
        && to.kind().equals(granted.getKind())
        && (name.isEmpty() || name.equals(to.name()));
  }
}
