package kontiki.orchestrator.controllers.attachdetach;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Indexes;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.client.volume.VolumeAttachments;
import kontiki.orchestrator.client.volume.VolumeMatch;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import org.jspecify.annotations.Nullable;

/**
 * Attaches CSI volumes to the nodes whose pods need them, and detaches them once the nodes have
 * unmounted them. Level-triggered by PV name: only one worker handles a volume at a time, so an
 * exclusive volume is never attached to two nodes.
 */
public final class AttachDetachController extends Controller {
  /** How often to recheck a volume attached to another node, in addition to watch events. */
  private static final Duration RESYNC_PERIOD = Duration.ofSeconds(15);

  private final Resource<Node> nodes = client.resource(Node.class);
  private final Resource<VolumeAttachment> attachments = client.resource(VolumeAttachment.class);
  private final Resource<PersistentVolume> volumes = client.resource(PersistentVolume.class);
  private final Store<Node> nodeStore = cluster.nodes.store();
  private final Store<Pod> podStore = cluster.pods.store();
  private final Store<PersistentVolume> volumeStore = cluster.volumes.store();
  private final Store<PersistentVolumeClaim> claimStore = cluster.volumeClaims.store();
  private final Store<VolumeAttachment> attachmentStore = cluster.volumeAttachments.store();
  private final Store<CSIDriver> driverStore = cluster.csiDrivers.store();
  private final Events events = eventRecorder("attachdetach-controller");
  private final Map<String, Instant> idleSince = new ConcurrentHashMap<>();

  public AttachDetachController(ControllerContext context) {
    super("attachdetach", context);
    addLoop(cluster.volumes, this::reconcile);
    enqueueChanges(cluster.volumes, volume -> volume.getSpec().getCsi() != null);
    cluster.volumeClaims.handler(ResourceHandler.each(this::enqueueVolumeOf));
    cluster.pods.handler(
        ResourceHandler.each(pod ->
            Indexes.claims(pod)
                .forEach(key -> claimStore.get(key).ifPresent(this::enqueueVolumeOf))));
    cluster.volumeAttachments.handler(ResourceHandler.each(this::enqueueVolumeOf));
    cluster.nodes.handler(
        ResourceHandler.each(node ->
            attachmentStore
                .byIndex(Indexes.NODE, node.getMetadata().getName())
                .forEach(this::enqueueVolumeOf)));
    cluster.csiDrivers.handler(
        ResourceHandler.each(_ -> volumeStore.list().forEach(this::enqueue)));
  }

  private void enqueueVolumeOf(PersistentVolumeClaim claim) {
    if (!Claims.volumeName(claim).isEmpty()) {
      queue.add(Claims.volumeName(claim));
    }
  }

  private void enqueueVolumeOf(VolumeAttachment attachment) {
    String volume = attachment.getSpec().getSource().getPersistentVolumeName();
    if (volume != null) {
      queue.add(volume);
    }
  }

  private @Nullable Duration reconcile(String name) {
    List<VolumeAttachment> existing =
        attachmentStore.byIndex(ControllerSharedInformers.VOLUME, name);
    Optional<PersistentVolume> volume =
        volumeStore
            .get(name)
            .or(() -> reconstructDeletedVolume(name, existing))
            .filter(found -> found.getSpec().getCsi() != null);
    if (volume.isEmpty()) {
      return null;
    }
    Map<String, List<Pod>> podsByNode =
        isAttachable(volume.get()) ? podsByNode(volume.get()) : Map.of();
    AttachPlan plan = plan(volume.get(), podsByNode.keySet(), existing);
    Duration requeueAfter = null;
    for (AttachStep step : plan.decide(MonotonicClock.of(clock).instant(), clock.instant())) {
      Duration wait = execute(volume.get(), plan, step, podsByNode);
      requeueAfter =
          wait != null && (requeueAfter == null || wait.compareTo(requeueAfter) < 0)
              ? wait
              : requeueAfter;
    }
    return requeueAfter;
  }

