package kontiki.kvstore.server;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.auth.AuthSettings;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import kontiki.kvstore.server.membership.MembershipSettings;
import kontiki.kvstore.server.raft.RaftSettings;
import kontiki.kvstore.server.watch.WatchLimits;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Admission;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.awaitility.Awaitility;

/** An in-process cluster on free loopback ports, with its own certificates. */
public final class TestCluster implements AutoCloseable {
  /** Generous, for busy hosts. Waits return as soon as their condition holds. */
  public static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** The number of members that can join later. */
  private static final int SPARE_MEMBERS = 4;

  private static final int MIN_BCRYPT_COST = 4;

  private final Path root;
  private final int size;
  private final PkiDirectory pki;
  private final List<Integer> peerPorts;
  private final UnaryOperator<String> initialUrls;
  private final TreeMap<Integer, EtcdServer> running = new TreeMap<>();
  private final Map<Integer, Throwable> faults = new ConcurrentHashMap<>();
  private final TreeMap<Integer, Integer> clientPorts = new TreeMap<>();
  private RaftSettings raft = RaftSettings.DEFAULT;
  private WatchLimits watch = WatchLimits.DEFAULT;
  private EtcdConfig.Limits limits = EtcdConfig.Limits.DEFAULT;
  private AuthSettings auth =
      new AuthSettings("simple", AuthSettings.DEFAULT.tokenTtl(), MIN_BCRYPT_COST);
  private CorruptionCheck.Settings corruption = CorruptionCheck.Settings.NONE;
  private MembershipSettings membership = MembershipSettings.DEFAULT;
  private Admission peers = Admission.EVERYBODY;

  public TestCluster(Path root, int size) throws IOException {
    this(root, size, TestPortAllocator.take(size + SPARE_MEMBERS), UnaryOperator.identity());
  }

  /**
   * @param initialUrls maps the URL that a member listens on to the one that the others connect to
   */
  TestCluster(Path root, int size, List<Integer> peerPorts, UnaryOperator<String> initialUrls) {
    this.root = root;
    this.size = size;
    this.peerPorts = new ArrayList<>(peerPorts);
    this.initialUrls = initialUrls;
    List<ClusterPlan.Member> members = new ArrayList<>();
    for (int i = 1; i <= size + SPARE_MEMBERS; i++) {
      members.add(new ClusterPlan.Member("m" + i, List.of("127.0.0.1", "localhost")));
    }
    this.pki =
        PkiDirectory.create(
            root.resolve("pki"),
            ClusterPlan.of(members, List.of(), List.of()),
            EnumSet.of(CertificateSet.STORE_CLIENT, CertificateSet.STORE_PEER),
            InstantSource.system());
  }

  static TestCluster started(Path root, int size) throws IOException, InterruptedException {
    TestCluster cluster = new TestCluster(root, size);
    cluster.startAll();
    return cluster;
  }

  TestCluster with(RaftSettings settings) {
    raft = settings;
    return this;
  }

  TestCluster with(WatchLimits settings) {
    watch = settings;
    return this;
  }

  TestCluster with(EtcdConfig.Limits settings) {
    limits = settings;
    return this;
  }

  public TestCluster with(AuthSettings settings) {
    auth = settings;
    return this;
  }

  TestCluster with(CorruptionCheck.Settings settings) {
    corruption = settings;
    return this;
  }

  /** Restricts which peers the members accept. */
  TestCluster withPeerAdmission(Admission members) {
    peers = members;
    return this;
  }

  /** Applies to the members that start from now on. */
  TestCluster with(MembershipSettings settings) {
    membership = settings;
    return this;
  }

  public void startAll() throws InterruptedException {
    for (int i = 1; i <= size; i++) {
      start(i);
    }
    for (int i = 1; i <= size; i++) {
      awaitReady(i);
    }
  }

  EtcdServer start(int member) {
    return start(member, config(member));
  }

  /** Joins a member with the given --initial-cluster. */
  EtcdServer join(int member, String initialCluster) {
    return start(member, config(member, initialCluster, true));
  }

  private EtcdServer start(int member, EtcdConfig config) {
    faults.remove(member);
    EtcdServer server =
        EtcdServer.start(
            config,
            InstantSource.system(),
            fault -> {
              fault.printStackTrace();
              faults.put(member, fault);
            });
    running.put(member, server);
    clientPorts.put(member, server.clientAddresses().getFirst().getPort());
    return server;
  }

  /** Starts a member that has been added to the cluster. */
  EtcdServer join(int member) {
    return start(member, config(member, true));
  }

  String peerUrl(int member) {
    return "https://127.0.0.1:" + peerPorts.get(member - 1);
  }

  /** Assigns the member a new free peer port, effective at its next start. */
  String changePeerPort(int member) throws IOException {
    peerPorts.set(member - 1, TestPortAllocator.take(1).getFirst());
    return peerUrl(member);
  }

  /** Deletes all data of a stopped member. */
  void wipe(int member) throws IOException {
    wipe(dataDirectory(member));
  }

  static void wipe(Path directory) throws IOException {
    List<Path> paths;
    try (Stream<Path> walk = Files.walk(directory)) {
      paths = walk.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path path : paths) {
      Files.delete(path);
    }
  }

  Path dataDirectory(int member) {
    return root.resolve("m" + member);
  }

  /** Waits for the member's fatal error and returns it. */
  Throwable awaitFault(int member) throws InterruptedException {
    await("a fatal error in m" + member, () -> faults.containsKey(member));
    return faults.get(member);
  }

