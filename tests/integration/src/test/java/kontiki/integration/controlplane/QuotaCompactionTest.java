package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.DefragmentRequest;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.EtcdConfig;
import kontiki.kvstore.server.EtcdServer;
import kontiki.kvstore.server.InitialCluster;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import kontiki.kvstore.server.membership.MembershipSettings;
import kontiki.kvstore.server.raft.RaftSettings;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.cache.QuotaCompactor;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.storage.EtcdStorage;
import kontiki.orchestrator.apiserver.storage.RevisionCompactedException;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Runs the API server's early compaction against a datastore with a small quota. */
class QuotaCompactionTest {
  private static final int QUOTA = 4 << 20;
  private static final int NEAR_QUOTA = QUOTA / 8 * 7;
  private static final int OBJECT_BYTES = 32 << 10;
  private static final int WRITES_PER_QUOTA = QUOTA / OBJECT_BYTES;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String PREFIX = "/registry/core/configmaps/";

  private static PkiDirectory pki;

  @TempDir Path directory;

  private final Random random = new Random(1);
  private final List<Throwable> faults = new CopyOnWriteArrayList<>();
  private final List<WatchCacheUpdater> feeds = new ArrayList<>();
  private EtcdServer datastore;
  private EtcdStorage storage;
  private long revision;

  @BeforeAll
  static void createCertificates(@TempDir Path shared) {
    pki = EtcdProcess.createPki(shared);
  }

  @BeforeEach
  void start() throws InterruptedException {
    datastore = EtcdServer.start(config(), InstantSource.system(), faults::add);
    assertThat(datastore.awaitReady(TIMEOUT)).isTrue();
    storage = connect();
  }

  @AfterEach
  void stop() {
    feeds.forEach(WatchCacheUpdater::close);
    storage.close();
    datastore.close();
    assertThat(faults).isEmpty();
  }

  @Test
  void churnNeverExceedsTheQuotaAndKeepsMostHistory() throws InterruptedException {
    // Many revisions that take no space must not count as a large part of the history.
    for (int i = 0; i < WRITES_PER_QUOTA; i++) {
      write("small", 0);
    }
    List<QuotaCompactor> apiServers = List.of(startCompactor(), startCompactor());
    int compactions = 0;
    for (int i = 1; i <= 3 * WRITES_PER_QUOTA; i++) {
      write("large", OBJECT_BYTES);
      if (i == 2 * WRITES_PER_QUOTA) {
        // After a restart, they know nothing about the history or about earlier compactions.
        feeds.forEach(WatchCacheUpdater::close);
        feeds.clear();
        apiServers = List.of(startCompactor(), startCompactor());
      }
      if (apiServers.stream().filter(QuotaCompactor::check).count() > 0) {
        compactions++;
        // The datastore would do this itself, but so small a quota might fill up meanwhile.
        defragment();
        assertThat(read(revision - WRITES_PER_QUOTA / 3)).isNotEmpty();
      }
    }
    assertThat(compactions).isBetween(3, 20);
  }

  @Test
  void liveDataCausesWarningsButNoCompaction() throws InterruptedException {
    var logger = (Logger) LoggerFactory.getLogger(QuotaCompactor.class);
    var log = new ListAppender<ILoggingEvent>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    QuotaCompactor compactor = startCompactor();
    long first = write("small", 0);
    for (int i = 0; storage.usage().sizeBytes() < QUOTA / 100 * 92; i++) {
      write("large-" + i, OBJECT_BYTES);
      write("small", 0);
      assertThat(compactor.check()).isFalse();
    }
    logger.detachAppender(log);
    assertThat(read(first)).hasSize(1);
    assertThat(log.list)
        .hasSizeBetween(1, 4)
        .allMatch(line -> line.getMessage().contains("--quota-backend-bytes"));
  }

