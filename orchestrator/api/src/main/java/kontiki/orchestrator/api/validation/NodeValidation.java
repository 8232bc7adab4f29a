package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.internal.JsonFields;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates Nodes and Leases. Stateless. */
final class NodeValidation {
  static final String INVALID_CIDR =
      "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";

  private NodeValidation() {}

  static void node(ValidatedObjectView node, @Nullable JsonObject old) {
    ValidatedObjectView spec = node.child("spec");
    taints(spec);
    List<String> podCidrs = spec.strings("podCIDRs");
    for (int i = 0; i < podCidrs.size(); i++) {
      if (!IpAddresses.isCidr(podCidrs.get(i))) {
        spec.invalid("podCIDRs[" + i + "]", podCidrs.get(i), INVALID_CIDR);
      }
    }
    if (old == null) {
      return;
    }
    JsonObject before = JsonFields.objectOrEmpty(old, "spec");
    if (!before.strings("podCIDRs").isEmpty() && !before.strings("podCIDRs").equals(podCidrs)) {
      spec.forbidden("podCIDRs", "node updates may not change podCIDR except from \"\" to valid");
    }
    String provider = before.string("providerID", "");
    if (!provider.isEmpty() && !provider.equals(spec.string("providerID"))) {
      spec.forbidden(
          "providerID", "node updates may not change providerID except from \"\" to valid");
    }
  }

  private static void taints(ValidatedObjectView spec) {
    Set<String> seen = new HashSet<>();
    for (ValidatedObjectView taint : spec.children("taints")) {
      LabelValidation.key(taint, "key");
      List<String> errors = Names.labelValue(taint.string("value"));
      if (!errors.isEmpty()) {
        taint.invalid("value", taint.string("value"), String.join(";", errors));
      }
      taint.requireOneOf("effect", SchedulingValidation.EFFECTS);
      if (!seen.add(taint.string("key") + ":" + taint.string("effect"))) {
        taint.error(
            FieldError.Type.DUPLICATE,
            "",
            taint.fields(),
            "taints must be unique by key and effect pair");
      }
    }
  }

  static void lease(ValidatedObjectView lease, @Nullable JsonObject old) {
    ValidatedObjectView spec = lease.child("spec");
    Long seconds = spec.number("leaseDurationSeconds");
    if (seconds != null && seconds <= 0) {
      spec.invalid("leaseDurationSeconds", seconds, "must be greater than 0");
    }
    spec.notNegative("leaseTransitions");
    spec.oneOf("strategy", List.of("OldestEmulationVersion"));
  }
}
