package kontiki.pki.ca;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import kontiki.base.files.FileErrors;
import kontiki.pki.ca.internal.files.CaStore;
import kontiki.pki.ca.internal.files.CrlStore;
import kontiki.pki.ca.internal.files.IssuedCertificateStore;
import kontiki.pki.ca.internal.files.PkiDirectoryLock;
import kontiki.pki.ca.internal.files.PkiFiles;
import kontiki.pki.ca.internal.inspect.PkiVerifier;
import kontiki.pki.ca.internal.x509.CertificateAuthority;
import kontiki.pki.ca.internal.x509.CertificateChecks;
import kontiki.pki.ca.internal.x509.LeafCertificateSpec;
import kontiki.pki.ca.internal.x509.SubjectIdentity;

/**
 * Reissues the certificates of a directory with new keys and the same names and usages. No cluster
 * plan is needed. Running components reload the new files automatically. Thread-safe.
 */
public final class Renewal {
  /** Identifies a leaf certificate by its set and file name. */
  public record Leaf(CertificateSet set, String name) {
    @Override
    public String toString() {
      return set.directory() + "/" + name;
    }
  }

  private static final Duration MIN_RETRY_INTERVAL = Duration.ofSeconds(2);

  private final PkiDirectory directory;
  private final InstantSource clock;

  public Renewal(PkiDirectory directory, InstantSource clock) {
    this.directory = directory;
    this.clock = clock;
  }

  /** Returns all existing leaf certificates. Those with slow-to-generate keys come last. */
  public List<Leaf> all() {
    List<Leaf> all = new ArrayList<>();
    try {
      for (CertificateSet set : CertificateSet.values()) {
        if (!Files.isDirectory(directory.root().resolve(set.directory()))) {
          continue;
        }
        for (String name : PkiVerifier.leafNames(directory, set)) {
          if (Files.exists(directory.certificate(set, name))) {
            all.add(new Leaf(set, name));
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(FileErrors.message(e), e);
    }
    all.sort(
        Comparator.comparing(leaf -> LeafCertificateSpec.isUserCertificate(leaf.set, leaf.name)));
    return all;
  }

  /**
   * Returns whether the certificate needs renewal: it is past two thirds of its validity, it is not
   * valid yet, it was revoked, its CA was rotated, or its key is missing or does not match, as
   * after an interrupted renewal. A certificate that expires with its CA is not due by age, since
   * renewal cannot extend it.
   *
   * @throws PkiException if a file cannot be parsed
   */
  public boolean isDue(Leaf leaf) {
    try {
      X509Certificate certificate = certificate(leaf);
      return !hasKey(leaf, certificate)
          || new CrlStore(directory).revocationTime(leaf.set, certificate).isPresent()
          || isOutdated(leaf.set, certificate)
          || CertificateChecks.isPostdated(certificate, ca(leaf.set), clock.instant())
          || (!clock.instant().isBefore(CertificateChecks.renewalTime(certificate))
              && certificate.getNotAfter().before(ca(leaf.set).getNotAfter()));
    } catch (IOException e) {
      throw new UncheckedIOException(FileErrors.message(e), e);
    }
  }

  /** Returns the certificates not signed by their set's current CA, as after a CA rotation. */
  public List<Leaf> outdated() {
    List<Leaf> outdated = new ArrayList<>();
    try {
      for (Leaf leaf : all()) {
        if (isOutdated(leaf.set, certificate(leaf))) {
          outdated.add(leaf);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(FileErrors.message(e), e);
    }
    return outdated;
  }

  private boolean isOutdated(CertificateSet set, X509Certificate certificate) throws IOException {
    return new CaStore(directory)
        .signer(set)
        .filter(signer -> !Certificates.isSignedBy(certificate, signer))
        .isPresent();
  }

  /**
   * Returns when to check again: as soon as the next certificate is due. An overdue certificate
   * whose renewal failed is retried more often as its expiry approaches.
   *
   * @param maxDelay the maximum delay from now
   */
  public Instant next(Duration maxDelay) {
    Instant now = clock.instant();
    Duration delay = maxDelay;
    try {
      for (Leaf leaf : all()) {
        X509Certificate certificate = certificate(leaf);
        Duration untilDue = Duration.between(now, CertificateChecks.renewalTime(certificate));
        if (!untilDue.isPositive()) {
          untilDue =
              Duration.between(now, certificate.getNotAfter().toInstant()).abs().dividedBy(10);
        }
        delay = untilDue.compareTo(delay) < 0 ? untilDue : delay;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(FileErrors.message(e), e);
    }
    return now.plus(delay.compareTo(MIN_RETRY_INTERVAL) < 0 ? MIN_RETRY_INTERVAL : delay);
  }

  private boolean hasKey(Leaf leaf, X509Certificate certificate) throws IOException {
    Path file = directory.key(leaf.set, leaf.name);
    return Files.exists(file) && Pem.matches(certificate, Pem.privateKey(file));
  }

  private X509Certificate ca(CertificateSet set) throws IOException {
    return PkiFiles.certificate(directory.caCertificate(set));
  }

  private X509Certificate certificate(Leaf leaf) throws IOException {
    return PkiFiles.certificate(directory.certificate(leaf.set, leaf.name));
  }

  /**
   * Reissues a certificate.
   *
   * @return the expiry time of the new certificate
   * @throws PkiException if it cannot be issued on this host; the message says why, and nothing is
   *     changed
   */
  public Instant renew(Leaf leaf) {
    return renew(leaf, Optional.empty());
  }

  /**
   * Reissues a certificate with a given validity period.
   *
   * @param validity the validity period for this and later renewals; empty to keep the current one
   */
  public Instant renew(Leaf leaf, Optional<Duration> validity) {
    // Generate the key before taking the lock, so that other changes do not wait for it.
    KeyPair keys = LeafCertificateSpec.newKeys(leaf.set, leaf.name);
    return PkiDirectoryLock.withLock(
        directory,
        () -> {
          Path file = directory.certificate(leaf.set, leaf.name);
          if (!all().contains(leaf)) {
            throw new PkiException(file + ": no such certificate: see `kontiki pki list`");
          }
          LeafCertificateSpec plan = specOf(leaf, PkiFiles.certificate(file), file);
          Instant now = clock.instant();
          CertificateAuthority ca = new CaStore(directory).load(leaf.set, now);
          if (LeafCertificateSpec.isUserCertificate(leaf.set, leaf.name)) {
            // Copies of the kubeconfig stay valid, so it must be possible to revoke them.
            new IssuedCertificateStore(directory).saveSigned(leaf.set, certificate(leaf), now);
          }
          Duration chosen =
              validity.isPresent() ? validity.get() : directory.originalValidity(plan);
          return directory.issue(plan, keys, ca, chosen, now).getNotAfter().toInstant();
        });
  }

  /** Derives the spec from the existing certificate. */
  private static LeafCertificateSpec specOf(Leaf leaf, X509Certificate current, Path file) {
    SubjectIdentity subject = SubjectIdentity.of(current);
    if (subject.hasExtraAttributes()) {
      throw new PkiException(
          "%s: was not issued by `kontiki pki`: renew it with its issuer (%s)"
              .formatted(file, current.getSubjectX500Principal()));
    }
    LeafCertificateSpec.Use use = LeafCertificateSpec.use(leaf.set, leaf.name);
    return new LeafCertificateSpec(
        leaf.set, leaf.name, subject.name(), subject.groups(), use, Certificates.sans(current));
  }
}
