package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.internal.JsonFields;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates Nodes, RuntimeClasses, PriorityClasses and Leases. Stateless. */
final class NodeValidation {
  static final String INVALID_CIDR =
      "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";
  private static final long HIGHEST_USER_PRIORITY = 1_000_000_000;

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

  static void runtimeClass(ValidatedObjectView type, @Nullable JsonObject old) {
    type.addInvalid("handler", type.string("handler"), Names.dnsLabel(type.string("handler")));
    type.child("overhead")
        .child("podFixed")
        .fields()
        .forEach((name, amount) -> {
          String at = "overhead.podFixed.limits[" + name + "]";
          ResourceRequirementsValidation.containerResource(type, at, name);
          ResourceRequirementsValidation.amount(type, at, name, amount);
        });
    LabelValidation.labels(type.child("scheduling"), "nodeSelector");
    SchedulingValidation.tolerations(type.child("scheduling"));
    if (old != null) {
      type.checkImmutable("handler", old);
    }
  }

  static void priorityClass(ValidatedObjectView type, @Nullable JsonObject old) {
    ValidatedObjectView metadata = type.child("metadata");
    String name = metadata.string("name");
    boolean system = name.equals("system-node-critical") || name.equals("system-cluster-critical");
    if (name.startsWith("system-") && !system) {
      metadata.forbidden(
          "name",
          "priority class names with 'system-' prefix are reserved for system use only. error: "
              + name
              + " is not a known system priority class");
    } else if (!system && type.number("value", 0) > HIGHEST_USER_PRIORITY) {
      type.forbidden(
          "value", "maximum allowed value of a user defined priority is " + HIGHEST_USER_PRIORITY);
    }
    type.oneOf("preemptionPolicy", List.of("PreemptLowerPriority", "Never"));
    if (old != null) {
      if (type.number("value", 0) != old.integer("value", 0)) {
        type.forbidden("value", "may not be changed in an update.");
      }
      type.checkImmutable("preemptionPolicy", old);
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
