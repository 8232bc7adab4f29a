package kontiki.node.gateway.route;

/** The TLS settings for connections to a Service's pods, with the handshake's server name. */
public record BackendTls(String host, Trust trust) {

  /** How the backend's certificate is verified. */
  public sealed interface Trust {
    /** Accepts any certificate for any host: it encrypts but does not authenticate the backend. */
    record SkipVerify() implements Trust {}

    /** Requires a certificate for the host from a CA in the system trust store. */
    record SystemCas() implements Trust {}

    /** Requires a certificate for the host from one of these CAs, given as PEM. */
    record CustomCas(String caBundle) implements Trust {}
  }

  /** Returns settings that encrypt without verifying the backend's certificate. */
  public static BackendTls unverified(String host) {
    return new BackendTls(host, new Trust.SkipVerify());
  }
}
