package kontiki.orchestrator.apiserver.registry;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Determines the IP families of a Service (see kubernetes, pkg/registry/core/service/storage). A
 * headless Service without a selector has no cluster IP and no managed endpoints, so it may use
 * families that the cluster lacks. Pure.
 */
final class ServiceIpFamilies {
  private static final String ADDRESSES = "clusterIPs";
  private static final String FAMILIES = "ipFamilies";
  private static final String POLICY = "ipFamilyPolicy";
  private static final String SINGLE = "SingleStack";
  private static final String PREFERRED = "PreferDualStack";
  private static final String REQUIRED = "RequireDualStack";

  private ServiceIpFamilies() {}

  private static boolean isHeadlessSelectorless(JsonObject spec) {
    return spec.string("clusterIP", "").equals("None") && spec.objectOrEmpty("selector").isEmpty();
  }

  /**
   * Defaults a Service's IP family fields, and drops the secondary family on a change to
   * single-stack.
   *
   * @param oldSpec the previous spec; empty for a new Service
   * @param cluster the cluster's service IP families, primary first
   * @return the validation errors
   */
  static List<FieldError> initFamilies(
      JsonObject spec, JsonObject oldSpec, List<IpFamily> cluster) {
    if (isUnchangedPreferDualStack(spec, oldSpec)) {
      return List.of();
    }
    if (spec.string(POLICY, "").isEmpty()) {
      spec.put(POLICY, oldSpec.string(POLICY, isHeadlessSelectorless(spec) ? REQUIRED : SINGLE));
    }
    boolean single = spec.string(POLICY, "").equals(SINGLE);
    List<FieldError> errors =
        new ArrayList<>(
            single ? reduceToSingleStack(spec, oldSpec) : checkNoFamilyDropped(spec, oldSpec));
    List<IpFamily> families =
        new ArrayList<>(spec.strings(FAMILIES).stream().map(IpFamily::named).toList());
    errors.addAll(inferFromClusterIps(spec, families, cluster));
    if (!errors.isEmpty()) {
      return errors;
    }
    if (!isHeadlessSelectorless(spec)) {
      errors.addAll(checkConfigured(spec, families, cluster));
    }
    if (families.isEmpty()) {
      families.add(cluster.getFirst());
    }
    if (!single && families.size() == 1 && (isHeadlessSelectorless(spec) || cluster.size() == 2)) {
      families.add(families.getFirst().other());
    }
    spec.put(FAMILIES, JsonArray.copyOf(families.stream().map(IpFamily::apiName).toList()));
    return errors;
  }

  /**
   * Returns whether a PreferDualStack Service is being rewritten unchanged. It then keeps its
   * families, even if the cluster has since gained or lost one.
   */
  private static boolean isUnchangedPreferDualStack(JsonObject spec, JsonObject oldSpec) {
    return spec.string(POLICY, "").equals(PREFERRED)
        && oldSpec.string(POLICY, PREFERRED).equals(PREFERRED)
        && !oldSpec.strings(FAMILIES).isEmpty()
        && spec.string("type", "").equals(oldSpec.string("type", ""))
        && isSame(spec, oldSpec, ADDRESSES)
        && isSame(spec, oldSpec, FAMILIES);
  }

  private static boolean isSame(JsonObject spec, JsonObject oldSpec, String list) {
    return spec.strings(list).equals(oldSpec.strings(list));
  }

  /** A change to SingleStack that repeats both previous values keeps the first. */
  private static List<FieldError> reduceToSingleStack(JsonObject spec, JsonObject oldSpec) {
    List<FieldError> errors = new ArrayList<>();
    for (String list : List.of(ADDRESSES, FAMILIES)) {
      List<String> requested = spec.strings(list);
      if (requested.size() > 1 && isSame(spec, oldSpec, list)) {
        spec.put(list, JsonArray.of(requested.getFirst()));
      } else if (requested.size() > 1) {
        String description = list.equals(ADDRESSES) ? "cluster IPs" : "IP families";
        errors.add(
            FieldError.invalid(
                "spec." + POLICY,
                SINGLE,
                "must be 'RequireDualStack' or 'PreferDualStack' when multiple "
                    + description
                    + " are specified"));
      }
    }
    return errors;
  }

  /** A Service cannot drop a family unless its policy is SingleStack. */
  private static List<FieldError> checkNoFamilyDropped(JsonObject spec, JsonObject oldSpec) {
    List<FieldError> errors = new ArrayList<>();
    for (String list : List.of(ADDRESSES, FAMILIES)) {
      int count = spec.strings(list).size();
      if (count > 0 && count < oldSpec.strings(list).size()) {
        String description = list.equals(ADDRESSES) ? "cluster IP" : "IP family";
        errors.add(
            FieldError.invalid(
                "spec." + POLICY,
                spec.string(POLICY, ""),
                "must be 'SingleStack' to release the secondary " + description));
      }
    }
    return errors;
  }

  /** Adds the families of the requested cluster IPs. */
  private static List<FieldError> inferFromClusterIps(
      JsonObject spec, List<IpFamily> families, List<IpFamily> cluster) {
    List<FieldError> errors = new ArrayList<>();
    List<String> addresses = spec.strings(ADDRESSES);
    for (int i = families.size(); i < addresses.size(); i++) {
      if (!addresses.get(i).equals("None")) {
        IpFamily family = IpFamily.of(addresses.get(i));
        families.add(family);
        if (!cluster.contains(family)) {
          errors.add(
              FieldError.invalid(
                  "spec." + ADDRESSES + "[" + i + "]",
                  JsonArray.copyOf(addresses),
                  family.apiName() + " is not configured on this cluster"));
        }
      }
    }
    return errors;
  }

  private static List<FieldError> checkConfigured(
      JsonObject spec, List<IpFamily> families, List<IpFamily> cluster) {
    List<FieldError> errors = new ArrayList<>();
    if (spec.string(POLICY, "").equals(REQUIRED) && cluster.size() < 2) {
      errors.add(
          FieldError.invalid(
              "spec." + POLICY,
              REQUIRED,
              "this cluster is not configured for dual-stack services"));
    }
    for (int i = 0; i < families.size(); i++) {
      if (!cluster.contains(families.get(i))) {
        errors.add(
            FieldError.invalid(
                "spec." + FAMILIES + "[" + i + "]",
                families.get(i).apiName(),
                "not configured on this cluster"));
      }
    }
    return errors;
  }
}
