package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Names;

/**
 * Validates the spec of a pod or pod template (kubernetes, pkg/apis/core/validation). {@link
 * #check} runs the rules in the order in which errors are reported. Stateless.
 */
final class PodSpecValidation {
  private static final int NAMESERVERS_MAX = 3;
  private static final int SEARCHES_MAX = 32;
  private static final int SEARCH_CHARS_MAX = 2_048;
  private static final int HOSTNAME_MAX = 64;
  private static final String HOST_USERS_FALSE = "when `hostUsers` is false";

  /** Validators for the optional fields that hold an object name or a hostname. */
  private static final Map<String, Function<String, List<String>>> NAME_VALIDATORS =
      Map.of(
          "serviceAccountName", Names::dnsSubdomain,
          "nodeName", Names::dnsSubdomain,
          "hostname", Names::dnsLabel,
          "subdomain", Names::dnsLabel,
          "priorityClassName", Names::dnsSubdomain);

  private PodSpecValidation() {}

  /**
   * @param podName empty for a pod template
   */
  static void check(ValidatedObjectView spec, String podName) {
    PodValidationContext pod = PodValidationContext.of(spec, VolumeValidation.check(spec, podName));
    claims(spec);
    ContainerValidation.check(pod);
    ResourceRequirementsValidation.pod(spec);
    hostNetworkPorts(spec, !podName.isEmpty());
    spec.requireOneOf("restartPolicy", List.of("Always", "OnFailure", "Never"));
    spec.requireOneOf(
        "dnsPolicy", List.of("ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"));
    LabelValidation.labels(spec, "nodeSelector");
    SecurityContextValidation.pod(spec);
    SchedulingValidation.affinity(spec);
    dns(spec);
    for (ValidatedObjectView gate : spec.children("readinessGates")) {
      LabelValidation.key(gate, "conditionType");
    }
    SchedulingValidation.gates(spec);
    SchedulingValidation.topologySpreadConstraints(spec);
    hostUsers(spec, pod);
    hostnameOverride(spec);
    name(spec, "serviceAccountName");
    name(spec, "nodeName");
    spec.checkRange("activeDeadlineSeconds", 1, Integer.MAX_VALUE);
    name(spec, "hostname");
    name(spec, "subdomain");
    SchedulingValidation.tolerations(spec);
    hostAliases(spec);
    name(spec, "priorityClassName");
    spec.checkFormatIfPresent("runtimeClassName", Names::dnsSubdomain);
    spec.oneOf("preemptionPolicy", List.of("PreemptLowerPriority", "Never"));
    overhead(spec);
    PodOsValidation.check(spec);
  }

  private static void name(ValidatedObjectView spec, String key) {
    spec.checkFormat(key, NAME_VALIDATORS.getOrDefault(key, name -> List.of()));
  }

  private static void claims(ValidatedObjectView spec) {
    List<ValidatedObjectView> claims = spec.children("resourceClaims");
    for (ValidatedObjectView claim : claims) {
      claim.requireFormat("name", Names::dnsLabel);
      boolean named = claim.has("resourceClaimName");
      boolean fromTemplate = claim.has("resourceClaimTemplateName");
      if (named && fromTemplate) {
        claim.invalid(
            "",
            claim.fields(),
            "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified");
      } else if (!named && !fromTemplate) {
        claim.invalid(
            "",
            claim.fields(),
            "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`");
      }
      claim.checkFormatIfPresent("resourceClaimName", Names::dnsSubdomain);
      claim.checkFormatIfPresent("resourceClaimTemplateName", Names::dnsSubdomain);
    }
    ValidatedObjectView.checkUnique(claims, "name");
  }

  /** Checks that hostPort equals containerPort if the pod uses the host network. */
  private static void hostNetworkPorts(ValidatedObjectView spec, boolean isPod) {
    if (!spec.bool("hostNetwork")) {
      return;
    }
    for (ValidatedObjectView container : spec.children("containers")) {
      for (ValidatedObjectView port : container.children("ports")) {
        long host = port.number("hostPort", 0);
        if ((isPod || host != 0) && host != port.number("containerPort", 0)) {
          port.invalid("hostPort", host, "must match `containerPort` when `hostNetwork` is true");
        }
      }
    }
  }

