package kontiki.pki.ca;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import kontiki.pki.ca.internal.files.PkiFiles;
import kontiki.pki.ca.internal.x509.CertificateAuthority;
import kontiki.pki.ca.internal.x509.LeafCertificateSpec;

/**
 * Generates a server certificate from a throwaway CA, whose key is discarded after signing.
 * Connections are encrypted, and a client can authenticate the server by pinning the certificate.
 * Stateless.
 */
public final class SelfSignedCertificates {
  /** A certificate that expires sooner than this is regenerated. */
  private static final Duration MIN_REMAINING_VALIDITY = Duration.ofDays(30);

  private SelfSignedCertificates() {}

  /**
   * Generates the certificate and key files if they are missing or expire soon.
   *
   * @param set the set whose certificates have the usage that this one needs
   * @param hosts the DNS names and IP addresses that the certificate is valid for
   */
  public static void ensure(
      CertificateSet set, Path certificate, Path key, List<String> hosts, Instant now)
      throws IOException {
    ensure(set, certificate, key, hosts, CertificateAuthority.LEAF_VALIDITY, now);
  }

  /**
   * Like {@link #ensure}, for a server that reads its certificate only at startup. The certificate
   * is valid for as long as a CA, so the server never needs a restart to renew it.
   */
  public static void ensureLongLived(
      CertificateSet set, Path certificate, Path key, List<String> hosts, Instant now)
      throws IOException {
    ensure(set, certificate, key, hosts, CertificateAuthority.CA_VALIDITY, now);
  }

  private static void ensure(
      CertificateSet set,
      Path certificate,
      Path key,
      List<String> hosts,
      Duration validity,
      Instant now)
      throws IOException {
    if (Files.exists(certificate) && Files.exists(key)) {
      X509Certificate existing = PkiFiles.certificate(certificate);
      if (existing.getNotAfter().toInstant().isAfter(now.plus(MIN_REMAINING_VALIDITY))) {
        return;
      }
    }
    Pair generated = generate(set, hosts, validity, now);
    PkiFiles.createDirectories(certificate.resolveSibling("."));
    // Write the certificate last: its presence means that the pair is complete.
    Files.deleteIfExists(certificate);
    PkiFiles.writePrivate(key, generated.key);
    PkiFiles.writePublic(certificate, generated.certificates);
  }

  /** A certificate followed by its CA certificate, and its key, as PEM. */
  public record Pair(String certificates, String key) {
    @Override
    public String toString() {
      return "Pair[certificates=" + certificates + "]";
    }
  }

  /** Generates a pair in memory. */
  public static Pair generate(CertificateSet set, List<String> hosts, Instant now) {
    return generate(set, hosts, CertificateAuthority.LEAF_VALIDITY, now);
  }

  /** A CA, and a server certificate that it signed. Each pair has one certificate. */
  public record WithCa(Pair ca, Pair server) {}

  /** Generates a CA and a server certificate with these common names, and keeps the CA's key. */
  public static WithCa generateWithCa(
      String caName, String serverName, List<String> hosts, Instant now) {
    KeyPair caKeys = newKeys();
    KeyPair keys = newKeys();
    CertificateAuthority ca = CertificateAuthority.selfSigned(caName, caKeys, now);
    LeafCertificateSpec spec =
        new LeafCertificateSpec(
            CertificateSet.API_SERVER,
            "apiserver",
            serverName,
            List.of(),
            LeafCertificateSpec.Use.SERVER,
            hosts);
    X509Certificate leaf =
        ca.issue(spec, keys.getPublic(), CertificateAuthority.LEAF_VALIDITY, now);
    return new WithCa(
        new Pair(Pem.encode(ca.certificate()), Pem.encode(caKeys.getPrivate())),
        new Pair(Pem.encode(leaf), Pem.encode(keys.getPrivate())));
  }

  /** Generates a P-256 key pair, faster than the JDK does the first time. */
  public static KeyPair newKeys() {
    return CertificateAuthority.newKeys();
  }

  private static Pair generate(
      CertificateSet set, List<String> hosts, Duration validity, Instant now) {
    CertificateAuthority ca =
        CertificateAuthority.selfSigned("kontiki self-made", CertificateAuthority.newKeys(), now);
    KeyPair keys = CertificateAuthority.newKeys();
    LeafCertificateSpec.Use use =
        set == CertificateSet.STORE_PEER
            ? LeafCertificateSpec.Use.PEER
            : LeafCertificateSpec.Use.SERVER;
    X509Certificate leaf =
        ca.issue(
            new LeafCertificateSpec(set, "self-made", "kontiki", List.of(), use, hosts),
            keys.getPublic(),
            validity,
            now);
    return new Pair(
        Pem.encode(leaf) + Pem.encode(ca.certificate()), CertificateAuthority.encode(keys));
  }
}
