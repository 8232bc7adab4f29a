package kontiki.orchestrator.controllers.deployment;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;
import static kontiki.orchestrator.controllers.OptionalFields.orDefault;
import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.RollingUpdateDeployment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.objects.IntOrPercent;

/**
 * Computes the next size of each ReplicaSet of a Deployment, by the rules of the Kubernetes
 * deployment controller. Pure.
 *
 * @param desired the Deployment's replica count
 * @param surge {@code maxSurge} as a number of pods
 * @param unavailable {@code maxUnavailable} as a number of pods
 */
record RolloutCalculator(int desired, int surge, int unavailable) {
  static final Comparator<ReplicaSet> OLDEST_FIRST =
      Comparator.comparing((ReplicaSet set) -> set.getMetadata().getCreationTimestamp())
          .thenComparing(set -> set.getMetadata().getName());

  private static final IntOrString DEFAULT_LIMIT = new IntOrString("25%");

  static RolloutCalculator of(Deployment deployment) {
    int desired = orDefault(deployment.getSpec().getReplicas(), 1);
    if (isRecreate(deployment)) {
      return new RolloutCalculator(desired, 0, 0);
    }
    var strategy = deployment.getSpec().getStrategy();
    RollingUpdateDeployment rolling = strategy == null ? null : strategy.getRollingUpdate();
    IntOrString maxSurge = rolling == null ? null : rolling.getMaxSurge();
    IntOrString maxUnavailable = rolling == null ? null : rolling.getMaxUnavailable();
    int surge = IntOrPercent.scaled(maxSurge == null ? DEFAULT_LIMIT : maxSurge, desired, true);
    int missing =
        IntOrPercent.scaled(
            maxUnavailable == null ? DEFAULT_LIMIT : maxUnavailable, desired, false);
    if (surge == 0 && missing == 0) {
      missing = 1;
    }
    return new RolloutCalculator(desired, surge, Math.min(missing, desired));
  }

  static boolean isRecreate(Deployment deployment) {
    return deployment.getSpec().getStrategy() != null
        && "Recreate".equals(deployment.getSpec().getStrategy().getType());
  }

  static int replicas(ReplicaSet set) {
    return orDefault(set.getSpec().getReplicas(), 1);
  }

  static int available(ReplicaSet set) {
    return set.getStatus() == null ? 0 : orZero(set.getStatus().getAvailableReplicas());
  }

  static int total(List<ReplicaSet> sets) {
    return clamp(sets.stream().mapToLong(RolloutCalculator::replicas).sum());
  }

  /** Clamps a count to the non-negative int range. */
  static int clamp(long count) {
    return Math.clamp(count, 0, Integer.MAX_VALUE);
  }

  /** Returns the maximum number of pods at any time, which is the max-replicas annotation. */
  int maxReplicas() {
    return clamp((long) desired + surge);
  }

  /** Returns the new ReplicaSet's next size, given its size and the total of all ReplicaSets. */
  int newestSize(int newest, int total) {
    if (newest >= desired) {
      return desired;
    }
    int room = maxReplicas() - total;
    return room <= 0 ? newest : newest + Math.min(room, desired - newest);
  }

  /** Returns the reduced sizes of only those old ReplicaSets that can scale down now. */
  Map<ReplicaSet, Integer> scaleDownOld(Optional<ReplicaSet> newest, List<ReplicaSet> old) {
    Map<ReplicaSet, Integer> out = new LinkedHashMap<>();
    List<ReplicaSet> all = new ArrayList<>(old);
    newest.ifPresent(all::add);
    int minAvailable = desired - unavailable;
    int newUnavailable = newest.map(set -> replicas(set) - available(set)).orElse(0);
    int maxScaleDown =
        clamp(
            all.stream().mapToLong(RolloutCalculator::replicas).sum()
                - minAvailable
                - newUnavailable);
    // Pods that are still to be deleted must not count as available.
    if (maxScaleDown <= 0
        || old.stream().anyMatch(set -> replicas(set) > 0 && available(set) > replicas(set))) {
      return out;
    }
    List<ReplicaSet> oldest = new ArrayList<>(old);
    oldest.sort(OLDEST_FIRST);
    // Remove unavailable pods first, since that does not reduce availability.
    int removed = 0;
    for (ReplicaSet set : oldest) {
      int unhealthy = Math.min(maxScaleDown - removed, replicas(set) - available(set));
      if (unhealthy > 0) {
        out.put(set, replicas(set) - unhealthy);
        removed += unhealthy;
      }
    }
    int surplusAvailable = all.stream().mapToInt(RolloutCalculator::available).sum() - minAvailable;
    for (ReplicaSet set : oldest) {
      int size = out.getOrDefault(set, replicas(set));
      int fewer = Math.min(size, surplusAvailable);
      if (fewer > 0 && removed + fewer <= maxScaleDown) {
        out.put(set, size - fewer);
        surplusAvailable -= fewer;
        removed += fewer;
      }
    }
    return out;
  }

  /** Returns the sizes after the Deployment was scaled, distributing the change proportionally. */
  Map<ReplicaSet, Integer> scaleProportionally(List<ReplicaSet> active, int statusReplicas) {
    Map<ReplicaSet, Integer> out = new LinkedHashMap<>();
    int add = (desired > 0 ? maxReplicas() : 0) - total(active);
    List<ReplicaSet> ordered = new ArrayList<>(active);
    Comparator<ReplicaSet> bySize = Comparator.comparing(s -> -replicas(s));
    ordered.sort(bySize.thenComparing(add > 0 ? OLDEST_FIRST.reversed() : OLDEST_FIRST));
    int added = 0;
    for (ReplicaSet set : ordered) {
      int part = add == 0 ? 0 : proportion(set, add, added, statusReplicas);
      out.put(set, replicas(set) + part);
      added += part;
    }
    if (!ordered.isEmpty() && add != added) {
      ReplicaSet first = ordered.get(0);
      out.merge(first, add - added, Integer::sum);
    }
    out.replaceAll((set, size) -> Math.max(0, size));
    return out;
  }

  private int proportion(ReplicaSet set, int add, int added, int statusReplicas) {
    if (replicas(set) == 0) {
      return 0;
    }
    int allowed = add - added;
    int fraction;
    if (desired == 0) {
      fraction = -replicas(set);
    } else {
      int before =
          DeploymentAnnotations.parseInt(
              annotations(set).get(DeploymentAnnotations.MAX_REPLICAS), statusReplicas);
      double size = before == 0 ? 0 : (double) replicas(set) * maxReplicas() / before;
      fraction = clamp(Math.round(size)) - replicas(set);
    }
    return add > 0 ? Math.min(fraction, allowed) : Math.max(fraction, allowed);
  }
}
