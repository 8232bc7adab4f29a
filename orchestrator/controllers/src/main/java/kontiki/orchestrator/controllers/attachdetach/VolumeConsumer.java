package kontiki.orchestrator.controllers.attachdetach;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Indexes;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import kontiki.orchestrator.objects.volume.VolumeMatch;

/** A scheduled pod that needs a CSI volume, and the PV through which it uses the volume. */
record VolumeConsumer(Pod pod, PersistentVolume volume) {
  /** Returns the consumers of one PV. */
  static Stream<VolumeConsumer> of(PersistentVolume volume, ControllerSharedInformers cluster) {
    return Stream.ofNullable(volume.getSpec().getClaimRef())
        .flatMap(to -> cluster.volumeClaims.store().get(to.getNamespace(), to.getName()).stream())
        .filter(claim -> VolumeMatch.isFor(volume, claim))
        .flatMap(claim -> cluster.pods.store().byIndex(Indexes.CLAIM, Store.key(claim)).stream())
        .filter(pod -> !hasStopped(pod) && !Pods.nodeName(pod).isEmpty())
        .map(pod -> new VolumeConsumer(pod, volume));
  }

  /** A terminating pod whose containers never started needs no volume any more. */
  private static boolean hasStopped(Pod pod) {
    PodStatus status = Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
    return Pods.isFinished(pod)
        || (Pods.isTerminating(pod)
            && Stream.of(
                    status.getInitContainerStatuses(),
                    status.getContainerStatuses(),
                    status.getEphemeralContainerStatuses())
                .flatMap(List::stream)
                .map(ContainerStatus::getState)
                .allMatch(state ->
                    state != null
                        && (state.getTerminated() != null || state.getWaiting() != null)));
  }

  String node() {
    return Pods.nodeName(pod);
  }

  String volumeName() {
    return volume.getMetadata().getName();
  }

  /** Returns whether the PV may be attached to only one node. */
  boolean isExclusive() {
    List<String> modes = AttachPlan.orEmpty(volume.getSpec().getAccessModes());
    return !modes.contains("ReadWriteMany") && !modes.contains("ReadOnlyMany");
  }

  /** Reports who uses the volume on other nodes. Names only pods of the same namespace. */
  String multiAttachMessage(List<VolumeConsumer> all) {
    List<ObjectMeta> others =
        all.stream()
            .filter(each -> !each.node().equals(node()))
            .map(each -> each.pod().getMetadata())
            .distinct()
            .toList();
    List<String> names =
        others.stream()
            .filter(other -> other.getNamespace().equals(pod.getMetadata().getNamespace()))
            .map(ObjectMeta::getName)
            .sorted()
            .toList();
    List<String> users = new ArrayList<>();
    if (!names.isEmpty()) {
      users.add("pod(s) " + String.join(", ", names));
    }
    if (others.size() > names.size()) {
      users.add((others.size() - names.size()) + " pod(s) in different namespaces");
    }
    return "Multi-Attach error for volume \"%s\" Volume is already %s"
        .formatted(
            volumeName(),
            users.isEmpty()
                ? "exclusively attached to one node and can't be attached to another"
                : "used by " + String.join(" and ", users));
  }
}
