package kontiki.pki.ca;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import kontiki.base.files.FileErrors;
import kontiki.pki.ca.internal.files.CaStore;
import kontiki.pki.ca.internal.files.CertificateSetImporter;
import kontiki.pki.ca.internal.files.CrlStore;
import kontiki.pki.ca.internal.files.PkiDirectoryLock;
import kontiki.pki.ca.internal.files.PkiFiles;
import kontiki.pki.ca.internal.x509.CertificateAuthority;
import kontiki.pki.ca.internal.x509.CertificateChecks;
import kontiki.pki.ca.internal.x509.LeafCertificateSpec;
import kontiki.pki.ca.internal.x509.PublicKeys;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate sets of one cluster on disk. Only the owner can read keys, and every file is
 * written atomically.
 *
 * <p>{@link #create} creates missing files and reissues invalid leaf certificates; it never
 * replaces a CA. Thread-safe; a file lock serializes concurrent processes.
 */
public final class PkiDirectory extends PkiLayout {

  private static final Logger LOG = LoggerFactory.getLogger(PkiDirectory.class);

  private final CaStore caStore = new CaStore(this);

  private PkiDirectory(Path root) {
    super(root);
  }

  /** Opens the directory, creating it if needed, to receive certificates signed by other hosts. */
  public static PkiDirectory empty(Path root) {
    try {
      PkiFiles.createDirectories(root);
      return new PkiDirectory(root);
    } catch (IOException e) {
      throw new UncheckedIOException(FileErrors.message(e), e);
    }
  }

  /** Opens an existing directory without reading or checking its content. */
  public static PkiDirectory open(Path root) {
    if (!Files.isDirectory(root)) {
      throw new PkiException(root + ": no such directory: create it with `kontiki pki init`");
    }
    return new PkiDirectory(root);
  }

  /**
   * Creates every missing CA, certificate and key of the plan, and reissues leaf certificates that
   * have expired, lack a required SAN, or were not signed by the current CA.
   *
   * @throws PkiException if a CA has expired or its key does not match its certificate; that set is
   *     left unchanged
   */
  public static PkiDirectory create(Path root, ClusterPlan plan, InstantSource clock) {
    return create(root, plan, EnumSet.allOf(CertificateSet.class), clock);
  }

  /** Creates only the given sets. The service-account key is created with the API server's set. */
  public static PkiDirectory create(
      Path root, ClusterPlan plan, Set<CertificateSet> sets, InstantSource clock) {
    List<LeafCertificateSpec> leaves =
        LeafCertificateSpec.of(plan).stream().filter(leaf -> sets.contains(leaf.set())).toList();
    PkiDirectory directory = new PkiDirectory(root);
    PkiDirectoryLock.withLock(
        directory,
        () -> {
          directory.issue(sets, leaves, clock.instant());
          return directory;
        });
    return directory;
  }

  /** Issues {@link #KUBEADM_KUBELET_CLIENT} in the API server's set, unless it is valid. */
  public void ensureKubeadmKubeletClient(InstantSource clock) {
    LeafCertificateSpec leaf = LeafCertificateSpec.kubeadmKubeletClient();
    PkiDirectoryLock.withLock(
        this,
        () -> {
          issue(EnumSet.of(leaf.set()), List.of(leaf), clock.instant());
          return leaf;
        });
  }

  /**
   * Makes an existing CA the CA of a set.
   *
   * @throws PkiException if it is not a valid CA, the key does not match, or the set has another CA
   */
  public void importCa(CertificateSet set, X509Certificate ca, PrivateKey key, Instant now) {
    new CertificateSetImporter(this, set).importCa(List.of(ca), key, now);
  }

  /** Replaces the key that signs service account tokens, and the keys that verify them. */
  public void importServiceAccountKeys(PrivateKey signing, Collection<PublicKey> verifying)
      throws IOException {
    PkiFiles.writePrivate(serviceAccountKey(), Pem.encode(signing));
    PkiFiles.writePublic(
        serviceAccountPublicKey(),
        verifying.stream().map(Pem::encode).collect(Collectors.joining()));
  }

  /** Installs a set's CA bundle without its key, as a host does when it joins a cluster. */
  public void trust(CertificateSet set, String bundle) {
    List<X509Certificate> caStore = Pem.certificates(bundle, "the CA bundle");
    PkiDirectoryLock.withLock(
        this,
        () -> {
          PkiFiles.createDirectories(root().resolve(set.directory()));
          PkiFiles.writePublic(
              caCertificate(set), caStore.stream().map(Pem::encode).collect(Collectors.joining()));
          return set;
        });
  }

  /**
   * Installs a certificate that was signed on another host. The certificate and key are stored in
   * one file, with both names as symlinks to it, so that they still match after a crash.
   */
  public void install(CertificateSet set, String name, String certificate, KeyRequest keyRequest) {
    X509Certificate leaf = Pem.certificates(certificate, "the new certificate").getFirst();
    if (!keyRequest.matches(leaf)) {
      throw new PkiException(
          "the certificate for " + name + " is for another key: request a new one");
    }
    PkiDirectoryLock.withLock(
        this,
        () -> {
          PkiFiles.createDirectories(root().resolve(set.directory()));
          Path combinedFile = root().resolve(set.directory()).resolve(name + ".pem");
          PkiFiles.writePrivate(combinedFile, certificate + keyRequest.key());
          for (Path link : List.of(certificate(set, name), key(set, name))) {
            if (!Files.isSymbolicLink(link)) {
              Files.deleteIfExists(link);
              Files.createSymbolicLink(link, combinedFile.getFileName());
            }
          }
          LOG.info("installed certificate set={} name={}", set.directory(), name);
          return leaf;
        });
  }

  /** Returns the PEM bundle with which other programs verify the set's servers. */
  public String bundleForClients(CertificateSet set) throws IOException {
    return CaChain.bundleForClients(caCertificate(set));
  }

  private void issue(Set<CertificateSet> sets, List<LeafCertificateSpec> leaves, Instant now)
      throws IOException {
    Map<CertificateSet, CertificateAuthority> signers = new EnumMap<>(CertificateSet.class);
    for (CertificateSet set : sets) {
      if (caStore.isExternal(set)) {
        new CertificateSetImporter(this, set).requireComplete(leaves, now);
      } else {
        signers.put(set, caStore.getOrCreate(set, now));
      }
    }
    // Issue in parallel: generating an RSA key takes as long as everything else together.
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> issued = new ArrayList<>();
      if (sets.contains(CertificateSet.API_SERVER)) {
        issued.add(executor.submit(this::createServiceAccountKey));
      }
      for (LeafCertificateSpec leaf : leaves) {
        CertificateAuthority signer = signers.get(leaf.set());
        if (signer != null) {
          issued.add(executor.submit(() -> issue(leaf, signer, now)));
        }
      }
      for (Future<?> one : issued) {
        await(one);
      }
    }
  }

  private static void await(Future<?> issued) throws IOException {
    try {
      var _ = issued.get();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while issuing certificates", interrupted);
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case IOException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        case null, default -> throw new IOException("cannot issue a certificate", failed);
      }
    }
  }

  private @Nullable Void issue(LeafCertificateSpec leaf, CertificateAuthority ca, Instant now)
      throws IOException {
    Optional<String> reason = reasonToIssue(leaf, ca.certificate(), now);
    if (reason.isPresent()) {
      var _ =
          issue(
              leaf,
              LeafCertificateSpec.newKeys(leaf.set(), leaf.name()),
              ca,
              originalValidity(leaf),
              now);
      LOG.info(
          "issued certificate set={} name={} reason={}",
          leaf.set().directory(),
          leaf.name(),
          reason.get());
    }
    return null;
  }

  /** Returns the validity period that the existing certificate for this spec was issued with. */
  Duration originalValidity(LeafCertificateSpec leaf) throws IOException {
    Path file = certificate(leaf.set(), leaf.name());
    if (!Files.exists(file)) {
      return CertificateAuthority.LEAF_VALIDITY;
    }
    try {
      return CertificateAuthority.originalValidity(
          PkiFiles.certificate(file), caStore.bundle(leaf.set()));
    } catch (PkiException unreadable) {
      // The certificate is being replaced because it is unreadable, so use the default.
      return CertificateAuthority.LEAF_VALIDITY;
    }
  }

  /** Writes the key and then the certificate. A concurrent reader keeps using its current pair. */
  X509Certificate issue(
      LeafCertificateSpec leaf,
      KeyPair keys,
      CertificateAuthority ca,
      Duration validity,
      Instant now)
      throws IOException {
    X509Certificate certificate = ca.issue(leaf, keys.getPublic(), validity, now);
    String text = CaChain.encodeLeaf(certificate, caCertificate(leaf.set()));
    PkiFiles.writePrivate(key(leaf.set(), leaf.name()), CertificateAuthority.encode(keys));
    PkiFiles.writePublic(certificate(leaf.set(), leaf.name()), text);
    return certificate;
  }

  private Optional<String> reasonToIssue(LeafCertificateSpec leaf, X509Certificate ca, Instant now)
      throws IOException {
    Path certificateFile = certificate(leaf.set(), leaf.name());
    Path keyFile = key(leaf.set(), leaf.name());
    if (!Files.exists(certificateFile) || !Files.exists(keyFile)) {
      return Optional.of("missing");
    }
    try {
      X509Certificate certificate = PkiFiles.certificate(certificateFile);
      PrivateKey key = Pem.privateKey(keyFile);
      return new CrlStore(this).revocationTime(leaf.set(), certificate).isPresent()
          ? Optional.of("revoked")
          : CertificateChecks.mismatchReason(certificate, key, leaf, ca, now);
    } catch (PkiException e) {
      return Optional.of("unreadable");
    }
  }

  private @Nullable Void createServiceAccountKey() throws IOException {
    Path keyFile = serviceAccountKey();
    Path publicFile = serviceAccountPublicKey();
    if (!Files.exists(keyFile)) {
      if (Files.exists(publicFile)) {
        throw new PkiException(
            ("%s: is missing but %s exists: restore the key, or remove the public key (this"
                    + " invalidates all tokens)")
                .formatted(keyFile, publicFile));
      }
      KeyPair keys = CertificateAuthority.newRsaKeys();
      PkiFiles.writePrivate(keyFile, Pem.encode(keys.getPrivate()));
      PkiFiles.writePublic(publicFile, Pem.encode(keys.getPublic()));
    } else if (!Files.exists(publicFile)) {
      PrivateKey key = Pem.privateKey(keyFile);
      PkiFiles.writePublic(publicFile, Pem.encode(PublicKeys.derive(key, keyFile.toString())));
    }
    return null;
  }
}
