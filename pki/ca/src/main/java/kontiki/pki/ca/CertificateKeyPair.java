package kontiki.pki.ca;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import kontiki.pki.ca.internal.x509.SubjectIdentity;

/**
 * A certificate chain and its private key. Immutable.
 *
 * @param chain the leaf certificate first
 */
public record CertificateKeyPair(List<X509Certificate> chain, PrivateKey key) {
  /** How long to wait for a renewal in progress, which writes the key and then the certificate. */
  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** Reads both files once. During a renewal, the key may not match the certificate. */
  public static CertificateKeyPair read(Path certificate, Path key) throws IOException {
    return new CertificateKeyPair(Pem.certificates(certificate), Pem.privateKey(key));
  }

  /**
   * Reads both files, waiting for a renewal in progress to finish. Use this at startup, when there
   * is no earlier pair to fall back on. A mismatch that remains after the wait is permanent.
   */
  public static CertificateKeyPair readMatching(Path certificate, Path key) throws IOException {
    long deadline = System.nanoTime() + RENEWAL_TIMEOUT.toNanos();
    CertificateKeyPair pair = read(certificate, key);
    try {
      while (!pair.keyMatches() && System.nanoTime() < deadline) {
        Thread.sleep(POLL_INTERVAL);
        pair = read(certificate, key);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return pair;
  }

  /** Returns whether the key matches the certificate. */
  public boolean keyMatches() {
    return Pem.matches(chain.getFirst(), key);
  }

  /**
   * Returns the end of the message for a key that does not match; empty unless the order is wrong.
   */
  public String orderHint() {
    return chain.stream().skip(1).anyMatch(one -> Pem.matches(one, key))
        ? ": the key's certificate is later in the chain, and must come first"
        : "";
  }

  @Override
  public String toString() {
    return "CertificateKeyPair[" + SubjectIdentity.of(chain.getFirst()) + "]";
  }
}
