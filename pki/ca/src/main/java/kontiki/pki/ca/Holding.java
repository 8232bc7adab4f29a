package kontiki.pki.ca;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * @deprecated use {@link CertificateKeyPair}
 */
@Deprecated
public record Holding(List<X509Certificate> chain, PrivateKey key) {
  public static Holding present(Path certificate, Path key) throws IOException {
    CertificateKeyPair pair = CertificateKeyPair.read(certificate, key);
    return new Holding(pair.chain(), pair.key());
  }

  public static Holding settled(Path certificate, Path key) throws IOException {
    CertificateKeyPair pair = CertificateKeyPair.readMatching(certificate, key);
    return new Holding(pair.chain(), pair.key());
  }

  public boolean isWhole() {
    return new CertificateKeyPair(chain, key).keyMatches();
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return new CertificateKeyPair(chain, key).toString();
  }
}
