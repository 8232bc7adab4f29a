package kontiki.kvstore.server.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.server.peer.PeerRpc;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Configures Ratis: latency tuning, memory limits, and features that must stay disabled. */
final class RatisProperties {
  private static final String SEGMENT = "4MB";
  private static final String CACHED_LOG = "8MB";
  private static final int CACHED_SEGMENTS = 2;
  private static final String PREALLOCATED = "1MB";
  private static final int FRAME_BYTES = 4 << 10;
  private static final int SERVER_THREADS = 2;
  private static final Duration RETRY_CACHE = Duration.ofSeconds(5);

  private RatisProperties() {}

  static RaftProperties of(Path directory, RaftSettings settings) {
    RaftProperties p = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(p, List.of(directory.toFile()));
    RaftConfigKeys.Rpc.setType(p, new PeerRpc());
    elections(p, settings);
    log(p);
    limits(p, settings);
    // The follower pulls snapshots itself, as storage engine checkpoints.
    Log.Appender.setInstallSnapshotEnabled(p, false);
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(p, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(p, false);
    // Reads never go through Ratis, because its LINEARIZABLE option can return stale values.
    RaftServerConfigKeys.Read.setOption(p, RaftServerConfigKeys.Read.Option.DEFAULT);
    return p;
  }

  private static void elections(RaftProperties p, RaftSettings settings) {
    Rpc.setTimeoutMin(p, time(settings.election()));
    Rpc.setTimeoutMax(p, time(settings.election().multipliedBy(3).dividedBy(2)));
    Rpc.setFirstElectionTimeoutMin(p, time(settings.firstElection()));
    Rpc.setFirstElectionTimeoutMax(p, time(settings.firstElection().multipliedBy(2)));
    Rpc.setRequestTimeout(p, time(settings.election().multipliedBy(2)));
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        p, time(settings.election().multipliedBy(2)));
  }

  private static void log(RaftProperties p) {
    // The commit index is learned from the leader anyway, and logging it costs a second sync.
    Log.setLogMetadataEnabled(p, false);
    Log.Appender.setWaitTimeMin(p, TimeDuration.valueOf(0, TimeUnit.MILLISECONDS));
    // Followers append on the receiving thread, which avoids two thread handoffs.
    Log.setAppendEntriesComposeEnabled(p, false);
    Log.setUnsafeFlushEnabled(p, false);
    Log.setAsyncFlushEnabled(p, false);
    // RaftLogTruncator decides what to retain.
    Log.setPurgeGap(p, 1);
    Log.setPurgePreservationLogNum(p, 0);
    Log.setSegmentSizeMax(p, SizeInBytes.valueOf(SEGMENT));
    Log.setPreallocatedSize(p, SizeInBytes.valueOf(PREALLOCATED));
  }

  private static void limits(RaftProperties p, RaftSettings settings) {
    Log.setSegmentCacheNumMax(p, CACHED_SEGMENTS);
    Log.setSegmentCacheSizeMax(p, SizeInBytes.valueOf(CACHED_LOG));
    // Must hold the largest append, including its framing.
    Log.setWriteBufferSize(p, SizeInBytes.valueOf(settings.maxEntryBytes() + FRAME_BYTES));
    Log.setQueueByteLimit(p, SizeInBytes.valueOf(4L * settings.maxEntryBytes()));
    Log.Appender.setBufferByteLimit(p, SizeInBytes.valueOf(settings.maxEntryBytes()));
    RaftServerConfigKeys.Write.setByteLimit(p, SizeInBytes.valueOf(16L * settings.maxEntryBytes()));
    RaftServerConfigKeys.RetryCache.setExpiryTime(p, time(RETRY_CACHE));
    RaftServerConfigKeys.RetryCache.setStatisticsExpiryTime(p, time(RETRY_CACHE));
    RaftServerConfigKeys.ThreadPool.setProxyCached(p, false);
    RaftServerConfigKeys.ThreadPool.setProxySize(p, 1);
    // Keep the pools small: the threads take turns, and one that has been idle for long has cold
    // CPU caches.
    RaftServerConfigKeys.ThreadPool.setServerCached(p, false);
    RaftServerConfigKeys.ThreadPool.setServerSize(p, SERVER_THREADS);
    RaftServerConfigKeys.ThreadPool.setClientCached(p, false);
    RaftServerConfigKeys.ThreadPool.setClientSize(p, SERVER_THREADS);
  }

  private static TimeDuration time(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }
}