  @Test
  void apiServerCompactsBeforeItsIntervalAndTheDatastoreShrinks()
      throws IOException, InterruptedException {
    long first = write("large", OBJECT_BYTES);
    while (storage.usage().inUseBytes() < QUOTA / 100 * 90) {
      write("large", OBJECT_BYTES);
      if (storage.usage().sizeBytes() > NEAR_QUOTA) {
        defragment(); // makes the size in use exact
      }
    }
    try (var server =
            TestApiServer.withFlags(directory, pki, connect(), "--etcd-compaction-interval=6h");
        var client = new TestClient(server)) {
      await()
          .atMost(TIMEOUT)
          .until(
              () -> client.text("/metrics"),
              text -> text.matches("(?s).*\nkontiki_apiserver_early_compactions_total [1-9].*"));
      assertThatThrownBy(() -> read(first)).isInstanceOf(RevisionCompactedException.class);
      await().atMost(TIMEOUT).until(() -> storage.usage().sizeBytes() < NEAR_QUOTA);
    }
  }

  private QuotaCompactor startCompactor() throws InterruptedException {
    var feed = new WatchCacheUpdater(storage, List.of(new WatchCache(PREFIX, _ -> Map.of())));
    feeds.add(feed);
    feed.start();
    assertThat(feed.await(revision, TIMEOUT.toMillis())).isTrue();
    return new QuotaCompactor(storage, feed);
  }

  /** Writes a ConfigMap that does not compress, and returns its revision once it is cached. */
  private long write(String name, int bytes) throws InterruptedException {
    byte[] data = new byte[bytes / 4 * 3];
    random.nextBytes(data);
    byte[] value =
        """
        {"metadata":{"name":"%s","namespace":"default"},"data":{"a":"%s"}}\
        """
            .formatted(name, Base64.getEncoder().encodeToString(data))
            .getBytes(UTF_8);
    String key = PREFIX + "default/" + name;
    Storage.Entry old = storage.get(key).entry();
    var result = storage.replace(key, value, old == null ? 0 : old.revision(), Storage.NO_TTL);
    revision = ((Storage.WriteResult.Written) result).revision();
    for (WatchCacheUpdater feed : feeds) {
      assertThat(feed.await(revision, TIMEOUT.toMillis())).isTrue();
    }
    return revision;
  }

  private List<Storage.Entry> read(long at) {
    return storage.list(PREFIX, "", 0, at).entries();
  }

  private void defragment() {
    TlsIdentity identity =
        TlsIdentity.load(
            pki.certificate(CertificateSet.STORE_CLIENT, "apiserver"),
            pki.key(CertificateSet.STORE_CLIENT, "apiserver"),
            pki.caCertificate(CertificateSet.STORE_CLIENT));
    try (var client = new KvClient(GrpcChannels.open(endpoints(), identity))) {
      client.maintenance().defragment(DefragmentRequest.getDefaultInstance());
    }
  }

  private EtcdStorage connect() {
    return EtcdProcess.connect(endpoints(), pki);
  }

  private List<URI> endpoints() {
    int port = datastore.clientAddresses().getFirst().getPort();
    return List.of(URI.create("https://127.0.0.1:" + port));
  }

  private EtcdConfig config() {
    String url = "https://127.0.0.1:0";
    EtcdConfig.Limits limits = EtcdConfig.Limits.DEFAULT;
    var certificates =
        new EtcdConfig.Certificates(
            pki.certificate(CertificateSet.STORE_CLIENT, "m1"),
            pki.key(CertificateSet.STORE_CLIENT, "m1"),
            pki.caCertificate(CertificateSet.STORE_CLIENT));
    return new EtcdConfig(
        "m1",
        new EtcdConfig.Storage(directory.resolve("data"), null, RocksSettings.TINY),
        new EtcdConfig.Cluster(
            InitialCluster.parse("m1=" + url, "test"), false, MembershipSettings.DEFAULT),
        new EtcdConfig.Clients(
            List.of(url), List.of(url), certificates, EtcdConfig.HttpSettings.DEFAULT),
        new EtcdConfig.Peers(url, certificates, EtcdConfig.PeerSanCheck.DEFAULT),
        RaftSettings.DEFAULT,
        new EtcdConfig.Limits(
            limits.maxRequestBytes(),
            limits.maxTxnOps(),
            QUOTA,
            limits.compactionRecords(),
            limits.compactionPause(),
            limits.slowRequest(),
            limits.retention(),
            limits.maxRangeBytes(),
            limits.maxStreams()),
        EtcdConfig.Services.DEFAULT,
        CorruptionCheck.Settings.NONE);
  }
}