  void awaitReady(int member) throws InterruptedException {
    if (!running.get(member).awaitReady(TIMEOUT)) {
      throw new AssertionError("member m" + member + " is not ready");
    }
  }

  void stop(int member) {
    running.remove(member).close();
  }

  /** Returns the running members, in order. */
  List<Integer> running() {
    return List.copyOf(running.keySet());
  }

  EtcdServer server(int member) {
    return running.get(member);
  }

  /** Waits for a leader and returns its member number. */
  int leader() throws InterruptedException {
    int[] found = {0};
    await(
        "a leader",
        () -> {
          running.forEach(
              (number, server) -> found[0] = server.role().isLeader() ? number : found[0]);
          return found[0] != 0;
        });
    return found[0];
  }

  /** Makes the member the leader. */
  void moveLeader(int member) throws InterruptedException {
    EtcdServer target = running.get(member);
    await(
        "m" + member + " to be the leader",
        () -> {
          for (EtcdServer server : running.values()) {
            if (server != target && server.role().isLeader()) {
              var _ =
                  server
                      .node()
                      .members()
                      .transferLeadership(target.role().self(), raft.election())
                      .handle((_, failure) -> failure == null)
                      .join();
            }
          }
          return target.role().isLeader();
        });
  }

  /** Returns the status code, a space, and the body of the response to a GET request. */
  String get(int member, String path) {
    try (HttpsClient https = HttpsClient.create(clientIdentity())) {
      HttpResponse<String> response =
          https.send(
              HttpRequest.newBuilder(endpoint(member).resolve(path)).build(),
              HttpResponse.BodyHandlers.ofString());
      return response.statusCode() + " " + response.body();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns the index of the first entry still in the member's log. */
  long firstLogIndex(int member) {
    return running.get(member).node().log().firstIndex();
  }

  public EtcdConfig config(int member) {
    return config(member, member > size);
  }

  /**
   * @param existing whether the member joins a running cluster
   */
  EtcdConfig config(int member, boolean existing) {
    String own = member > size ? ",m" + member + "=" + peerUrl(member) : "";
    return config(member, initialCluster() + own, existing);
  }

  private EtcdConfig config(int member, String initialCluster, boolean existing) {
    RaftSettings settings =
        size > 1
            ? raft
            : new RaftSettings(
                raft.heartbeat(),
                raft.election(),
                Duration.ofMillis(20),
                raft.maxEntryBytes(),
                raft.flushEntries(),
                raft.retainedEntries());
    String client = "https://127.0.0.1:" + clientPorts.getOrDefault(member, 0);
    String name = "m" + member;
    return new EtcdConfig(
        name,
        new EtcdConfig.Storage(root.resolve(name), null, RocksSettings.TINY),
        new EtcdConfig.Cluster(InitialCluster.parse(initialCluster, "test"), existing, membership),
        new EtcdConfig.Clients(
            List.of(client),
            List.of(client),
            certificates(CertificateSet.STORE_CLIENT, name),
            EtcdConfig.HttpSettings.DEFAULT),
        new EtcdConfig.Peers(
            peerUrl(member),
            certificates(CertificateSet.STORE_PEER, name),
            EtcdConfig.PeerSanCheck.DEFAULT),
        settings,
        limits,
        new EtcdConfig.Services(watch, auth, false),
        corruption);
  }

  String initialCluster() {
    List<String> parts = new ArrayList<>();
    for (int i = 1; i <= size; i++) {
      parts.add("m" + i + "=" + initialUrls.apply("https://127.0.0.1:" + peerPorts.get(i - 1)));
    }
    return String.join(",", parts);
  }

  private EtcdConfig.Certificates certificates(CertificateSet set, String name) {
    return new EtcdConfig.Certificates(
        pki.certificate(set, name),
        pki.key(set, name),
        pki.caCertificate(set),
        set == CertificateSet.STORE_PEER ? peers : Admission.EVERYBODY);
  }

  public PkiDirectory pki() {
    return pki;
  }

  URI endpoint(int member) {
    return URI.create("https://127.0.0.1:" + clientPorts.get(member));
  }

  /** Returns the endpoints of all members that have ever run, in etcdctl's format. */
  String endpoints() {
    return String.join(
        ",", clientPorts.values().stream().map(port -> "https://127.0.0.1:" + port).toList());
  }

  public KvClient client(int member) {
    return client(member, "kv");
  }

  /** Returns a client that authenticates with the named certificate. */
  KvClient client(int member, String certificate) {
    return new KvClient(
        GrpcChannels.open(List.of(endpoint(member)), clientIdentity(certificate)),
        Duration.ofSeconds(15),
        RetryPolicy.DEFAULT);
  }

  TlsIdentity clientIdentity() {
    return clientIdentity("kv");
  }

  private TlsIdentity clientIdentity(String certificate) {
    return TlsIdentity.load(
        pki.certificate(CertificateSet.STORE_CLIENT, certificate),
        pki.key(CertificateSet.STORE_CLIENT, certificate),
        pki.caCertificate(CertificateSet.STORE_CLIENT));
  }

  static void await(String what, BooleanSupplier condition) throws InterruptedException {
    Awaitility.await(what)
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
        .atMost(TIMEOUT)
        .until(condition::getAsBoolean);
  }

  @Override
  public void close() {
    running.values().forEach(EtcdServer::close);
    running.clear();
  }
}
