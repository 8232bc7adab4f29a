package kontiki.orchestrator.api.backup;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Decides which volumes should have a copy in a backup, so that backups, {@code ctl problems} and
 * the metrics agree. Pure.
 */
public final class BackupCoverage {
  /** The Lease in {@code kube-system} that a control plane holds while it takes a backup. */
  public static final String LEASE = "kontiki-backup";

  /** How long that Lease lasts without a renewal. */
  public static final Duration LEASE_DURATION = Duration.ofMinutes(1);

  /** The label of a PVC, a workload or a pod whose data needs no copy. */
  public static final String EXCLUDE = "velero.io/exclude-from-backup";

  /** The annotation with the time of a PVC's last good copy, in RFC 3339. */
  public static final String LAST_GOOD_COPY = "backup.kontiki.io/last-good-copy";

  /**
   * The annotation of a PVC that stands for a path on its volume's node. Pods mount that path as a
   * hostPath volume, and the PVC keeps them on the node.
   */
  public static final String HOST_PATH = "compose.kontiki.io/host-path";

  /** How the name of such a PVC begins. */
  public static final String HOST_PATH_PVC_PREFIX = "bind.";

  /** The paths of the operating system and of the node's own programs, which are not data. */
  private static final Pattern SYSTEM_PATH =
      Pattern.compile(
          "/|/etc/?|.*\\.(sock|socket|lock)|/(boot|dev|lib|proc|run|sys|opt/cni|usr/(s?bin|lib|libexec|src)"
              + "|etc/(cni|kubernetes|localtime|machine-id|os-release|pki|ssl|timezone)"
              + "|var/(log|run|lib/(cni|containerd|docker|kubelet)))(/.*)?",
          Pattern.DOTALL);

  private static final Set<String> DEVICE_TYPES = Set.of("Socket", "CharDevice", "BlockDevice");
  private static final List<String> NETWORK_VOLUMES = List.of("nfs", "iscsi", "fc");

  /** An object with such an owner has the volumes of that owner's template. */
  private static final Set<String> WORKLOADS =
      Set.of(
          "CronJob",
          "DaemonSet",
          "Deployment",
          "Job",
          "ReplicaSet",
          "ReplicationController",
          "StatefulSet");

  private BackupCoverage() {}

  /** Takes a PVC, a workload or a pod. */
  public static boolean isExcluded(JsonObject object) {
    return Stream.of(object, template(object))
        .anyMatch(each -> each.stringOrEmpty("metadata", "labels", EXCLUDE).equals("true"));
  }

  /** Returns whether a PVC belongs to a pod, and is meant to be deleted with it. */
  public static boolean isEphemeral(JsonObject pvc) {
    return ownerKinds(pvc).anyMatch("Pod"::equals);
  }

  /** Returns whether a PVC has a writable volume whose data should outlast its disk. */
  public static boolean needsCopy(JsonObject pvc) {
    return pvc.stringOrEmpty("status", "phase").equals("Bound")
        && !pvc.objectOrEmpty("spec").strings("accessModes").equals(List.of("ReadOnlyMany"))
        && !isEphemeral(pvc)
        && !isExcluded(pvc);
  }

  /**
   * Describes the volumes without a PVC in which a workload or a pod keeps data, such as "the
   * hostPath volume /srv/db". No backup copies those. They are reported for a workload, and not
   * again for its pods. Bind mounts that have a {@link #HOST_PATH} PVC are reported as that PVC.
   */
  public static List<String> directVolumes(String kind, JsonObject object) {
    JsonObject pod = template(object).objectOrEmpty("spec");
    if (pod.objects("volumes").isEmpty()
        || object.stringOrEmpty("metadata", "namespace").equals("kube-system")
        || ownerKinds(object).anyMatch(WORKLOADS::contains)
        || (kind.equals("DaemonSet") && isNodeAgent(pod))) {
      return List.of();
    }
    boolean hasPvcs =
        pod.objects("volumes").stream()
            .map(volume -> volume.stringOrEmpty("persistentVolumeClaim", "claimName"))
            .anyMatch(name -> name.startsWith(HOST_PATH_PVC_PREFIX));
    return writtenVolumes(pod)
        .filter(volume -> !(hasPvcs && volume.has("hostPath")))
        .flatMap(volume -> describe(volume).stream())
        .distinct()
        .toList();
  }

  /** Returns the paths of a node in which a workload or a pod keeps data. */
  public static List<String> writtenHostPaths(JsonObject object) {
    return writtenVolumes(template(object).objectOrEmpty("spec"))
        .map(volume -> volume.stringOrEmpty("hostPath", "path"))
        .filter(path -> !path.isEmpty() && !isSystemPath(path))
        .toList();
  }

  private static Stream<JsonObject> writtenVolumes(JsonObject pod) {
    Set<String> written = new HashSet<>();
    containers(pod)
        .flatMap(container -> container.objects("volumeMounts").stream())
        .filter(mount -> !mount.bool("readOnly"))
        .forEach(mount -> written.add(mount.stringOrEmpty("name")));
    return pod.objects("volumes").stream()
        .filter(volume -> written.contains(volume.stringOrEmpty("name")));
  }

  /** Returns whether a node's path belongs to the system, and so is not an application's data. */
  public static boolean isSystemPath(String path) {
    return SYSTEM_PATH.matcher(path).matches();
  }

  private static Optional<String> describe(JsonObject volume) {
    String path = volume.stringOrEmpty("hostPath", "path");
    if (!path.isEmpty()) {
      return isSystemPath(path) || DEVICE_TYPES.contains(volume.stringOrEmpty("hostPath", "type"))
          ? Optional.empty()
          : Optional.of("the hostPath volume " + path);
    }
    return NETWORK_VOLUMES.stream()
        .filter(type -> volume.has(type) && !volume.objectOrEmpty(type).bool("readOnly"))
        .map(type -> "the %s volume %s".formatted(type, volume.stringOrEmpty("name")))
        .findFirst();
  }

  /** Network plugins, storage drivers and monitoring agents keep only the state of their node. */
  private static boolean isNodeAgent(JsonObject pod) {
    return pod.bool("hostNetwork")
        || pod.bool("hostPID")
        || pod.stringOrEmpty("priorityClassName").startsWith("system-")
        || containers(pod)
            .anyMatch(each -> each.objectOrEmpty("securityContext").bool("privileged"));
  }

  private static Stream<JsonObject> containers(JsonObject pod) {
    return Stream.concat(
        pod.objects("initContainers").stream(), pod.objects("containers").stream());
  }

  private static Stream<String> ownerKinds(JsonObject object) {
    return object.objectOrEmpty("metadata").objects("ownerReferences").stream()
        .map(owner -> owner.stringOrEmpty("kind"));
  }

  private static JsonObject template(JsonObject object) {
    JsonObject job = Objects.requireNonNullElse(object.objectAt("spec", "jobTemplate"), object);
    return Objects.requireNonNullElse(job.objectAt("spec", "template"), object);
  }
}
