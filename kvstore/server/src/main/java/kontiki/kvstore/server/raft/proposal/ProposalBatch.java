package kontiki.kvstore.server.raft.proposal;

import java.util.List;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.server.raft.RaftStatus;
import kontiki.kvstore.server.telemetry.EtcdRequestTrace;

/** The proposals that share one log entry, with the leader and term when it was proposed. */
record ProposalBatch(RaftStatus role, Entry entry, List<Proposal> proposals) {
  static ProposalBatch of(
      RaftStatus role, long sequence, long timeMillis, List<Proposal> proposals) {
    List<Command> commands = proposals.stream().map(Proposal::command).toList();
    Entry.Origin origin = new Entry.Origin(role.self(), sequence, role.term());
    return new ProposalBatch(role, new Entry(origin, timeMillis, commands), proposals);
  }

  long sequence() {
    return entry.origin().sequence();
  }

  /** Records that all proposals have reached the given trace step. */
  void enter(EtcdRequestTrace.Step step) {
    long now = System.nanoTime();
    for (Proposal proposal : proposals) {
      if (proposal.trace() != null) {
        proposal.trace().enter(step, now);
      }
    }
  }

  /** Completes each proposal's future. Callbacks run on the calling thread. */
  void complete(List<Outcome> outcomes) {
    for (int i = 0; i < proposals.size(); i++) {
      proposals.get(i).future().complete(outcomes.get(i));
    }
  }

  static void reject(List<Proposal> proposals, EtcdError error) {
    proposals.forEach(proposal -> proposal.future().complete(new Outcome.Refused(error)));
  }
}
