package kontiki.kvstore.server.simulation;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.RefusedException;

/** Sends requests to members and checks the responses. */
final class SimulatedClients {
  private static final int LEASES = 2;

  private record Call(SimulatedProcess process, CompletableFuture<?> response) {}

  private final SimulationClock clock;
  private final SafetyChecker safety;
  private final List<Call> calls = new ArrayList<>();
  private final List<SimulatedWatchClient> watches = new ArrayList<>();
  private int keys;

  SimulatedClients(SimulationClock clock, SafetyChecker safety) {
    this.clock = clock;
    this.safety = safety;
  }

  void act(SimulatedMember member) {
    long lease = 1 + clock.random.nextLong(LEASES);
    switch (clock.random.nextInt(20)) {
      case 0, 1, 2, 3 -> track(member, put(member, clock.chance(20) ? lease : 0));
      case 4 -> {
        for (int i = clock.random.nextInt(14); i >= 0; i--) {
          track(member, put(member, 0));
        }
      }
      case 5, 6, 7, 8, 9 -> track(member, read(member));
      case 10, 11 -> track(member, member.proposer.propose(new Command.LeaseGrant(lease, 1)));
      case 12, 13, 14 -> renew(member, lease);
      case 15 ->
          track(
              member,
              member.proposer.propose(
                  new Command.Compact(1 + clock.random.nextLong(safety.revision()))));
      default -> watch(member);
    }
  }

  CompletableFuture<Outcome> put(SimulatedMember member, long lease) {
    ByteString key = ByteString.copyFromUtf8((clock.chance(50) ? "a" : "b") + ++keys);
    return member
        .proposer
        .propose(new Command.Put(PutRequest.newBuilder().setKey(key).setLease(lease).build()))
        .whenComplete((outcome, _) -> safety.onPutResponse(key, outcome));
  }

  /** Members agree on each revision, so a read is linearizable if its revision is new enough. */
  CompletableFuture<Outcome> read(SimulatedMember member) {
    long required = safety.revision();
    return member
        .reads
        .barrier()
        .whenComplete((outcome, _) -> {
          if (!(outcome instanceof Outcome.Refused)) {
            clock.check(member.state().revision() >= required, "a read is stale");
            safety.count("reads");
          }
        });
  }

  private void renew(SimulatedMember member, long lease) {
    long sentAt = clock.now();
    long validUntil = safety.validUntil(lease);
    track(
        member,
        member
            .lessor
            .renewAsLeader(member::role, member.reads, lease)
            .handle((ttl, failure) -> {
              if (failure == null) {
                clock.check(
                    ttl != 0 || clock.now() >= validUntil, "a valid lease was reported as expired");
                safety.onRenewed(lease, member.state().appliedIndex(), sentAt, ttl);
              } else {
                clock.check(failure.getCause() instanceof RefusedException, failure.toString());
              }
              return ttl;
            }));
  }

  private void watch(SimulatedMember member) {
    var open =
        watches.stream().filter(watch -> watch.member.id == member.id && watch.isOpen()).toList();
    if (open.isEmpty() || clock.chance(10)) {
      watches.add(new SimulatedWatchClient(member, safety));
    } else {
      clock.oneOf(open).act();
    }
  }

  private void track(SimulatedMember member, CompletableFuture<?> response) {
    calls.add(new Call(member.process, response));
    clock.checkSucceeds(response);
  }

  boolean haveAllResponses() {
    calls.removeIf(call -> call.response.isDone() || !call.process.isAlive());
    return calls.isEmpty();
  }

  boolean haveAllEvents() {
    return watches.stream().allMatch(watch -> !watch.isOpen() || watch.hasAllEvents());
  }
}
