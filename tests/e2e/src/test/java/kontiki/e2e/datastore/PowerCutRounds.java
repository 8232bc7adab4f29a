package kontiki.e2e.datastore;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;

/**
 * Cuts the power of one, two or three members in each round, during one of their activities. The
 * seed selects the order, the members and the steps, but not the timing. Runs on the test's thread.
 */
public final class PowerCutRounds {
  private static final int FILLER_KEYS = 4;
  private static final int FILLER_BYTES = 200_000;
  private static final int WRITES_BEFORE_CUT = 8;

  private enum Activity {
    WRITES,
    SNAPSHOT,
    CATCH_UP,
    COMPACTION,
    DEFRAGMENTATION,
    MEMBERSHIP,
    RESTORE
  }

  private record Round(Activity activity, int guests) {}

  private final Testbed testbed;
  private final GuestDatastore datastore;
  private final Random random;
  private int rounds;
  private int guestsCut;
  private long compactRevision;

  public PowerCutRounds(Testbed testbed, long seed) {
    this.testbed = testbed;
    datastore = new GuestDatastore(testbed);
    random = new Random(seed);
  }

  /** Each 7 rounds cover all activities, and each 21 cover them with one, two and three guests. */
  public void run(int count) {
    while (rounds < count) {
      List<Round> batch = new ArrayList<>();
      List<Activity> activities = shuffled(List.of(Activity.values()));
      for (int i = 0; i < Math.min(3 * activities.size(), count - rounds); i++) {
        batch.add(new Round(activities.get(i % activities.size()), 3 - i % 3));
      }
      writeFiller();
      // A restore discards the writes after its snapshot, so it cannot be part of a history.
      Predicate<Round> isRestore = round -> round.activity == Activity.RESTORE;
      try (var _ = new CheckedWorkload(testbed, datastore, random.nextInt(1 << 30))) {
        batch.stream().filter(isRestore.negate()).forEach(this::runRound);
      }
      assertThat(datastore.content()).hasSizeGreaterThan(FILLER_KEYS * FILLER_BYTES);
      batch.stream().filter(isRestore).forEach(this::runRound);
    }
    testbed.step(rounds + " rounds have cut the power of " + guestsCut + " guests");
  }

  /**
   * Gives compaction and defragmentation work. Only these and earlier revisions are compacted,
   * because the checkers read all changes of their history.
   */
  private void writeFiller() {
    GuestMember member = pick(datastore.members());
    compactRevision = datastore.status(member, "Revision") + FILLER_KEYS;
    for (int i = 0; i < 2 * FILLER_KEYS; i++) {
      byte[] value = new byte[FILLER_BYTES];
      random.nextBytes(value);
      String put = "put filler-" + i % FILLER_KEYS;
      datastore.await(() ->
          datastore.etcdctl(member, put, Base64.getEncoder().encodeToString(value)).succeeds());
    }
  }

  private void runRound(Round round) {
    testbed.step("round " + ++rounds + ": " + round.activity);
    List<GuestMember> targets = shuffled(datastore.members()).subList(0, round.guests);
    GuestMember first = targets.getFirst();
    if (round.activity != Activity.RESTORE) {
      awaitWrites(first);
    }
    switch (round.activity) {
      case WRITES -> cut(targets, "under load");
      case SNAPSHOT -> cutDuringSnapshot(targets);
      case CATCH_UP -> cutDuringCatchUp(targets);
      case COMPACTION ->
          cutAt(
              targets, () -> compact(first), "compactBeforeCommitBatch", "compactAfterCommitBatch");
      case DEFRAGMENTATION -> cutDuringDefragmentation(targets);
      case MEMBERSHIP -> cutDuringReplacement(targets);
      case RESTORE -> cutDuringRestore(targets);
    }
    datastore.awaitServing();
  }

