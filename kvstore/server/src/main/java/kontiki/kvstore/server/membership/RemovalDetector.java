package kontiki.kvstore.server.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import kontiki.base.time.Poller;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.server.EtcdMemberStartException;
import kontiki.kvstore.server.raft.MembershipStatus;
import kontiki.kvstore.server.raft.RaftNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other members for this member's status, and stops this member if it was removed or has
 * lost its data. The request also tells them that this member is running. Thread-safe.
 */
final class RemovalDetector {
  private static final Logger LOG = LoggerFactory.getLogger(RemovalDetector.class);

  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

  /** How long a removed member waits for the membership changes that it is still handling. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

  /** Time for the response to the removal request to reach the client. */
  private static final Duration SHUTDOWN_DELAY = Duration.ofMillis(300);

  private final RaftNode node;
  private final Member self;
  private final BooleanSupplier isBusy;
  private final Consumer<Throwable> onRemoved;
  private final AtomicBoolean left = new AtomicBoolean();

  /**
   * @param isBusy whether this member is handling a membership change
   * @param onRemoved called once when this member must stop
   */
  RemovalDetector(
      RaftNode node, Member self, BooleanSupplier isBusy, Consumer<Throwable> onRemoved) {
    this.node = node;
    this.self = self;
    this.isBusy = isBusy;
    this.onRemoved = onRemoved;
  }

  /** Sends the requests and returns immediately. */
  void poll(List<Member> members) {
    for (Member member : members) {
      if (member.getID() != self.getID()) {
        var _ = statusAt(member).thenAcceptAsync(this::onStatus, node.background());
      }
    }
  }

  /** Returns whether any of the members reports that this one was removed. Blocks. */
  boolean isRemoved(List<Member> members) {
    for (Member member : members) {
      try {
        if (member.getID() != self.getID()
            && statusAt(member).join().state() == MembershipStatus.State.REMOVED) {
          drain();
          return true;
        }
      } catch (CompletionException e) {
        LOG.debug("no response member={}", member.getName());
      }
    }
    return false;
  }

  /** The member may have been replaced, so its successor at the same address may respond. */
  private CompletableFuture<MembershipStatus> statusAt(Member member) {
    return node.requestStatusAt(member.getID())
        .orTimeout(STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(MembershipStatus::decode);
  }

  private void onStatus(MembershipStatus status) {
    if (status.state() == MembershipStatus.State.REMOVED) {
      leave(MemberBootstrap.removedMessage(self));
    } else if (!node.newMemberGate().isConfirmed()) {
      if (status.state() == MembershipStatus.State.STARTED) {
        leave(MemberBootstrap.alreadyStartedMessage(self));
        return;
      }
      try {
        node.newMemberGate().confirm();
      } catch (IOException e) {
        onRemoved.accept(e);
      }
    }
  }

  private void leave(String reason) {
    if (left.compareAndSet(false, true)) {
      drain();
      onRemoved.accept(new EtcdMemberStartException(reason));
    }
  }

  private void drain() {
    var _ = Poller.until(DRAIN_TIMEOUT, () -> !isBusy.getAsBoolean());
    try {
      Thread.sleep(SHUTDOWN_DELAY);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