  /**
   * Reconstructs a PV that was deleted while still attached, from its attachments and the status of
   * their nodes. Checks with the API server first because the PV cache may be stale.
   */
  private Optional<PersistentVolume> reconstructDeletedVolume(
      String name, List<VolumeAttachment> existing) {
    return existing.isEmpty() || ApiCalls.findByList(volumes, name).isPresent()
        ? Optional.empty()
        : Optional.of(
            new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withNewCsi()
                .withDriver(existing.getFirst().getSpec().getAttacher())
                .withVolumeHandle(
                    existing.stream().flatMap(this::volumeHandle).findFirst().orElse("unknown"))
                .endCsi()
                .endSpec()
                .build());
  }

  /** Finds the CSI volume handle of an attachment in the status of its node. */
  private Stream<String> volumeHandle(VolumeAttachment attachment) {
    String driver = attachment.getSpec().getAttacher();
    String node = attachment.getSpec().getNodeName();
    String prefix = VolumeAttachments.uniqueVolumeName(driver, "");
    return nodeStore.get(node).stream()
        .map(Node::getStatus)
        .flatMap(status ->
            Stream.concat(
                AttachPlan.orEmpty(status.getVolumesInUse()).stream(),
                AttachPlan.orEmpty(status.getVolumesAttached()).stream()
                    .map(AttachedVolume::getName)))
        .filter(volume -> volume.startsWith(prefix))
        .map(volume -> volume.substring(prefix.length()))
        .filter(handle ->
            VolumeAttachments.name(driver, handle, node)
                .equals(attachment.getMetadata().getName()));
  }

  private boolean isAttachable(PersistentVolume volume) {
    var csi = volume.getSpec().getCsi();
    return csi != null && VolumeAttachments.isRequired(volume, driverStore.get(csi.getDriver()));
  }

