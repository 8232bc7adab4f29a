package kontiki.chaos.fault;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.server.failpoint.Failpoint;

/**
 * Injects the scheduled faults into a store, one at a time on one thread. The last fault is
 * reverted before {@link #run} returns.
 */
public final class StoreFaultDriver {
  /** The failpoints that ordinary writes reach. */
  private static final List<Failpoint> KILL_FAILPOINTS =
      List.of(
          Failpoint.RAFT_BEFORE_SAVE,
          Failpoint.RAFT_BEFORE_FOLLOWER_SEND,
          Failpoint.BEFORE_COMMIT,
          Failpoint.AFTER_COMMIT,
          Failpoint.AFTER_ACKNOWLEDGE);

  private static final Duration READY_TIMEOUT = Duration.ofMinutes(4);

  /** With a clock further behind, a member would reject newly issued certificates. */
  private static final Duration MAX_BEHIND = Duration.ofMinutes(4);

  private static final Duration MAX_AHEAD = Duration.ofHours(1);
  private static final int JUMPS = 1_000;
  private static final List<Double> DRIFTS = List.of(0.5, 0.9, 1.1, 2.0);

  /** A file system block group, so that often only a member's log, or only its data, fails. */
  private static final long DISK_GROUP_BYTES = 128 << 20;

  private static final int DISK_GROUPS = 8;
  private static final int DISK_BLOCK_BYTES = 4096;

  /** Members reload their certificates on new connections, at most once a second. */
  private static final int CERTIFICATE_RELOAD_MILLIS = 1_500;

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final RetryPolicy RETRIES =
      new RetryPolicy(100, Duration.ofMillis(20), Duration.ofMillis(500));

  private final ChaosEtcdCluster cluster;
  private final FaultSchedule schedule;
  private final Consumer<String> recorder;
  private final CountDownLatch stopped;
  private final NetworkFaults links;
  private final RecoveryFaults recoveryFaults;
  private final MembershipFaults membershipFaults;
  private final DiskFaults disks;
  private int hugeDeletions;

  /**
   * @param recorder called before each fault is injected and before it is reverted
   * @param stopped no fault starts once this is counted down
   */
  public StoreFaultDriver(
      ChaosEtcdCluster cluster,
      FaultSchedule schedule,
      Consumer<String> recorder,
      CountDownLatch stopped) {
    this.cluster = cluster;
    this.schedule = schedule;
    this.recorder = recorder;
    this.stopped = stopped;
    this.disks = new DiskFaults(cluster, recorder);
    this.links = new NetworkFaults(cluster, recorder);
    this.recoveryFaults = new RecoveryFaults(cluster, recorder);
    this.membershipFaults = new MembershipFaults(cluster, recorder);
  }

