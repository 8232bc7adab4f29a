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
  private static final String INGRESS_CLASS_ANNOTATION = "kubernetes.io/ingress.class";
  private static final int CONTROLLER_MAX = 250;
  private static final String CONTROLLER_PATH = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+";

  private NetworkValidation() {}

  static void ingress(ValidatedObjectView ingress, @Nullable JsonObject old) {
    ValidatedObjectView spec = ingress.child("spec");
    List<ValidatedObjectView> rules = spec.children("rules");
    if (rules.isEmpty() && !spec.has("defaultBackend")) {
      spec.invalid("", spec.value("rules"), "either `defaultBackend` or `rules` must be specified");
    }
    spec.ifSet("defaultBackend", NetworkValidation::backend);
    for (ValidatedObjectView rule : rules) {
      String host = rule.string("host");
      if (IpValidation.resemblesIp(host)) {
        rule.invalid("host", host, "must be a DNS name, not an IP address");
      }
      if (!host.isEmpty()) {
        rule.addInvalid("host", host, Names.dnsName(host));
      }
      rule.ifSet("http", NetworkValidation::paths);
    }
    for (ValidatedObjectView tls : spec.children("tls")) {
      tls.checkEachFormat("hosts", Names::dnsName);
      tls.checkFormat("secretName", Names::dnsSubdomain);
    }
    spec.checkFormatIfPresent("ingressClassName", Names::dnsSubdomain);
    String annotated =
        ingress.child("metadata").child("annotations").string(INGRESS_CLASS_ANNOTATION);
    if (old == null
        && ingress.child("metadata").child("annotations").has(INGRESS_CLASS_ANNOTATION)
        && spec.has("ingressClassName")
        && !annotated.equals(spec.string("ingressClassName"))) {
      ingress.invalid(
          "annotations." + INGRESS_CLASS_ANNOTATION,
          annotated,
          "must match `ingressClassName` when both are specified");
    }
  }

  private static void paths(ValidatedObjectView http) {
    List<ValidatedObjectView> paths = http.requireChildren("paths", "");
    for (ValidatedObjectView each : paths) {
      String path = each.string("path");
      String type = each.string("pathType");
      if (!each.has("pathType")) {
        each.required("pathType", "pathType must be specified");
        continue;
      }
      each.oneOf("pathType", List.of("Exact", "ImplementationSpecific", "Prefix"));
      boolean matchesElements = type.equals("Exact") || type.equals("Prefix");
      if (!path.startsWith("/")
          && (matchesElements || type.equals("ImplementationSpecific") && !path.isEmpty())) {
        each.invalid("path", path, "must be an absolute path");
      }
      if (matchesElements) {
        checkPathSequences(each, path);
      }
      backend(each.child("backend"));
    }
  }

  private static void checkPathSequences(ValidatedObjectView part, String path) {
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

  private static void backend(ValidatedObjectView backend) {
    if (backend.has("resource") && backend.has("service")) {
      backend.invalid("", "", "cannot set both resource and service backends");
    } else if (backend.has("resource")) {
      reference(backend.child("resource"));
    } else if (backend.has("service")) {
      ValidatedObjectView service = backend.child("service");
      service.requireFormat("name", Names::dnsLabel);
      ValidatedObjectView port = service.child("port");
      boolean named = !port.string("name").isEmpty();
      boolean numbered = port.number("number", 0) != 0;
      if (named && numbered) {
        backend.invalid("", "", "cannot set both port name & port number");
      } else if (named) {
        port.checkFormat("name", Names::portName);
      } else if (numbered) {
        ContainerValidation.portNumber(port, "number");
      } else {
        backend.required("", "port name or number is required");
      }
    } else {
      backend.invalid("", "", "resource or service backend is required");
    }
  }

  private static void reference(ValidatedObjectView reference) {
    reference.checkFormatIfPresent("apiGroup", Names::dnsSubdomain);
    reference.requireFormat("kind", Names::pathSegment);
    reference.requireFormat("name", Names::pathSegment);
  }

  static void ingressClass(ValidatedObjectView type, @Nullable JsonObject old) {
    ValidatedObjectView spec = type.child("spec");
    if (old != null) {
      spec.checkImmutable("controller", old.objectOrEmpty("spec"));
    }
    String controller = spec.string("controller");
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
      spec.addInvalid("controller", domain, Names.dnsSubdomain(domain));
      String path = controller.substring(slash + 1);
      if (!path.matches(CONTROLLER_PATH)) {
        spec.invalid(
            "controller",
            path,
            "Invalid path (regex used for validation is '" + CONTROLLER_PATH + "')");
      }
    }
    spec.ifSet("parameters", NetworkValidation::parameters);
  }

  private static void parameters(ValidatedObjectView parameters) {
    reference(parameters);
    String scope = parameters.string("scope");
    parameters.requireSupported("scope", List.of("Cluster", "Namespace"));
    boolean hasNamespace = parameters.has("namespace");
    if (scope.equals("Namespace") && !hasNamespace) {
      parameters.required("namespace", "`parameters.scope` is set to 'Namespace'");
    } else if (scope.equals("Cluster") && hasNamespace) {
      parameters.forbidden("namespace", "`parameters.scope` is set to 'Cluster'");
    } else if (scope.equals("Namespace")) {
      parameters.checkFormatIfPresent("namespace", Names::dnsLabel);
    }
  }

  static void networkPolicy(ValidatedObjectView policy, @Nullable JsonObject old) {
    ValidatedObjectView spec = policy.child("spec");
    LabelValidation.selector(spec, "podSelector");
    direction(spec, "ingress", "from");
    direction(spec, "egress", "to");
    List<String> types = spec.strings("policyTypes");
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

  private static void direction(ValidatedObjectView spec, String list, String peers) {
    for (ValidatedObjectView rule : spec.children(list)) {
      rule.children("ports").forEach(NetworkValidation::port);
      rule.children(peers).forEach(NetworkValidation::peer);
    }
  }

  private static void port(ValidatedObjectView port) {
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
      port.addInvalid("port", port.string("port"), Names.portName(port.string("port")));
    }
  }

  private static void peer(ValidatedObjectView peer) {
    LabelValidation.selector(peer, "podSelector");
    LabelValidation.selector(peer, "namespaceSelector");
    boolean selects = peer.has("podSelector") || peer.has("namespaceSelector");
    if (peer.has("ipBlock")) {
      ipBlock(peer.child("ipBlock"));
      if (selects) {
        peer.forbidden("", "may not specify both ipBlock and another peer");
      }
    } else if (!selects) {
      peer.required("", "must specify a peer");
    }
  }

  private static void ipBlock(ValidatedObjectView block) {
    String cidr = block.string("cidr");
    if (!block.requireNonEmpty("cidr")) {
      return;
    }
    block.checkFormat("cidr", IpValidation::cidr);
    if (!IpAddresses.isCidr(cidr)) {
      return;
    }
    List<String> except = block.strings("except");
    for (int i = 0; i < except.size(); i++) {
      block.addInvalid("except[" + i + "]", except.get(i), IpValidation.cidr(except.get(i)));
      if (IpAddresses.isCidr(except.get(i)) && !IpAddresses.isStrictlyWithin(except.get(i), cidr)) {
        block.invalid("except[" + i + "]", except.get(i), "must be a strict subset of `cidr`");
      }
    }
  }
}
