package kontiki.pki.ca;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Generates a server certificate from a throwaway CA, whose key is discarded after signing.
 * Connections are encrypted, and a client can authenticate the server by pinning the certificate.
 * Stateless.
 */
public final class SelfMade {
  /** A certificate that expires sooner than this is regenerated. */
  private static final Duration LEAST_LIFE = Duration.ofDays(30);

  private SelfMade() {}

  /**
   * Generates the certificate and key files if they are missing or expire soon.
   *
   * @param set the set whose certificates have the usage that this one needs
   * @param hosts the DNS names and IP addresses that the certificate is valid for
   */
  public static void make(
      CertificateSet set, Path certificate, Path key, List<String> hosts, Instant now)
      throws IOException {
    make(set, certificate, key, hosts, CertificateAuthority.LEAF_LIFE, now);
  }

  /**
   * Like {@code make}, for a server that reads its certificate only at startup. The certificate is
   * valid for as long as a CA, so the server never needs a restart to renew it.
   */
  public static void makeLasting(
      CertificateSet set, Path certificate, Path key, List<String> hosts, Instant now)
      throws IOException {
    make(set, certificate, key, hosts, CertificateAuthority.AUTHORITY_LIFE, now);
  }

  private static void make(
      CertificateSet set,
      Path certificate,
      Path key,
      List<String> hosts,
      Duration life,
      Instant now)
      throws IOException {
    if (Files.exists(certificate) && Files.exists(key)) {
      X509Certificate own =
          Pem.certificates(PkiFiles.read(certificate), certificate.toString()).getFirst();
      if (own.getNotAfter().toInstant().isAfter(now.plus(LEAST_LIFE))) {
        return;
      }
    }
    Pair made = pair(set, hosts, life, now);
    PkiFiles.makeDirectory(certificate.resolveSibling("."));
    // Write the certificate last: its presence means that the pair is complete.
    Files.deleteIfExists(certificate);
    PkiFiles.writePrivate(key, made.key);
    PkiFiles.writePublic(certificate, made.certificates);
  }

  /** A certificate followed by its CA certificate, and its key, as PEM. */
  public record Pair(String certificates, String key) {
    @Override
    public String toString() {
      return "Pair[certificates=" + certificates + "]";
    }
  }

  /** Generates a pair in memory. */
  public static Pair pair(CertificateSet set, List<String> hosts, Instant now) {
    return pair(set, hosts, CertificateAuthority.LEAF_LIFE, now);
  }

  private static Pair pair(CertificateSet set, List<String> hosts, Duration life, Instant now) {
    CertificateAuthority authority =
        CertificateAuthority.selfSigned("kontiki self-made", CertificateAuthority.newKeys(), now);
    KeyPair keys = CertificateAuthority.newKeys();
    LeafPlan.Use use = set == CertificateSet.STORE_PEER ? LeafPlan.Use.PEER : LeafPlan.Use.SERVER;
    X509Certificate leaf =
        authority.issue(
            new LeafPlan(set, "self-made", "kontiki", List.of(), use, hosts),
            keys.getPublic(),
            life,
            now);
    return new Pair(
        Pem.encode(leaf) + Pem.encode(authority.certificate()), CertificateAuthority.encode(keys));
  }
}
