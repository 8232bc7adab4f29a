package kontiki.chaos.fault;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import kontiki.chaos.cluster.Cluster;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.server.failpoint.Failpoint;

/**
 * Injects the scheduled faults into a store, one at a time on one thread. The last fault is
 * reverted before {@link #run} returns.
 */
public final class FaultDriver {
  /** The failpoints that ordinary writes reach. */
  private static final List<Failpoint> DEADLY =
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

  /** Less than the space that a member reserves for its log. */
  private static final long LITTLE_ROOM_BYTES = 16 << 20;

  /**
   * The size of a file system block group, so that often only a member's log, or only its data,
   * fails.
   */
  private static final long DISK_PIECE_BYTES = 128 << 20;

  private static final int DISK_PIECES = 8;
  private static final int DISK_BLOCK_BYTES = 4096;

  /** Members reload their certificates on new connections, at most once a second. */
  private static final int NOTICED_MILLIS = 1_500;

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final RetryPolicy PATIENT =
      new RetryPolicy(100, Duration.ofMillis(20), Duration.ofMillis(500));

  private final Cluster cluster;
  private final FaultSchedule schedule;
  private final Consumer<String> note;
  private final CountDownLatch stopped;
  private final LinkFaults links;
  private final Ordeals ordeals;

  /**
   * @param note called before each fault is injected and before it is reverted
   * @param stopped no fault starts once this is counted down
   */
  public FaultDriver(
      Cluster cluster, FaultSchedule schedule, Consumer<String> note, CountDownLatch stopped) {
    this.cluster = cluster;
    this.schedule = schedule;
    this.note = note;
    this.stopped = stopped;
    this.links = new LinkFaults(cluster, note);
    this.ordeals = new Ordeals(cluster, note);
  }

