package kontiki.pki.transport;

import org.jspecify.annotations.Nullable;

/**
 * How to verify an external server whose CAs are not read from files.
 *
 * @param name the name that the certificate must be valid for, whatever the server's address; null
 *     for the host of the URL
 * @param caPem the trusted CAs as PEM; null for the JDK's default CAs
 * @param skipVerify whether to skip verification and trust any server
 */
public record ServerVerification(
    @Nullable String name, @Nullable String caPem, boolean skipVerify) {
  public ServerVerification(@Nullable String name, @Nullable String cas) {
    this(name, cas, false);
  }

  /**
   * Skips verification, for a server that is explicitly configured as insecure. Traffic is
   * protected from eavesdropping, but not from a man in the middle.
   *
   * @param name the server name to send with SNI
   */
  public static ServerVerification skip(String name) {
    return new ServerVerification(name, null, true);
  }
}
