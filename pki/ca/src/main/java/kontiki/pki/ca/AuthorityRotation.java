package kontiki.pki.ca;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Rotates the CA of a set while it is in use, in three phases: trust both CAs, reissue all
 * certificates with the new CA, and stop trusting the old CA. All state is in the files ({@code
 * SET/next} holds the new CA until the end) and every step is idempotent, so an interrupted
 * rotation resumes when run again. Not thread-safe.
 */
final class AuthorityRotation {
  /** A phase of the rotation. All users of the CA must reload the files before the next phase. */
  enum Phase {
    TRUST("both the old and the new CA are trusted"),
    ISSUE("all certificates were reissued by the new CA"),
    DROP("the old CA is no longer trusted");

    private final String done;

    Phase(String done) {
      this.done = done;
    }

    /** Returns the message to print when the phase is complete. */
    String done() {
      return done;
    }
  }

  /** Changes one file; does nothing if the change was already made. */
  interface Step {
    void make() throws IOException;
  }

  private final PkiDirectory directory;
  private final Authorities authorities;
  private final CertificateSet set;
  private final InstantSource clock;
  private final Path next;
  private final Path nextKey;

  AuthorityRotation(PkiDirectory directory, CertificateSet set, InstantSource clock) {
    this.directory = directory;
    this.authorities = new Authorities(directory);
    this.set = set;
    this.clock = clock;
    this.next = directory.root().resolve(set.directory()).resolve("next").resolve("ca.crt");
    this.nextKey = next.resolveSibling("ca.key");
  }

  /** Returns the phase to run or resume next. */
  Phase phase() throws IOException {
    if (!Files.exists(next) || !authorities.bundle(set).contains(young())) {
      return Phase.TRUST;
    }
    return isOurs() && old().isEmpty() ? Phase.DROP : Phase.ISSUE;
  }

  /** Returns whether the set's signing key is the new CA's. */
  private boolean isOurs() throws IOException {
    Path file = directory.authorityKey(set);
    return Pem.matches(young(), Pem.privateKey(PkiFiles.read(file), file.toString()));
  }

  /**
   * Runs one phase.
   *
   * @throws PkiException if the set's CA cannot sign on this host
   */
  void run(Phase phase) throws IOException {
    for (Step step : steps(phase)) {
      step.make();
    }
  }

  /** Returns the steps of a phase, in order. */
  List<Step> steps(Phase phase) {
    return switch (phase) {
      case TRUST -> List.of(locked(this::makeAuthority), locked(this::trustBoth));
      case ISSUE -> List.of(locked(this::takeKey), locked(this::putFirst), this::issueAgain);
      case DROP -> List.of(locked(this::dropOld), locked(this::dropLists), locked(this::forget));
    };
  }

  private Step locked(Step step) {
    return () ->
        directory.change(() -> {
          step.make();
          return step;
        });
  }

  private X509Certificate young() throws IOException {
    return Pem.certificates(PkiFiles.read(next), next.toString()).getFirst();
  }

  /** Writes the certificate last: its presence means that the new CA is complete. */
  private void makeAuthority() throws IOException {
    var unused = authorities.present(set, clock.instant());
    if (Files.exists(next)) {
      return;
    }
    KeyPair keys = CertificateAuthority.newKeys();
    String name = "kontiki-" + set.directory() + "-ca";
    PkiFiles.makeDirectory(next.resolveSibling("."));
    PkiFiles.writePrivate(nextKey, CertificateAuthority.encode(keys));
    PkiFiles.writePublic(
        next,
        Pem.encode(CertificateAuthority.selfSigned(name, keys, clock.instant()).certificate()));
  }

  private void trustBoth() throws IOException {
    List<X509Certificate> bundle = new ArrayList<>(authorities.bundle(set));
    if (!bundle.contains(young())) {
      bundle.add(young());
      write(bundle);
    }
  }

  private void takeKey() throws IOException {
    if (!isOurs()) {
      PkiFiles.writePrivate(directory.authorityKey(set), PkiFiles.read(nextKey));
    }
  }

  /** Readers that use only the first certificate of the bundle must get the signing CA. */
  private void putFirst() throws IOException {
    List<X509Certificate> bundle = new ArrayList<>(authorities.bundle(set));
    if (!bundle.getFirst().equals(young())) {
      bundle.remove(young());
      bundle.addFirst(young());
      write(bundle);
    }
  }

  private void issueAgain() throws IOException {
    Renewal renewal = new Renewal(directory, clock);
    for (Renewal.Leaf leaf : old()) {
      var unused = renewal.renew(leaf);
    }
  }

  /** Returns the set's leaf certificates that the new CA has not signed. */
  private List<Renewal.Leaf> old() throws IOException {
    X509Certificate authority = young();
    List<Renewal.Leaf> old = new ArrayList<>();
    for (Renewal.Leaf leaf : new Renewal(directory, clock).all()) {
      if (leaf.set() == set) {
        Path file = directory.certificate(set, leaf.name());
        X509Certificate one = Pem.certificates(PkiFiles.read(file), file.toString()).getFirst();
        if (!Chains.signedBy(one, authority)) {
          old.add(leaf);
        }
      }
    }
    return old;
  }

  private void dropOld() throws IOException {
    if (authorities.bundle(set).size() > 1) {
      write(List.of(young()));
    }
  }

  /** The old CA's CRL is obsolete, because none of its certificates are accepted any more. */
  private void dropLists() throws IOException {
    Path file = Revocations.beside(directory.authority(set));
    if (!Files.exists(file)) {
      return;
    }
    X509Certificate authority = young();
    List<X509CRL> kept =
        Revocations.parse(Files.readAllBytes(file), file.toString()).stream()
            .filter(list -> Revocations.isSignedBy(list, authority))
            .toList();
    if (kept.isEmpty()) {
      Files.delete(file);
    } else {
      PkiFiles.writePublic(file, RevocationRegister.encode(kept));
    }
  }

  /** Deletes the certificate last: without it, the rotation cannot be resumed. */
  private void forget() throws IOException {
    Files.deleteIfExists(nextKey);
    Files.deleteIfExists(next);
    Files.deleteIfExists(next.getParent());
  }

  private void write(List<X509Certificate> bundle) throws IOException {
    PkiFiles.writePublic(
        directory.authority(set), bundle.stream().map(Pem::encode).collect(Collectors.joining()));
  }
}