  /**
   * @throws IOException if a member could not be started or signalled
   */
  public void run() throws IOException, InterruptedException {
    while (true) {
      var step = schedule.next();
      if (stopped.await(step.quietMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
      strike(step);
    }
  }

  private void strike(FaultSchedule.Step step) throws IOException, InterruptedException {
    var members = cluster.members();
    String any = members.get(step.pick() % members.size());
    switch (step.kind()) {
      case KILL -> killed(List.of(any), step);
      case KILL_LEADER -> killed(List.of(leaderOr(any)), step);
      case KILL_ALL -> killed(members, step);
      case TERMINATE -> downed(any, step, cluster::terminate);
      case PAUSE -> paused(any, step);
      case PAUSE_LEADER -> paused(leaderOr(any), step);
      case PARTITION -> links.partitioned(Link.minority(members, step.pick()), step);
      case PARTITION_LEADER -> links.partitioned(Set.of(leaderOr(any)), step);
      case PARTITION_ONE_WAY -> links.held(Link.oneWay(members, step.pick()), step);
      case PARTITION_BRIDGE -> links.held(Link.bridged(members, step.pick()), step);
      case PARTITION_ALL -> links.held(Link.all(members), step);
      case DEAF_LEADER -> links.held(Link.to(leaderOr(any), cluster.members()), step);
      case STALE_LEADER -> links.outdated(leaderOr(any), step);
      case SLOW_LINK -> links.slowed(any, step);
      case LOSSY_LINKS -> links.lossy(step);
      case ROLLING_RESTART -> restartedInTurn(members, step);
      case REPLACE -> replaced(any, step);
      case ROTATE_CERTIFICATES, ROTATE_AUTHORITIES -> rotated(step);
      case POWER_CUT -> powerless(members, step);
      case FULL_DISK -> filled(any, step);
      case SLOW_DISK -> stalled(any, step);
      case DISK_ERROR -> broken(any, step);
      case TORN_LOG ->
          downed(
              any,
              step,
              member -> {
                cluster.kill(member);
                cluster.surroundings().tearLog(member, step.pick());
              });
      case CLOCK_JUMP -> {
        var span = MAX_BEHIND.plus(MAX_AHEAD);
        var ahead = span.multipliedBy(detail(step) % JUMPS).dividedBy(JUMPS).minus(MAX_BEHIND);
        clocked(any, ahead, 1, step);
      }
      case CLOCK_DRIFT ->
          clocked(any, Duration.ZERO, DRIFTS.get(detail(step) % DRIFTS.size()), step);
      case FAILPOINT -> dying(any, step);
      case PANIC -> ordeals.panicked(any, step);
      case OUTRUN -> {
        cluster.awaitReady(READY_TIMEOUT);
        ordeals.outrun(any, step);
      }
      case FLIPPED_BIT -> downed(any, step, cluster::refuseDamage);
      case DEFRAGMENT -> ordeals.defragmented(any, step);
      case API_AWAY, UPSTREAM_GONE, KILL_NODE ->
          throw new IllegalArgumentException("a store does not support the fault " + step.kind());
    }
  }

  private int detail(FaultSchedule.Step step) {
    return step.detail(cluster.members());
  }

  private interface Blow {
    void strike(String member) throws IOException, InterruptedException;
  }

  /** Runs an action that leaves the member stopped, waits, and restarts the member. */
  private void downed(String member, FaultSchedule.Step step, Blow blow)
      throws IOException, InterruptedException {
    note.accept(step.kind().flag() + " " + member);
    blow.strike(member);
    step.hold();
    restart(List.of(member));
  }

  private void powerless(List<String> members, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    note.accept("power-cut " + String.join(",", members));
    cluster.cutPower();
    step.hold();
    restart(members);
    // Wait for recovery, because the next power cut only tests something if there were writes in
    // between.
    cluster.awaitReady(READY_TIMEOUT);
  }

  private void killed(List<String> victims, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    note.accept(step.kind().flag() + " " + String.join(",", victims));
    for (String victim : victims) {
      cluster.kill(victim);
    }
    step.hold();
    restart(victims);
  }

  private void dying(String member, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    Failpoint point = DEADLY.get(detail(step) % DEADLY.size());
    note.accept("failpoint " + point.label() + " " + member);
    cluster.failAt(member, point.label() + "=kill");
    step.hold();
    cluster.failAt(member, "");
    if (cluster.isRunning(member)) {
      note.accept("disarm " + member);
    } else {
      restart(List.of(member));
    }
  }

  private void restartedInTurn(List<String> members, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    cluster.awaitReady(READY_TIMEOUT);
    note.accept("rolling-restart " + String.join(",", members));
    for (int i = 0; i < members.size(); i++) {
      String member = members.get((step.pick() % members.size() + i) % members.size());
      cluster.terminate(member);
      cluster.start(member);
      // Stopping the next member without waiting would lose quorum.
      cluster.awaitReady(READY_TIMEOUT);
    }
    note.accept("restarted " + String.join(",", members));
  }

  private void replaced(String member, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    cluster.awaitReady(READY_TIMEOUT);
    try (var replacement = new Replacement(cluster, member)) {
      note.accept("replace " + member);
      replacement.remove();
      cluster.kill(member);
      step.hold();
      replacement.addLearner();
      cluster.startEmpty(member);
      replacement.promote();
      note.accept("promoted " + member);
    }
  }

  private void restart(List<String> members) throws IOException {
    note.accept("start " + String.join(",", members));
    for (String member : members) {
      cluster.start(member);
    }
  }

  private void paused(String member, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    note.accept(step.kind().flag() + " " + member);
    cluster.pause(member);
    try {
      step.hold();
    } finally {
      note.accept("resume " + member);
      cluster.resume(member);
    }
  }

  /** Rotates the certificates. New connections then present and trust the new ones. */
  private void rotated(FaultSchedule.Step step) throws IOException, InterruptedException {
    var surroundings = cluster.surroundings();
    var certificates = surroundings.certificates();
    note.accept(step.kind().flag());
    if (step.kind() == FaultKind.ROTATE_AUTHORITIES) {
      certificates.addAuthorities();
      TimeUnit.MILLISECONDS.sleep(NOTICED_MILLIS);
      certificates.renewLeaves();
      TimeUnit.MILLISECONDS.sleep(NOTICED_MILLIS);
      certificates.dropOldAuthorities();
    } else {
      certificates.renewLeaves();
    }
    TimeUnit.MILLISECONDS.sleep(NOTICED_MILLIS);
    surroundings.resetConnections();
    step.hold();
    note.accept("rotated");
    // A member that has just started refuses all connections.
    cluster.awaitReady(READY_TIMEOUT);
    for (String member : cluster.members()) {
      try (var client = new KvClient(cluster.connect(member), CALL_TIMEOUT, PATIENT)) {
        var unused = client.range(KeyRange.single("rotated"));
      } catch (StatusRuntimeException e) {
        throw new IOException(member + " refuses connections after " + step.kind().flag(), e);
      }
    }
  }

  private void stalled(String member, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    note.accept("slow-disk " + member);
    cluster.surroundings().slowDisk(member);
    try {
      step.hold();
    } finally {
      note.accept("heal-disk " + member);
      cluster.surroundings().healDisk(member);
    }
  }

  /**
   * Injects I/O errors. A member that survives them runs for a while on the healed disk, and is
   * then restarted to verify what it wrote.
   */
  private void broken(String member, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    long sound = DISK_PIECE_BYTES * (detail(step) % DISK_PIECES);
    note.accept("disk-error " + member + " behind " + (sound >> 20) + " MiB");
    cluster.surroundings().breakDisk(member, Math.max(sound, DISK_BLOCK_BYTES));
    step.hold();
    boolean goesOn = cluster.isRunning(member);
    cluster.surroundings().healDisk(member);
    note.accept("whole-disk " + member + (goesOn ? "" : " (it has ended)"));
    if (goesOn) {
      step.hold();
      cluster.kill(member);
    }
    cluster.surroundings().remountDisk(member);
    restart(List.of(member));
  }

  private void filled(String member, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    boolean whole = detail(step) % 2 == 0;
    note.accept("full-disk " + member + (whole ? "" : " nearly"));
    cluster.surroundings().fillDisk(member, whole ? 0 : LITTLE_ROOM_BYTES);
    step.hold();
    var alarms = new Alarms(cluster);
    String state = cluster.isRunning(member) ? alarms.raised() : "it has ended";
    cluster.surroundings().healDisk(member);
    note.accept("room " + member + " (" + state + ")");
    alarms.disarm();
  }

  private void clocked(String member, Duration ahead, double speed, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    String what = speed == 1 ? "%+d s".formatted(ahead.toSeconds()) : "x" + speed;
    note.accept(step.kind().flag() + " " + member + " " + what);
    cluster.surroundings().setClock(member, ahead, speed);
    step.hold();
    note.accept("right-clock " + member);
    cluster.surroundings().setClock(member, Duration.ZERO, 1);
  }

  private String leaderOr(String other) {
    return cluster.leader().orElse(other);
  }
}
