package kontiki.pki.ca;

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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads and creates the CAs of the certificate sets in a PKI directory. An existing CA is never
 * replaced. A {@code ca.elsewhere} file marks an external CA, whose key is deliberately not on this
 * host. Used under the directory lock.
 */
final class Authorities {
  private static final Logger LOG = LoggerFactory.getLogger(Authorities.class);

  private final PkiDirectory directory;

  Authorities(PkiDirectory directory) {
    this.directory = directory;
  }

  /** Returns whether the set has an external CA: certificates, but deliberately no CA key. */
  boolean isElsewhere(CertificateSet set) {
    return Files.exists(elsewhere(set)) && !Files.exists(directory.authorityKey(set));
  }

  private Path elsewhere(CertificateSet set) {
    return directory.authority(set).resolveSibling("ca.elsewhere");
  }

  /** Marks the set's CA as external, so that a missing key is not an error. */
  void keepElsewhere(CertificateSet set) throws IOException {
    PkiFiles.writePublic(
        elsewhere(set), "The key of this authority is kept elsewhere, on purpose.\n");
  }

  /** Returns all certificates in the set's CA bundle. */
  List<X509Certificate> bundle(CertificateSet set) throws IOException {
    Path file = directory.authority(set);
    return Pem.certificates(PkiFiles.read(file), file.toString());
  }

  /**
   * Returns the signing CA of the set: the certificate in the bundle that matches the key, or the
   * first if there is no key. Empty for an external CA.
   */
  Optional<X509Certificate> signer(CertificateSet set) throws IOException {
    if (isElsewhere(set)) {
      return Optional.empty();
    }
    List<X509Certificate> bundle = bundle(set);
    Path keyFile = directory.authorityKey(set);
    if (!Files.exists(keyFile)) {
      return Optional.of(bundle.getFirst());
    }
    PrivateKey key = Pem.privateKey(PkiFiles.read(keyFile), keyFile.toString());
    return bundle.stream().filter(one -> Pem.matches(one, key)).findFirst();
  }

  /** Returns the set's CA, creating it if the set has none. */
  CertificateAuthority getOrMake(CertificateSet set, Instant now) throws IOException {
    PkiFiles.makeDirectory(directory.root().resolve(set.directory()));
    return Files.exists(directory.authority(set)) ? present(set, now) : make(set, now);
  }

  /**
   * Loads the set's existing CA.
   *
   * @throws PkiException if the CA cannot sign; the message says why
   */
  CertificateAuthority present(CertificateSet set, Instant now) throws IOException {
    Path certificateFile = directory.authority(set);
    Path keyFile = directory.authorityKey(set);
    if (!Files.exists(keyFile)) {
      throw new PkiException(keyFile + ": " + whyNoKey(set, certificateFile));
    }
    PrivateKey key = Pem.privateKey(PkiFiles.read(keyFile), keyFile.toString());
    X509Certificate certificate =
        bundle(set).stream()
            .filter(candidate -> Pem.matches(candidate, key))
            .findFirst()
            .orElseThrow(() ->
                new PkiException(
                    keyFile
                        + ": does not match "
                        + certificateFile
                        + ": restore the matching pair, or move "
                        + certificateFile.getParent()
                        + " away to recreate the set"));
    if (certificate.getNotAfter().toInstant().isBefore(now)) {
      throw new PkiException(
          certificateFile
              + ": the CA expired on "
              + certificate.getNotAfter().toInstant()
              + ": move "
              + certificateFile.getParent()
              + " away to recreate the set");
    }
    return new CertificateAuthority(certificate, key);
  }

  private String whyNoKey(CertificateSet set, Path certificateFile) {
    return isElsewhere(set)
        ? "the CA is external and its key is not on this host: sign the certificate with that CA"
              + " and import it with `kontiki pki import`"
        : "the CA key is missing: restore it, or move "
            + certificateFile.getParent()
            + " away to recreate the set";
  }

  /**
   * Creates the CA. A key without a certificate is left over from an interrupted start and has
   * signed nothing, so it is overwritten. If leaf certificates exist, the set had a CA, which must
   * not be replaced.
   */
  private CertificateAuthority make(CertificateSet set, Instant now) throws IOException {
    Path folder = directory.root().resolve(set.directory());
    try (DirectoryStream<Path> issued = Files.newDirectoryStream(folder, "*.crt")) {
      for (Path leaf : issued) {
        throw new PkiException(
            directory.authority(set)
                + ": is missing but "
                + leaf.getFileName()
                + " exists: restore it, or move "
                + folder
                + " away to recreate the set");
      }
    }
    KeyPair keys = CertificateAuthority.newKeys();
    PkiFiles.writePrivate(directory.authorityKey(set), CertificateAuthority.encode(keys));
    CertificateAuthority authority =
        CertificateAuthority.selfSigned("kontiki-" + set.directory() + "-ca", keys, now);
    PkiFiles.writePublic(directory.authority(set), Pem.encode(authority.certificate()));
    LOG.info("created CA set={}", set.directory());
    return authority;
  }
}
