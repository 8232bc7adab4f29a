package kontiki.orchestrator.compose.translate;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.compose.load.ComposeNode;

/** Translates networks: a pod accepts connections from its networks, and on its published ports. */
final class NetworkPolicyTranslator {
  /**
   * Driver options that restrict nothing, and host_binding_ipv4, which {@link PortTranslator}
   * applies.
   */
  private static final Pattern HARMLESS_OPTION =
      Pattern.compile(
          "com\\.docker\\.network\\.((driver\\.mtu|bridge\\.(name|host_binding_ipv4))=.*|bridge\\.enable_(icc|ip_masquerade)=(true|1))");

  private NetworkPolicyTranslator() {}

  static JsonObject podLabels(ServiceContext service) {
    JsonObject labels = service.labels();
    networkLabels(service).forEach(label -> labels.put(label, "true"));
    return labels;
  }

  /** Returns whether the service has no network with a route to the outside. */
  static boolean isInternal(ServiceContext service) {
    ComposeNode mode = service.get("network_mode");
    return mode.isSet()
        ? mode.is("none")
        : networks(service).stream().allMatch(network -> network.get("internal").isTrue());
  }

  static Optional<ProjectObject> translate(ServiceContext service, List<JsonObject> publicPorts) {
    if (service.get("network_mode").is("host")) {
      return Optional.empty();
    }
    for (ComposeNode network : networks(service)) {
      if (!network.get("driver").text("bridge").matches("bridge|overlay")) {
        service
            .diagnostics()
            .refuse(
                network.get("driver"), "use a bridge or overlay network, or network_mode: host");
      }
      network
          .get("driver_opts")
          .entries()
          .forEach((name, value) -> checkOption(service, name, value));
    }
    List<JsonObject> peers =
        networkLabels(service).stream()
            .map(label ->
                JsonObject.of(
                    "podSelector", JsonObject.of("matchLabels", JsonObject.of(label, "true"))))
            .toList();
    JsonObject spec =
        JsonObject.of(
            "podSelector",
            JsonObject.of("matchLabels", service.labels()),
            "policyTypes",
            List.of("Ingress"));
    // A rule with an empty list of peers or ports would allow everything.
    if (!peers.isEmpty()) {
      spec.ensureList("ingress").add(JsonObject.of("from", peers));
    }
    if (!publicPorts.isEmpty()) {
      spec.ensureList("ingress").add(JsonObject.of("ports", publicPorts));
    }
    if (isInternal(service)) {
      spec.ensureList("policyTypes").add("Egress");
      if (!peers.isEmpty()) {
        // Kontiki always allows its own cluster DNS. This rule is for CoreDNS.
        JsonObject dns =
            JsonObject.of(
                "namespaceSelector",
                JsonObject.of(
                    "matchLabels", JsonObject.of("kubernetes.io/metadata.name", "kube-system")));
        List<JsonObject> ports =
            Stream.of("UDP", "TCP")
                .map(protocol -> JsonObject.of("protocol", protocol, "port", 53))
                .toList();
        spec.put(
            "egress",
            List.of(
                JsonObject.of("to", peers).deepCopy(),
                JsonObject.of("to", List.of(dns), "ports", ports)));
      }
    }
    return Optional.of(service.newObject(ObjectKind.NETWORK_POLICY, service.name(), "spec", spec));
  }

  private static void checkOption(ServiceContext service, String name, ComposeNode value) {
    if (!HARMLESS_OPTION.matcher(name + "=" + value.text()).matches()) {
      service
          .diagnostics()
          .refuseUnlessSkipped(
              value,
              "driver_opts." + name,
              "all pods use the cluster's pod network; use 'internal', a NetworkPolicy or 'init"
                  + " --pod-network encrypted'");
    }
  }

  /**
   * Returns the service's DNS names on each network, in the form that {@link NetworkLinks} reads.
   */
  static JsonObject attachment(ServiceContext service) {
    JsonObject attachment = new JsonObject();
    service
        .get("networks")
        .entries()
        .forEach((key, own) -> {
          ComposeNode network = service.project().model().get("networks", key);
          List<String> names =
              Stream.concat(
                      Stream.of(
                          service.key(),
                          service.get("container_name").text(),
                          service.get("hostname").text()),
                      Stream.concat(
                          own.get("aliases").texts().stream(), service.generatedNames().stream()))
                  .filter(name -> !name.isEmpty() && !service.isOneOff())
                  .map(name -> name.toLowerCase(Locale.ROOT))
                  .distinct()
                  .toList();
          attachment.put(
              network.get("name").text(),
              JsonObject.of(
                  "external",
                  network.get("external").isTrue(),
                  "isolated",
                  isInternal(service),
                  "names",
                  names.stream().map(ObjectNames::dnsLabel).distinct().toList(),
                  "aliases",
                  names.stream()
                      .filter(name -> !name.equals(ObjectNames.dnsLabel(name)))
                      .toList()));
        });
    return attachment;
  }

  private static List<ComposeNode> networks(ServiceContext service) {
    return service.get("networks").entries().keySet().stream()
        .map(key -> service.project().model().get("networks", key))
        .toList();
  }

  private static List<String> networkLabels(ServiceContext service) {
    Stream<String> names =
        service.get("network_mode").text().matches("bridge|default")
            ? Stream.of("bridge")
            : networks(service).stream().map(network -> network.get("name").text());
    return names.map(NetworkPolicyTranslator::label).sorted().toList();
  }

  /** Returns the label of the pods on a network. */
  static String label(String network) {
    return "network.compose.kontiki.io/"
        + (Names.labelValue(network).isEmpty() ? network : ObjectNames.hash(network));
  }
}
