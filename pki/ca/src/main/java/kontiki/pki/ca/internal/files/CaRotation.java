package kontiki.pki.ca.internal.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.pki.ca.CaChain;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Renewal;
import kontiki.pki.ca.Revocations;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.ca.internal.x509.CertificateAuthority;

/**
 * Rotates the CA of a set while it is in use, in three phases: trust both CAs, reissue all
 * certificates with the new CA, and stop trusting the old CA. All state is in the files ({@code
 * SET/next} holds the new CA until the end) and every step is idempotent, so an interrupted
 * rotation resumes when run again. Not thread-safe.
 */
public final class CaRotation {
  /** A phase of the rotation. All users of the CA must reload the files before the next phase. */
  public enum Phase {
    TRUST("Create a CA, and add it to ca.crt.", "both the old and the new CA are trusted"),
    ISSUE(
        "Replace ca.key, and the set's certificates and keys.",
        "all certificates were reissued by the new CA"),
    DROP("Delete the old CA and its CRL.", "the old CA is no longer trusted");

    private final String effect;
    private final String completionMessage;

    Phase(String effect, String completionMessage) {
      this.effect = effect;
      this.completionMessage = completionMessage;
    }

    /** Returns what the phase changes. */
    public String effect() {
      return effect;
    }

    /** Returns the message to print when the phase is complete. */
    public String completionMessage() {
      return completionMessage;
    }
  }

  /** Changes one file; does nothing if the change was already made. */
  interface Step {
    void apply() throws IOException;
  }

  private final PkiDirectory directory;
  private final CaStore caStore;
  private final CertificateSet set;
  private final InstantSource clock;
  private final Path stagedCertificate;
  private final Path stagedKey;

  public CaRotation(PkiDirectory directory, CertificateSet set, InstantSource clock) {
    this.directory = directory;
    this.caStore = new CaStore(directory);
    this.set = set;
    this.clock = clock;
    this.stagedCertificate =
        directory.root().resolve(set.directory()).resolve("next").resolve("ca.crt");
    this.stagedKey = stagedCertificate.resolveSibling("ca.key");
  }

  /** Returns the phase to run or resume next. */
  public Phase phase() throws IOException {
    if (!Files.exists(stagedCertificate) || !caStore.bundle(set).contains(newCa())) {
      return Phase.TRUST;
    }
    return isNewKeyActive() && outdatedLeaves().isEmpty() ? Phase.DROP : Phase.ISSUE;
  }

  /** Returns whether the set's signing key is the new CA's. */
  public boolean isNewKeyActive() throws IOException {
    return Pem.matches(newCa(), Pem.privateKey(directory.caKey(set)));
  }

  /**
   * Runs one phase.
   *
   * @throws PkiException if the set's CA cannot sign on this host
   */
  public void run(Phase phase) throws IOException {
    for (Step step : steps(phase)) {
      step.apply();
    }
  }

  /** Returns the steps of a phase, in order. */
  List<Step> steps(Phase phase) {
    return switch (phase) {
      case TRUST -> List.of(locked(this::createNewCa), locked(this::trustBoth));
      case ISSUE ->
          List.of(locked(this::activateNewKey), locked(this::moveNewCaFirst), this::reissueLeaves);
      case DROP ->
          List.of(
              locked(this::removeOldCa), locked(this::removeOldCrls), locked(this::removeStagedCa));
    };
  }

  private Step locked(Step step) {
    return () ->
        PkiDirectoryLock.withLock(
            directory,
            () -> {
              step.apply();
              return step;
            });
  }

  private X509Certificate newCa() throws IOException {
    return PkiFiles.certificate(stagedCertificate);
  }

  private String generatedName() {
    return "kontiki-" + set.directory() + "-ca";
  }

  /** Returns whether the next phase starts to replace a signing CA that Kontiki did not create. */
  public boolean wouldReplaceImportedCa() throws IOException {
    return !Files.exists(stagedCertificate)
        && caStore
            .signer(set)
            .filter(ca -> !ca.getSubjectX500Principal().getName().equals("CN=" + generatedName()))
            .isPresent();
  }

