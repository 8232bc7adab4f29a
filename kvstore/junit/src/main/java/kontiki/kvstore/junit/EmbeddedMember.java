package kontiki.kvstore.junit;

import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.EtcdConfig;
import kontiki.kvstore.server.EtcdServer;
import kontiki.kvstore.server.InitialCluster;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import kontiki.kvstore.server.membership.MembershipSettings;
import kontiki.kvstore.server.raft.RaftSettings;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/** A running in-process member. It records a fatal error instead of exiting the JVM. */
final class EmbeddedMember implements AutoCloseable {
  /** Generous, because startup is slow on a busy host. */
  private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(1);

  /** Can be short, because the only member has no competing candidates. */
  private static final Duration FIRST_ELECTION_TIMEOUT = Duration.ofMillis(20);

  private final JunitEtcdTempDirectory directory;
  private final boolean usesTls;
  private final EtcdServer server;
  private final AtomicReference<@Nullable Throwable> fatalError;

  private EmbeddedMember(
      JunitEtcdTempDirectory directory,
      boolean usesTls,
      EtcdServer server,
      AtomicReference<@Nullable Throwable> fatalError) {
    this.directory = directory;
    this.usesTls = usesTls;
    this.server = server;
    this.fatalError = fatalError;
  }

  /**
   * Starts the member and waits until it is ready.
   *
   * @param port the client port, or 0 for a free one
   */
  static EmbeddedMember start(JunitEtcdTempDirectory directory, boolean usesTls, int port) {
    AtomicReference<@Nullable Throwable> fatalError = new AtomicReference<>();
    EtcdServer server =
        EtcdServer.start(config(directory, usesTls, port), InstantSource.system(), fatalError::set);
    EmbeddedMember store = new EmbeddedMember(directory, usesTls, server, fatalError);
    try {
      if (server.awaitReady(STARTUP_TIMEOUT)) {
        return store;
      }
      store.close();
      throw new IllegalStateException(
          "the store did not become ready within " + STARTUP_TIMEOUT.toSeconds() + " s");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      store.close();
      throw new IllegalStateException("interrupted while the store was starting", e);
    }
  }

  static URI url(boolean usesTls, int port) {
    return URI.create((usesTls ? "https" : "http") + "://127.0.0.1:" + port);
  }

  int port() {
    return server.clientAddresses().getFirst().getPort();
  }

  void clear() {
    TlsIdentity root =
        TlsIdentity.load(directory.certificate(), directory.key(), directory.caCertificate());
    try (KvClient client = new KvClient(GrpcChannels.open(List.of(url(usesTls, port())), root))) {
      JunitEtcdCleaner.clear(client);
    }
  }

  /** Stops the member, and throws if it had a fatal error. */
  @Override
  public void close() {
    server.close();
    Throwable failure = fatalError.get();
    if (failure != null) {
      throw new IllegalStateException("the store failed with a fatal error: " + failure, failure);
    }
  }

  private static EtcdConfig config(JunitEtcdTempDirectory directory, boolean usesTls, int port) {
    String client = url(usesTls, port).toString();
    // No peer ever connects, so any port will do, and it may change between restarts.
    String peer = url(true, 0).toString();
    RaftSettings raft = RaftSettings.DEFAULT;
    return new EtcdConfig(
        JunitEtcdTempDirectory.MEMBER,
        new EtcdConfig.Storage(directory.data(), null, RocksSettings.TINY),
        new EtcdConfig.Cluster(
            InitialCluster.parse(
                JunitEtcdTempDirectory.MEMBER + "=" + peer, directory.root().toString()),
            false,
            MembershipSettings.DEFAULT),
        new EtcdConfig.Clients(
            List.of(client),
            List.of(client),
            usesTls ? directory.serverCertificates() : null,
            EtcdConfig.HttpSettings.DEFAULT),
        new EtcdConfig.Peers(peer, directory.serverCertificates(), EtcdConfig.PeerSanCheck.DEFAULT),
        new RaftSettings(
            raft.heartbeat(),
            raft.election(),
            FIRST_ELECTION_TIMEOUT,
            raft.maxEntryBytes(),
            raft.flushEntries(),
            raft.retainedEntries()),
        EtcdConfig.Limits.DEFAULT,
        EtcdConfig.Services.DEFAULT,
        CorruptionCheck.Settings.NONE);
  }
}