  /**
   * @param mayOverlap whether a fault may start before all members have recovered from the last
   * @throws IOException if a member could not be started or signalled
   */
  public void run(boolean mayOverlap) throws IOException, InterruptedException {
    while (true) {
      if (!mayOverlap) {
        cluster.awaitReady(READY_TIMEOUT);
      }
      var step = schedule.next();
      if (stopped.await(step.quietMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
      inject(step);
    }
  }

  private void inject(FaultSchedule.Step step) throws IOException, InterruptedException {
    var members = cluster.members();
    String any = members.get(step.pick() % members.size());
    switch (step.kind()) {
      case KILL -> killAndRestart(List.of(any), step);
      case KILL_LEADER -> killAndRestart(List.of(leaderOr(any)), step);
      case KILL_ALL -> killAndRestart(members, step);
      case TERMINATE -> stopAndRestart(any, step, cluster::terminate);
      case TERMINATE_LEADER -> stopAndRestart(leaderOr(any), step, cluster::terminate);
      case PAUSE -> pause(any, step);
      case PAUSE_LEADER -> pause(leaderOr(any), step);
      case PARTITION ->
          links.partition(ChaosMemberTrafficDirection.minority(members, step.pick()), step);
      case PARTITION_LEADER -> links.partition(Set.of(leaderOr(any)), step);
      case PARTITION_ONE_WAY ->
          links.block(ChaosMemberTrafficDirection.oneWay(members, step.pick()), step);
      case PARTITION_BRIDGE ->
          links.block(ChaosMemberTrafficDirection.bridged(members, step.pick()), step);
      case PARTITION_ALL -> links.block(ChaosMemberTrafficDirection.all(members), step);
      case DEAF_LEADER ->
          links.block(ChaosMemberTrafficDirection.to(leaderOr(any), cluster.members()), step);
      case STALE_LEADER -> links.makeLeaderStale(leaderOr(any), step);
      case SLOW_LINK -> links.slowLinks(any, step);
      case LOSSY_LINKS -> links.dropPackets(step);
      case ROLLING_RESTART -> rollingRestart(members, step);
      case REPLACE -> replace(any, step);
      case REPLACE_3 -> membershipFaults.replaceInARow(3, step);
      case REPLACE_50 -> membershipFaults.replaceInARow(50, step);
      case RESIZE -> membershipFaults.resize(step);
      case FORCE_NEW_CLUSTER -> membershipFaults.forceNewCluster(any, step);
      case ROTATE_CERTIFICATES, ROTATE_AUTHORITIES -> rotateCertificates(step);
      case POWER_CUT -> cutPower(members, step);
      case FULL_DISK -> disks.fill(any, step);
      case FULL_DISK_LEADER -> disks.fill(leaderOr(any), step);
      case SLOW_DISK -> disks.slow(any, step);
      case STALLED_DISK, STALLED_DISK_LEADER -> {
        cluster.awaitReady(READY_TIMEOUT);
        disks.stall(step.kind() == FaultKind.STALLED_DISK ? any : leaderOr(any), step);
      }
      case HUGE_DELETE -> deleteManyKeys(any, step);
      case DISK_ERROR -> failDisk(any, step);
      case TORN_LOG ->
          stopAndRestart(
              any,
              step,
              member -> {
                cluster.kill(member);
                cluster.environment().files().tearLog(member, step.pick());
              });
      case CLOCK_JUMP -> {
        var span = MAX_BEHIND.plus(MAX_AHEAD);
        var offset = span.multipliedBy(detail(step) % JUMPS).dividedBy(JUMPS).minus(MAX_BEHIND);
        skewClock(any, offset, 1, step);
      }
      case CLOCK_DRIFT ->
          skewClock(any, Duration.ZERO, DRIFTS.get(detail(step) % DRIFTS.size()), step);
      case FAILPOINT -> killAtFailpoint(any, step);
      case PANIC -> recoveryFaults.injectPanic(any, step);
      case OUTRUN -> {
        cluster.awaitReady(READY_TIMEOUT);
        recoveryFaults.forceSnapshotCatchUp(any, step);
      }
      case FLIPPED_BIT -> stopAndRestart(any, step, cluster::verifyCorruptLogIsRejected);
      case DEFRAGMENT -> recoveryFaults.defragment(any, step);
      case API_AWAY,
          UPSTREAM_GONE,
          KILL_NODE,
          EXHAUST_DISK,
          EXHAUST_INODES,
          EXHAUST_HEAP,
          EXHAUST_FILES,
          EXHAUST_PIDS,
          EXHAUST_CONNECTIONS,
          EXHAUST_PAIR ->
          throw new IllegalArgumentException("a store does not support the fault " + step.kind());
    }
  }

  private int detail(FaultSchedule.Step step) {
    return step.variant(cluster.members());
  }

  private interface StopAction {
    void inject(String member) throws IOException, InterruptedException;
  }

  /** Runs an action that leaves the member stopped, waits, and restarts the member. */
  private void stopAndRestart(String member, FaultSchedule.Step step, StopAction action)
      throws IOException, InterruptedException {
    recorder.accept(step.kind().flag() + " " + member);
    action.inject(member);
    step.hold();
    restart(List.of(member));
  }

  private void cutPower(List<String> members, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    recorder.accept("power-cut " + String.join(",", members));
    cluster.cutPower();
    step.hold();
    restart(members);
    // Wait for recovery, because the next power cut only tests something if there were writes in
    // between.
    cluster.awaitReady(READY_TIMEOUT);
  }

  private void killAndRestart(List<String> victims, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    recorder.accept(step.kind().flag() + " " + String.join(",", victims));
    for (String victim : victims) {
      cluster.kill(victim);
    }
    step.hold();
    restart(victims);
  }

  private void killAtFailpoint(String member, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    Failpoint point = KILL_FAILPOINTS.get(detail(step) % KILL_FAILPOINTS.size());
    recorder.accept("failpoint " + point.label() + " " + member);
    cluster.setFailpoints(member, point.label() + "=kill");
    step.hold();
    cluster.setFailpoints(member, "");
    if (cluster.isRunning(member)) {
      recorder.accept("disarm " + member);
    } else {
      restart(List.of(member));
    }
  }

  private void rollingRestart(List<String> members, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    cluster.awaitReady(READY_TIMEOUT);
    recorder.accept("rolling-restart " + String.join(",", members));
    for (int i = 0; i < members.size(); i++) {
      String member = members.get((step.pick() % members.size() + i) % members.size());
      cluster.terminate(member);
      cluster.start(member);
      // Stopping the next member without waiting would lose quorum.
      cluster.awaitReady(READY_TIMEOUT);
    }
    recorder.accept("restarted " + String.join(",", members));
  }

  private void replace(String member, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    cluster.awaitReady(READY_TIMEOUT);
    try (var replacement = new MemberReplacement(cluster, member)) {
      recorder.accept("replace " + member);
      replacement.remove();
      cluster.kill(member);
      step.hold();
      replacement.addLearner();
      cluster.startEmpty(member);
      replacement.promote();
      recorder.accept("promoted " + member);
    }
  }

  private void restart(List<String> members) throws IOException {
    recorder.accept("start " + String.join(",", members));
    for (String member : members) {
      cluster.start(member);
    }
  }

  private void pause(String member, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    recorder.accept(step.kind().flag() + " " + member);
    cluster.pause(member);
    try {
      step.hold();
    } finally {
      recorder.accept("resume " + member);
      cluster.resume(member);
    }
  }

  /** Rotates the certificates. New connections then present and trust the new ones. */
  private void rotateCertificates(FaultSchedule.Step step)
      throws IOException, InterruptedException {
    var environment = cluster.environment();
    var certificates = environment.certificates();
    recorder.accept(step.kind().flag());
    if (step.kind() == FaultKind.ROTATE_AUTHORITIES) {
      certificates.addCas();
      TimeUnit.MILLISECONDS.sleep(CERTIFICATE_RELOAD_MILLIS);
      certificates.renewLeaves();
      TimeUnit.MILLISECONDS.sleep(CERTIFICATE_RELOAD_MILLIS);
      certificates.dropOldCas();
    } else {
      certificates.renewLeaves();
    }
    TimeUnit.MILLISECONDS.sleep(CERTIFICATE_RELOAD_MILLIS);
    environment.network().reset();
    step.hold();
    recorder.accept("rotated");
    // A member that has just started refuses all connections.
    cluster.awaitReady(READY_TIMEOUT);
    for (String member : cluster.members()) {
      try (var client = new KvClient(cluster.connect(member), CALL_TIMEOUT, RETRIES)) {
        client.range(KeyRange.single("rotated"));
      } catch (StatusRuntimeException e) {
        throw new IOException(member + " refuses connections after " + step.kind().flag(), e);
      }
    }
  }

  /**
   * Injects I/O errors. A member that survives them runs for a while on the healed disk, and is
   * then restarted to verify what it wrote.
   */
  private void failDisk(String member, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    long healthyBytes = DISK_GROUP_BYTES * (detail(step) % DISK_GROUPS);
    recorder.accept("disk-error " + member + " behind " + (healthyBytes >> 20) + " MiB");
    cluster.environment().disk(member).failBeyond(Math.max(healthyBytes, DISK_BLOCK_BYTES));
    step.hold();
    boolean survived = cluster.isRunning(member);
    cluster.environment().disk(member).heal();
    recorder.accept("whole-disk " + member + (survived ? "" : " (it has ended)"));
    if (survived) {
      step.hold();
      cluster.kill(member);
    }
    cluster.environment().disk(member).restorePower();
    restart(List.of(member));
  }

  private void deleteManyKeys(String member, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    if (hugeDeletions < HugeDeletion.MAX_PER_RUN) {
      cluster.awaitReady(READY_TIMEOUT);
      try (var deletion = new HugeDeletion(cluster, recorder, hugeDeletions++)) {
        deletion.run(member, step);
      }
    }
  }

  private void skewClock(String member, Duration offset, double speed, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    String what = speed == 1 ? "%+d s".formatted(offset.toSeconds()) : "x" + speed;
    recorder.accept(step.kind().flag() + " " + member + " " + what);
    cluster.environment().setClock(member, offset, speed);
    step.hold();
    recorder.accept("right-clock " + member);
    cluster.environment().setClock(member, Duration.ZERO, 1);
  }

  private String leaderOr(String other) {
    return cluster.leader().orElse(other);
  }
}
