package kontiki.pki.ca.internal.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.pki.ca.CaChain;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.PkiLayout;
import kontiki.pki.ca.internal.x509.CertificateChecks;
import kontiki.pki.ca.internal.x509.LeafCertificateSpec;
import org.jspecify.annotations.Nullable;

/**
 * Imports an operator's CA, with or without its key, and externally signed certificates into a set.
 * Invalid input is rejected and changes nothing. Thread-safe.
 */
public final class CertificateSetImporter {
  private final PkiLayout directory;
  private final CaStore caStore;
  private final CertificateSet set;

  public CertificateSetImporter(PkiLayout directory, CertificateSet set) {
    this.directory = directory;
    this.caStore = new CaStore(directory);
    this.set = set;
  }

  /**
   * Installs the CA of the set, which must have no CA yet or this same one.
   *
   * @param chain the CA, followed by any of its issuers, which the set does not trust
   * @param key null for an external CA
   * @throws PkiException if it cannot be the set's CA; the message says why
   */
  public void importCa(List<X509Certificate> chain, @Nullable PrivateKey key, Instant now) {
    X509Certificate ca = chain.getFirst();
    String subject = ca.getSubjectX500Principal().getName();
    Certificates.caError(ca, now)
        .ifPresent(reason -> reject(subject + " cannot be used as a CA: it " + reason));
    if (key != null && !Pem.matches(ca, key)) {
      reject("the key does not match " + subject);
    }
    PkiDirectoryLock.withLock(
        directory,
        () -> {
          requireNoConflict(ca, key);
          PkiFiles.createDirectories(directory.root().resolve(set.directory()));
          if (key == null) {
            caStore.markExternal(set);
          } else {
            PkiFiles.writePrivate(directory.caKey(set), Pem.encode(key));
          }
          if (!CaChain.isRoot(ca)) {
            PkiFiles.writePublic(
                CaChain.file(directory.caCertificate(set)),
                chain.stream().map(Pem::encode).collect(Collectors.joining()));
          }
          PkiFiles.writePublic(directory.caCertificate(set), Pem.encode(ca));
          return set;
        });
  }

  private void requireNoConflict(X509Certificate ca, @Nullable PrivateKey key) throws IOException {
    Path caFile = directory.caCertificate(set);
    if (Files.exists(caFile) && !caStore.bundle(set).contains(ca)) {
      reject(
          "the set already has a different CA: move "
              + caFile.getParent()
              + " away to recreate the set");
    }
    if (Files.exists(caFile) && caStore.bundle(set).size() > 1) {
      reject(
          "the set trusts a second CA, which the import would remove: finish the rotation first");
    }
    if (key == null && Files.exists(directory.caKey(set))) {
      reject(
          "the CA key is on this host: move "
              + directory.caKey(set)
              + " to its external location and import the certificate again");
    }
    for (CertificateSet other : CertificateSet.values()) {
      if (other != set
          && Files.exists(directory.caCertificate(other))
          && caStore.bundle(other).stream()
              .anyMatch(one -> one.getPublicKey().equals(ca.getPublicKey()))) {
        reject(
            "this CA is already used by the set "
                + other.directory()
                + ": each set needs its own CA, or a key leaked from one gives access to the"
                + " other");
      }
    }
  }

  /**
   * Installs a certificate and its key.
   *
   * @param chain the leaf certificate first, then any of its issuers
   * @throws PkiException if they are not valid for this name; the message says why
   */
  public void importCertificate(
      String name, List<X509Certificate> chain, PrivateKey key, Instant now) {
    LeafCertificateSpec leaf =
        LeafCertificateSpec.forName(set, name)
            .orElseThrow(() ->
                new PkiException(set.directory() + "/" + name + ": no such name in this set"));
    PkiDirectoryLock.withLock(
        directory,
        () -> {
          if (!Files.exists(directory.caCertificate(set))) {
            reject("the set has no CA yet: import it first with --authority");
          }
          validationError(leaf, chain, key, now)
              .ifPresent(
                  reason -> reject("the certificate cannot be used for " + name + ": " + reason));
          String text = CaChain.encodeChain(chain, directory.caCertificate(set));
          PkiFiles.writePrivate(directory.key(set, name), Pem.encode(key));
          PkiFiles.writePublic(directory.certificate(set, name), text);
          return set;
        });
  }

  private Optional<String> validationError(
      LeafCertificateSpec leaf, List<X509Certificate> chain, PrivateKey key, Instant now)
      throws IOException {
    X509Certificate leafCertificate = chain.getFirst();
    if (new CrlStore(directory).revocationTime(set, leafCertificate).isPresent()) {
      return Optional.of("it was revoked");
    }
    List<X509Certificate> trusted = caStore.bundle(set);
    return CertificateChecks.mismatchReason(leafCertificate, key, leaf, now)
        .or(() ->
            CertificateChecks.chainError(chain, trusted, now)
                .map(reason -> "not signed by this set's CA: " + reason));
  }

  /**
   * Checks that all certificates that the cluster needs were imported, since an external CA cannot
   * issue them on this host.
   *
   * @throws PkiException listing the missing or invalid certificates
   */
  public void requireComplete(List<LeafCertificateSpec> leaves, Instant now) throws IOException {
    List<String> missing = new ArrayList<>();
    for (LeafCertificateSpec leaf : leaves) {
      if (leaf.set() == set) {
        validationError(leaf, now)
            .ifPresent(reason -> missing.add(leaf.name() + " (" + reason + ")"));
      }
    }
    if (!missing.isEmpty()) {
      reject(
          "the CA is external and must issue these certificates: "
              + String.join(", ", missing)
              + ": import each with `kontiki pki import "
              + set.directory()
              + "/NAME --certificate FILE --key FILE`");
    }
  }

  private Optional<String> validationError(LeafCertificateSpec leaf, Instant now)
      throws IOException {
    Path certificate = directory.certificate(set, leaf.name());
    Path key = directory.key(set, leaf.name());
    if (!Files.exists(certificate) || !Files.exists(key)) {
      return Optional.of("missing");
    }
    return validationError(leaf, Pem.certificates(certificate), Pem.privateKey(key), now);
  }

  private void reject(String reason) {
    throw new PkiException(set.directory() + ": " + reason);
  }
}
