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
  private static final int SEARCH_LETTERS_MAX = 2_048;
  private static final int HOSTNAME_MAX = 64;
  private static final String WITH_HOST_USERS = "when `hostUsers` is false";

  /** Validators for the optional fields that hold an object name or a hostname. */
  private static final Map<String, Function<String, List<String>>> NAMES =
      Map.of(
          "serviceAccountName", Names::dnsSubdomain,
          "nodeName", Names::dnsSubdomain,
          "hostname", Names::dnsLabel,
          "subdomain", Names::dnsLabel,
          "priorityClassName", Names::dnsSubdomain,
          "runtimeClassName", Names::dnsSubdomain);

  private PodSpecValidation() {}

  /**
   * @param podName empty for a pod template
   */
  static void check(Part spec, String podName) {
    PodContext pod = PodContext.of(spec, VolumeValidation.check(spec, podName));
    claims(spec);
    ContainerValidation.check(pod);
    ResourceValidation.pod(spec);
    hostNetworkPorts(spec, !podName.isEmpty());
    spec.chosen("restartPolicy", List.of("Always", "OnFailure", "Never"));
    spec.chosen("dnsPolicy", List.of("ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"));
    LabelRules.labels(spec, "nodeSelector");
    SecurityValidation.pod(spec);
    SchedulingValidation.affinity(spec);
    dns(spec);
    for (Part gate : spec.parts("readinessGates")) {
      LabelRules.key(gate, "conditionType");
    }
    SchedulingValidation.gates(spec);
    SchedulingValidation.spreading(spec);
    hostUsers(spec, pod);
    hostnameOverride(spec);
    name(spec, "serviceAccountName");
    name(spec, "nodeName");
    spec.within("activeDeadlineSeconds", 1, Integer.MAX_VALUE);
    name(spec, "hostname");
    name(spec, "subdomain");
    SchedulingValidation.tolerations(spec);
    hostAliases(spec);
    name(spec, "priorityClassName");
    name(spec, "runtimeClassName");
    spec.oneOf("preemptionPolicy", List.of("PreemptLowerPriority", "Never"));
    overhead(spec);
    OperatingSystemValidation.check(spec);
  }

  private static void name(Part spec, String key) {
    spec.formed(key, NAMES.getOrDefault(key, name -> List.of()));
  }

  private static void claims(Part spec) {
    List<Part> claims = spec.parts("resourceClaims");
    for (Part claim : claims) {
      claim.presentAndFormed("name", Names::dnsLabel);
      boolean named = claim.has("resourceClaimName");
      boolean made = claim.has("resourceClaimTemplateName");
      if (named && made) {
        claim.invalid(
            "",
            claim.fields(),
            "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified");
      } else if (!named && !made) {
        claim.invalid(
            "",
            claim.fields(),
            "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`");
      }
      claim.formed("resourceClaimName", Names::dnsSubdomain);
      claim.formed("resourceClaimTemplateName", Names::dnsSubdomain);
    }
    Part.distinct(claims, "name");
  }

  /** Checks that hostPort equals containerPort if the pod uses the host network. */
  private static void hostNetworkPorts(Part spec, boolean isPod) {
    if (!spec.flag("hostNetwork")) {
      return;
    }
    for (Part container : spec.parts("containers")) {
      for (Part port : container.parts("ports")) {
        long host = port.number("hostPort", 0);
        if ((isPod || host != 0) && host != port.number("containerPort", 0)) {
          port.invalid("hostPort", host, "must match `containerPort` when `hostNetwork` is true");
        }
      }
    }
  }

  private static void dns(Part spec) {
    Part config = spec.part("dnsConfig");
    List<String> servers = config.texts("nameservers");
    if (spec.text("dnsPolicy").equals("None") && servers.isEmpty()) {
      if (spec.has("dnsConfig")) {
        config.required(
            "nameservers", "must provide at least one DNS nameserver when `dnsPolicy` is None");
      } else {
        config.required("", "must provide `dnsConfig` when `dnsPolicy` is None");
      }
      return;
    }
    if (servers.size() > NAMESERVERS_MAX) {
      config.invalid(
          "nameservers",
          config.value("nameservers"),
          "must not have more than " + NAMESERVERS_MAX + " nameservers");
    }
    for (int i = 0; i < servers.size(); i++) {
      address(config, "nameservers[" + i + "]", servers.get(i));
    }
    searches(config, config.texts("searches"));
    int index = 0;
    for (Part option : config.parts("options")) {
      if (option.text("name").isEmpty()) {
        config.required("options[" + index + "]", "must not be empty");
      }
      index++;
    }
  }

  private static void searches(Part config, List<String> searches) {
    if (searches.size() > SEARCHES_MAX) {
      config.invalid(
          "searches",
          config.value("searches"),
          "must not have more than " + SEARCHES_MAX + " search paths");
    }
    if (String.join(" ", searches).length() > SEARCH_LETTERS_MAX) {
      config.invalid(
          "searches",
          config.value("searches"),
          "must not have more than "
              + SEARCH_LETTERS_MAX
              + " characters (including spaces) in the search list");
    }
    for (int i = 0; i < searches.size(); i++) {
      String search = searches.get(i);
      if (!search.equals(".")) {
        String bare = search.endsWith(".") ? search.substring(0, search.length() - 1) : search;
        config.named("searches[" + i + "]", bare, Names.searchDomain(bare));
      }
    }
  }

  static void address(Part part, String name, String address) {
    if (!IpAddresses.isAddress(address)) {
      part.invalid(name, address, "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)");
    }
  }

  private static void hostUsers(Part spec, PodContext pod) {
    if (pod.hostUsers()) {
      return;
    }
    if (spec.flag("hostNetwork")) {
      spec.forbidden("hostNetwork", WITH_HOST_USERS);
    }
    if (spec.flag("hostPID")) {
      spec.forbidden("HostPID", WITH_HOST_USERS);
    }
    if (spec.flag("hostIPC")) {
      spec.forbidden("HostIPC", WITH_HOST_USERS);
    }
    for (String list : List.of("initContainers", "containers", "ephemeralContainers")) {
      for (Part container : spec.parts(list)) {
        if (!container.parts("volumeDevices").isEmpty()) {
          container.forbidden("volumeDevices", WITH_HOST_USERS);
        }
      }
    }
  }

  private static void hostnameOverride(Part spec) {
    if (!spec.has("hostnameOverride")) {
      return;
    }
    String name = spec.text("hostnameOverride");
    for (String other : List.of("setHostnameAsFQDN", "hostNetwork")) {
      if (spec.flag(other)) {
        spec.forbidden("hostnameOverride", "may not be specified when " + other + " is true");
      }
    }
    if (name.length() > HOSTNAME_MAX) {
      spec.tooLong("hostnameOverride", HOSTNAME_MAX);
    }
    spec.named("hostnameOverride", name, Names.dnsSubdomain(name));
  }

  private static void hostAliases(Part spec) {
    for (Part alias : spec.parts("hostAliases")) {
      address(alias, "ip", alias.text("ip"));
      List<String> names = alias.texts("hostnames");
      for (int i = 0; i < names.size(); i++) {
        alias.named("hostnames[" + i + "]", names.get(i), Names.dnsSubdomain(names.get(i)));
      }
    }
  }

  private static void overhead(Part spec) {
    spec.part("overhead")
        .fields()
        .forEach((name, amount) -> {
          String at = "overhead.limits[" + name + "]";
          ResourceValidation.containerResource(spec, at, name);
          ResourceValidation.amount(spec, at, name, amount);
        });
  }
}
