package kontiki.kvstore.server.front;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.AlarmType;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.raft.RaftNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's NOSPACE alarm. If the member raised it for a full disk, it disarms it when the
 * space is back. As in etcd, an alarm for the quota or from a client stays until a client disarms
 * it. A file marks those alarms across restarts, because a full disk has no space for a file.
 * Thread-safe.
 */
public final class SpaceAlarm {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceAlarm.class);

  private final RaftNode node;
  private final AlarmMember alarm;
  private final Path lastingMarker;
  private volatile CompletableFuture<Void> started = new CompletableFuture<>();
  private volatile boolean isForDisk;

  @GuardedBy("this")
  private boolean wasRaised;

  @GuardedBy("this")
  private CompletableFuture<?> change = CompletableFuture.completedFuture(null);

  public SpaceAlarm(RaftNode node, long memberId, Path memberDirectory) {
    this.node = node;
    this.alarm = AlarmMember.newBuilder().setMemberID(memberId).setAlarm(AlarmType.NOSPACE).build();
    this.lastingMarker = memberDirectory.resolve("lasting-alarm");
  }

  /** Call it once the log is open. An unmarked alarm from before this start was for the disk. */
  public void start() {
    started =
        node.reads()
            .whenApplied(node.log().lastEntry().getIndex())
            .thenRun(() -> isForDisk = isRaised() && !Files.exists(lastingMarker));
  }

  boolean isRaisedByAnyMember() {
    return isRaised(other -> other.getAlarm() == AlarmType.NOSPACE);
  }

  boolean isRaised() {
    return isRaised(alarm::equals);
  }

  private boolean isRaised(Predicate<AlarmMember> filter) {
    try (StoreView view = node.store().view()) {
      return view.alarms().stream().anyMatch(filter);
    }
  }

  CompletableFuture<Outcome> raiseForQuota() {
    isForDisk = false;
    return isRaised()
        ? CompletableFuture.completedFuture(Outcome.Unanswered.UNANSWERED)
        : node.proposer().propose(new Command.SetAlarm(alarm, true));
  }

  synchronized void raiseForDisk() {
    isForDisk = true;
    wasRaised = false;
    if (change.isDone()) {
      change = node.proposer().propose(new Command.SetAlarm(alarm, true));
    }
  }

  /**
   * Called after each measurement that does not raise the alarm. Disarms an alarm that was raised
   * for the disk.
   */
  synchronized void update(boolean hasDiskSpace) {
    if (!change.isDone() || !started.isDone()) {
      return;
    }
    boolean isRaised = isRaised();
    if (wasRaised && !isRaised) {
      isForDisk = false;
    }
    wasRaised = isRaised;
    if (isRaised && isForDisk) {
      if (hasDiskSpace) {
        LOG.info("the disk has space again; disarming the NOSPACE alarm");
        change = node.proposer().propose(new Command.SetAlarm(alarm, false));
      }
    } else if (isRaised != Files.exists(lastingMarker)) {
      mark(isRaised);
    }
  }

  private void mark(boolean isLasting) {
    try {
      if (isLasting) {
        Files.createFile(lastingMarker);
      } else {
        Files.delete(lastingMarker);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
