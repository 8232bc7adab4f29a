package kontiki.pki.transport;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import kontiki.base.tls.ChainVerifier.Usage;
import kontiki.base.tls.ForeignCertificates;
import kontiki.base.tls.InsecureTrustManager;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Revocations;
import kontiki.pki.transport.internal.tls.FileStamp;
import kontiki.pki.transport.internal.tls.IdentityKeyManager;
import kontiki.pki.transport.internal.tls.IdentityTrustManager;
import kontiki.pki.transport.internal.tls.OwnCertificateChecks;
import kontiki.pki.transport.internal.tls.ServerNameTrustManager;
import kontiki.pki.transport.internal.tls.TlsMaterial;
import kontiki.pki.transport.internal.tls.TrustBundles;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS credentials of this process for one kind of connection: a certificate chain with its key,
 * and the CAs trusted for peers.
 *
 * <p>An identity loaded from files reloads them. At most once per {@link #RECHECK}, a handshake
 * checks their modification time, size and inode, and reads them if they changed. Inconsistent
 * files (a partial rotation, a corrupt file) and certificates that cannot serve are rejected with a
 * warning, and the last good version stays in use. Open connections continue; new ones use the new
 * files and do not resume old sessions. A CRL file next to a CA bundle ({@link Revocations}) is
 * reloaded too, even while the certificate is rejected.
 *
 * <p>Thread-safe. A handshake sees one generation from start to end.
 */
public final class TlsIdentity {
  /** The minimum interval between checks of the files. */
  public static final Duration RECHECK = Duration.ofSeconds(1);

  private final TlsSource source;
  private final TlsParameters parameters;
  private final ReentrantLock reloadLock = new ReentrantLock();
  private final X509ExtendedKeyManager keyManager = new IdentityKeyManager(this::material);
  private final X509ExtendedTrustManager trustManager = new IdentityTrustManager(this::material);

  private final Set<Usage> usages = new CopyOnWriteArraySet<>();

  private volatile TlsSource.Loaded loaded;

  /** When to read unchanged files again, because their certificate becomes valid. */
  private Instant retryAt = Instant.MAX;

  private volatile long nextCheckNanos;
  private List<FileStamp> stamps;
  private @Nullable SSLContext context;
  private long contextGeneration;
  private volatile long warnedGeneration;
  private volatile @Nullable String reloadFailure;

  private TlsIdentity(TlsSource source) {
    this(source, TlsParameters.DEFAULT);
  }

  private TlsIdentity(TlsSource source, TlsParameters parameters) {
    this.source = source;
    this.parameters = parameters;
    try {
      this.stamps = source.stamps();
      this.loaded = source.read(1, TrustBundles.NONE);
    } catch (IOException e) {
      throw new PkiException(errorMessage(e), e);
    }
    this.nextCheckNanos = System.nanoTime() + RECHECK.toNanos();
  }

  /**
   * Loads an identity from PEM files, which are reloaded when they change.
   *
   * @param trust files with the CAs trusted for peers; together they form the bundle
   * @throws PkiException if a file is missing or unreadable, or the key does not match the
   *     certificate or has a type that TLS does not support
   */
  public static TlsIdentity load(Path chain, Path key, Path... trust) {
    return load(Admission.EVERYBODY, chain, key, trust);
  }

  /**
   * Loads an identity whose peers must also satisfy {@code admission}.
   *
   * @throws PkiException also if the CRLs cannot be read
   */
  public static TlsIdentity load(Admission admission, Path chain, Path key, Path... trust) {
    return new TlsIdentity(new TlsSource.FromFiles(chain, key, List.of(trust), admission));
  }

  /**
   * Loads an identity that skips peer verification: traffic is encrypted, but the peer is not
   * authenticated. Use it only when the operator has asked for that.
   *
   * @param chain and {@code key}: both or neither
   */
  public static TlsIdentity withoutVerification(@Nullable Path chain, @Nullable Path key) {
    return new TlsIdentity(new TlsSource.FromFiles(chain, key, null, Admission.EVERYBODY));
  }

  /** Loads an identity that has only trusted CAs and no certificate, as for a token client. */
  public static TlsIdentity trusting(Path... trust) {
    return new TlsIdentity(
        new TlsSource.FromFiles(null, null, List.of(trust), Admission.EVERYBODY));
  }

  /**
   * Creates an identity from PEM text, as embedded in a kubeconfig. It never reloads.
   *
   * @param chain and {@code key}: both or neither
   * @param trust null for the host's CAs
   */
  public static TlsIdentity ofPem(
      @Nullable String chain, @Nullable String key, @Nullable String trust) {
    return new TlsIdentity(new TlsSource.FromText(chain, key, trust));
  }

  /**
   * Returns an identity with the same files that is limited to these versions and cipher suites in
   * {@link TlsServer}, {@link GrpcChannels}, {@link FrameServer} and {@link FrameClient}. The
   * limits do not apply to {@link #sslContext}.
   */
  public TlsIdentity restrictedTo(TlsParameters allowed) {
    return allowed.equals(parameters) ? this : new TlsIdentity(source, allowed);
  }

  TlsParameters parameters() {
    return parameters;
  }

  /**
   * Records that a Netty context presents the certificate, so that a reload must keep it usable.
   */
  void usedAs(Usage usage) {
    usages.add(usage);
  }

  /** Returns the source of the certificate, for messages. */
  String origin() {
    return source.origin();
  }

  /** Returns the certificate chain, leaf first; empty if there is none. */
  public List<X509Certificate> certificateChain() {
    return material().chain();
  }

  /** Returns the CAs that peers must chain to. */
  public List<X509Certificate> trustAnchors() {
    return material().anchors();
  }

  /** Returns a key manager that always uses the current generation, for libraries that need one. */
  public X509ExtendedKeyManager keyManager() {
    return keyManager;
  }

  /** Returns a trust manager for libraries, which always uses the current generation. */
  public X509ExtendedTrustManager trustManager() {
    return trustManager;
  }

  /**
   * Returns the JDK context for the current generation. Each generation gets a new context, so that
   * no old session is resumed.
   */
  public SSLContext sslContext() {
    TlsMaterial material = material();
    reloadLock.lock();
    try {
      SSLContext created = context;
      if (created == null || contextGeneration != material.generation()) {
        created = material.jdkContext();
        context = created;
        contextGeneration = material.generation();
      }
      return created;
    } finally {
      reloadLock.unlock();
    }
  }

  /** Presents this identity, but verifies the server by the proof, not the identity's CAs. */
  SSLContext sslContextFor(ServerVerification server) {
    TlsMaterial material = material();
    String name = server.name();

    X509ExtendedTrustManager trust =
        server.skipVerify()
            ? new InsecureTrustManager()
            : ServerVerification.trustManager(server.caPem(), "the server's CA bundle");
    try {
      return ForeignCertificates.clientContext(
          new KeyManager[] {new IdentityKeyManager(() -> material)},
          name == null || server.skipVerify() ? trust : new ServerNameTrustManager(trust, name));
    } catch (GeneralSecurityException e) {
      throw new PkiException("cannot create a TLS context", e);
    }
  }

  /** Checks the files now, regardless of the last check, and returns whether they were reloaded. */
  public boolean reload() {
    reloadLock.lock();
    try {
      return reloadIfChanged();
    } finally {
      reloadLock.unlock();
    }
  }

  /** Returns why the files were rejected when they were last read. It does not check them. */
  public Optional<String> reloadFailure() {
    return Optional.ofNullable(reloadFailure);
  }

  /** Returns the current generation, first checking the files if a check is due. */
  TlsMaterial material() {
    long now = System.nanoTime();
    if (now - nextCheckNanos >= 0 && reloadLock.tryLock()) {
      try {
        reloadIfChanged();
      } finally {
        reloadLock.unlock();
      }
    }
    TlsMaterial material = loaded.material();
    if (warnedGeneration != material.generation()) {
      expired(material)
          .ifPresent(text -> {
            warnedGeneration = material.generation();
            log().warn("{}: peers will reject it", text);
          });
    }
    return material;
  }

  /** Returns a message that names the certificate if it has expired; empty otherwise. */
  public Optional<String> expired() {
    return expired(loaded.material());
  }

  private Optional<String> expired(TlsMaterial material) {
    if (material.chain().isEmpty()) {
      return Optional.empty();
    }
    Instant notAfter = material.chain().getFirst().getNotAfter().toInstant();
    String file = origin() + (source instanceof TlsSource.FromText ? " " + subject(material) : "");
    return notAfter.isBefore(InstantSource.system().instant())
        ? Optional.of(file + ": expired on " + notAfter)
        : Optional.empty();
  }

  private boolean reloadIfChanged() {
    nextCheckNanos = System.nanoTime() + RECHECK.toNanos();
    TlsMaterial current = loaded.material();
    try {
      List<FileStamp> seen = source.stamps();
      Instant now = InstantSource.system().instant();
      if (seen.equals(stamps) && now.isBefore(retryAt)) {
        return false;
      }
      // Record the stamps even if loading fails, so that the same broken files are reported once.
      stamps = seen;
      retryAt = Instant.MAX;
      TlsSource.Loaded read = source.read(current.generation() + 1, loaded.bundles());
      TlsMaterial next = read.material();
      if (!next.chain().equals(current.chain()) || !Objects.equals(next.key(), current.key())) {
        checkReplacement(current, next, now);
      }
      loaded = read;
      reloadFailure = null;
      log().info("reloaded identity subject={} files={}", subject(next), seen.size());
      return true;
    } catch (IOException | PkiException e) {
      String reason = e instanceof IOException io ? errorMessage(io) : e.getMessage();
      reloadFailure = "cannot reload a certificate or CA, so the previous one is in use: " + reason;
      log().warn("cannot reload the TLS identity, keeping the current one: reason=\"{}\"", reason);
      reloadRevocations();
      return false;
    }
  }

  /** Applies new CRLs even though another file is unusable. It readmits no peer. */
  private void reloadRevocations() {
    try {
      source.withNewCrls(loaded).ifPresent(next -> loaded = next);
    } catch (IOException | PkiException unusable) {
      log().debug("the CRLs are unusable too: reason=\"{}\"", unusable.getMessage());
    }
  }

  private void checkReplacement(TlsMaterial current, TlsMaterial next, Instant now) {
    X509Certificate leaf = next.chain().getFirst();
    Instant notBefore = leaf.getNotBefore().toInstant();
    if (now.isBefore(notBefore)) {
      retryAt = notBefore;
    }
    OwnCertificateChecks.requireNoWorse(current.chain().getFirst(), leaf, usages, now, origin());
    if (!usages.isEmpty()) {
      // Cipher suites restrict only the key of a server.
      ReloadingSslContext.tryHandshake(
          next, usages.contains(Usage.SERVER) ? parameters : TlsParameters.DEFAULT, origin());
    }
  }

  private static String errorMessage(IOException e) {
    return e instanceof NoSuchFileException missing
        ? missing.getFile() + ": no such file"
        : e.getMessage() + " (" + e.getClass().getSimpleName() + ")";
  }

  private static String subject(TlsMaterial material) {
    return material.chain().isEmpty()
        ? "none"
        : material.chain().getFirst().getSubjectX500Principal().getName();
  }

  /** Not a constant, because a short command would start Logback for nothing. */
  private static Logger log() {
    return LoggerFactory.getLogger(TlsIdentity.class);
  }
}
