package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.node.gateway.objects.UnsupportedAnnotations;
import kontiki.node.gateway.route.HostPattern;

/**
 * Reads Gateways, oldest first. An unknown field blocks its listener, or the whole Gateway if it is
 * outside a listener. Used for one translation; not thread-safe.
 */
final class GatewayReader {
  static final int MAX_LISTENERS_PER_NAMESPACE = 1024;

  private final TranslationContext context;
  private final ReferenceGrantChecker references;
  private final CaBundleResolver cas;
  private final Map<String, Namespace> namespaces = new HashMap<>();
  private final GatewayApiNamespaceLimit listenerQuota =
      new GatewayApiNamespaceLimit(MAX_LISTENERS_PER_NAMESPACE);

  GatewayReader(
      TranslationContext context,
      ReferenceGrantChecker references,
      CaBundleResolver cas,
      List<Namespace> namespaces) {
    this.context = context;
    this.references = references;
    this.cas = cas;
    namespaces.forEach(one -> this.namespaces.put(one.getMetadata().getName(), one));
  }

  /** Reads one Gateway, given the problems of its GatewayClass. Never throws. */
  ParsedGateway read(Gateway gateway, List<GatewayApiCondition> classConditions) {
    List<GatewayApiCondition> findings = new ArrayList<>(classConditions);
    List<GatewayListener> listeners = new ArrayList<>();
    boolean isPinned = false;
    try {
      GatewayApiFieldReader spec = GatewayApiFieldReader.ofSpec(gateway.getSpec());
      ListenerTlsReader tls = new ListenerTlsReader(gateway, references, cas, context.secrets());
      tls.readFrontend(spec.object("tls").object("frontend"), findings);
      if (!listenerQuota.tryAcquire(
          gateway.getMetadata().getNamespace(), spec.objects("listeners").size())) {
        throw new IllegalArgumentException(
            "the namespace has more than " + MAX_LISTENERS_PER_NAMESPACE + " listeners");
      }
      spec.objects("listeners").forEach(one -> listeners.add(listener(gateway, one, tls)));
      isPinned = readAddresses(spec, findings);
      readOtherSettings(spec, findings);
      spec.findUnreadField("gatewayClassName", "listeners")
          .or(() -> UnsupportedAnnotations.refusal(gateway))
          .or(() ->
              UnsupportedAnnotations.loadBalancerRefusal(
                  gateway, spec.object("infrastructure").textMap("annotations")))
          .ifPresent(problem -> findings.add(GatewayApiCondition.invalid(problem)));
    } catch (RuntimeException failure) {
      findings.add(GatewayApiCondition.invalid(GatewayApiCondition.describe(failure)));
    }
    if (findings.stream().anyMatch(GatewayApiCondition::isBlocking)) {
      listeners.forEach(one ->
          one.report(
              GatewayApiCondition.notProgrammed("Invalid", "see the conditions of the Gateway")));
    }
    rejectMixedProtocols(listeners);
    return new ParsedGateway(gateway, listeners, isPinned, findings);
  }

  private boolean readAddresses(GatewayApiFieldReader spec, List<GatewayApiCondition> findings) {
    boolean isPinned = false;
    for (GatewayApiFieldReader address : spec.objects("addresses")) {
      String value = address.text("value", "");
      isPinned |= !value.isEmpty();
      if (!Set.of("IPAddress", "Hostname").contains(address.text("type", "IPAddress"))) {
        findings.add(
            GatewayApiCondition.rejected("UnsupportedAddress", address.unsupportedMessage("type")));
      } else if (!value.isEmpty() && !context.addressConfig().addresses().contains(value)) {
        findings.add(
            GatewayApiCondition.notProgrammed(
                "AddressNotUsable",
                "%s cannot be assigned: remove it, or use one of %s"
                    .formatted(address.path(), context.addressConfig().addresses())));
      }
    }
    return isPinned;
  }

  private static void readOtherSettings(
      GatewayApiFieldReader spec, List<GatewayApiCondition> findings) {
    GatewayApiFieldReader infrastructure = spec.object("infrastructure");
    if (infrastructure.has("parametersRef")) {
      findings.add(
          GatewayApiCondition.rejected(
              "InvalidParameters", infrastructure.path("parametersRef") + " is not supported"));
    }
    ignore(infrastructure, "labels", findings);
    ignore(infrastructure, "annotations", findings);
    ignore(spec.object("tls").object("backend"), "clientCertificateRef", findings);
    GatewayApiFieldReader listenerSets = spec.object("allowedListeners").object("namespaces");
    ignore(listenerSets, "selector", findings);
    if (!listenerSets.text("from", "None").equals("None")) {
      ignore(listenerSets, "from", findings);
    }
  }

  private static void ignore(
      GatewayApiFieldReader owner, String name, List<GatewayApiCondition> findings) {
    if (owner.has(name)) {
      findings.add(GatewayApiCondition.ignored(owner.path(name) + " is not implemented"));
    }
  }

  private GatewayListener listener(
      Gateway gateway, GatewayApiFieldReader spec, ListenerTlsReader tlsReader) {
    String name = spec.requiredText("name");
    GatewayListener.Binding binding =
        new GatewayListener.Binding(
            spec.requiredText("protocol"),
            spec.requiredNumber("port"),
            HostPattern.of(spec.text("hostname", ""), HostPattern.Kind.LABELS));
    boolean isSecure = binding.protocol().equals("HTTPS");
    if (!isSecure && !binding.protocol().equals("HTTP")) {
      GatewayListener listener =
          new GatewayListener(gateway, name, binding, Optional.empty(), AllowedRoutes.NONE);
      listener.unbind(
          GatewayApiCondition.rejected(
              "UnsupportedProtocol", spec.unsupportedMessage("protocol") + ": use HTTP or HTTPS"));
      return listener;
    }
    List<GatewayApiCondition> findings = new ArrayList<>();
    Optional<GatewayListener.Tls> tls =
        isSecure
            ? Optional.of(tlsReader.read(spec.object("tls"), binding.port(), findings))
            : Optional.empty();
    AllowedRoutes allowed =
        AllowedRoutes.read(
            spec.object("allowedRoutes"),
            gateway.getMetadata().getNamespace(),
            namespaces,
            findings);
    if (findings.stream().noneMatch(GatewayApiCondition::isBlocking)) {
      spec.findUnreadField()
          .ifPresent(problem -> findings.add(GatewayApiCondition.unsupported(problem)));
    }
    GatewayListener listener = new GatewayListener(gateway, name, binding, tls, allowed);
    findings.forEach(listener::report);
    return listener;
  }

  private static void rejectMixedProtocols(List<GatewayListener> listeners) {
    List<GatewayListener> bound = listeners.stream().filter(GatewayListener::isBound).toList();
    for (GatewayListener one : bound) {
      if (bound.stream()
          .anyMatch(other -> other.port() == one.port() && other.isSecure() != one.isSecure())) {
        one.conflict(
            "ProtocolConflict", "port " + one.port() + " has both HTTP and HTTPS listeners");
      }
    }
  }
}