  private void awaitWrites(GuestMember member) {
    long index = datastore.status(member, "RaftIndex") + WRITES_BEFORE_CUT;
    datastore.await(() -> assertThat(datastore.status(member, "RaftIndex")).isGreaterThan(index));
  }

  private void cut(List<GuestMember> targets, String moment) {
    testbed.step("  power cut of " + targets + " " + moment);
    datastore.cutPower(targets);
    guestsCut += targets.size();
  }

  /** Cuts the power while the first target waits at one of the failpoints. */
  private void cutAt(List<GuestMember> targets, Runnable trigger, String... failpoints) {
    String failpoint = pick(List.of(failpoints));
    GuestMember first = targets.getFirst();
    first.setFailpoints(failpoint + "=sleep(999999)");
    trigger.run();
    datastore.await(() -> assertThat(first.log()).contains(failpoint + " sleeping"));
    cut(targets, "at " + failpoint);
  }

  private void compact(GuestMember member) {
    String line = "compaction " + ++compactRevision;
    // An attempt that timed out may have succeeded.
    datastore.await(
        () -> assertThat(datastore.etcdctl(member, line).toString()).contains("compacted"));
  }

  /** Ratis purges only closed segments, and a new term closes one. */
  private void startNewTerm(List<GuestMember> members) {
    List<Long> ids = members.stream().map(member -> datastore.status(member, "MemberID")).toList();
    datastore.await(() -> {
      int leader = ids.indexOf(datastore.status(members.getFirst(), "Leader"));
      assertThat(leader).as("the leader among %s", members).isNotNegative();
      String successor = Long.toHexString(ids.get((leader + 1) % ids.size()));
      return datastore.etcdctl(members.get(leader), "move-leader " + successor).succeeds();
    });
  }

  private void cutDuringSnapshot(List<GuestMember> targets) {
    if (random.nextBoolean()) {
      cutAt(targets, () -> {}, "beforeFlush", "afterFlush", "raftBeforePurge");
    } else {
      cutAt(targets, () -> startNewTerm(datastore.members()), "raftAfterPurge");
    }
  }

  private void cutDuringCatchUp(List<GuestMember> targets) {
    GuestMember follower = targets.getFirst();
    List<GuestMember> others = datastore.except(follower);
    testbed.network().disconnect(follower.host());
    for (GuestMember other : others) {
      datastore.await(() -> datastore.etcdctl(other, "put missed write").succeeds());
    }
    long missed = datastore.status(others.getLast(), "RaftIndex");
    awaitWrites(others.getLast());
    startNewTerm(others);
    for (GuestMember other : others) {
      datastore.await(
          () -> assertThat(other.firstLogIndex()).isGreaterThan(missed + WRITES_BEFORE_CUT));
    }
    cutAt(
        targets,
        () -> testbed.network().connect(follower.host()),
        "raftBeforeSaveSnap",
        "raftAfterSaveSnap",
        "raftBeforeApplySnap",
        "raftAfterApplySnap",
        "snapDuringSwap");
  }

  private void cutDuringDefragmentation(List<GuestMember> targets) {
    // The response does not matter: a paused member sends none.
    GuestDatastore.concurrently(
        targets,
        member -> {
          member.pauseAtNextLargeTable();
          datastore.await(() -> {
            var result = datastore.etcdctl(member, "defrag --command-timeout=2s");
            return assertThat(member.log()).as("the log after %s", result).contains("paused at");
          });
        });
    cut(targets, "while the data is rewritten");
  }

  /** Makes etcdctl return in the middle of its request, or just after the response. */
  private String shortTimeout() {
    return " --command-timeout=" + random.nextInt(100, 600) + "ms";
  }