  /** Returns the pods that need a volume, grouped by node name. */
  private Map<String, List<Pod>> podsByNode(PersistentVolume volume) {
    var reference = volume.getSpec().getClaimRef();
    if (reference == null) {
      return Map.of();
    }
    String key = Store.key(reference.getNamespace(), reference.getName());
    boolean isBoundToClaim =
        claimStore.get(key).filter(claim -> VolumeMatch.isFor(volume, claim)).isPresent();
    return isBoundToClaim
        ? podStore.byIndex(Indexes.CLAIM, key).stream()
            .filter(pod -> !hasStopped(pod) && !Pods.nodeName(pod).isEmpty())
            .collect(Collectors.groupingBy(Pods::nodeName))
        : Map.of();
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

  private AttachPlan plan(
      PersistentVolume volume, Set<String> needed, List<VolumeAttachment> existing) {
    Map<String, Node> attachedNodes = new HashMap<>();
    for (VolumeAttachment each : existing) {
      String node = each.getSpec().getNodeName();
      nodeStore.get(node).ifPresent(found -> attachedNodes.put(node, found));
      if (needed.contains(node)) {
        idleSince.remove(each.getMetadata().getName());
      } else {
        idleSince.putIfAbsent(each.getMetadata().getName(), MonotonicClock.of(clock).instant());
      }
    }
    var csi = volume.getSpec().getCsi();
    List<String> modes = AttachPlan.orEmpty(volume.getSpec().getAccessModes());
    return new AttachPlan(
        VolumeAttachments.uniqueVolumeName(csi.getDriver(), csi.getVolumeHandle()),
        !modes.contains("ReadWriteMany") && !modes.contains("ReadOnlyMany"),
        needed,
        existing,
        attachedNodes,
        idleSince);
  }

  private @Nullable Duration execute(
      PersistentVolume volume,
      AttachPlan plan,
      AttachStep step,
      Map<String, List<Pod>> podsByNode) {
    String name = volume.getMetadata().getName();
    switch (step) {
      case AttachStep.Attach attach -> {
        if (!plan.exclusive() || liveAttachments(name).findAny().isEmpty()) {
          attach(volume, attach.node());
          return null;
        }
      }
      case AttachStep.ReportAttached report -> {
        String node = report.node().getMetadata().getName();
        if (liveAttachments(name)
            .noneMatch(
                each -> each.getSpec().getNodeName().equals(node) && !each.isMarkedForDeletion())) {
          return null;
        }
        updateVolumesAttached(report.node(), plan.volume(), true);
        podsByNode
            .getOrDefault(node, List.of())
            .forEach(pod ->
                events.normal(
                    pod,
                    "SuccessfulAttachVolume",
                    "AttachVolume.Attach succeeded for volume \"" + name + "\""));
        return null;
      }
      case AttachStep.Detach detach -> {
        detach.node().ifPresent(node -> updateVolumesAttached(node, plan.volume(), false));
        String attachment = detach.attachment().getMetadata().getName();
        attachments.deleteIfPresent(attachment, DeleteOptions.DEFAULT);
        idleSince.remove(attachment);
        return null;
      }
      case AttachStep.AttachError fail -> {
        warn(
            podsByNode.get(fail.node()),
            "AttachVolume.Attach failed for volume \"" + name + "\" : " + fail.message());
        return null;
      }
      case AttachStep.WaitForAttach wait -> {
        if (wait.remaining().isPositive()) {
          return wait.remaining();
        }
        warn(
            podsByNode.get(wait.node()),
            "AttachVolume.Attach failed for volume \"%s\" : timed out waiting for the external-attacher of %s"
                .formatted(name, volume.getSpec().getCsi().getDriver()));
      }
      case AttachStep.MultiAttachError conflict ->
          warn(
              podsByNode.get(conflict.node()),
              multiAttachMessage(name, conflict.node(), podsByNode));
      case AttachStep.WaitForUnmount wait -> {
        return wait.remaining();
      }
    }
    return RESYNC_PERIOD;
  }

  /** All of the pods are in the namespace of the volume's PVC. */
  private static String multiAttachMessage(
      String volume, String node, Map<String, List<Pod>> podsByNode) {
    String users =
        podsByNode.values().stream()
            .flatMap(List::stream)
            .filter(pod -> !Pods.nodeName(pod).equals(node))
            .map(pod -> pod.getMetadata().getName())
            .sorted()
            .collect(Collectors.joining(", "));
    return "Multi-Attach error for volume \"%s\" Volume is already %s"
        .formatted(
            volume,
            users.isEmpty()
                ? "exclusively attached to one node and can't be attached to another"
                : "used by pod(s) " + users);
  }

  private void warn(@Nullable List<Pod> pods, String message) {
    AttachPlan.orEmpty(pods).forEach(pod -> events.warning(pod, "FailedAttachVolume", message));
  }

  /**
   * Lists a volume's attachments from the API server. The cache may be stale, so it is not enough
   * when attaching an exclusive volume or reporting a volume as attached.
   */
  private Stream<VolumeAttachment> liveAttachments(String volume) {
    return attachments.listAll(ListOptions.ALL).items().stream()
        .filter(each -> volume.equals(each.getSpec().getSource().getPersistentVolumeName()));
  }

  private void attach(PersistentVolume volume, String node) {
    var csi = volume.getSpec().getCsi();
    ApiCalls.createIfAbsent(
        attachments,
        new VolumeAttachmentBuilder()
            .withNewMetadata()
            .withName(VolumeAttachments.name(csi.getDriver(), csi.getVolumeHandle(), node))
            .endMetadata()
            .withNewSpec()
            .withAttacher(csi.getDriver())
            .withNodeName(node)
            .withNewSource()
            .withPersistentVolumeName(volume.getMetadata().getName())
            .endSource()
            .endSpec()
            .build());
  }

  /**
   * Updates {@code status.volumesAttached}, provided the node is unchanged since it was cached. A
   * node that has started using the volume in the meantime therefore keeps it.
   */
  private void updateVolumesAttached(Node node, String volume, boolean isAttached) {
    List<AttachedVolume> all =
        new ArrayList<>(AttachPlan.orEmpty(node.getStatus().getVolumesAttached()));
    all.removeIf(each -> volume.equals(each.getName()));
    if (isAttached) {
      all.add(new AttachedVolume("", volume));
    }
    // Write even if nothing changes: the API server returns a conflict if the cached node is stale.
    nodes.updateStatus(
        new NodeBuilder(node).editStatus().withVolumesAttached(all).endStatus().build());
  }
}
