package kontiki.kvstore.server.metrics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import kontiki.base.metrics.JvmProcessMetrics;
import kontiki.base.metrics.MetricNumbers;
import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.MetricsWriter.Family;
import kontiki.kvstore.api.pb.AlarmType;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreState;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.EtcdVersion;
import kontiki.kvstore.server.front.CompactionWorker;
import kontiki.kvstore.server.front.LeaderMonitor;
import kontiki.kvstore.server.lease.Lessor;
import kontiki.kvstore.server.peer.PeerTraffic;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.RaftStatus;
import kontiki.kvstore.server.raft.health.HealthProblem;
import kontiki.kvstore.server.watch.WatchHub;

/** Renders all Prometheus metrics of a member. Thread-safe. */
public final class MemberMetricsExporter {
  /**
   * The Prometheus client appends {@code _total} to every counter, but etcd's names lack it here.
   */
  private static final Pattern COUNTER_WITHOUT_SUFFIX =
      Pattern.compile("(etcd_server_(?:health|learner_promote)_[a-z]+)_total");

  private final Sources sources;
  private final BooleanSupplier learner;
  private final long quotaBytes;
  private final HealthMetrics health = new HealthMetrics();

  /** The components that supply the metric values. */
  public record Sources(
      RaftNode node,
      WatchHub hub,
      LeaderMonitor leaders,
      Lessor lessor,
      CompactionWorker compaction,
      StoreMetrics store,
      GrpcServerMetrics rpcs,
      PeerProber peers) {}

  public MemberMetricsExporter(Sources sources, BooleanSupplier learner, long quotaBytes) {
    this.sources = sources;
    this.learner = learner;
    this.quotaBytes = quotaBytes;
  }

  public HealthMetrics health() {
    return health;
  }

  /** Returns the metrics in the Prometheus text format. */
  public String text() {
    MetricsWriter out = new MetricsWriter();
    server(out);
    proposals(out);
    disk(out);
    store(out);
    alarms(out);
    watches(out);
    sources.store.write(out);
    out.counter(
        "etcd_debugging_lease_renewed_total",
        "Number of lease renewals seen as the leader.",
        sources.lessor.renewedCount());
    sources.peers.write(out);
    traffic(out);
    sources.rpcs.write(out);
    sources.node.snapshotMetrics().write(out);
    health.write(out);
    JvmProcessMetrics.write(out);
    JvmProcessMetrics.writeFileDescriptors(out, "os_fd_used", "os_fd_limit");
    String text = COUNTER_WITHOUT_SUFFIX.matcher(out.text()).replaceAll("$1");
    return MetricNumbers.withPlainValues(MetricNumbers.withGoBounds(text));
  }

  private void server(MetricsWriter out) {
    RaftStatus role = sources.node.role();
    out.gauge("etcd_server_has_leader", "Whether a leader exists.", role.hasLeader() ? 1 : 0);
    out.gauge(
        "etcd_server_is_leader", "Whether this member is the leader.", role.isLeader() ? 1 : 0);
    out.gauge(
        "etcd_server_is_learner",
        "Whether this member is a learner.",
        learner.getAsBoolean() ? 1 : 0);
    out.counter(
        "etcd_server_leader_changes_seen_total",
        "Number of leader changes seen.",
        sources.leaders.leaderChanges());
    HealthProblem problem = sources.node.health().problem();
    for (HealthProblem reason : HealthProblem.values()) {
      out.gauge(
          "kontiki_datastore_member_unhealthy",
          "Whether this member is unfit to be the leader for this reason.",
          reason == problem ? 1 : 0,
          "reason",
          reason.name());
    }
    out.gauge("etcd_server_version", "Always 1.", 1, "server_version", EtcdVersion.SERVER);
    String majorMinor = EtcdVersion.CLUSTER.substring(0, EtcdVersion.CLUSTER.lastIndexOf('.'));
    out.gauge("etcd_cluster_version", "Always 1.", 1, "cluster_version", majorMinor);
    out.gauge("etcd_server_id", "Always 1.", 1, "server_id", Long.toHexString(role.self()));
  }

  private void proposals(MetricsWriter out) {
    RaftNode node = sources.node;
    out.gauge(
        "etcd_server_proposals_committed_total",
        "Index of the last committed log entry.",
        Math.max(0, node.commitIndex()));
    out.gauge(
        "etcd_server_proposals_applied_total",
        "Index of the last log entry applied by this member.",
        Math.max(0, node.appliedIndex()));
    out.gauge(
        "etcd_server_proposals_pending",
        "Number of pending proposals.",
        node.proposer().pendingCount());
    out.counter(
        "etcd_server_proposals_failed_total",
        "Number of proposals that were accepted but then failed.",
        node.proposer().failedCount());
    out.counter(
        "etcd_server_slow_apply_total",
        "Number of entries that took more than 100 ms to apply.",
        sources.store.slowApplies());
    out.counter(
        "etcd_server_heartbeat_send_failures_total",
        "Number of heartbeats sent late as the leader, which indicates overload.",
        node.traffic().lateHeartbeats().sum());
    out.counter(
        "etcd_server_slow_read_indexes_total",
        "Number of read index attempts that the leader did not confirm.",
        node.reads().slowCount());
    out.counter(
        "etcd_server_read_indexes_failed_total",
        "Number of reads that failed because no leader confirmed a read index.",
        node.reads().failedCount());
  }

