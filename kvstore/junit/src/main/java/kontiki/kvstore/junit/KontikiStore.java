package kontiki.kvstore.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.rocksdb.RocksDB;

/**
 * A JUnit extension that runs a single-member, etcd-compatible store in the test's JVM:
 *
 * <pre>{@code @RegisterExtension static final KontikiStore store = KontikiStore.create();}</pre>
 *
 * <p>In a static field, all tests of the class share one store; in an instance field, each test
 * gets its own. The store listens on a free loopback port and keeps its files in a temporary
 * directory. Both are released afterwards, even if a test fails. Clients authenticate as root with
 * a client certificate ({@link #certificate}, {@link #key}, {@link #caCertificate}).
 *
 * <p>To share a store among classes, or to use it outside of a test, call {@link #start} and {@link
 * #close}.
 *
 * <p>Thread-safe.
 */
public final class KontikiStore
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        AutoCloseable {
  private final boolean clearBeforeEach;
  private final boolean usesTls;
  private boolean isStartedByCaller;
  private int activeScopes;
  private int port;
  private @Nullable JunitEtcdTempDirectory directory;
  private @Nullable EmbeddedMember running;

  private KontikiStore(boolean clearBeforeEach, boolean usesTls) {
    this.usesTls = usesTls;
    this.clearBeforeEach = clearBeforeEach;
  }

  /** Creates a store that keeps its data from one test to the next. */
  public static KontikiStore create() {
    return new KontikiStore(false, true);
  }

  /** Returns a store {@linkplain #clear cleared} before each test. Tests must run sequentially. */
  public KontikiStore emptiedBeforeEach() {
    return new KontikiStore(true, usesTls);
  }

  /** Returns a store with an {@code http} endpoint, which every local user can connect to. */
  public KontikiStore withoutTls() {
    return new KontikiStore(clearBeforeEach, false);
  }

  /** Returns the client URL, on 127.0.0.1. It stays the same after a restart. */
  public synchronized URI endpoint() {
    directory();
    return EmbeddedMember.url(usesTls, port);
  }

  /** Returns the PEM file of the CA certificate that clients must trust. */
  public Path caCertificate() {
    return directory().caCertificate();
  }

  /** Returns the PEM file of the client certificate. */
  public Path certificate() {
    return directory().certificate();
  }

  /** Returns the PEM file of the private key (PKCS #8) for {@link #certificate}. */
  public Path key() {
    return directory().key();
  }

  /** Returns the contents of {@link #caCertificate}. */
  public String caPem() {
    return read(caCertificate());
  }

  /** Returns the contents of {@link #certificate}. */
  public String certificatePem() {
    return read(certificate());
  }

  /** Returns the contents of {@link #key}. */
  public String keyPem() {
    return read(key());
  }

  /** Deletes all keys, leases, users and roles. Keeps connections, watches and the revision. */
  public synchronized void clear() {
    requireRunning().clear();
  }

  /** Shuts the store down gracefully. Its data is kept for the next start. */
  public synchronized void stop() {
    EmbeddedMember store = requireRunning();
    running = null;
    store.close();
  }

  /**
   * Starts the store. After {@link #stop}, it has the same endpoint and data. A store that JUnit
   * has not started runs until {@link #close}, even if it is also registered as an extension.
   */
  public synchronized void start() {
    if (running != null) {
      throw new IllegalStateException("the store is already running");
    }
    if (directory == null) {
      createDirectory();
    }
    running = EmbeddedMember.start(directory(), usesTls, port);
    port = running.port();
    isStartedByCaller |= activeScopes == 0;
  }

  /** Stops the store if it is running, and deletes its data. */
  @Override
  public synchronized void close() {
    isStartedByCaller = false;
    JunitEtcdTempDirectory used = directory;
    directory = null;
    try (used) {
      if (running != null) {
        stop();
      }
    }
  }

  private void createDirectory() {
    port = 0;
    // The first load extracts the native library, which takes as long as issuing the certificates.
    var _ = Thread.ofPlatform().daemon().name("kontiki-engine").start(RocksDB::loadLibrary);
    directory = JunitEtcdTempDirectory.create();
    directory.issueCertificates();
  }

  /** Calls {@link #stop} and {@link #start}. Clients lose their connections and must reconnect. */
  public synchronized void restart() {
    stop();
    start();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    enterScope();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    enterScope();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    exitScope();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    exitScope();
  }

  /** Nested classes and test methods enter their scope while the store is already running. */
  private synchronized void enterScope() {
    activeScopes++;
    if (running == null) {
      start();
    } else if (clearBeforeEach) {
      clear();
    }
  }

  private synchronized void exitScope() {
    activeScopes--;
    if (activeScopes <= 0 && !isStartedByCaller) {
      close();
    }
  }

  private synchronized JunitEtcdTempDirectory directory() {
    if (directory == null) {
      throw new IllegalStateException(
          "the store is not running: call start(), or annotate its field with @RegisterExtension"
              + " and use it in a test or in a @BeforeAll or @BeforeEach method");
    }
    return directory;
  }

  private EmbeddedMember requireRunning() {
    if (running == null) {
      throw new IllegalStateException("the store is stopped: call start() first");
    }
    return running;
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
