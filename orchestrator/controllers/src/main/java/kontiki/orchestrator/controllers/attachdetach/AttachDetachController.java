package kontiki.orchestrator.controllers.attachdetach;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Indexes;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.VolumeAttachments;
import org.jspecify.annotations.Nullable;

/**
 * Attaches CSI volumes to the nodes whose pods need them, and detaches them once the nodes have
 * unmounted them. Level-triggered by PV name. PVs with the same driver and handle are one volume,
 * and only one worker handles a volume at a time, so an exclusive volume is never attached to two
 * nodes.
 */
public final class AttachDetachController extends Controller {
  /** How often to recheck a volume attached to another node, in addition to watch events. */
  private static final Duration RESYNC_PERIOD = Duration.ofSeconds(15);

  private static final Duration BUSY_RETRY = Duration.ofMillis(100);

  private final Resource<Node> nodes = client.resource(Node.class);
  private final Resource<VolumeAttachment> attachments = client.resource(VolumeAttachment.class);
  private final Resource<PersistentVolume> volumes = client.resource(PersistentVolume.class);
  private final Store<Node> nodeStore = cluster.nodes.store();
  private final Store<PersistentVolume> volumeStore = cluster.volumes.store();
  private final Store<PersistentVolumeClaim> claimStore = cluster.volumeClaims.store();
  private final Store<VolumeAttachment> attachmentStore = cluster.volumeAttachments.store();
  private final Store<CSIDriver> driverStore = cluster.csiDrivers.store();
  private final Events events = eventRecorder("attachdetach-controller");
  private final Map<String, Instant> idleSince = new ConcurrentHashMap<>();

  /** The unique names of the volumes that workers are handling. */
  private final Set<String> inProgress = ConcurrentHashMap.newKeySet();

