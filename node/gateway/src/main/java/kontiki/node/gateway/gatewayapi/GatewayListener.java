package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.node.gateway.route.GatewayClientCertPolicy;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.TlsHandshakeInfo;

/** A Gateway's listener. It collects conditions during one translation and then never changes. */
final class GatewayListener {
  /**
   * The TLS settings of a listener.
   *
   * @param secret the certificate's Secret as {@code namespace/name}; empty if none is usable
   * @param requiresClientCertificate also true if no CA is usable
   */
  record Tls(String secret, boolean requiresClientCertificate, GatewayClientCertPolicy clients) {}

  /** What a listener matches. The protocol is as written, and may be unsupported. */
  record Binding(String protocol, int port, HostPattern host) {}

  private final Gateway gateway;
  private final String name;
  private final Binding binding;
  private final Optional<Tls> tls;
  private final AllowedRoutes allowedRoutes;
  private final List<GatewayApiCondition> findings = new ArrayList<>();
  private boolean isBound = true;
  private int attachedRoutes;

  GatewayListener(
      Gateway gateway,
      String name,
      Binding binding,
      Optional<Tls> tls,
      AllowedRoutes allowedRoutes) {
    this.gateway = gateway;
    this.name = name;
    this.binding = binding;
    this.tls = tls;
    this.allowedRoutes = allowedRoutes;
  }

  Gateway gateway() {
    return gateway;
  }

  /** Returns the namespace of the Gateway. */
  String namespace() {
    return gateway.getMetadata().getNamespace();
  }

  String name() {
    return name;
  }

  Binding binding() {
    return binding;
  }

  int port() {
    return binding.port;
  }

  HostPattern host() {
    return binding.host;
  }

  boolean hasHostname() {
    return !binding.host.equals(HostPattern.EVERY);
  }

  /** Present for HTTPS. */
  Optional<Tls> tls() {
    return tls;
  }

  boolean isSecure() {
    return tls.isPresent();
  }

  boolean requiresClientCertificate() {
    return tls.isPresent() && tls.get().requiresClientCertificate;
  }

  private String clientCas() {
    return tls.isPresent() ? tls.get().clients.requiredCas() : "";
  }

  /** Returns whether the client presented the certificate that the listener requires, if any. */
  boolean admits(TlsHandshakeInfo handshake) {
    return !requiresClientCertificate()
        || (!clientCas().isEmpty() && clientCas().equals(handshake.clientCas()));
  }

  boolean hasSameGateway(GatewayListener other) {
    return namespace().equals(other.namespace())
        && gateway.getMetadata().getName().equals(other.gateway.getMetadata().getName());
  }

  AllowedRoutes allowedRoutes() {
    return allowedRoutes;
  }

  List<GatewayApiCondition> findings() {
    return findings;
  }

  void report(GatewayApiCondition finding) {
    findings.add(finding);
  }

  /** Releases the listener's port and host. A listener that is merely invalid keeps them. */
  void unbind(GatewayApiCondition cause) {
    isBound = false;
    findings.add(cause);
  }

  /** Unbinds the listener because it conflicts with another listener or an Ingress. */
  void conflict(String reason, String message) {
    findings.addFirst(GatewayApiCondition.rejected(reason, message));
    unbind(new GatewayApiCondition(GatewayApiCondition.CONFLICTED, true, reason, message));
  }

  /**
   * Returns whether the listener owns the requests for its port and host, even if it cannot serve
   * them.
   */
  boolean isBound() {
    return isBound;
  }

  /** Returns whether the listener's routes are served. */
  boolean isServing() {
    return isBound && findings.stream().noneMatch(GatewayApiCondition::isBlocking);
  }

  void countRoute() {
    attachedRoutes++;
  }

  int attachedRoutes() {
    return attachedRoutes;
  }
}
