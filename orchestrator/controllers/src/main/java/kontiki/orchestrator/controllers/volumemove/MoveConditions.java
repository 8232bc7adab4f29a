package kontiki.orchestrator.controllers.volumemove;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.PodEvictor;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.volume.MovableVolumes;
import kontiki.orchestrator.objects.volume.VolumeMove;

/**
 * Says what stands in the way of a move, and evicts its pods. No data depends on these checks: the
 * old node closes a volume only when no pod has it mounted. Thread-safe.
 */
public record MoveConditions(ApiClient client, Cache cache, InstantSource clock) {
  private static final int TOO_MANY_REQUESTS = 429;

  /**
   * Reads objects that may be a little out of date.
   *
   * @param podsOfClaim takes {@code NAMESPACE/NAME}, like {@code claims}
   */
  public record Cache(
      Function<String, ? extends Collection<Pod>> podsOfClaim,
      Supplier<List<PersistentVolume>> volumes,
      Function<String, Optional<PersistentVolumeClaim>> claims) {}

  /** Returns why the move must be cancelled. */
  Optional<String> obstacle(VolumeMove move, List<PersistentVolume> group) {
    Optional<Node> target = client.resource(Node.class).find(move.to());
    if (target.isEmpty()) {
      return Optional.of("node " + move.to() + " does not exist");
    }
    if (target.get().getSpec() != null
        && Boolean.TRUE.equals(target.get().getSpec().getUnschedulable())) {
      return Optional.of("node " + move.to() + " is cordoned");
    }
    List<PersistentVolume> all = cache.volumes().get();
    return MovableVolumes.obstacle(group, all, pods(group), cache.claims());
  }

  /** Returns why the pods must not be stopped yet. */
  Optional<String> reasonToWait(List<PersistentVolume> group) {
    return isBackupRunning()
        ? Optional.of("waiting for a backup to finish")
        : evict(pods(group), true).map(reason -> "waiting, because " + reason);
  }

  /** A backup would not find the volume on the node that it has planned for. */
  private boolean isBackupRunning() {
    return client
        .resource(Lease.class)
        .inNamespace("kube-system")
        .find(BackupCoverage.LEASE)
        .map(Lease::getSpec)
        .filter(lease -> lease.getHolderIdentity() != null && !lease.getHolderIdentity().isEmpty())
        .map(lease -> lease.getRenewTime())
        .map(renewed -> Duration.between(renewed.toInstant(), clock.instant()).abs())
        .filter(age -> age.compareTo(BackupCoverage.LEASE_DURATION) < 0)
        .isPresent();
  }

  /** Evicts the pods of the volumes from a node, and returns why one of them must stay. */
  Optional<String> evictFrom(String node, List<PersistentVolume> group) {
    return evict(
        pods(group).stream().filter(pod -> Pods.nodeName(pod).equals(node)).toList(), false);
  }

  /** Returns why one of the pods must stay. */
  Optional<String> evict(List<Pod> pods, boolean isDryRun) {
    for (Pod pod : pods) {
      try {
        if (!Pods.isTerminating(pod) && !Pods.nodeName(pod).isEmpty()) {
          PodEvictor.evictOnce(client, pod, new PodEvictor.Settings(-1, false, isDryRun));
        }
      } catch (ApiException refused) {
        if (refused.code() == TOO_MANY_REQUESTS) {
          return Optional.of(
              "pod %s cannot be evicted: %s".formatted(PodEvictor.name(pod), refused.getMessage()));
        } else if (!refused.isNotFound() && !refused.isConflict()) {
          throw refused;
        }
      }
    }
    return Optional.empty();
  }

  List<Pod> pods(List<PersistentVolume> group) {
    Map<String, Pod> pods = new TreeMap<>();
    group.stream()
        .flatMap(volume -> MovableVolumes.claimKey(volume).stream())
        .flatMap(claim -> cache.podsOfClaim().apply(claim).stream())
        .filter(pod -> !Pods.isFinished(pod))
        .forEach(pod -> pods.put(Store.key(pod), pod));
    return List.copyOf(pods.values());
  }
}
