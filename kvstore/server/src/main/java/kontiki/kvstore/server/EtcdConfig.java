package kontiki.kvstore.server;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.auth.AuthSettings;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import kontiki.kvstore.server.front.HttpAccessPolicy;
import kontiki.kvstore.server.front.SpaceQuota;
import kontiki.kvstore.server.membership.MembershipSettings;
import kontiki.kvstore.server.raft.RaftSettings;
import kontiki.kvstore.server.watch.WatchLimits;
import kontiki.pki.transport.Admission;
import kontiki.pki.transport.TlsParameters;
import org.jspecify.annotations.Nullable;

/** The complete configuration of one member. */
public record EtcdConfig(
    String name,
    Storage storage,
    Cluster cluster,
    Clients clients,
    Peers peers,
    RaftSettings raft,
    Limits limits,
    Services services,
    CorruptionCheck.Settings corruption) {

  /**
   * Where and how the member stores its data.
   *
   * @param walDirectory the absolute path for the raft log, or null to keep it in the data
   *     directory
   */
  public record Storage(Path dataDirectory, @Nullable Path walDirectory, RocksSettings rocks) {}

  /**
   * How the member finds its cluster, and handles membership changes.
   *
   * @param existing whether a member without data joins a running cluster
   */
  public record Cluster(InitialCluster initial, boolean existing, MembershipSettings membership) {}

  /**
   * How clients reach the member.
   *
   * @param listen one or more URLs
   * @param advertise the URLs published in the member list
   * @param tls null if no client URL uses TLS
   */
  public record Clients(
      List<String> listen, List<String> advertise, @Nullable Certificates tls, HttpSettings http) {}

  /**
   * How other members reach the member.
   *
   * @param listen one or more comma-separated URLs
   * @param sanCheck what to do with a peer whose address is not in its certificate
   */
  public record Peers(String listen, Certificates tls, PeerSanCheck sanCheck) {}

  /**
   * The settings of watches, authentication and leases.
   *
   * @param leaseCheckpoints whether the leader records the remaining TTLs of leases
   */
  public record Services(WatchLimits watch, AuthSettings auth, boolean leaseCheckpoints) {
    public static final Services DEFAULT =
        new Services(WatchLimits.DEFAULT, AuthSettings.DEFAULT, false);
  }

  /** The values of --peer-skip-client-san-verification. */
  public enum PeerSanCheck {
    SKIP,
    ENFORCE,
    /** Enforces the check, but only warns if a version without it created the data directory. */
    DEFAULT
  }

  /**
   * The settings for HTTP requests other than gRPC.
   *
   * @param urls for the JSON gateway and the HTTP endpoints; if set, the client URLs serve only
   *     gRPC
   * @param metricsUrls for metrics and health, which the other URLs also serve
   */
  public record HttpSettings(List<String> urls, List<String> metricsUrls, HttpAccessPolicy access) {
    /** Serves all client traffic on the client URLs. */
    public static final HttpSettings DEFAULT =
        new HttpSettings(List.of(), List.of(), HttpAccessPolicy.DEFAULT);
  }

  /**
   * The PEM files for one listener.
   *
   * @param chain the certificate chain, this member's certificate first
   * @param trust the trusted CAs; if null, clients need no certificate and peers are not verified
   * @param admission which certificates signed by those CAs may connect
   * @param isSelfSigned whether missing files are generated at startup
   * @param parameters the allowed TLS versions and cipher suites
   * @param outgoing the files for connections to peers, if they differ from the listener's
   */
  public record Certificates(
      Path chain,
      Path key,
      @Nullable Path trust,
      Admission admission,
      boolean isSelfSigned,
      TlsParameters parameters,
      @Nullable Certificates outgoing) {
    /** Uses existing files. */
    public Certificates(Path chain, Path key, @Nullable Path trust, Admission admission) {
      this(chain, key, trust, admission, false, TlsParameters.DEFAULT, null);
    }

    /** Accepts every certificate signed by a trusted CA. */
    public Certificates(Path chain, Path key, Path trust) {
      this(chain, key, trust, Admission.EVERYBODY);
    }

    static Certificates selfSigned(Path directory) {
      return new Certificates(
          directory.resolve("cert.pem"),
          directory.resolve("key.pem"),
          null,
          Admission.EVERYBODY,
          true,
          TlsParameters.DEFAULT,
          null);
    }

    Certificates restrictedTo(TlsParameters allowed) {
      return new Certificates(
          chain,
          key,
          trust,
          admission,
          isSelfSigned,
          allowed,
          outgoing == null ? null : outgoing.restrictedTo(allowed));
    }

    Certificates withOutgoing(Certificates other) {
      return new Certificates(
          chain,
          key,
          trust,
          admission,
          isSelfSigned,
          parameters,
          other.equals(this) ? null : other);
    }
  }

  /**
   * Request and storage limits.
   *
   * @param maxRequestBytes maximum size of a request
   * @param maxTxnOps maximum operations in each list of a transaction
   * @param quotaBytes quota for the data on disk; negative for none
   * @param compactionRecords records scanned per compaction step
   * @param compactionPause pause between compaction steps
   * @param slowRequest slower requests are logged as warnings
   * @param retention how much history to keep
   * @param maxRangeBytes maximum memory for one range response
   * @param maxStreams maximum concurrent streams per connection
   */
  public record Limits(
      int maxRequestBytes,
      int maxTxnOps,
      long quotaBytes,
      int compactionRecords,
      Duration compactionPause,
      Duration slowRequest,
      CompactionRetention retention,
      long maxRangeBytes,
      int maxStreams) {
    public static final Limits DEFAULT =
        new Limits(
            3 << 19,
            128,
            SpaceQuota.DEFAULT_BYTES,
            1000,
            Duration.ofMillis(10),
            Duration.ofMillis(300),
            new CompactionRetention.Everything(),
            defaultRangeBytes(),
            Integer.MAX_VALUE);

    /** Returns a quarter of the heap, capped at the etcd client's maximum message size. */
    static long defaultRangeBytes() {
      return Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 4);
    }

    /** Returns the gRPC message limit: the request limit plus 512 KiB of overhead, as in etcd. */
    public int messageBytes() {
      return maxRequestBytes + (1 << 19);
    }
  }

  /** Returns 1.5 election timeouts rounded up to whole seconds, as in etcd. */
  long minLeaseTtlSeconds() {
    long millis = raft.election().toMillis() * 3 / 2;
    return (millis + 999) / 1000;
  }
}
