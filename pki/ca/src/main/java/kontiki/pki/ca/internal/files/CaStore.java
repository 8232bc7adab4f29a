package kontiki.pki.ca.internal.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.PkiLayout;
import kontiki.pki.ca.internal.x509.CertificateAuthority;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads and creates the CAs of the certificate sets in a PKI directory. An existing CA is never
 * replaced. A {@code ca.elsewhere} file marks an external CA, whose key is deliberately not on this
 * host. Used under the directory lock.
 */
public final class CaStore {
  private static final Logger LOG = LoggerFactory.getLogger(CaStore.class);

  private final PkiLayout directory;

  public CaStore(PkiLayout directory) {
    this.directory = directory;
  }

  /** Returns whether the set has an external CA: certificates, but deliberately no CA key. */
  public boolean isExternal(CertificateSet set) {
    return Files.exists(externalMarker(set)) && !Files.exists(directory.caKey(set));
  }

  private Path externalMarker(CertificateSet set) {
    return directory.caCertificate(set).resolveSibling("ca.elsewhere");
  }

  /** Marks the set's CA as external, so that a missing key is not an error. */
  public void markExternal(CertificateSet set) throws IOException {
    PkiFiles.writePublic(
        externalMarker(set), "The key of this authority is kept elsewhere, on purpose.\n");
  }

  /** Returns all certificates in the set's CA bundle. */
  public List<X509Certificate> bundle(CertificateSet set) throws IOException {
    return Pem.certificates(directory.caCertificate(set));
  }

  /**
   * Returns the signing CA of the set: the certificate in the bundle that matches the key, or the
   * first if there is no key. Empty for an external CA.
   */
  public Optional<X509Certificate> signer(CertificateSet set) throws IOException {
    if (isExternal(set)) {
      return Optional.empty();
    }
    List<X509Certificate> bundle = bundle(set);
    Path keyFile = directory.caKey(set);
    if (!Files.exists(keyFile)) {
      return Optional.of(bundle.getFirst());
    }
    PrivateKey key = Pem.privateKey(keyFile);
    return bundle.stream().filter(candidate -> Pem.matches(candidate, key)).findFirst();
  }

  /** Returns the set's CA, creating it if the set has none. */
  public CertificateAuthority getOrCreate(CertificateSet set, Instant now) throws IOException {
    PkiFiles.createDirectories(directory.root().resolve(set.directory()));
    return Files.exists(directory.caCertificate(set)) ? load(set, now) : create(set, now);
  }

  /** Loads the set's existing CA, or throws a PkiException that says why it cannot sign. */
  public CertificateAuthority load(CertificateSet set, Instant now) throws IOException {
    Path certificateFile = directory.caCertificate(set);
    Path keyFile = directory.caKey(set);
    if (!Files.exists(keyFile)) {
      throw new PkiException(keyFile + ": " + missingKeyReason(set, certificateFile));
    }
    PrivateKey key = Pem.privateKey(keyFile);
    X509Certificate certificate =
        bundle(set).stream()
            .filter(candidate -> Pem.matches(candidate, key))
            .findFirst()
            .orElseThrow(() ->
                new PkiException(
                    ("%s: does not match %s: restore the matching pair, or move %s away to"
                            + " recreate the set")
                        .formatted(keyFile, certificateFile, certificateFile.getParent())));
    if (certificate.getNotAfter().toInstant().isBefore(now)) {
      throw new PkiException(
          certificateFile
              + ": the CA expired on "
              + certificate.getNotAfter().toInstant()
              + ": check this host's clock; if it is right, move "
              + certificateFile.getParent()
              + " away to recreate the set");
    }
    return new CertificateAuthority(certificate, key);
  }

  private String missingKeyReason(CertificateSet set, Path certificateFile) {
    return isExternal(set)
        ? "the CA is external and its key is not on this host: sign the certificate with that CA"
            + " and import it with `kontiki pki import`"
        : "the CA key is missing: restore it, or move %s away to recreate the set"
            .formatted(certificateFile.getParent());
  }

  /**
   * Creates the CA. A key without a certificate is left over from an interrupted start and has
   * signed nothing, so it is overwritten. If leaf certificates exist, the set had a CA, which must
   * not be replaced.
   */
  private CertificateAuthority create(CertificateSet set, Instant now) throws IOException {
    Path setDirectory = directory.root().resolve(set.directory());
    try (DirectoryStream<Path> issued = Files.newDirectoryStream(setDirectory, "*.crt")) {
      for (Path leaf : issued) {
        throw new PkiException(
            "%s: is missing but %s exists: restore it, or move %s away to recreate the set"
                .formatted(directory.caCertificate(set), leaf.getFileName(), setDirectory));
      }
    }
    KeyPair keys = CertificateAuthority.newKeys();
    PkiFiles.writePrivate(directory.caKey(set), CertificateAuthority.encode(keys));
    CertificateAuthority ca =
        CertificateAuthority.selfSigned("kontiki-" + set.directory() + "-ca", keys, now);
    PkiFiles.writePublic(directory.caCertificate(set), Pem.encode(ca.certificate()));
    LOG.info("created CA set={}", set.directory());
    return ca;
  }
}