  private void disk(MetricsWriter out) {
    out.histogram(
        "etcd_disk_wal_fsync_duration_seconds",
        "Latency of syncing the Raft log to disk.",
        sources.node.log().syncs());
    out.histogram(
        "etcd_disk_wal_write_duration_seconds",
        "Latency of writing an entry to the Raft log, without the sync.",
        sources.node.log().writes());
    out.histogram(
        "etcd_disk_backend_commit_duration_seconds",
        "Latency of writing applied entries to the storage engine.",
        sources.node.engineWrites());
    out.gauge(
        "etcd_disk_wal_write_bytes_total",
        "Bytes written to the Raft log since startup.",
        sources.node.log().writtenBytes());
    out.gauge("etcd_server_quota_backend_bytes", "Storage quota in bytes.", quotaBytes);
  }

  /** etcd has no metric for alarms. */
  private void alarms(MetricsWriter out) {
    try (StoreView view = sources.node.store().view()) {
      for (AlarmType type : List.of(AlarmType.NOSPACE, AlarmType.CORRUPT)) {
        boolean active = view.alarms().stream().anyMatch(alarm -> alarm.getAlarm() == type);
        out.gauge(
            "kontiki_datastore_alarm_active",
            "Whether any member has an alarm of this type.",
            active ? 1 : 0,
            "type",
            type.name());
      }
    }
  }

  private void store(MetricsWriter out) {
    MvccStore store = sources.node.store();
    StoreState state = store.state();
    long size = store.engine().sizeBytes();
    out.gauge(
        "etcd_mvcc_db_total_size_in_bytes",
        "Size of the database in bytes, on disk and in buffers.",
        size);
    out.gauge(
        "etcd_debugging_mvcc_db_total_size_in_bytes",
        "Deprecated name of etcd_mvcc_db_total_size_in_bytes.",
        size);
    out.gauge(
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "Size of the database in bytes, excluding overwritten data.",
        store.engine().sizeInUseBytes());
    out.gauge("etcd_debugging_mvcc_keys_total", "Number of keys.", state.keys());
    out.gauge(
        "etcd_debugging_mvcc_current_revision", "Current revision of the store.", state.revision());
    out.gauge(
        "etcd_debugging_auth_revision",
        "Current revision of users and roles.",
        store.auth().revision());
    out.gauge(
        "etcd_debugging_mvcc_compact_revision",
        "Revision of the last compaction, or -1 if there was none.",
        state.compactRevision());
    out.counter(
        "etcd_debugging_mvcc_db_compaction_keys_total",
        "Number of old key versions removed by compaction.",
        sources.compaction.removedCount());
    out.histogram(
        "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
        "Total duration of a compaction.",
        sources.compaction.durations());
    out.histogram(
        "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
        "Duration of a single compaction step.",
        sources.compaction.steps());
  }

  private void watches(MetricsWriter out) {
    WatchHub hub = sources.hub;
    out.gauge(
        "etcd_debugging_mvcc_watch_stream_total",
        "Number of open watch streams.",
        hub.streamCount());
    out.gauge("etcd_debugging_mvcc_watcher_total", "Number of watchers.", hub.watcherCount());
    out.gauge(
        "etcd_debugging_mvcc_slow_watcher_total",
        "Number of watchers that are lagging.",
        hub.slowWatcherCount());
    out.gauge(
        "etcd_debugging_mvcc_pending_events_total",
        "Number of events not yet sent to watchers.",
        hub.pendingEvents());
    out.counter(
        "etcd_debugging_mvcc_events_total", "Number of events sent to watchers.", hub.sentEvents());
  }

  private void traffic(MetricsWriter out) {
    Map<Long, PeerTraffic.ByteCounters> members =
        new LinkedHashMap<>(sources.node.traffic().members());
    members.remove(sources.node.role().self());
    Family sent =
        out.counter(
            "etcd_network_peer_sent_bytes_total", "Bytes sent to peers, excluding TLS overhead.");
    Family received =
        out.counter(
            "etcd_network_peer_received_bytes_total",
            "Bytes received from peers, excluding TLS overhead. Unknown peers have ID 0.");
    members.forEach((id, bytes) -> {
      sent.sample(bytes.sent().sum(), "To", Long.toHexString(id));
      received.sample(bytes.received().sum(), "From", Long.toHexString(id));
    });
  }
}
