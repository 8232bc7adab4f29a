package kontiki.kvstore.server.metrics;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.MetricsWriter;
import kontiki.kvstore.mvcc.Applied;
import kontiki.kvstore.mvcc.AuthCommand;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Operations;
import kontiki.kvstore.mvcc.Outcome;

/** Counts the store operations that this member has applied or served as reads. Thread-safe. */
public final class StoreMetrics {
  /** etcd's threshold for a slow apply. */
  private static final long SLOW_APPLY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final LongAdder puts = new LongAdder();
  private final LongAdder deletes = new LongAdder();
  private final LongAdder ranges = new LongAdder();
  private final LongAdder txns = new LongAdder();
  private final LongAdder putBytes = new LongAdder();
  private final LongAdder slowApplies = new LongAdder();
  private final LongAdder leasesGranted = new LongAdder();
  private final LongAdder leasesRevoked = new LongAdder();
  private final LongAdder leasesExpired = new LongAdder();
  private final Histogram leaseTtls = Histogram.numbers(Histogram.exponentialBuckets(1, 24));

  private final Map<String, OutcomeHistograms> applyDurations = new ConcurrentHashMap<>();
  private final OutcomeHistograms rangeDurations = OutcomeHistograms.exponential(0.0001, 20);

  /** Called on the apply thread, once per entry. Its commands get equal shares of the time. */
  public void recordApply(List<Command> commands, Applied applied, long nanos) {
    for (int i = 0; i < applied.outcomes().size(); i++) {
      applyDurations
          .computeIfAbsent(
              operation(commands.get(i)), _ -> OutcomeHistograms.exponential(0.0001, 20))
          .record(!(applied.outcomes().get(i) instanceof Outcome.Refused), nanos / commands.size());
    }
    if (nanos > SLOW_APPLY_NANOS) {
      slowApplies.increment();
    }
    Operations operations = applied.operations();
    puts.add(operations.puts());
    deletes.add(operations.deletes());
    ranges.add(operations.ranges());
    txns.add(operations.txns());
    putBytes.add(operations.putBytes());
    for (Applied.LeaseChange change : applied.leases()) {
      switch (change) {
        case Applied.LeaseChange.Granted granted -> {
          leasesGranted.increment();
          leaseTtls.record(granted.ttlSeconds());
        }
        case Applied.LeaseChange.Revoked _ -> leasesRevoked.increment();
      }
    }
  }

  /** Returns etcd's name for the operation. */
  private static String operation(Command command) {
    return switch (command) {
      case Command.Put _ -> "Put";
      case Command.DeleteRange _ -> "DeleteRange";
      case Command.Txn _ -> "Txn";
      case Command.Compact _ -> "Compaction";
      case Command.LeaseGrant _ -> "LeaseGrant";
      case Command.LeaseRevoke _, Command.LeaseExpire _ -> "LeaseRevoke";
      case Command.SetAlarm _ -> "Alarm";
      case Command.PublishMember _ -> "ClusterMemberAttrSet";
      case Command.ChangeMembers _ -> "ConfChange";
      case Command.As as -> operation(as.command());
      case Command.Auth auth ->
          auth.command() instanceof AuthCommand.Authenticate
              ? "Authenticate"
              : "Auth" + auth.command().getClass().getSimpleName();
    };
  }

  /** Runs a range request against the local data, and records its duration. */
  public <T> T timeRange(Supplier<T> range) {
    long startNanos = System.nanoTime();
    boolean success = false;
    try {
      T response = range.get();
      success = true;
      return response;
    } finally {
      rangeDurations.record(success, System.nanoTime() - startNanos);
    }
  }

  /** Records a read served by this member, with its number of ranges and comparisons. */
  public void recordRead(int operations) {
    ranges.add(operations);
    if (operations > 1) {
      txns.increment();
    }
  }

  /** Records that this member, as the leader, found an expired lease. */
  public void leaseExpired() {
    leasesExpired.increment();
  }

  long slowApplies() {
    return slowApplies.sum();
  }

  void write(MetricsWriter out) {
    applyDurations.forEach((operation, durations) ->
        durations.write(
            out,
            "etcd_server_apply_duration_seconds",
            "Duration of applying a command.",
            "version",
            "v3",
            "op",
            operation));
    rangeDurations.write(
        out,
        "etcd_server_range_duration_seconds",
        "Duration of reading a range from the local data.");
    counterWithLegacyName(
        out, "put_total", "Number of puts, including those in transactions.", puts.sum());
    counterWithLegacyName(
        out, "delete_total", "Number of deletes, including those in transactions.", deletes.sum());
    counterWithLegacyName(out, "range_total", "Number of ranges and comparisons.", ranges.sum());
    counterWithLegacyName(
        out, "txn_total", "Number of transactions with more than one operation.", txns.sum());
    out.gauge(
        "etcd_debugging_mvcc_total_put_size_in_bytes",
        "Total size of the keys and values put.",
        putBytes.sum());
    out.counter(
        "etcd_debugging_lease_granted_total", "Number of leases granted.", leasesGranted.sum());
    out.counter(
        "etcd_debugging_lease_revoked_total", "Number of leases revoked.", leasesRevoked.sum());
    out.counter(
        "etcd_debugging_server_lease_expired_total",
        "Number of leases that expired while this member was the leader.",
        leasesExpired.sum());
    out.histogram(
        "etcd_debugging_lease_ttl_total", "TTLs of granted leases in seconds.", leaseTtls);
  }

  /** Writes a counter under its current name and the legacy one that etcd and dashboards use. */
  private static void counterWithLegacyName(
      MetricsWriter out, String name, String help, long value) {
    out.counter("etcd_mvcc_" + name, help, value);
    out.counter("etcd_debugging_mvcc_" + name, help, value);
  }
}