  private static void dns(ValidatedObjectView spec) {
    ValidatedObjectView config = spec.child("dnsConfig");
    List<String> servers = config.strings("nameservers");
    if (spec.string("dnsPolicy").equals("None") && servers.isEmpty()) {
      if (spec.has("dnsConfig")) {
        config.required(
            "nameservers", "must provide at least one DNS nameserver when `dnsPolicy` is None");
      } else {
        config.required("", "must provide `dnsConfig` when `dnsPolicy` is None");
      }
      return;
    }
    if (servers.size() > NAMESERVERS_MAX) {
      config.invalid("nameservers", "must not have more than " + NAMESERVERS_MAX + " nameservers");
    }
    for (int i = 0; i < servers.size(); i++) {
      address(config, "nameservers[" + i + "]", servers.get(i));
    }
    searches(config, config.strings("searches"));
    int index = 0;
    for (ValidatedObjectView option : config.children("options")) {
      if (option.string("name").isEmpty()) {
        config.required("options[" + index + "]", "must not be empty");
      }
      index++;
    }
  }

  private static void searches(ValidatedObjectView config, List<String> searches) {
    if (searches.size() > SEARCHES_MAX) {
      config.invalid("searches", "must not have more than " + SEARCHES_MAX + " search paths");
    }
    if (String.join(" ", searches).length() > SEARCH_CHARS_MAX) {
      config.invalid(
          "searches",
          "must not have more than "
              + SEARCH_CHARS_MAX
              + " characters (including spaces) in the search list");
    }
    for (int i = 0; i < searches.size(); i++) {
      String search = searches.get(i);
      if (!search.equals(".")) {
        String trimmed = search.endsWith(".") ? search.substring(0, search.length() - 1) : search;
        config.addInvalid("searches[" + i + "]", trimmed, Names.searchDomain(trimmed));
      }
    }
  }

  static void address(ValidatedObjectView part, String name, String address) {
    if (!IpAddresses.isAddress(address)) {
      part.invalid(name, address, "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)");
    }
  }

  private static void hostUsers(ValidatedObjectView spec, PodValidationContext pod) {
    if (pod.hostUsers()) {
      return;
    }
    if (spec.bool("hostNetwork")) {
      spec.forbidden("hostNetwork", HOST_USERS_FALSE);
    }
    if (spec.bool("hostPID")) {
      spec.forbidden("HostPID", HOST_USERS_FALSE);
    }
    if (spec.bool("hostIPC")) {
      spec.forbidden("HostIPC", HOST_USERS_FALSE);
    }
    for (String list : List.of("initContainers", "containers", "ephemeralContainers")) {
      for (ValidatedObjectView container : spec.children(list)) {
        if (!container.children("volumeDevices").isEmpty()) {
          container.forbidden("volumeDevices", HOST_USERS_FALSE);
        }
      }
    }
  }

  private static void hostnameOverride(ValidatedObjectView spec) {
    if (!spec.has("hostnameOverride")) {
      return;
    }
    String name = spec.string("hostnameOverride");
    for (String other : List.of("setHostnameAsFQDN", "hostNetwork")) {
      if (spec.bool(other)) {
        spec.forbidden("hostnameOverride", "may not be specified when " + other + " is true");
      }
    }
    if (name.length() > HOSTNAME_MAX) {
      spec.tooLong("hostnameOverride", HOSTNAME_MAX);
    }
    spec.addInvalid("hostnameOverride", name, Names.dnsSubdomain(name));
  }

  private static void hostAliases(ValidatedObjectView spec) {
    for (ValidatedObjectView alias : spec.children("hostAliases")) {
      address(alias, "ip", alias.string("ip"));
      alias.checkEachFormat("hostnames", Names::dnsSubdomain);
    }
  }

  private static void overhead(ValidatedObjectView spec) {
    spec.child("overhead")
        .fields()
        .forEach((name, amount) -> {
          String at = "overhead.limits[" + name + "]";
          ResourceRequirementsValidation.containerResource(spec, at, name);
          ResourceRequirementsValidation.amount(spec, at, name, amount);
        });
  }
}
