package kontiki.pki.ca;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.Internal;
import kontiki.pki.ca.internal.x509.CaNameConstraints;
import kontiki.pki.ca.internal.x509.CertificateChecks;

/**
 * An imported intermediate CA and its issuers, which are in {@code ca.chain} next to {@code
 * ca.crt}. Other programs need them to verify the cluster's servers. The issuers must never be
 * added to {@code ca.crt}, because then every certificate under the root would be accepted from
 * clients and peers. Stateless.
 */
@Internal
public final class CaChain {
  private CaChain() {}

  /** Returns the chain's file for a CA file. It exists only for an imported intermediate CA. */
  public static Path file(Path caFile) {
    String name = caFile.getFileName().toString();
    return caFile.resolveSibling(name.replaceFirst("(?<=.)\\.[^.]*$", "") + ".chain");
  }

  private static List<X509Certificate> read(Path caFile) throws IOException {
    return Files.exists(file(caFile)) ? Pem.certificates(file(caFile)) : List.of();
  }

  /**
   * Returns the PEM bundle with which clients verify a server: the CAs in the file, followed by
   * their issuers. OpenSSL accepts a chain only if the bundle has its self-signed root.
   */
  public static String bundleForClients(Path caFile) throws IOException {
    String text = TextFiles.readPem(caFile);
    List<X509Certificate> chain = read(caFile);
    if (chain.isEmpty() || !Pem.certificates(text, caFile.toString()).contains(chain.getFirst())) {
      return text;
    }
    return text + (text.endsWith("\n") ? "" : "\n") + encode(chain.stream().skip(1));
  }

  /**
   * Reverses {@link #bundleForClients}: leaves out the CAs that have signed another one. A
   * malformed bundle is returned unchanged, and fails where it is used.
   */
  public static String withoutIssuers(String bundle) {
    List<X509Certificate> all;
    try {
      all = Pem.certificates(bundle, "the CA bundle");
    } catch (PkiException malformed) {
      return bundle;
    }
    List<X509Certificate> own = lowest(all);
    return own.equals(all) ? bundle : encode(own.stream());
  }

  /** Returns the certificates that have signed none of the others. */
  public static List<X509Certificate> lowest(List<X509Certificate> all) {
    return all.stream().filter(ca -> all.stream().noneMatch(one -> isIssuer(ca, one))).toList();
  }

  /** A certificate with the same key is not an issuer, but another version of the same CA. */
  private static boolean isIssuer(X509Certificate ca, X509Certificate certificate) {
    return !ca.getPublicKey().equals(certificate.getPublicKey())
        && Certificates.isSignedBy(certificate, ca);
  }

  /** Returns the certificate and its issuers among the candidates, from the lowest upwards. */
  public static List<X509Certificate> path(
      X509Certificate certificate, Collection<X509Certificate> candidates) {
    List<X509Certificate> path = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(certificate);
    while (next.isPresent()) {
      X509Certificate last = next.get();
      path.add(last);
      next = candidates.stream().filter(ca -> !path.contains(ca) && isIssuer(ca, last)).findFirst();
    }
    return List.copyOf(path);
  }

  /**
   * Returns the PEM of a new leaf. A server's is followed by the intermediate CAs that it must
   * send.
   *
   * @throws PkiException if one of the CAs does not allow a server's SANs
   */
  public static String encodeLeaf(X509Certificate leaf, Path caFile) throws IOException {
    if (!CertificateChecks.extendedKeyUsages(leaf).contains(CertificateChecks.SERVER_AUTH)) {
      return Pem.encode(leaf);
    }
    path(leaf, read(caFile)).forEach(ca -> CaNameConstraints.require(ca, leaf));
    return encodeChain(List.of(leaf), caFile);
  }

  /** Returns the PEM of a leaf and its given issuers, followed by the CA's, except for the root. */
  public static String encodeChain(List<X509Certificate> given, Path caFile) throws IOException {
    List<X509Certificate> known = Stream.concat(read(caFile).stream(), given.stream()).toList();
    Stream<X509Certificate> intermediates =
        path(given.getFirst(), known).stream().skip(1).filter(ca -> !isRoot(ca));
    return Pem.encode(given.getFirst()) + encode(intermediates);
  }

  /** Returns whether the certificate is self-signed. */
  public static boolean isRoot(X509Certificate certificate) {
    return Certificates.isSignedBy(certificate, certificate);
  }

  private static String encode(Stream<X509Certificate> certificates) {
    return certificates.map(Pem::encode).collect(Collectors.joining());
  }
}
