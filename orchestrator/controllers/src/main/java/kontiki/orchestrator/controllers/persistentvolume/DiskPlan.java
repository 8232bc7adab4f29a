package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.client.volume.DataSource;
import kontiki.orchestrator.client.volume.NodeDisk;
import kontiki.orchestrator.client.volume.VolumeMatch;

/**
 * Decides which volume a claim gets on the disk of a node, or why it gets none. Pure.
 *
 * @param claims finds one by its key
 * @param volumes finds one by its name
 */
record DiskPlan(
    Function<String, Optional<PersistentVolumeClaim>> claims,
    Function<String, Optional<PersistentVolume>> volumes) {
  private static final String HOSTNAME = "kubernetes.io/hostname";

  sealed interface Outcome {}

  record Make(PersistentVolume volume) implements Outcome {}

  record Refuse(String why) implements Outcome {}

  /** The scheduler has to choose another node. */
  record Elsewhere(String why) implements Outcome {}

  /**
   * Decides about one claim.
   *
   * @param node that the scheduler chose; empty where it chose none, or that one is gone
   */
  Outcome decide(PersistentVolumeClaim claim, StorageClass of, Optional<Node> node) {
    String selected = Claims.annotation(claim.getMetadata(), Claims.SELECTED_NODE);
    if (node.isEmpty()) {
      return selected.isEmpty()
          ? new Refuse(
              "a disk of a node is chosen with its pod: the class needs volumeBindingMode"
                  + " WaitForFirstConsumer")
          : new Elsewhere("the selected node \"" + selected + "\" is gone");
    }
    Optional<String> problem = problem(claim).or(() -> problem(of));
    if (problem.isPresent()) {
      return new Refuse(problem.get());
    }
    PersistentVolume volume = volume(claim, of, node.get());
    return DataSource.of(claim)
        .map(source -> copy(claim, source, volume, node.get()))
        .orElseGet(() -> new Make(volume));
  }

  private static Optional<String> problem(PersistentVolumeClaim claim) {
    if ("Block".equals(claim.getSpec().getVolumeMode())) {
      return Optional.of("a directory on a node's disk is no block device");
    }
    if (claim.getSpec().getSelector() != null) {
      return Optional.of(
          "spec.selector chooses among volumes that are there, and none is made for it: make the"
              + " claim without it, or a PersistentVolume with these labels");
    }
    return DataSource.of(claim)
        .filter(source -> !source.isClaimBeside(claim))
        .map(source ->
            "a directory on a node's disk cannot be filled from the %s %s/%s: name a claim of the same namespace, or the class of a CSI driver"
                .formatted(source.kind(), source.namespace(), source.name()));
  }

  private static Optional<String> problem(StorageClass of) {
    String name = of.getMetadata().getName();
    for (var each : new TreeMap<>(parameters(of)).entrySet()) {
      if (!each.getKey().equals(NodeDisk.MODE)) {
        return Optional.of(
            "the class \"%s\" has the unknown parameter \"%s\": make it anew with none but \"%s\""
                .formatted(name, each.getKey(), NodeDisk.MODE));
      }
      if (!NodeDisk.isMode(each.getValue())) {
        return Optional.of(
            "the class \"%s\" has the mode \"%s\": make it anew with an octal one, as \"0770\""
                .formatted(name, each.getValue()));
      }
    }
    return Optional.empty();
  }

  private static Map<String, String> parameters(StorageClass of) {
    return Objects.requireNonNullElse(of.getParameters(), Map.of());
  }

  private Outcome copy(
      PersistentVolumeClaim claim, DataSource source, PersistentVolume empty, Node node) {
    String named = "the claim \"" + source.name() + "\" that is to be cloned ";
    Optional<PersistentVolume> found =
        claims
            .apply(Store.key(source.namespace(), source.name()))
            .filter(
                each -> Claims.isBound(each) && each.getMetadata().getDeletionTimestamp() == null)
            .flatMap(each ->
                volumes.apply(Claims.volumeName(each)).filter(its -> VolumeMatch.isFor(its, each)));
    if (found.isEmpty()) {
      return new Refuse(named + "is not there, not bound, or being deleted");
    }
    Optional<String> handle = NodeDisk.handle(found.get());
    if (handle.isEmpty()) {
      return new Refuse(named + "is no directory on a node's disk: ask for its class");
    }
    var capacity = found.get().getSpec().getCapacity();
    if (Claims.storage(capacity) > Claims.bytes(claim)) {
      return new Refuse(named + "is larger: ask for at least " + capacity.get("storage"));
    }
    if (!VolumeMatch.isReachedFrom(found.get(), node)) {
      return new Elsewhere(named + "is not on node \"" + node.getMetadata().getName() + "\"");
    }
    return new Make(
        new PersistentVolumeBuilder(empty)
            .editMetadata()
            .addToAnnotations(DiskStep.COPY_OF, handle.get())
            .endMetadata()
            .build());
  }

  private static PersistentVolume volume(PersistentVolumeClaim claim, StorageClass of, Node node) {
    String name = NodeDisk.handle(claim);
    String host = LabelSelectors.labels(node).getOrDefault(HOSTNAME, node.getMetadata().getName());
    return new PersistentVolumeBuilder()
        .withNewMetadata()
        .withName(name)
        .addToAnnotations(PersistentVolumeController.PROVISIONED_BY, NodeDisk.DRIVER)
        .addToAnnotations(Claims.SELECTED_NODE, node.getMetadata().getName())
        .withFinalizers(DiskStep.HELD)
        .endMetadata()
        .withNewSpec()
        .withCapacity(claim.getSpec().getResources().getRequests())
        .withAccessModes(claim.getSpec().getAccessModes())
        .withVolumeMode("Filesystem")
        .withStorageClassName(of.getMetadata().getName())
        .withPersistentVolumeReclaimPolicy(of.getReclaimPolicy())
        .withClaimRef(VolumeMatch.reference(claim))
        .withNewCsi()
        .withDriver(NodeDisk.DRIVER)
        .withVolumeHandle(name)
        .withVolumeAttributes(parameters(of))
        .endCsi()
        .withNewNodeAffinity()
        .withNewRequired()
        .addNewNodeSelectorTerm()
        .addNewMatchExpression()
        .withKey(HOSTNAME)
        .withOperator("In")
        .withValues(host)
        .endMatchExpression()
        .endNodeSelectorTerm()
        .endRequired()
        .endNodeAffinity()
        .endSpec()
        .build();
  }
}
