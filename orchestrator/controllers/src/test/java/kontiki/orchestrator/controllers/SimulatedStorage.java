package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.VolumeAttachments;

/**
 * A fake CSI driver that attaches volumes on request, and nodes that report their volumes in use.
 */
final class SimulatedStorage {
  static final String DRIVER = "remote.test";
  private static final List<String> FINALIZER = List.of("external-attacher/remote-test");

  private final ApiClient client;
  private String unreachable = "";

  SimulatedStorage(ApiClient client) {
    this.client = client;
  }

  /** Stops this node from reporting its status. */
  void makeUnreachable(String node) {
    this.unreachable = node;
  }

  private <T extends HasMetadata> List<T> all(Class<T> type) {
    return client.resource(type).listAll(ListOptions.ALL).items();
  }

  /** Performs one action. Returns false if there is nothing to do. */
  boolean act() {
    return all(Node.class).stream().anyMatch(this::reportVolumesInUse)
        || all(VolumeAttachment.class).stream().anyMatch(this::serve);
  }

  private boolean reportVolumesInUse(Node node) {
    String name = node.getMetadata().getName();
    List<String> used = List.copyOf(used(name));
    if (name.equals(unreachable) || used.equals(inUse(node))) {
      return false;
    }
    client
        .resource(Node.class)
        .mergePatchStatus(name, Map.of("status", Map.of("volumesInUse", used)));
    return true;
  }

  private TreeSet<String> used(String node) {
    TreeSet<String> used = new TreeSet<>();
    for (Pod pod : all(Pod.class)) {
      if (Pods.nodeName(pod).equals(node) && !Pods.isFinished(pod)) {
        for (PersistentVolume volume : all(PersistentVolume.class)) {
          var claim = volume.getSpec().getClaimRef();
          if (claim != null && Claims.of(pod).contains(claim.getName())) {
            used.add(
                VolumeAttachments.uniqueVolumeName(
                    DRIVER, volume.getSpec().getCsi().getVolumeHandle()));
          }
        }
      }
    }
    return used;
  }

  static List<String> inUse(Node node) {
    return Objects.requireNonNullElse(node.getStatus().getVolumesInUse(), List.of());
  }

  private boolean serve(VolumeAttachment asked) {
    Resource<VolumeAttachment> attachments = client.resource(VolumeAttachment.class);
    boolean held = !asked.getMetadata().getFinalizers().isEmpty();
    if (asked.getMetadata().getDeletionTimestamp() != null) {
      attachments.update(
          new VolumeAttachmentBuilder(asked)
              .editMetadata()
              .withFinalizers(List.of())
              .endMetadata()
              .build());
      return true;
    }
    if (!held) {
      attachments.update(
          new VolumeAttachmentBuilder(asked)
              .editMetadata()
              .withFinalizers(FINALIZER)
              .endMetadata()
              .build());
      return true;
    }
    if (asked.getStatus() == null || !Boolean.TRUE.equals(asked.getStatus().getAttached())) {
      attachments.mergePatchStatus(
          asked.getMetadata().getName(), Map.of("status", Map.of("attached", true)));
      return true;
    }
    return false;
  }
}