  /** Writes the certificate last: its presence means that the new CA is complete. */
  private void createNewCa() throws IOException {
    X509Certificate old = caStore.load(set, clock.instant()).certificate();
    if (Files.exists(stagedCertificate)) {
      return;
    }
    KeyPair keys = CertificateAuthority.newKeys();

    PkiFiles.createDirectories(stagedCertificate.resolveSibling("."));
    PkiFiles.writePrivate(stagedKey, CertificateAuthority.encode(keys));
    PkiFiles.writePublic(
        stagedCertificate,
        Pem.encode(
            CertificateAuthority.selfSigned(generatedName(), keys, creationTime(old))
                .certificate()));
  }

  /**
   * Control planes keep the CA that became valid last. So the new one must not be backdated to
   * before the old one, which another program may have created minutes ago.
   */
  private Instant creationTime(X509Certificate old) {
    Instant now = clock.instant();
    Instant oldStart = old.getNotBefore().toInstant();
    Instant earliest = oldStart.plus(CertificateAuthority.CLOCK_SKEW);
    return oldStart.isAfter(now) || earliest.isBefore(now) ? now : earliest;
  }

  private void trustBoth() throws IOException {
    List<X509Certificate> bundle = new ArrayList<>(caStore.bundle(set));
    if (!bundle.contains(newCa())) {
      bundle.add(newCa());
      writeBundle(bundle);
    }
  }

  private void activateNewKey() throws IOException {
    if (!isNewKeyActive()) {
      PkiFiles.writePrivate(directory.caKey(set), TextFiles.readPem(stagedKey));
    }
  }

  /** Readers that use only the first certificate of the bundle must get the signing CA. */
  private void moveNewCaFirst() throws IOException {
    List<X509Certificate> bundle = new ArrayList<>(caStore.bundle(set));
    if (!bundle.getFirst().equals(newCa())) {
      bundle.remove(newCa());
      bundle.addFirst(newCa());
      writeBundle(bundle);
    }
  }

  private void reissueLeaves() throws IOException {
    Renewal renewal = new Renewal(directory, clock);
    for (Renewal.Leaf leaf : outdatedLeaves()) {
      renewal.renew(leaf);
    }
  }

  /** Returns the set's leaf certificates that the new CA has not signed. */
  private List<Renewal.Leaf> outdatedLeaves() throws IOException {
    X509Certificate ca = newCa();
    List<Renewal.Leaf> outdated = new ArrayList<>();
    for (Renewal.Leaf leaf : new Renewal(directory, clock).all()) {
      Path file = directory.certificate(leaf.set(), leaf.name());
      if (leaf.set() == set && !Certificates.isSignedBy(PkiFiles.certificate(file), ca)) {
        outdated.add(leaf);
      }
    }
    return outdated;
  }

  private void removeOldCa() throws IOException {
    if (caStore.bundle(set).size() > 1) {
      writeBundle(List.of(newCa()));
    }
    Files.deleteIfExists(CaChain.file(directory.caCertificate(set)));
  }

  /** The old CA's CRL is obsolete, because none of its certificates are accepted any more. */
  private void removeOldCrls() throws IOException {
    Path file = Revocations.crlFile(directory.caCertificate(set));
    if (!Files.exists(file)) {
      return;
    }
    X509Certificate ca = newCa();
    List<X509CRL> retained =
        Revocations.parse(Files.readAllBytes(file), file.toString()).stream()
            .filter(crl -> Revocations.isSignedBy(crl, ca))
            .toList();
    if (retained.isEmpty()) {
      Files.delete(file);
    } else {
      PkiFiles.writePublic(file, CrlStore.encode(retained));
    }
  }

  /** Deletes the certificate last: without it, the rotation cannot be resumed. */
  private void removeStagedCa() throws IOException {
    Files.deleteIfExists(stagedKey);
    Files.deleteIfExists(stagedCertificate);
    Files.deleteIfExists(stagedCertificate.getParent());
  }

  private void writeBundle(List<X509Certificate> bundle) throws IOException {
    PkiFiles.writePublic(
        directory.caCertificate(set),
        bundle.stream().map(Pem::encode).collect(Collectors.joining()));
  }
}
