package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;

/** Validates the cluster IPs and IP families of a Service. Stateless. */
final class ClusterIpValidation {
  private static final String IMMUTABLE_ONCE_SET = "may not change once set";
  private static final List<String> FAMILIES = List.of("IPv4", "IPv6");

  private ClusterIpValidation() {}

  /** Returns whether the fields are valid. */
  static boolean check(ValidatedObjectView spec) {
    int before = spec.errors().size();
    String address = spec.string("clusterIP");
    List<String> all = spec.strings("clusterIPs");
    if (!address.isEmpty() && all.isEmpty()) {
      spec.required("clusterIPs", "");
    } else if (!address.isEmpty() && !all.getFirst().equals(address)) {
      spec.invalid("clusterIPs", all, "first value must match `clusterIP`");
    } else if (address.isEmpty() && !all.isEmpty()) {
      spec.invalid("clusterIPs", all, "must be empty when `clusterIP` is not specified");
    }
    families(spec);
    if (addresses(spec, all)) {
      matchFamilies(spec, all);
    }
    return spec.errors().size() == before;
  }

  private static void matchFamilies(ValidatedObjectView spec, List<String> all) {
    if (all.size() > 1 && IpAddresses.isV4(all.get(0)) == IpAddresses.isV4(all.get(1))) {
      spec.invalid("clusterIPs", all, "may specify no more than one IP for each IP family");
    }
    List<String> families = spec.strings("ipFamilies");
    for (int i = 0; i < Math.min(all.size(), families.size()); i++) {
      String family = IpAddresses.isV4(all.get(i)) ? "IPv4" : "IPv6";
      if (!all.get(i).equals("None")
          && FAMILIES.contains(families.get(i))
          && !family.equals(families.get(i))) {
        spec.invalid(
            "clusterIPs[" + i + "]",
            all.get(i),
            "expected an " + families.get(i) + " value as indicated by `ipFamilies[" + i + "]`");
      }
    }
  }

  private static void families(ValidatedObjectView spec) {

    List<String> families = spec.strings("ipFamilies");
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < families.size(); i++) {
      String at = "ipFamilies[" + i + "]";
      if (!FAMILIES.contains(families.get(i))) {
        spec.unsupported(at, families.get(i), FAMILIES);
      }
      if (!seen.add(families.get(i))) {
        spec.duplicate(at, families.get(i));
      }
    }
    spec.oneOf("ipFamilyPolicy", List.of("PreferDualStack", "RequireDualStack", "SingleStack"));
  }

  /** Validates the cluster IPs and returns whether all of them are well-formed. */
  private static boolean addresses(ValidatedObjectView spec, List<String> all) {
    int before = spec.errors().size();
    for (int i = 0; i < all.size(); i++) {
      if (i > 0 || !all.get(i).equals("None")) {
        spec.addInvalid("clusterIPs[" + i + "]", all.get(i), IpValidation.ip(all.get(i)));
      } else if (all.size() > 1) {
        spec.invalid("clusterIPs", all, "'None' must be the first and only value");
      }
    }
    boolean valid = spec.errors().size() == before;
    if (all.size() > 2) {
      spec.invalid("clusterIPs", all, "may only hold up to 2 values");
    }
    return valid;
  }

  /** Cluster IPs are immutable unless the Service changes to or from type ExternalName. */
  static void update(ValidatedObjectView spec, JsonObject old) {
    boolean externalName =
        spec.string("type").equals("ExternalName") || old.string("type", "").equals("ExternalName");
    List<String> before = old.strings("clusterIPs");
    List<String> after = spec.strings("clusterIPs");
    if (externalName || before.isEmpty()) {
      return;
    }
    if (after.isEmpty()) {
      spec.invalid("clusterIPs[0]", after, "primary clusterIP can not be unset");
    } else if (!after.getFirst().equals(before.getFirst())) {
      spec.invalid("clusterIPs[0]", after, IMMUTABLE_ONCE_SET);
    } else if (after.size() == 2 && before.size() == 2 && !after.get(1).equals(before.get(1))) {
      spec.invalid("clusterIPs[1]", after, IMMUTABLE_ONCE_SET);
    }
    List<String> families = spec.strings("ipFamilies");
    List<String> known = old.strings("ipFamilies");
    boolean headless = after.equals(List.of("None")) || before.equals(List.of("None"));
    if (!headless
        && !families.isEmpty()
        && !known.isEmpty()
        && !families.getFirst().equals(known.getFirst())) {
      spec.invalid("ipFamilies[0]", families, IMMUTABLE_ONCE_SET);
    }
  }
}
