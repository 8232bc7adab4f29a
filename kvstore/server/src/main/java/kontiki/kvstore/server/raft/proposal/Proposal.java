package kontiki.kvstore.server.raft.proposal;

import java.util.concurrent.CompletableFuture;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.server.telemetry.EtcdRequestTrace;
import org.jspecify.annotations.Nullable;

/**
 * A client request that is being replicated through the log.
 *
 * @param size the encoded size in bytes
 * @param onlyTerm if not 0, the command may be proposed only by this member as the leader of that
 *     term
 * @param deadlineNanos the deadline, on the proposer's monotonic clock
 * @param trace records the request's steps; null for internal requests
 */
record Proposal(
    Command command,
    int size,
    long onlyTerm,
    long deadlineNanos,
    @Nullable EtcdRequestTrace trace,
    CompletableFuture<Outcome> future) {
  static Proposal of(Command command, long onlyTerm, long deadlineNanos) {
    EtcdRequestTrace.enter(EtcdRequestTrace.Step.QUEUE);
    return new Proposal(
        command,
        Entry.sizeOf(command),
        onlyTerm,
        deadlineNanos,
        EtcdRequestTrace.current(),
        new CompletableFuture<>());
  }

  /** The lessor must not repeat an expiry that may be in the log, so it waits for the result. */
  boolean timesOutInFlight() {
    return !(command instanceof Command.LeaseExpire);
  }
}
