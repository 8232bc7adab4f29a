package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.CSIVolumeSource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SecretReference;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.node.kubelet.plan.PodSpecDefaults;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.orchestrator.objects.volume.VolumeAttachments;

/**
 * A CSI volume to mount for a pod.
 *
 * @param handle the driver's volume ID
 * @param name the name of the volume's directory
 * @param capacity the capacity of the PV; empty if there is none
 */
public record CsiVolumeSpec(
    String driver,
    String handle,
    String name,
    PodUse use,
    boolean block,
    MountSettings mountSettings,
    Map<String, String> attributes,
    Secrets secrets,
    String capacity) {
  /**
   * How the pod refers to the volume.
   *
   * @param volume the volume's name in the pod spec
   * @param claim the PVC name; empty for an inline ephemeral volume
   */
  public record PodUse(String volume, String claim, boolean readOnly) {}

  /** How the volume is mounted. */
  record MountSettings(String fsType, List<String> options, List<String> accessModes) {}

  /** The secrets to pass in each driver call. */
  record Secrets(
      Optional<SecretReference> stage,
      Optional<SecretReference> publish,
      Optional<SecretReference> expand) {}

  /** Creates the spec for a PV that has a CSI source. */
  public static CsiVolumeSpec of(PersistentVolume volume, Volume podVolume, String claim) {
    var spec = volume.getSpec();
    var csi = spec.getCsi();
    Quantity capacity = spec.getCapacity().get("storage");
    return new CsiVolumeSpec(
        csi.getDriver(),
        csi.getVolumeHandle(),
        volume.getMetadata().getName(),
        new PodUse(podVolume.getName(), claim, PodSpecDefaults.isReadOnlyPvc(podVolume)),
        "Block".equals(spec.getVolumeMode()),
        new MountSettings(
            Objects.requireNonNullElse(csi.getFsType(), ""),
            spec.getMountOptions(),
            spec.getAccessModes()),
        csi.getVolumeAttributes(),
        new Secrets(
            Optional.ofNullable(csi.getNodeStageSecretRef()),
            Optional.ofNullable(csi.getNodePublishSecretRef()),
            Optional.ofNullable(csi.getNodeExpandSecretRef())),
        capacity == null ? "" : capacity.toString());
  }

  /** Creates the spec for an inline ephemeral volume. */
  public static CsiVolumeSpec inline(Pod pod, Volume podVolume, CSIVolumeSource csi) {
    var secret = csi.getNodePublishSecretRef();
    return new CsiVolumeSpec(
        csi.getDriver(),
        "csi-" + Sha256.hex(pod.getMetadata().getUid() + podVolume.getName()),
        podVolume.getName(),
        new PodUse(podVolume.getName(), "", Boolean.TRUE.equals(csi.getReadOnly())),
        false,
        new MountSettings(Objects.requireNonNullElse(csi.getFsType(), ""), List.of(), List.of()),
        csi.getVolumeAttributes(),
        new Secrets(
            Optional.empty(),
            Optional.ofNullable(secret)
                .map(each -> new SecretReference(each.getName(), pod.getMetadata().getNamespace())),
            Optional.empty()),
        "");
  }

  CsiVolumeSpec withMountOption(String option) {
    List<String> options = new ArrayList<>(mountSettings.options());
    options.add(option);
    var settings = new MountSettings(mountSettings.fsType(), options, mountSettings.accessModes());
    return new CsiVolumeSpec(
        driver, handle, name, use, block, settings, attributes, secrets, capacity);
  }

  boolean isEphemeral() {
    return use.claim().isEmpty();
  }

  /** Returns the name that identifies the volume in the node status. */
  String uniqueName() {
    return VolumeAttachments.uniqueVolumeName(driver, handle);
  }

  /** Returns whether only one node at a time may write to the volume. */
  boolean isSingleNode() {
    return isEphemeral()
        || mountSettings.accessModes().contains("ReadWriteOnce")
        || mountSettings.accessModes().contains("ReadWriteOncePod");
  }

  /** Returns whether only one pod may use the volume. */
  boolean isSinglePod() {
    return mountSettings.accessModes().contains("ReadWriteOncePod");
  }

  long capacityBytes() {
    return capacity.isEmpty() ? 0 : Quantity.getAmountInBytes(Quantity.parse(capacity)).longValue();
  }

  /** Returns the metadata to store on the node. */
  CsiVolumeData data(String node, String attachment) {
    return new CsiVolumeData(
        Map.of(
            CsiVolumeData.DRIVER,
            driver,
            CsiVolumeData.HANDLE,
            handle,
            CsiVolumeData.ATTACHMENT,
            attachment,
            CsiVolumeData.CLAIM,
            use.claim(),
            CsiVolumeData.VOLUME,
            use.volume(),
            "specVolID",
            name,
            "nodeName",
            node,
            "volumeLifecycleMode",
            isEphemeral() ? CsiDriverPolicy.EPHEMERAL : "Persistent"));
  }
}
