package kontiki.node.gateway.route;

/**
 * The client certificate requirements of a TLS handshake.
 *
 * @param requiredCas PEM; unless it is empty, a client needs a certificate from one of these CAs
 */
public record ClientCertificatePolicy(boolean isRequested, String requiredCas) {
  public static final ClientCertificatePolicy NONE = new ClientCertificatePolicy(false, "");

  /** Requests a certificate, but accepts clients with any certificate or none. */
  public static final ClientCertificatePolicy OPTIONAL = new ClientCertificatePolicy(true, "");
}