  /** Replaces a member as docs/etcd/members.md describes, with a power cut in one of the steps. */
  private void cutDuringReplacement(List<GuestMember> targets) {
    int step = random.nextInt(4);
    // During the first two steps, the replaced member does not run.
    GuestMember member =
        step < 2 ? datastore.except(targets.getFirst()).getFirst() : pick(datastore.members());
    String remove = "remove " + listing(member).split(",")[0];
    member.wipe();
    change(member, remove, String::isEmpty, step == 0 ? targets : List.of());
    String add = "add " + member + " --learner --peer-urls=" + member.peerUrl();
    change(member, add, line -> !line.isEmpty(), step == 1 ? targets : List.of());
    member.start();
    if (step == 2) {
      datastore.await(() -> assertThat(member.log()).contains("opened the raft log"));
      cut(targets, "while " + member + " joins");
    }
    datastore.await(() -> assertThat(member.log()).contains("ready to serve client requests"));
    String promote = "promote " + listing(member).split(",")[0];
    change(member, promote, line -> line.endsWith("false"), step == 3 ? targets : List.of());
  }

  /**
   * Repeats a change until the member's listing shows it. An acknowledged one must not need that.
   */
  private void change(
      GuestMember member, String change, Predicate<String> isDone, List<GuestMember> targets) {
    GuestMember endpoint = datastore.except(member).getFirst();
    if (!targets.isEmpty()) {
      assertThat(listing(member)).matches(isDone.negate());
      var result = datastore.etcdctl(endpoint, "member " + change + shortTimeout());
      cut(
          targets,
          "after member "
              + change
              + ": "
              + result.stderr().lines().toList().reversed().stream()
                  .findFirst()
                  .orElse("acknowledged"));
      if (result.exitCode() == 0) {
        assertThat(listing(member)).as("the member after %s", result).matches(isDone);
      }
    }
    datastore.await(() -> {
      var result = datastore.etcdctl(endpoint, "member " + change);
      return assertThat(listing(member)).as("the member after %s", result).matches(isDone);
    });
  }

  /** Returns the member's line in an up-to-date member list, or an empty string. */
  private String listing(GuestMember member) {
    GuestMember endpoint = datastore.except(member).getFirst();
    return datastore.await(() -> {
      datastore.etcdctl(endpoint, "get ready").succeeds();
      return datastore
          .etcdctl(endpoint, "member list")
          .output()
          .lines()
          .filter(line -> line.contains(member.peerUrl()))
          .findAny()
          .orElse("");
    });
  }

  /** The first target loses power during its restore, and the others just after theirs. */
  private void cutDuringRestore(List<GuestMember> targets) {
    GuestMember first = targets.getFirst();
    String before = datastore.content();
    Path snapshot = testbed.directory().resolve("snapshot-" + rounds);
    datastore.etcdctl(first, "snapshot save " + snapshot).succeeds();
    String file = pick(List.of("member/identity", "member/db/CURRENT", "member/db/*.sst"));
    GuestDatastore.concurrently(datastore.members(), GuestMember::wipe);
    GuestDatastore.concurrently(
        datastore.members(),
        member -> {
          if (member.equals(first)) {
            member.restoreUntil(snapshot, file);
          } else {
            member.restore(snapshot);
          }
        });
    cut(targets, "after the restore has created " + file);
    first.start();
    Poll.within(
        GuestDatastore.TIMEOUT_SECONDS,
        () -> assertThat(first.log()).containsAnyOf("error: ", "opened the raft log"));
    // The restore can finish before it is paused. The restored state has the index 1.
    if (!first.log().contains("last_log_index=1")) {
      assertThat(first.log()).contains("delete " + GuestMember.DATA_DIR + " and restore");
      first.wipe();
      first.restore(snapshot);
      first.start();
    }
    GuestDatastore.concurrently(datastore.except(first), GuestMember::start);
    datastore.awaitServing();
    datastore.members().forEach(member -> assertThat(member.log()).contains("last_log_index=1"));
    assertThat(datastore.content().equals(before)).as("the content is restored").isTrue();
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private <T> List<T> shuffled(List<T> list) {
    List<T> copy = new ArrayList<>(list);
    Collections.shuffle(copy, random);
    return copy;
  }
}
