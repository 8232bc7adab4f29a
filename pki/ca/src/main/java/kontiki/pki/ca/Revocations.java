package kontiki.pki.ca;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.pki.ca.internal.x509.PemBlocks;

/**
 * Reads the CRLs (RFC 5280) of a CA bundle from the file next to it: {@code ca.crl} for {@code
 * ca.crt}. Depends only on the JDK, because every client uses it. Stateless and thread-safe.
 */
public final class Revocations {
  private static final String EXTENSION = ".crl";
  private static final int DER_SEQUENCE = 0x30;

  private Revocations() {}

  /** Returns the path of a bundle's CRL file, which may not exist. */
  public static Path crlFile(Path bundle) {
    String name = bundle.getFileName().toString();
    int dot = name.lastIndexOf('.');
    return bundle.resolveSibling((dot < 1 ? name : name.substring(0, dot)) + EXTENSION);
  }

  /**
   * Reads the CRLs next to a bundle; empty if there is no CRL file.
   *
   * @param cas the CAs in the bundle
   * @throws PkiException if a CRL is malformed or not signed by one of the CAs, because the revoked
   *     certificates are then unknown
   */
  public static List<X509CRL> of(Path bundle, List<X509Certificate> cas) throws IOException {
    Path file = crlFile(bundle);
    byte[] content;
    try {
      content = Files.readAllBytes(file);
    } catch (NoSuchFileException missing) {
      return List.of();
    }
    List<X509CRL> crls = parse(content, file.toString());
    for (X509CRL crl : crls) {
      if (cas.stream().noneMatch(ca -> isSignedBy(crl, ca))) {
        throw new PkiException(
            file
                + ": a CRL is not signed by a CA in "
                + bundle
                + ": restore the correct CRL, or remove it together with its CA");
      }
    }
    return crls;
  }

  /**
   * Parses CRLs in PEM or DER format.
   *
   * @param origin the source of the bytes, for error messages
   * @throws PkiException if the bytes are not CRLs
   */
  public static List<X509CRL> parse(byte[] crls, String origin) {
    List<byte[]> all =
        crls.length > 0 && crls[0] == DER_SEQUENCE
            ? List.of(crls)
            : PemBlocks.blocks(new String(crls, StandardCharsets.ISO_8859_1), origin).stream()
                .filter(block -> block.label().equals("X509 CRL"))
                .map(PemBlocks.Block::der)
                .toList();
    if (all.isEmpty()) {
      throw new PkiException(origin + ": no revocation list found");
    }
    return all.stream().map(one -> parseDer(one, origin)).toList();
  }

  private static X509CRL parseDer(byte[] der, String origin) {
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      return (X509CRL) factory.generateCRL(new ByteArrayInputStream(der));
    } catch (CertificateException | CRLException e) {
      throw new PkiException(origin + ": not a revocation list: " + e.getMessage(), e);
    }
  }

  /** Returns when a certificate was revoked by its issuer; empty if it was not. */
  public static Optional<Instant> revoked(List<X509CRL> crls, X509Certificate certificate) {
    for (X509CRL crl : crls) {
      X509CRLEntry entry = crl.getRevokedCertificate(certificate);
      if (entry != null) {
        return Optional.of(entry.getRevocationDate().toInstant());
      }
    }
    return Optional.empty();
  }

  /** Returns whether the CRL is signed by the CA. */
  public static boolean isSignedBy(X509CRL crl, X509Certificate ca) {
    if (!crl.getIssuerX500Principal().equals(ca.getSubjectX500Principal())) {
      return false;
    }
    try {
      crl.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
