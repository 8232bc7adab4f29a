package kontiki.node.gateway.route;

/**
 * What the TLS handshake of a connection established.
 *
 * @param serverName the SNI name in lower case; empty if the client sent none
 * @param clientCas the CAs, as PEM, against which the client's certificate was verified; empty if
 *     no certificate was required
 */
public record TlsHandshakeInfo(String serverName, String clientCas) {
  public static final TlsHandshakeInfo NONE = new TlsHandshakeInfo("", "");
}
