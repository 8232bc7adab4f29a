package kontiki.node.gateway.route;

/**
 * The TLS settings for connections to the pods of a Service.
 *
 * @param host the server name for the handshake
 */
public record PodTls(String host, Trust trust) {

  /** How the backend's certificate is verified. */
  public sealed interface Trust {
    /**
     * Accepts any certificate for any host: traffic is encrypted, but the backend is not
     * authenticated.
     */
    record Anybody() implements Trust {}

    /** Requires a certificate for the host from a CA in the system trust store. */
    record Known() implements Trust {}

    /** Requires a certificate for the host from one of these CAs, given as PEM. */
    record Signed(String authorities) implements Trust {}
  }

  /** Returns settings that encrypt without verifying the backend's certificate. */
  public static PodTls unproven(String host) {
    return new PodTls(host, new Trust.Anybody());
  }
}
