package kontiki.kvstore.server.simulation;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.PutResponse;
import kontiki.kvstore.mvcc.Applied;
import kontiki.kvstore.mvcc.Change;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.StoreState;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** The history that all members must agree on. Checks each change in the step that makes it. */
final class SafetyChecker {
  private record Position(long term, long index) {}

  private record Stored(LogEntryProto entry, long previousTerm) {}

  private record Committed(long entryTerm, long inTerm) {}

  /** One grant of a lease ID. */
  private static final class Grant {
    private long validUntil;
    private long expiredAt = Long.MAX_VALUE;
  }

  final List<Change> changes = new ArrayList<>();
  final Map<String, Long> counts = new TreeMap<>();
  private final SimulationClock clock;
  private final List<SimulatedMember> members;
  private final Map<Position, Stored> entries = new HashMap<>();
  private final List<Committed> committed = new ArrayList<>();
  private final List<StoreState> states = new ArrayList<>();
  private final Map<ByteString, Long> putRevisions = new HashMap<>();
  private final Set<ByteString> rejected = new HashSet<>();
  // By lease ID and log index.
  private final Map<Long, NavigableMap<Long, Grant>> grants = new HashMap<>();
  private int liveLeases;

  SafetyChecker(SimulationClock clock, List<SimulatedMember> members) {
    this.clock = clock;
    this.members = members;
  }

  void count(String name) {
    counts.merge(name, 1L, Long::sum);
  }

  /** Returns the highest revision that any client can have seen. */
  long revision() {
    return states.isEmpty() ? 1 : states.getLast().revision();
  }

  boolean hasLeases() {
    return liveLeases > 0;
  }

  void onElected(RatisModel leader) {
    clock.trace("%d is elected: term=%d", leader.id, leader.term);
    count("elections");
    for (int i = 0; i < committed.size() && committed.get(i).inTerm < leader.term; i++) {
      clock.check(
          leader.termAt(i) == committed.get(i).entryTerm, "a leader lacks a committed entry");
    }
  }

  /** By induction, logs that share an entry then share all earlier ones. */
  void onAppended(RatisModel member, int index) {
    Stored stored = new Stored(member.log.get(index), member.termAt(index - 1L));
    Stored known = entries.putIfAbsent(new Position(member.termAt(index), index), stored);
    clock.check(known == null || known.equals(stored), "logs do not match");
    clock.check(index > member.commitIndex, "a committed entry was replaced");
  }

  void onCommitted(RatisModel member) {
    long index = member.commitIndex;
    long term = member.termAt(index);
    clock.trace("%d commits: index=%d term=%d", member.id, index, term);
    int known = (int) Math.min(index, committed.size() - 1L);
    clock.check(
        known < 0 || committed.get(known).entryTerm == member.termAt(known),
        "members committed different entries");
    if (index > known) {
      long copies =
          members.stream()
              .limit(member.voters)
              .map(other -> other.raft.model)
              .filter(other -> other.syncedIndex >= index && other.termAt(index) == term)
              .count();
      clock.check(copies > member.voters / 2, "an entry was committed before a quorum synced it");
      while (committed.size() <= index) {
        committed.add(new Committed(member.termAt(committed.size()), member.term));
      }
    }
  }

  void onApplied(Applied applied) {
    long index = applied.state().appliedIndex();
    if (index < states.size()) {
      clock.check(states.get((int) index).equals(applied.state()), "members' states differ");
      return;
    }
    states.add(applied.state());
    for (Change change : applied.changes()) {
      changes.add(change);
      if (!change.isDelete()) {
        clock.check(
            putRevisions.put(change.key(), change.revision().main()) == null,
            "a write was applied twice");
        clock.check(!rejected.contains(change.key()), "a rejected write was applied");
      }
    }
    applied.leases().forEach(change -> onLeaseChange(change, index));
  }

  private void onLeaseChange(Applied.LeaseChange change, long index) {
    switch (change) {
      case Applied.LeaseChange.Granted granted -> {
        clock.trace("lease %d is granted: index=%d", granted.id(), index);
        Grant grant = new Grant();
        grant.validUntil = clock.now() + TimeUnit.SECONDS.toNanos(granted.ttlSeconds());
        grantsOf(granted.id()).put(index, grant);
        liveLeases++;
      }
      case Applied.LeaseChange.Revoked revoked -> {
        clock.trace("lease %d expires: index=%d", revoked.id(), index);
        Grant grant = grantsOf(revoked.id()).lastEntry().getValue();
        grant.expiredAt = clock.now();
        clock.check(grant.expiredAt >= grant.validUntil, "a lease expired early");
        count("expiries");
        liveLeases--;
      }
    }
  }

  /** A client counts the TTL from when it sent the request. */
  void onRenewed(long lease, long appliedIndex, long sentAt, long ttlSeconds) {
    var latest = grantsOf(lease).floorEntry(appliedIndex);
    if (ttlSeconds > 0) {
      Grant grant = latest.getValue();
      grant.validUntil = Math.max(grant.validUntil, sentAt + TimeUnit.SECONDS.toNanos(ttlSeconds));
      clock.check(grant.expiredAt >= grant.validUntil, "an expired lease was renewed");
      count("renewals");
    }
  }

  /** Returns until when clients may rely on the lease, or 0 if it was never granted. */
  long validUntil(long lease) {
    var latest = grantsOf(lease).lastEntry();
    return latest == null ? 0 : latest.getValue().validUntil;
  }

  /** Every put has its own key. */
  void onPutResponse(ByteString key, Outcome outcome) {
    if (outcome instanceof Outcome.Refused(EtcdError error)) {
      if (error != EtcdError.TIMEOUT && error != EtcdError.LEADER_CHANGED) {
        rejected.add(key);
        clock.check(!putRevisions.containsKey(key), "a rejected write was applied");
      }
    } else {
      long revision = ((PutResponse) ((Outcome.Done) outcome).response()).getHeader().getRevision();
      clock.check(
          putRevisions.getOrDefault(key, -1L) == revision,
          "an acknowledged write is not at its revision");
      count("writes");
    }
  }

  private NavigableMap<Long, Grant> grantsOf(long lease) {
    return grants.computeIfAbsent(lease, _ -> new TreeMap<>());
  }
}
