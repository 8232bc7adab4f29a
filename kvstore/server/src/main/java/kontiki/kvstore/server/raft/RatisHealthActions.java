package kontiki.kvstore.server.raft;

import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import kontiki.kvstore.server.raft.health.HealthMonitor;

/** Connects the {@link HealthMonitor} to the Raft node. Thread-safe. */
record RatisHealthActions(RaftNode node, Supplier<RaftStatus> ratisRole, Duration electionTimeout)
    implements HealthMonitor.Cluster {
  @Override
  public RaftStatus role() {
    return ratisRole.get();
  }

  @Override
  public Collection<Long> voters() {
    return node.members().view().voters();
  }

  @Override
  public long commitIndex() {
    return node.commitIndex();
  }

  @Override
  public long appliedIndex() {
    return node.appliedIndex();
  }

  @Override
  public CompletableFuture<MemberProgress> progressOf(long member) {
    return node.request(member, new PeerMessage.GetAppliedIndex())
        .thenApply(MemberProgress::decode);
  }

  /**
   * Neither step writes to the disk. Ratis refuses a transfer during a membership change, and
   * before the leader has applied its first entry.
   */
  @Override
  public CompletableFuture<?> resign(long successor) {
    RaftGroupAdmin members = node.members();
    return members
        .transferLeadership(successor, electionTimeout.dividedBy(2))
        .exceptionallyCompose(_ -> members.stepDown(electionTimeout));
  }
}
