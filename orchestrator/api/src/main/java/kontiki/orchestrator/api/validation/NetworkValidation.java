package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/**
 * Validates Ingresses, IngressClasses and NetworkPolicies (pkg/apis/networking/validation).
 * Stateless.
 */
final class NetworkValidation {
  private static final String CLASS = "kubernetes.io/ingress.class";
  private static final int CONTROLLER_MAX = 250;

  private NetworkValidation() {}

  static void ingress(Part ingress, @Nullable JsonObject old) {
    Part spec = ingress.part("spec");
    List<Part> rules = spec.parts("rules");
    if (rules.isEmpty() && !spec.has("defaultBackend")) {
      spec.invalid("", spec.value("rules"), "either `defaultBackend` or `rules` must be specified");
    }
    if (spec.has("defaultBackend")) {
      backend(spec.part("defaultBackend"));
    }
    for (Part rule : rules) {
      String host = rule.text("host");
      if (IpAddresses.isAddress(host)) {
        rule.invalid("host", host, "must be a DNS name, not an IP address");
      }
      if (!host.isEmpty()) {
        rule.named("host", host, Names.dnsName(host));
      }
      if (rule.has("http")) {
        paths(rule.part("http"));
      }
    }
    for (Part tls : spec.parts("tls")) {
      List<String> hosts = tls.texts("hosts");
      for (int i = 0; i < hosts.size(); i++) {
        tls.named("hosts[" + i + "]", hosts.get(i), Names.dnsName(hosts.get(i)));
      }
      tls.formed("secretName", Names::dnsSubdomain);
    }
    spec.formed("ingressClassName", Names::dnsSubdomain);
    String annotated = ingress.part("metadata").part("annotations").text(CLASS);
    if (old == null
        && !annotated.isEmpty()
        && spec.has("ingressClassName")
        && !annotated.equals(spec.text("ingressClassName"))) {
      ingress.invalid(
          "annotations." + CLASS,
          annotated,
          "must match `ingressClassName` when both are specified");
    }
  }

  private static void paths(Part http) {
    List<Part> paths = http.parts("paths");
    if (paths.isEmpty()) {
      http.required("paths", "");
    }
    for (Part each : paths) {
      String path = each.text("path");
      String type = each.text("pathType");
      if (type.isEmpty()) {
        each.required("pathType", "pathType must be specified");
        continue;
      }
      each.oneOf("pathType", List.of("Exact", "ImplementationSpecific", "Prefix"));
      boolean specific = type.equals("ImplementationSpecific");
      if (!path.startsWith("/") && !(specific && path.isEmpty())) {
        each.invalid("path", path, "must be an absolute path");
      }
      if (!specific) {
        plain(each, path);
      }
      backend(each.part("backend"));
    }
  }

  private static void plain(Part part, String path) {
    for (String sequence : List.of("//", "/./", "/../", "%2f", "%2F")) {
      if (path.contains(sequence)) {
        part.invalid("path", path, "must not contain '" + sequence + "'");
      }
    }
    for (String end : List.of("/..", "/.")) {
      if (path.endsWith(end)) {
        part.invalid("path", path, "cannot end with '" + end + "'");
      }
    }
  }

  private static void backend(Part backend) {
    if (backend.has("resource") && backend.has("service")) {
      backend.invalid("", "", "cannot set both resource and service backends");
    } else if (backend.has("resource")) {
      reference(backend.part("resource"));
    } else if (backend.has("service")) {
      Part service = backend.part("service");
      service.presentAndFormed("name", Names::dns1035Label);
      Part port = service.part("port");
      boolean named = !port.text("name").isEmpty();
      boolean numbered = port.number("number", 0) != 0;
      if (named && numbered) {
        backend.invalid("", "", "cannot set both port name & port number");
      } else if (named) {
        port.formed("name", Names::portName);
      } else if (numbered) {
        ContainerValidation.portNumber(port, "number");
      } else {
        backend.required("", "port name or number is required");
      }
    } else {
      backend.invalid("", "", "resource or service backend is required");
    }
  }

  private static void reference(Part reference) {
    reference.formed("apiGroup", Names::dnsSubdomain);
    for (String name : List.of("kind", "name")) {
      if (reference.text(name).isEmpty()) {
        reference.required(name, name + " is required");
      } else {
        reference.formed(name, Names::pathSegment);
      }
    }
  }

