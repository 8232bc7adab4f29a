package kontiki.kvstore.server.corruption;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.AlarmType;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.mvcc.Checksum;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.StoreState;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.membership.MembershipReconciler;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.RaftStatus;
import kontiki.kvstore.server.raft.storage.CorruptionErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the data of all members at one revision, as etcd does. The leader raises the CORRUPT
 * alarm for members that differ from the majority, and every member then rejects writes. Members
 * that are unreachable or compacted at a different revision are skipped until the next check.
 * Checksums are computed on one thread. Thread-safe; one thread calls {@link #tick} periodically.
 */
public final class CorruptionCheck implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CorruptionCheck.class);

  /** How long another member may take to read all of its data. */
  private static final Duration CHECKSUM_TIMEOUT = Duration.ofMinutes(10);

  /** The timeout at startup, when this member is not serving clients yet. */
  private static final Duration STARTUP_CHECKSUM_TIMEOUT = Duration.ofSeconds(30);

  /** Maximum number of queued checksum requests; further ones are rejected. */
  private static final int MAX_QUEUED = 4;

  private static final int RESPONSE_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;

  /**
   * @param atStart whether to fail startup if this member's data differs
   * @param interval time between full comparisons; zero disables them
   * @param compactionInterval time between checks for a new compaction, after which the data at the
   *     compact revision is compared; zero disables them
   */
  public record Settings(boolean atStart, Duration interval, Duration compactionInterval) {
    public static final Settings NONE = new Settings(false, Duration.ZERO, Duration.ZERO);
  }

  private final RaftNode node;
  private final MembershipReconciler membership;
  private final Settings settings;
  private final LongSupplier nanoTime;
  private final ThreadPoolExecutor checksumExecutor;
  private CompletableFuture<Void> comparing = CompletableFuture.completedFuture(null);
  private long lastNanos;
  private long lastCompactionNanos;
  private volatile long comparedCompaction;

  /**
   * @param nanoTime a clock like {@link System#nanoTime}
   */
  public CorruptionCheck(
      RaftNode node, MembershipReconciler membership, Settings settings, LongSupplier nanoTime) {
    this.node = node;
    this.membership = membership;
    this.settings = settings;
    this.nanoTime = nanoTime;
    this.lastNanos = nanoTime.getAsLong();
    this.lastCompactionNanos = lastNanos;
    this.checksumExecutor =
        new ThreadPoolExecutor(
            1,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_QUEUED),
            Thread.ofPlatform().name("checksum").daemon().factory());
    checksumExecutor.allowCoreThreadTimeOut(true);
  }

  /** Starts a comparison if one is due and this member is the leader. */
  public void tick() {
    if (!comparing.isDone() || !node.role().isLeader() || membership.isAlone()) {
      return;
    }
    long now = nanoTime.getAsLong();
    if (isDue(settings.interval, now - lastNanos)) {
      lastNanos = now;
      comparing = inBackground(() -> raiseAlarms(compare()));
    } else if (isDue(settings.compactionInterval, now - lastCompactionNanos)) {
      lastCompactionNanos = now;
      long compacted = node.store().state().compactRevision();
      if (compacted > comparedCompaction) {
        comparing = inBackground(() -> compareCompaction(compacted));
      }
    }
  }

  private static boolean isDue(Duration interval, long elapsedNanos) {
    return !interval.isZero() && elapsedNanos >= interval.toNanos();
  }

  private void compareCompaction(long compacted) {
    MemberHashComparison comparison = compare(StoreState::compactRevision, CHECKSUM_TIMEOUT);
    raiseAlarms(comparison);
    if (comparison.isComplete()) {
      comparedCompaction = compacted;
    }
  }

  /**
   * Runs the initial check before this member serves clients. Blocks.
   *
   * @throws kontiki.kvstore.server.EtcdMemberStartException if its data differs from the other
   *     members'
   */
  public void start() {
    if (!settings.atStart
        || membership.members().size() < 2
        || node.store().state().revision() <= StoreState.INITIAL.revision()) {
      return;
    }
    MemberHashComparison comparison = compare(StoreState::revision, STARTUP_CHECKSUM_TIMEOUT);
    List<Long> corrupt = comparison.corruptMembers();
    if (corrupt.contains(node.role().self())
        || corrupt.contains(MemberHashComparison.UNKNOWN_MEMBER)) {
      LOG.error("initial corruption check failed members={}", comparison.checksums().size());
      throw CorruptionErrors.of(
          "this member's data differs from the other members': " + describe(comparison));
    }
    LOG.info("initial corruption check passed members={}", comparison.checksums().size());
  }

  /** Handles a checksum request from a peer. Blocks. */
  public byte[] handle(PeerMessage.DataChecksum request) {
    Checksum checksum = checksumAfterCatchUp(request.revision()).join();
    return ByteBuffer.allocate(RESPONSE_BYTES)
        .putLong(checksum.revision())
        .putLong(checksum.compactRevision())
        .putInt(checksum.history())
        .putInt(checksum.keys())
        .array();
  }

  private static Checksum decode(ByteBuffer response) {
    return new Checksum(
        response.getLong(), response.getLong(), response.getInt(), response.getInt());
  }

  /**
   * A follower may lag slightly behind the requester. The requested revision is committed, so it is
   * available after a read barrier. If the barrier fails, the current data is used.
   */
  private CompletableFuture<Checksum> checksumAfterCatchUp(long revision) {
    if (node.store().state().revision() < revision) {
      var _ = node.reads().barrier().join();
    }
    return computeChecksum(node.store().view(), revision);
  }

  /** Computes the checksum asynchronously and closes the view. */
  private CompletableFuture<Checksum> computeChecksum(StoreView view, long revision) {
    try {
      return CompletableFuture.supplyAsync(() -> view.checksum(revision), checksumExecutor)
          .whenComplete((_, _) -> view.close());
    } catch (RuntimeException e) {
      view.close();
      throw e;
    }
  }

  /** Compares all data up to this member's latest revision. Blocks. */
  public MemberHashComparison compare() {
    return compare(StoreState::revision, CHECKSUM_TIMEOUT);
  }

  private MemberHashComparison compare(ToLongFunction<StoreState> revisionOf, Duration timeout) {
    StoreView view = node.store().view();
    long revision = revisionOf.applyAsLong(view.state());
    CompletableFuture<Checksum> own = computeChecksum(view, revision);
    Map<Long, CompletableFuture<Checksum>> pending = new TreeMap<>();
    long self = node.role().self();
    List<Member> members = membership.members();
    for (Member member : members) {
      if (member.getID() != self) {
        pending.put(
            member.getID(),
            node.request(member.getID(), new PeerMessage.DataChecksum(revision))
                .thenApply(CorruptionCheck::decode)
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS));
      }
    }
    TreeMap<Long, Checksum> checksums = new TreeMap<>();
    Checksum local = own.join();
    checksums.put(self, local);
    pending.forEach((member, response) -> {
      try {
        Checksum other = response.join();
        if (other.isComparable(local)) {
          checksums.put(member, other);
        } else {
          LOG.info(
              "corruption check skipped a member, compact revision differs member={}",
              Long.toHexString(member));
        }
      } catch (CompletionException e) {
        LOG.info(
            "corruption check skipped a member, no response member={} reason={}",
            Long.toHexString(member),
            String.valueOf(e.getCause()));
      }
    });
    return new MemberHashComparison(checksums, members.size());
  }

  private void raiseAlarms(MemberHashComparison comparison) {
    List<Long> corrupt = comparison.corruptMembers();
    if (corrupt.isEmpty()) {
      LOG.info("corruption check passed members={}", comparison.checksums().size());
      return;
    }
    LOG.error("members have different data: {}", describe(comparison));
    RaftStatus role = node.role();
    for (long member : corrupt) {
      AlarmMember alarm =
          AlarmMember.newBuilder().setMemberID(member).setAlarm(AlarmType.CORRUPT).build();
      if (!isRaised(alarm)) {
        var _ = node.proposer().proposeAsLeader(new Command.SetAlarm(alarm, true), role.term());
      }
    }
  }

  private boolean isRaised(AlarmMember alarm) {
    try (StoreView view = node.store().view()) {
      return view.alarms().contains(alarm);
    }
  }

  private static String describe(MemberHashComparison comparison) {
    StringBuilder text = new StringBuilder();
    comparison
        .checksums()
        .forEach((member, checksum) -> {
          text.append(text.isEmpty() ? "at revision " + checksum.revision() + " " : ", ");
          text.append(
              "member %x has %08x-%08x".formatted(member, checksum.history(), checksum.keys()));
        });
    return text.toString();
  }

  private CompletableFuture<Void> inBackground(Runnable work) {
    return CompletableFuture.runAsync(work, node.background())
        .exceptionally(failure -> {
          LOG.warn("corruption check failed to run, will retry", failure);
          return null;
        });
  }

  @Override
  public void close() {
    checksumExecutor.shutdownNow();
  }
}
