package kontiki.orchestrator.cli.drain;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.Optional;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.PodEvictor;
import picocli.CommandLine.Option;

/** The options that decide which pods {@code drain} evicts, and which ones stop it. */
final class DrainFilter {
  /** What happens to a pod. A note, if there is one, is printed with the names of such pods. */
  enum Decision {
    EVICT(""),
    SKIP(""),
    SKIP_DAEMON("ignoring DaemonSet-managed Pods"),
    EVICT_WITH_DATA("deleting Pods with local storage"),
    EVICT_UNMANAGED("deleting Pods that declare no controller"),
    REFUSE_DAEMON("pods of a DaemonSet (to leave them running, add --ignore-daemonsets)"),
    REFUSE_DATA(
        "pods whose emptyDir volumes would be lost (to accept that, add --delete-emptydir-data)"),
    REFUSE_UNMANAGED("pods that no controller would recreate (to accept that, add --force)");

    final String note;

    Decision(String note) {
      this.note = note;
    }

    boolean evicts() {
      return this == EVICT || this == EVICT_WITH_DATA || this == EVICT_UNMANAGED;
    }

    boolean refuses() {
      return this == REFUSE_DAEMON || this == REFUSE_DATA || this == REFUSE_UNMANAGED;
    }
  }

  @Option(names = "--ignore-daemonsets", description = "Leave the pods of DaemonSets running.")
  private boolean ignoreDaemonSets;

  @Option(
      names = "--delete-emptydir-data",
      description = "Also evict pods with emptyDir volumes, whose data is lost.")
  private boolean deleteEmptyDirData;

  @Option(names = "--force", description = "Also evict pods that no controller will recreate.")
  private boolean force;

  @Option(
      names = "--skip-wait-for-delete-timeout",
      paramLabel = "SECONDS",
      description =
          "Do not wait for pods that should have stopped this long ago, as on an unreachable node.")
  private int overdueSeconds;

  Decision decide(CtlApiConnection session, Pod pod) {
    if (isOverdue(pod)
        || pod.getMetadata().getAnnotations().containsKey("kubernetes.io/config.mirror")) {
      return Decision.SKIP;
    }
    if (PodEvictor.isFinished(pod)) {
      return Decision.EVICT;
    }
    Optional<OwnerReference> controller = Owners.controllerOf(pod);
    boolean isManaged = controller.isPresent();
    if (isManaged
        && controller.get().getKind().equals("DaemonSet")
        && controller.get().getApiVersion().equals("apps/v1")) {
      String path =
          session
              .discovery()
              .kind("apps/v1", "DaemonSet")
              .path(pod.getMetadata().getNamespace(), controller.get().getName());
      if (session.find(path).isPresent()) {
        return ignoreDaemonSets ? Decision.SKIP_DAEMON : Decision.REFUSE_DAEMON;
      }
      isManaged = false;
    }
    boolean hasData =
        pod.getSpec().getVolumes().stream().anyMatch(volume -> volume.getEmptyDir() != null);
    if (hasData && !deleteEmptyDirData) {
      return Decision.REFUSE_DATA;
    }
    if (!isManaged) {
      return force ? Decision.EVICT_UNMANAGED : Decision.REFUSE_UNMANAGED;
    }
    return hasData ? Decision.EVICT_WITH_DATA : Decision.EVICT;
  }

  boolean isOverdue(Pod pod) {
    String deadline = pod.getMetadata().getDeletionTimestamp();
    return overdueSeconds > 0
        && deadline != null
        && Instant.parse(deadline).plusSeconds(overdueSeconds).isBefore(Instant.now());
  }
}
