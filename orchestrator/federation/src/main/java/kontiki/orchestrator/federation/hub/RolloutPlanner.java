package kontiki.orchestrator.federation.hub;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.ManifestSet;
import kontiki.orchestrator.federation.api.Work;
import kontiki.orchestrator.federation.api.WorkHealth;

/**
 * Decides which Works to write next. A wave starts when all earlier waves are healthy, and no
 * cluster after a failed one is updated. Objects are removed from a cluster only when all clusters
 * that should have them are healthy. Pure.
 */
final class RolloutPlanner {
  /** A cluster that should have the manifests. A standby is in the wave of the one it replaces. */
  private record Target(MemberCluster cluster, ManifestSet.Wave wave, boolean standby) {}

  private final ManifestSet set;
  private final ManifestSet stable;
  private final Map<String, Work> works;
  private final List<RolloutPlan.Update> updates = new ArrayList<>();
  private final List<Work> emptied = new ArrayList<>();
  private final List<RolloutPlan.ClusterStatus> statuses = new ArrayList<>();
  private WorkHealth overall = WorkHealth.HEALTHY;

  private RolloutPlanner(ManifestSet set, ManifestSet stable, Map<String, Work> works) {
    this.set = set;
    this.stable = stable;
    this.works = works;
  }

  /**
   * Plans one step, or throws InvalidSetException if the set is invalid.
   *
   * @param stable the last revision whose rollout completed, or the current one if there is none
   * @param works the set's Works, by cluster name
   */
  static RolloutPlan plan(
      ManifestSet set, ManifestSet stable, List<MemberCluster> members, Map<String, Work> works) {
    set.validate();
    return new RolloutPlanner(set, stable, works)
        .plan(members.stream().sorted(Comparator.comparing(MemberCluster::name)).toList());
  }

  private RolloutPlan plan(List<MemberCluster> members) {
    List<Target> targets = targets(members);
    if (targets.isEmpty() && !set.isEmpty()) {
      overall = WorkHealth.failed("no cluster matches spec.clusterSelector");
    }
    targets.stream()
        .collect(
            Collectors.groupingBy(
                target -> target.wave().index(), TreeMap::new, Collectors.toList()))
        .values()
        .forEach(this::planWave);
    boolean mayRemove = overall.isHealthy();
    Set<String> planned =
        statuses.stream().map(RolloutPlan.ClusterStatus::name).collect(Collectors.toSet());
    for (MemberCluster member : members) {
      Work work = works.get(member.name());
      if (work != null && !planned.contains(member.name())) {
        planRemoval(member, work, mayRemove);
      }
    }
    return new RolloutPlan(updates, emptied, statuses, overall);
  }

  private List<Target> targets(List<MemberCluster> members) {
    // A standby that is already in use comes first, and stays in use until it is lost itself.
    Deque<MemberCluster> standbys =
        members.stream()
            .filter(member -> !set.isEmpty() && set.isStandby(member.labels()))
            .filter(member -> hasManifests(member) ? !isLost(member) : member.reachable())
            .sorted(Comparator.comparing(member -> !hasManifests(member)))
            .collect(Collectors.toCollection(ArrayDeque::new));
    List<Target> targets = new ArrayList<>();
    for (MemberCluster member : members) {
      if (!set.selects(member.labels())) {
        continue;
      }
      ManifestSet.Wave wave = set.wave(member.labels());
      if (isLost(member) && !standbys.isEmpty()) {
        MemberCluster standby = standbys.removeFirst();
        addStatus(member, wave.name(), "Unreachable", "failed over to " + standby.name());
        targets.add(new Target(standby, wave, true));
        stopIfRolloutFailedIn(member);
      } else {
        targets.add(new Target(member, wave, false));
      }
    }
    return targets;
  }

  /** A rollout stays stopped when the cluster that stopped it is replaced by a standby. */
  private void stopIfRolloutFailedIn(MemberCluster lost) {
    Work work = works.get(lost.name());
    if (work != null
        && work.revision() == set.revision()
        && work.revision() != stable.revision()
        && work.health().stopsRollout()) {
      overall = WorkHealth.failed("cluster " + lost.name() + ": " + work.health().message());
    }
  }

  private void planWave(List<Target> wave) {
    boolean earlierWavesHealthy = overall.isHealthy();
    long unfinished = 0;
    for (Target target : wave) {
      MemberCluster member = target.cluster();
      List<JsonObject> manifests = set.render(member.labels());
      Work work = works.get(member.name());
      WorkHealth health = WorkHealth.progressing("waiting for the agent");
      if (work != null && work.matches(set.revision(), manifests)) {
        health = work.health();
      } else if (target.standby() && !hasManifests(member) && !stable.isEmpty()) {
        // Failover neither waits for a stopped rollout nor spreads its revision.
        updates.add(new RolloutPlan.Update(member.name(), stable, stable.render(member.labels())));
      } else if (earlierWavesHealthy
          && !overall.stopsRollout()
          && unfinished < target.wave().maxConcurrent()) {
        updates.add(new RolloutPlan.Update(member.name(), set, manifests));
      } else {
        addStatus(member, target.wave().name(), "Waiting", "");
        continue;
      }
      report(member, target.wave().name(), health);
      unfinished += health.isHealthy() && member.reachable() ? 0 : 1;
    }
  }

  private void planRemoval(MemberCluster member, Work work, boolean mayRemove) {
    WorkHealth removing = WorkHealth.progressing("no longer selected; deleting its objects");
    if (work.matches(set.revision(), List.of())) {
      if (work.health().isHealthy()) {
        emptied.add(work);
      } else {
        report(member, "", work.health().stopsRollout() ? work.health() : removing);
      }
    } else if (mayRemove) {
      updates.add(new RolloutPlan.Update(member.name(), set, List.of()));
      report(member, "", removing);
    } else {
      addStatus(member, "", "Waiting", "no longer selected; kept until the others are healthy");
    }
  }

  private void report(MemberCluster member, String wave, WorkHealth reported) {
    boolean unknown = !member.reachable() && !reported.stopsRollout();
    WorkHealth health = unknown ? WorkHealth.progressing("no heartbeat from the agent") : reported;
    addStatus(member, wave, unknown ? "Unreachable" : health.state().reason(), health.message());
    if (health.state().compareTo(overall.state()) > 0) {
      overall =
          new WorkHealth(health.state(), "cluster " + member.name() + ": " + health.message());
    }
  }

  private void addStatus(MemberCluster member, String wave, String state, String message) {
    Work work = works.get(member.name());
    statuses.add(
        new RolloutPlan.ClusterStatus(
            member.name(), wave, work == null ? 0 : work.revision(), state, message));
  }

  private boolean isLost(MemberCluster member) {
    return !member.reachable() && member.sinceHeartbeat().compareTo(set.failoverDelay()) >= 0;
  }

  private boolean hasManifests(MemberCluster member) {
    Work work = works.get(member.name());
    return work != null && !work.manifests().isEmpty();
  }
}
