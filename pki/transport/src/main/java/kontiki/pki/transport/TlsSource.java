package kontiki.pki.transport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.base.tls.InsecureTrustManager;
import kontiki.pki.ca.CertificateKeyPair;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Revocations;
import kontiki.pki.transport.internal.tls.FileStamp;
import kontiki.pki.transport.internal.tls.PeerCertificateCheck;
import kontiki.pki.transport.internal.tls.TlsMaterial;
import kontiki.pki.transport.internal.tls.TrustBundles;
import org.jspecify.annotations.Nullable;

/** Reads the certificates, the key and the CRLs of a {@link TlsIdentity}. Immutable. */
sealed interface TlsSource {
  /** One generation of the credentials, and the content of the CA bundles that it was made from. */
  record Loaded(TlsMaterial material, TrustBundles bundles) {}

  /** Returns the source of the certificate, for messages. */
  String origin();

  /** Returns a value that changes when the content may have changed. */
  List<FileStamp> stamps() throws IOException;

  /**
   * Reads everything. Throws a PkiException if the content is unusable.
   *
   * @param generation 1 for the first call
   * @param inUse the bundles of the previous generation
   */
  Loaded read(long generation, TrustBundles inUse) throws IOException;

  /** Returns the next generation if there are new CRLs, and changes nothing else. */
  Optional<Loaded> withNewCrls(Loaded current) throws IOException;

  /**
   * PEM files.
   *
   * @param trust null to trust every peer
   */
  record FromFiles(
      @Nullable Path chain, @Nullable Path key, @Nullable List<Path> trust, Admission admission)
      implements TlsSource {
    @Override
    public String origin() {
      return Objects.toString(chain);
    }

    @Override
    public List<FileStamp> stamps() throws IOException {
      List<FileStamp> seen = new ArrayList<>();
      if (chain != null && key != null) {
        seen.add(FileStamp.of(chain));
        seen.add(FileStamp.of(key));
      }
      for (Path bundle : bundles()) {
        seen.add(FileStamp.of(bundle));
        Path revocations = Revocations.crlFile(bundle);
        if (Files.exists(revocations)) {
          seen.add(FileStamp.of(revocations));
        }
      }
      if (admission.revocations().isPresent()) {
        seen.add(FileStamp.of(admission.revocations().get()));
      }
      return List.copyOf(seen);
    }

    @Override
    public Loaded read(long generation, TrustBundles inUse) throws IOException {
      List<X509Certificate> certificates = List.of();
      PrivateKey privateKey = null;
      if (chain != null && key != null) {
        CertificateKeyPair pair =
            generation == 1
                ? CertificateKeyPair.readMatching(chain, key)
                : CertificateKeyPair.read(chain, key);
        certificates = pair.chain();
        privateKey = pair.key();
        requireUsable(certificates, privateKey, origin(), key.toString());
      }
      TrustBundles read = TrustBundles.read(bundles(), inUse);
      PeerCertificateCheck check = checkWith(withOwnCrls(read.crls()));
      return new Loaded(
          trust == null
              ? new TlsMaterial(
                  generation,
                  certificates,
                  privateKey,
                  List.of(),
                  check,
                  InsecureTrustManager.includingClients())
              : TlsMaterial.of(
                  generation, certificates, privateKey, List.copyOf(read.anchors()), check),
          read);
    }

    @Override
    public Optional<Loaded> withNewCrls(Loaded current) throws IOException {
      TlsMaterial old = current.material();
      List<X509CRL> bundleCrls = TrustBundles.read(bundles(), TrustBundles.NONE).crls();
      Set<X509CRL> crls = new LinkedHashSet<>(old.admission().crls());
      if (trust == null || !crls.addAll(withOwnCrls(bundleCrls))) {
        return Optional.empty();
      }
      PeerCertificateCheck check = checkWith(List.copyOf(crls));
      return Optional.of(
          new Loaded(
              TlsMaterial.of(old.generation() + 1, old.chain(), old.key(), old.anchors(), check),
              new TrustBundles(
                  current.bundles().anchors(),
                  Stream.concat(current.bundles().crls().stream(), bundleCrls.stream()).toList())));
    }

    private List<Path> bundles() {
      return trust == null ? List.of() : trust;
    }

    /** Adds the CRLs of the admission's own file. */
    private List<X509CRL> withOwnCrls(List<X509CRL> bundleCrls) throws IOException {
      List<X509CRL> crls = new ArrayList<>(bundleCrls);
      if (admission.revocations().isPresent()) {
        Path file = admission.revocations().get();
        crls.addAll(Revocations.parse(Files.readAllBytes(file), file.toString()));
      }
      return crls;
    }

    private PeerCertificateCheck checkWith(List<X509CRL> crls) {
      return new PeerCertificateCheck(crls, admission.commonNames(), admission.hostnames());
    }
  }

  /**
   * PEM text, which never changes.
   *
   * @param trust null for the host's CAs
   */
  record FromText(@Nullable String chain, @Nullable String key, @Nullable String trust)
      implements TlsSource {
    @Override
    public String origin() {
      return "client certificate";
    }

    @Override
    public List<FileStamp> stamps() {
      return List.of();
    }

    @Override
    public Loaded read(long generation, TrustBundles inUse) {
      List<X509Certificate> certificates = List.of();
      PrivateKey privateKey = null;
      if (chain != null && key != null) {
        certificates = Pem.foreignCertificates(chain, origin());
        privateKey = Pem.privateKey(key, "client key");
        requireUsable(certificates, privateKey, origin(), "client key");
      }
      List<X509Certificate> anchors =
          trust == null
              ? List.of()
              : List.copyOf(Pem.foreignCertificates(trust, "certificate authority"));
      return new Loaded(
          TlsMaterial.of(
              generation, certificates, privateKey, anchors, PeerCertificateCheck.ALLOW_ALL),
          TrustBundles.NONE);
    }

    @Override
    public Optional<Loaded> withNewCrls(Loaded current) {
      return Optional.empty();
    }
  }

  private static void requireUsable(
      List<X509Certificate> chain, PrivateKey key, String chainOrigin, String keyOrigin) {
    Certificates.requireSupportedKey(chain.getFirst(), chainOrigin);
    if (!Pem.matches(chain.getFirst(), key)) {
      throw new PkiException(
          keyOrigin
              + ": the key does not match the certificate"
              + new CertificateKeyPair(chain, key).orderHint());
    }
  }
}
