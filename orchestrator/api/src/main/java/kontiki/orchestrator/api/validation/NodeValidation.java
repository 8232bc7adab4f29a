package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates Nodes, RuntimeClasses, PriorityClasses and Leases. Stateless. */
final class NodeValidation {
  static final String CIDR = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";
  private static final long HIGHEST_USER_PRIORITY = 1_000_000_000;

  private NodeValidation() {}

  static void node(Part node, @Nullable JsonObject old) {
    Part spec = node.part("spec");
    taints(spec);
    List<String> ranges = spec.texts("podCIDRs");
    for (int i = 0; i < ranges.size(); i++) {
      if (!IpAddresses.isCidr(ranges.get(i))) {
        spec.invalid("podCIDRs[" + i + "]", ranges.get(i), CIDR);
      }
    }
    if (old == null) {
      return;
    }
    JsonObject before = Validation.part(old, "spec");
    if (!before.strings("podCIDRs").isEmpty() && !before.strings("podCIDRs").equals(ranges)) {
      spec.forbidden("podCIDRs", "node updates may not change podCIDR except from \"\" to valid");
    }
    String provider = before.string("providerID", "");
    if (!provider.isEmpty() && !provider.equals(spec.text("providerID"))) {
      spec.forbidden(
          "providerID", "node updates may not change providerID except from \"\" to valid");
    }
  }

  private static void taints(Part spec) {
    Set<String> seen = new HashSet<>();
    for (Part taint : spec.parts("taints")) {
      LabelRules.key(taint, "key");
      List<String> wrong = Names.labelValue(taint.text("value"));
      if (!wrong.isEmpty()) {
        taint.invalid("value", taint.text("value"), String.join(";", wrong));
      }
      taint.chosen("effect", SchedulingValidation.EFFECTS);
      if (!seen.add(taint.text("key") + ":" + taint.text("effect"))) {
        taint.error(
            FieldError.Type.DUPLICATE,
            "",
            taint.fields(),
            "taints must be unique by key and effect pair");
      }
    }
  }

  static void runtimeClass(Part type, @Nullable JsonObject old) {
    type.named("handler", type.text("handler"), Names.dnsLabel(type.text("handler")));
    type.part("overhead")
        .part("podFixed")
        .fields()
        .forEach((name, amount) -> {
          String at = "overhead.podFixed.limits[" + name + "]";
          ResourceValidation.containerResource(type, at, name);
          ResourceValidation.amount(type, at, name, amount);
        });
    LabelRules.labels(type.part("scheduling"), "nodeSelector");
    SchedulingValidation.tolerations(type.part("scheduling"));
    if (old != null) {
      type.same("handler", old);
    }
  }

  static void priorityClass(Part type, @Nullable JsonObject old) {
    Part metadata = type.part("metadata");
    String name = metadata.text("name");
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
      type.same("preemptionPolicy", old);
    }
  }

  static void lease(Part lease, @Nullable JsonObject old) {
    Part spec = lease.part("spec");
    Long seconds = spec.number("leaseDurationSeconds");
    if (seconds != null && seconds <= 0) {
      spec.invalid("leaseDurationSeconds", seconds, "must be greater than 0");
    }
    spec.notNegative("leaseTransitions");
    spec.oneOf("strategy", List.of("OldestEmulationVersion"));
  }
}
