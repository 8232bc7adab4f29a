package kontiki.kvstore.server.simulation;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kontiki.kvstore.mvcc.Outcome;

/** One schedule: requests and faults, and then the liveness checks. The seed decides everything. */
final class ReplicationSimulation {
  private static final long FAULT_PHASE_MILLIS = 3_000;
  private static final long MAX_FAULT_MILLIS = 1_600;
  private static final int REQUESTS = 120;

  /** Less than the heartbeat interval, so that a missed wakeup is a violation. */
  private static final long RESPONSE_MILLIS = 40;

  private enum Fault {
    ISOLATE,
    CUT_LINK,
    LOSSY_NETWORK,
    PAUSE,
    OVERLOAD,
    STALL_DISK,
    POWER_CUT,
    POWER_CUT_ALL,
    ELECTION,
    PURGE_LOG
  }

  final SimulationClock clock;
  final SimulatedNetwork network;
  final SafetyChecker safety;
  final int voters;
  private final SimulatedClients clients;
  private final List<SimulatedMember> members;
  private long faultsUntil;

  ReplicationSimulation(long seed) {
    clock = new SimulationClock(seed);
    network = new SimulatedNetwork(clock);
    members = network.members;
    safety = new SafetyChecker(clock, members);
    clients = new SimulatedClients(clock, safety);
    voters = clock.oneOf(List.of(1, 2, 3, 3, 3, 3, 3, 4, 5));
    int learners = clock.chance(15) ? 1 : 0;
    for (int id = 1; id <= voters + learners; id++) {
      members.add(new SimulatedMember(this, id, RatisModel.Disk.EMPTY, -1));
    }
  }

  void run() {
    // A random subset lets a few kinds of fault occur often.
    List<Fault> faults =
        Arrays.stream(Fault.values())
            .filter(fault -> fault == Fault.LOSSY_NETWORK || clock.chance(50))
            .toList();
    inject(Fault.LOSSY_NETWORK);
    // Leaders also compete for the first entry of the log.
    for (int i = clock.random.nextInt(4); i > 0; i--) {
      clock.after(clock.upToMillis(10), () -> inject(Fault.ELECTION));
    }
    List<Long> moments =
        clock.random.longs(8, 0, FAULT_PHASE_MILLIS * SimulationClock.MILLISECOND).boxed().toList();
    for (int i = clock.random.nextInt(24); i > 0; i--) {
      clock.after(randomTime(moments), () -> inject(clock.oneOf(faults)));
    }
    for (int i = 0; i < REQUESTS; i++) {
      clock.after(
          randomTime(moments),
          () -> {
            SimulatedMember member = randomMember();
            member.process.run(() -> clients.act(member));
          });
    }
    clock.advance(FAULT_PHASE_MILLIS);
    network.setFaultPercent(0);
    clock.advance(
        Math.max(0, faultsUntil - clock.now()) / SimulationClock.MILLISECOND
            + SimulatedNetwork.MAX_DELAY_MILLIS);
    checkLiveness();
  }

  /** Half of the requests and faults are close to a few moments, so that they overlap. */
  private long randomTime(List<Long> moments) {
    return clock.chance(50)
        ? clock.oneOf(moments) - clock.upToMillis(15)
        : clock.upToMillis(FAULT_PHASE_MILLIS);
  }

  private SimulatedMember randomMember() {
    var leaders = members.stream().filter(member -> member.raft.model.isLeader()).toList();
    return clock.oneOf(leaders.isEmpty() || clock.chance(70) ? members : leaders);
  }

  private void inject(Fault fault) {
    SimulatedMember member = randomMember();
    long nanos =
        SimulationClock.MILLISECOND
            + clock.upToMillis(clock.oneOf(List.of(30L, 400L, MAX_FAULT_MILLIS)));
    faultsUntil = Math.max(faultsUntil, clock.now() + nanos);
    clock.trace(fault + ": member=%d millis=%d", member.id, nanos / SimulationClock.MILLISECOND);
    switch (fault) {
      case ISOLATE ->
          members.forEach(other -> {
            network.cut(member.id, other.id, nanos);
            network.cut(other.id, member.id, nanos);
          });
      case CUT_LINK -> network.cut(member.id, randomMember().id, nanos);
      case LOSSY_NETWORK -> network.setFaultPercent(clock.oneOf(List.of(0, 2, 8, 20)));
      case PAUSE -> member.process.pause(nanos);
      case OVERLOAD -> member.process.overload(nanos);
      case STALL_DISK -> member.raft.stallDisk(nanos);
      case POWER_CUT -> cutPower(member, nanos);
      case POWER_CUT_ALL -> members.forEach(each -> cutPower(each, nanos));
      case ELECTION -> member.process.run(member.raft::campaign);
      case PURGE_LOG ->
          members.forEach(each -> each.raft.model.purgedIndex = each.state().appliedIndex());
    }
  }

  private void cutPower(SimulatedMember member, long nanos) {
    if (member.process.isAlive()) {
      member.process.kill();
      safety.count("restarts");
      RatisModel model = member.raft.model;
      var disk = model.disk(1 + clock.random.nextInt((int) model.syncedIndex, model.log.size()));
      long flushed = clock.random.nextLong(model.purgedIndex, member.state().appliedIndex() + 1);
      clock.after(
          nanos,
          () ->
              members.set(
                  (int) member.id - 1, new SimulatedMember(this, member.id, disk, flushed)));
    }
  }

  private void checkLiveness() {
    clock.trace("faults have stopped");
    clock.await(
        "every request gets a response",
        SimulatedMember.TIMEOUT.toMillis(),
        clients::haveAllResponses);
    clock.await("members agree on the leader and the log", 10_000, this::hasConverged);
    clock.await("leases expire", 3_000, () -> !safety.hasLeases());
    clock.advance(SimulatedRaftServer.ELECTION.toMillis());
    for (SimulatedMember member : members) {
      awaitSuccess("a write succeeds", clients.put(member, 0));
      clock.await("all members apply the write", RESPONSE_MILLIS, this::hasConverged);
      awaitSuccess("a read succeeds", clients.read(member));
    }
    clock.await("watches get all events", RESPONSE_MILLIS, clients::haveAllEvents);
  }

  private void awaitSuccess(String description, CompletableFuture<Outcome> response) {
    clock.await(
        description,
        RESPONSE_MILLIS,
        () -> response.isDone() && !(response.join() instanceof Outcome.Refused));
  }

  private boolean hasConverged() {
    long id = members.getFirst().raft.model.leader;
    if (id == 0 || !network.member(id).role().isLeader()) {
      return false;
    }
    RatisModel leader = network.member(id).raft.model;
    return members.stream()
        .allMatch(member ->
            member.raft.model.term == leader.term
                && member.state().appliedIndex() == leader.log.size() - 1);
  }
}