  static void ingressClass(Part type, @Nullable JsonObject old) {
    Part spec = type.part("spec");
    if (old != null) {
      spec.same("controller", Validation.part(old, "spec"));
    }
    String controller = spec.text("controller");
    if (controller.length() > CONTROLLER_MAX) {
      spec.tooLong("controller", CONTROLLER_MAX);
    }
    int slash = controller.indexOf('/');
    if (controller.isEmpty()) {
      spec.required("controller", "");
    } else if (slash <= 0 || slash == controller.length() - 1) {
      spec.invalid(
          "controller", controller, "must be a domain-prefixed path (such as \"acme.io/foo\")");
    } else {
      String domain = controller.substring(0, slash);
      spec.named("controller", domain, Names.dnsSubdomain(domain));
    }
    if (spec.has("parameters")) {
      parameters(spec.part("parameters"));
    }
  }

  private static void parameters(Part parameters) {
    reference(parameters);
    String scope = parameters.text("scope");
    parameters.chosen("scope", List.of("Cluster", "Namespace"));
    boolean placed = parameters.has("namespace");
    if (scope.equals("Namespace") && !placed) {
      parameters.required("namespace", "`parameters.scope` is set to 'Namespace'");
    } else if (scope.equals("Cluster") && placed) {
      parameters.forbidden("namespace", "`parameters.scope` is set to 'Cluster'");
    } else {
      parameters.formed("namespace", Names::dnsLabel);
    }
  }

  static void networkPolicy(Part policy, @Nullable JsonObject old) {
    Part spec = policy.part("spec");
    LabelRules.selector(spec, "podSelector");
    direction(spec, "ingress", "from");
    direction(spec, "egress", "to");
    List<String> types = spec.texts("policyTypes");
    if (types.size() > 2) {
      spec.invalid("policyTypes", types, "may not specify more than two policyTypes");
      return;
    }
    for (int i = 0; i < types.size(); i++) {
      if (!types.get(i).equals("Ingress") && !types.get(i).equals("Egress")) {
        spec.unsupported("policyTypes[" + i + "]", types.get(i), List.of("Ingress", "Egress"));
      }
    }
  }

  private static void direction(Part spec, String list, String peers) {
    for (Part rule : spec.parts(list)) {
      rule.parts("ports").forEach(NetworkValidation::port);
      rule.parts(peers).forEach(NetworkValidation::peer);
    }
  }

  private static void port(Part port) {
    port.oneOf("protocol", List.of("TCP", "UDP", "SCTP"));
    Long end = port.number("endPort");
    if (port.value("port") instanceof Long first) {
      ContainerValidation.portNumber(port, "port");
      if (end != null && end < first) {
        port.invalid("endPort", first, "must be greater than or equal to `port`");
      }
      if (end != null) {
        ContainerValidation.portNumber(port, "endPort");
      }
      return;
    }
    if (end != null) {
      port.invalid(
          "endPort",
          end,
          "may not be specified when `port` is "
              + (port.has("port") ? "non-numeric" : "not specified"));
    }
    if (port.has("port")) {
      port.named("port", port.text("port"), Names.portName(port.text("port")));
    }
  }

  private static void peer(Part peer) {
    LabelRules.selector(peer, "podSelector");
    LabelRules.selector(peer, "namespaceSelector");
    boolean selects = peer.has("podSelector") || peer.has("namespaceSelector");
    if (peer.has("ipBlock")) {
      block(peer.part("ipBlock"));
      if (selects) {
        peer.forbidden("", "may not specify both ipBlock and another peer");
      }
    } else if (!selects) {
      peer.required("", "must specify a peer");
    }
  }

  private static void block(Part block) {
    String cidr = block.text("cidr");
    if (!block.present("cidr")) {
      return;
    }
    if (!IpAddresses.isCidr(cidr)) {
      block.invalid("cidr", cidr, NodeValidation.CIDR);
      return;
    }
    List<String> except = block.texts("except");
    for (int i = 0; i < except.size(); i++) {
      if (!IpAddresses.isCidr(except.get(i))) {
        block.invalid("except[" + i + "]", except.get(i), NodeValidation.CIDR);
      } else if (!IpAddresses.isStrictlyWithin(except.get(i), cidr)) {
        block.invalid("except[" + i + "]", except.get(i), "must be a strict subset of `cidr`");
      }
    }
  }
}
