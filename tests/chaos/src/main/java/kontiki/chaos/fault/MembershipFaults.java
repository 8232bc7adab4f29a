package kontiki.chaos.fault;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.kvstore.api.pb.Member;

/**
 * Faults that change the membership with no pause and no retry between the steps. Each leaves the
 * cluster with as many voters as before. Not thread-safe.
 */
final class MembershipFaults {
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(4);

  /** A member that has just started rejects membership changes for 5 s, as in etcd. */
  private static final Duration HEALTH_INTERVAL = Duration.ofMillis(5_500);

  private final ChaosEtcdCluster cluster;
  private final Consumer<String> recorder;
  private final MembershipScript script;

  MembershipFaults(ChaosEtcdCluster cluster, Consumer<String> recorder) {
    this.cluster = cluster;
    this.recorder = recorder;
    this.script = new MembershipScript(cluster);
  }

  /** Replaces members one after another. The first, and every second one, is the leader. */
  void replaceInARow(int count, FaultSchedule.Step step) throws IOException, InterruptedException {
    awaitHealthy();
    var random = new SplittableRandom(step.pick());
    List<String> members = cluster.members();
    for (int done = 0; done < count; done++) {
      String any = members.get(random.nextInt(members.size()));
      String name = done % 2 == 0 ? cluster.leader().orElse(any) : any;
      String via = without(members, name).get(random.nextInt(members.size() - 1));
      boolean learner = random.nextBoolean();
      recorder.accept("%s %s (%d of %d)".formatted(step.kind().flag(), name, done + 1, count));
      Member old = script.find(name, via);
      script.remove(old, via);
      long id = script.add(old, learner, via);
      script.awaitStarted(name, id);
      if (learner) {
        script.promote(name, id, via);
      }
      recorder.accept("replaced " + name);
    }
  }

  /** Removes two leaders in a row, and adds them back. */
  void resize(FaultSchedule.Step step) throws IOException, InterruptedException {
    awaitHealthy();
    recorder.accept(step.kind().flag() + " to " + (cluster.members().size() - 2));
    List<String> remaining = cluster.members();
    List<Member> removed = new ArrayList<>();
    while (removed.size() < 2) {
      String name = cluster.leader().orElse(remaining.getFirst());
      remaining = without(remaining, name);
      removed.add(script.find(name, remaining.getFirst()));
      script.remove(removed.getLast(), remaining.getFirst());
    }
    step.hold();
    addAsLearners(removed, remaining.getFirst());
  }

  /**
   * Loses all members but one, forces a new cluster and grows it again. No acknowledged write may
   * be lost, so a minority is killed first: every later write then needs the survivor.
   */
  void forceNewCluster(String survivor, FaultSchedule.Step step)
      throws IOException, InterruptedException {
    cluster.awaitReady(READY_TIMEOUT);
    List<String> others = without(cluster.members(), survivor);
    Collections.rotate(others, step.variant(cluster.members()));
    List<Member> lost = new ArrayList<>();
    for (String name : others) {
      lost.add(script.find(name, survivor));
    }
    recorder.accept(step.kind().flag() + " " + survivor);
    int minority = others.size() / 2;
    for (String name : others.subList(0, minority)) {
      cluster.kill(name);
    }
    script.awaitRead(survivor);
    step.hold();
    // The survivor dies first, so it has not learned that its last entries were committed.
    cluster.kill(survivor);
    for (String name : others.subList(minority, others.size())) {
      cluster.kill(name);
    }
    cluster.restartWith(survivor, List.of("--force-new-cluster"));
    script.awaitRead(survivor);
    cluster.restartWith(survivor, List.of());
    script.awaitRead(survivor);
    // Only one returns, because a majority of the old members could accept writes of its own.
    cluster.start(others.getLast());
    script.awaitExit(others.getLast());
    addAsLearners(lost, survivor);
  }

  /** Adds all members at once, and promotes each when it has started. */
  private void addAsLearners(List<Member> removed, String via)
      throws IOException, InterruptedException {
    Map<String, Long> ids = new LinkedHashMap<>();
    for (Member member : removed) {
      ids.put(member.getName(), script.add(member, true, via));
    }
    for (var learner : ids.entrySet()) {
      script.awaitStarted(learner.getKey(), learner.getValue());
      script.promote(learner.getKey(), learner.getValue(), via);
    }
    recorder.accept("promoted " + String.join(",", ids.keySet()));
  }

  private void awaitHealthy() throws IOException, InterruptedException {
    cluster.awaitReady(READY_TIMEOUT);
    Thread.sleep(HEALTH_INTERVAL);
  }

  private static List<String> without(List<String> members, String name) {
    List<String> others = new ArrayList<>(members);
    others.remove(name);
    return others;
  }
}
