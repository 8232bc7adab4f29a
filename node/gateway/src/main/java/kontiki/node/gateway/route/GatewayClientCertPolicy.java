package kontiki.node.gateway.route;

/**
 * The client certificate requirements of a TLS handshake.
 *
 * @param requiredCas PEM; unless it is empty, a client needs a certificate from one of these CAs
 */
public record GatewayClientCertPolicy(boolean isRequested, String requiredCas) {
  public static final GatewayClientCertPolicy NONE = new GatewayClientCertPolicy(false, "");

  /** Requests a certificate, but accepts clients with any certificate or none. */
  public static final GatewayClientCertPolicy OPTIONAL = new GatewayClientCertPolicy(true, "");
}
