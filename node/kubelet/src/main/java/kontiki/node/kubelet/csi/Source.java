package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.CSIVolumeSource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SecretReference;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.client.volume.Attaching;
import org.jspecify.annotations.Nullable;

/**
 * A CSI volume to mount for a pod.
 *
 * @param handle the driver's volume ID
 * @param name the name of the volume's directory
 * @param volume the volume's name in the pod spec
 * @param claim the PVC name; empty for an inline ephemeral volume
 * @param capacity the capacity of the PV; empty if there is none
 */
public record Source(
    String driver,
    String handle,
    String name,
    String volume,
    String claim,
    boolean block,
    boolean readOnly,
    Form form,
    Map<String, String> attributes,
    Secrets secrets,
    String capacity) {

  /** How the volume is mounted. */
  record Form(String fsType, List<String> options, List<String> accessModes) {}

  /** The secrets to pass in each driver call. */
  record Secrets(
      Optional<SecretReference> stage,
      Optional<SecretReference> publish,
      Optional<SecretReference> expand) {}

  /** Creates the spec for a PV that has a CSI source. */
  public static Source of(PersistentVolume volume, Volume inPod, String claim) {
    var spec = volume.getSpec();
    var csi = spec.getCsi();
    var named = inPod.getPersistentVolumeClaim();
    Quantity capacity =
        Objects.requireNonNullElse(spec.getCapacity(), Map.<String, Quantity>of()).get("storage");
    return new Source(
        csi.getDriver(),
        csi.getVolumeHandle(),
        volume.getMetadata().getName(),
        inPod.getName(),
        claim,
        "Block".equals(spec.getVolumeMode()),
        named != null && Boolean.TRUE.equals(named.getReadOnly()),
        new Form(
            Objects.requireNonNullElse(csi.getFsType(), ""),
            list(spec.getMountOptions()),
            list(spec.getAccessModes())),
        map(csi.getVolumeAttributes()),
        new Secrets(
            Optional.ofNullable(csi.getNodeStageSecretRef()),
            Optional.ofNullable(csi.getNodePublishSecretRef()),
            Optional.ofNullable(csi.getNodeExpandSecretRef())),
        capacity == null ? "" : capacity.toString());
  }

  /** Creates the spec for an inline ephemeral volume. */
  public static Source inline(Pod pod, Volume inPod, CSIVolumeSource csi) {
    var secret = csi.getNodePublishSecretRef();
    return new Source(
        csi.getDriver(),
        "csi-" + Attaching.sha256(pod.getMetadata().getUid() + inPod.getName()),
        inPod.getName(),
        inPod.getName(),
        "",
        false,
        Boolean.TRUE.equals(csi.getReadOnly()),
        new Form(Objects.requireNonNullElse(csi.getFsType(), ""), List.of(), List.of()),
        map(csi.getVolumeAttributes()),
        new Secrets(
            Optional.empty(),
            Optional.ofNullable(secret)
                .map(each -> new SecretReference(each.getName(), pod.getMetadata().getNamespace())),
            Optional.empty()),
        "");
  }

  boolean isEphemeral() {
    return claim.isEmpty();
  }

  /** Returns the name that identifies the volume in the node status. */
  String unique() {
    return Attaching.volume(driver, handle);
  }

  /** Returns whether only one node at a time may write to the volume. */
  boolean isForOneNode() {
    return isEphemeral()
        || form.accessModes().contains("ReadWriteOnce")
        || form.accessModes().contains("ReadWriteOncePod");
  }

  /** Returns whether only one pod may use the volume. */
  boolean isForOnePod() {
    return form.accessModes().contains("ReadWriteOncePod");
  }

  long bytes() {
    return capacity.isEmpty() ? 0 : Quantity.getAmountInBytes(Quantity.parse(capacity)).longValue();
  }

  /** Returns the metadata to store on the node. */
  VolumeData data(String node, String attachment) {
    return new VolumeData(
        Map.of(
            VolumeData.DRIVER,
            driver,
            VolumeData.HANDLE,
            handle,
            VolumeData.ATTACHMENT,
            attachment,
            VolumeData.CLAIM,
            claim,
            VolumeData.VOLUME,
            volume,
            "specVolID",
            name,
            "nodeName",
            node,
            "volumeLifecycleMode",
            isEphemeral() ? Rules.EPHEMERAL : "Persistent"));
  }

  private static <T> List<T> list(@Nullable List<T> some) {
    return some == null ? List.of() : some;
  }

  private static Map<String, String> map(@Nullable Map<String, String> some) {
    return some == null ? Map.of() : some;
  }
}