  public AttachDetachController(ControllerContext context) {
    super("attachdetach", context);
    addLoop(cluster.volumes, this::reconcile);
    addLoop(new AttachedVolumeVerifier(context).loop());
    enqueueChanges(cluster.volumes, volume -> volume.getSpec().getCsi() != null);
    cluster.volumeClaims.handler(ResourceHandler.each(this::enqueueVolumeOf));
    cluster.pods.handler(
        ResourceHandler.each(pod ->
            Claims.keysOf(pod)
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
    Optional<PersistentVolume> cached = volumeStore.get(name);
    PersistentVolume volume = cached.or(() -> reconstructDeletedVolume(name)).orElse(null);
    if (volume == null || volume.getSpec().getCsi() == null) {
      return null;
    }
    String uniqueName = uniqueName(volume);
    if (!inProgress.add(uniqueName)) {
      return BUSY_RETRY;
    }
    try {
      Stream<Duration> waits = sync(volume).stream();
      // Changes of pods do not enqueue a deleted PV, whose attachment another PV may still need.
      return (cached.isPresent() ? waits : Stream.concat(waits, Stream.of(RESYNC_PERIOD)))
          .min(Duration::compareTo)
          .orElse(null);
    } finally {
      inProgress.remove(uniqueName);
    }
  }

  /** Handles all PVs with this one's driver and handle. Returns how long each step has to wait. */
  private List<Duration> sync(PersistentVolume volume) {
    var csi = volume.getSpec().getCsi();
    List<PersistentVolume> sharing =
        VolumeAttachments.isRequired(volume, driverStore.get(csi.getDriver()))
            ? volumeStore.byIndex(ControllerSharedInformers.CSI_VOLUME, uniqueName(volume))
            : List.of();
    List<VolumeConsumer> consumers =
        sharing.stream().flatMap(each -> VolumeConsumer.of(each, cluster)).toList();
    AttachPlan plan = plan(volume, sharing, consumers);
    List<Duration> waits = new ArrayList<>();
    for (AttachStep step : plan.decide(MonotonicClock.of(clock).instant(), clock.instant())) {
      Duration wait = execute(volume, plan, step, consumers);
      if (wait != null) {
        waits.add(wait);
      }
    }
    return waits;
  }

  private static String uniqueName(PersistentVolume volume) {
    var csi = volume.getSpec().getCsi();
    return VolumeAttachments.uniqueVolumeName(csi.getDriver(), csi.getVolumeHandle());
  }

  private static String attachmentName(PersistentVolume volume, String node) {
    var csi = volume.getSpec().getCsi();
    return VolumeAttachments.name(csi.getDriver(), csi.getVolumeHandle(), node);
  }

  /**
   * Reconstructs a PV that was deleted while still attached, from its attachments and the status of
   * their nodes. Checks with the API server first because the PV cache may be stale.
   */
  private Optional<PersistentVolume> reconstructDeletedVolume(String name) {
    List<VolumeAttachment> existing =
        attachmentStore.byIndex(ControllerSharedInformers.VOLUME, name);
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

  private AttachPlan plan(
      PersistentVolume volume, List<PersistentVolume> sharing, List<VolumeConsumer> consumers) {
    Set<String> needed = nodesOf(consumers.stream());
    // An attachment names the PV that needed it first, which may have been deleted since.
    List<VolumeAttachment> existing =
        Stream.concat(
                Stream.concat(Stream.of(volume), sharing.stream())
                    .flatMap(each ->
                        attachmentStore
                            .byIndex(ControllerSharedInformers.VOLUME, Store.key(each))
                            .stream())
                    .map(Store::key),
                needed.stream().map(node -> attachmentName(volume, node)))
            .distinct()
            .flatMap(name -> attachmentStore.get(name).stream())
            .toList();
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
    Set<String> exclusive = nodesOf(consumers.stream().filter(VolumeConsumer::isExclusive));
    return new AttachPlan(
        uniqueName(volume), exclusive, needed, existing, attachedNodes, idleSince);
  }

  private static Set<String> nodesOf(Stream<VolumeConsumer> consumers) {
    return consumers.map(VolumeConsumer::node).collect(Collectors.toCollection(TreeSet::new));
  }

  private static List<VolumeConsumer> onNode(List<VolumeConsumer> consumers, String node) {
    return consumers.stream().filter(each -> each.node().equals(node)).toList();
  }

  private @Nullable Duration execute(
      PersistentVolume volume, AttachPlan plan, AttachStep step, List<VolumeConsumer> consumers) {
    switch (step) {
      case AttachStep.Attach(String node) -> {
        if (!plan.exclusive().contains(node) || liveAttachments(volume).findAny().isEmpty()) {
          attach(onNode(consumers, node).getFirst().volume(), node);
          return null;
        }
      }
      case AttachStep.ReportAttached report -> {
        String node = report.node().getMetadata().getName();
        if (liveAttachments(volume)
            .noneMatch(
                each -> each.getSpec().getNodeName().equals(node) && !each.isMarkedForDeletion())) {
          return null;
        }
        updateVolumesAttached(report.node(), plan.volume(), true);
        for (VolumeConsumer each : onNode(consumers, node)) {
          events.normal(
              each.pod(),
              "SuccessfulAttachVolume",
              "AttachVolume.Attach succeeded for volume \"" + each.volumeName() + "\"");
        }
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
        warnAttachFailed(onNode(consumers, fail.node()), fail.message());
        return null;
      }
      case AttachStep.WaitForAttach wait -> {
        if (wait.remaining().isPositive()) {
          return wait.remaining();
        }
        warnAttachFailed(
            onNode(consumers, wait.node()),
            "timed out waiting for the external-attacher of "
                + volume.getSpec().getCsi().getDriver());
      }
      case AttachStep.MultiAttachError conflict ->
          onNode(consumers, conflict.node())
              .forEach(each -> warn(each, each.multiAttachMessage(consumers)));
      case AttachStep.WaitForUnmount wait -> {
        return wait.remaining();
      }
    }
    return RESYNC_PERIOD;
  }

  private void warnAttachFailed(List<VolumeConsumer> consumers, String cause) {
    for (VolumeConsumer each : consumers) {
      warn(each, "AttachVolume.Attach failed for volume \"" + each.volumeName() + "\" : " + cause);
    }
  }

  private void warn(VolumeConsumer consumer, String message) {
    events.warning(consumer.pod(), "FailedAttachVolume", message);
  }

  /**
   * Lists a volume's attachments from the API server. The cache may be stale, so it is not enough
   * when attaching an exclusive volume or reporting a volume as attached.
   */
  private Stream<VolumeAttachment> liveAttachments(PersistentVolume volume) {
    return attachments.listAll(ListOptions.ALL).items().stream()
        .filter(each ->
            Store.key(volume).equals(each.getSpec().getSource().getPersistentVolumeName())
                || Store.key(each).equals(attachmentName(volume, each.getSpec().getNodeName())));
  }

  private void attach(PersistentVolume volume, String node) {
    var csi = volume.getSpec().getCsi();
    ApiCalls.createIfAbsent(
        attachments,
        new VolumeAttachmentBuilder()
            .withNewMetadata()
            .withName(attachmentName(volume, node))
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
