package kontiki.orchestrator.objects.volume;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.Optional;
import java.util.regex.Pattern;
import kontiki.orchestrator.objects.LabelSelectors;

/**
 * The built-in driver for volumes that are directories on a node's local disk, provisioned for PVCs
 * and deleted after them. The provisioner and the kubelet identify such a volume by the driver name
 * and the volume handle.
 */
public final class NodeDisk {
  public static final String DRIVER = "node-disk.kontiki.io";

  /** The StorageClass parameter and volume attribute that sets the file mode of a new directory. */
  public static final String MODE = "mode";

  /** The annotation on a PV whose directory may contain data, and so must never be recreated. */
  public static final String HAS_DATA = DRIVER + "/has-data";

  /** The annotation on a PV that has its {@link VolumeOwner}. */
  public static final String OWNER = DRIVER + "/owner";

  /**
   * The kind, in the API group {@link #DRIVER}, of a data source that restores a deleted volume.
   */
  public static final String DELETED_VOLUME = "DeletedVolume";

  /**
   * The annotation that holds a clone's source handle until the copy completes. The clone is not
   * bound until then.
   */
  public static final String COPY_OF = DRIVER + "/to-be-copied-from";

  /**
   * The annotation that holds the handle of a deleted volume until its data has been moved to this
   * PV, which is not bound until then. A tenant chose the handle, so the node must check its owner.
   */
  public static final String RESTORE_OF = DRIVER + "/to-be-restored-from";

  /** The annotation on a Node that says how many bytes its volumes can still grow by. */
  public static final String FREE_BYTES = DRIVER + "/free-bytes";

  /**
   * The annotation on a PVC or StorageClass that, with the value {@code true}, lets the scheduler
   * place a volume on a node that has less free space than it requests.
   */
  public static final String OVERCOMMIT = DRIVER + "/overcommit";

  private static final String HOSTNAME = "kubernetes.io/hostname";
  private static final Pattern OCTAL = Pattern.compile("0?[0-7]{3,4}");
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");
  private static final Pattern HANDLE = Pattern.compile("pvc-[0-9a-f][0-9a-f-]{7,62}");

  private NodeDisk() {}

  /** Returns the name of a PVC's volume, which is also its directory name. */
  public static String handle(PersistentVolumeClaim claim) {
    return "pvc-" + claim.getMetadata().getUid();
  }

  /** Returns the handle of a PV, or empty if it belongs to another driver. */
  public static Optional<String> handle(PersistentVolume volume) {
    var csi = volume.getSpec().getCsi();
    return csi == null || !DRIVER.equals(csi.getDriver())
        ? Optional.empty()
        : Optional.of(csi.getVolumeHandle()).filter(NodeDisk::isHandle);
  }

  /** Returns the node that has a PV's directory, or an empty string. */
  public static String node(PersistentVolume volume) {
    return Claims.annotation(volume.getMetadata(), Claims.SELECTED_NODE);
  }

  /** Returns a copy of a PV that names a node, in its annotation and in its node affinity. */
  public static PersistentVolume onNode(PersistentVolume volume, Node node) {
    String name = node.getMetadata().getName();
    return new PersistentVolumeBuilder(volume)
        .editMetadata()
        .addToAnnotations(Claims.SELECTED_NODE, name)
        .endMetadata()
        .editSpec()
        .withNewNodeAffinity()
        .withNewRequired()
        .addNewNodeSelectorTerm()
        .addNewMatchExpression()
        .withKey(HOSTNAME)
        .withOperator("In")
        .withValues(LabelSelectors.labels(node).getOrDefault(HOSTNAME, name))
        .endMatchExpression()
        .endNodeSelectorTerm()
        .endRequired()
        .endNodeAffinity()
        .endSpec()
        .build();
  }

  /** Returns the {@link #FREE_BYTES} of a node, or empty if its kubelet does not report them. */
  public static Optional<Long> freeBytes(Node node) {
    return Optional.of(Claims.annotation(node.getMetadata(), FREE_BYTES))
        .filter(NUMBER.asMatchPredicate())
        .map(Long::valueOf);
  }

  public static boolean hasData(PersistentVolume volume) {
    return !Claims.annotation(volume.getMetadata(), HAS_DATA).isEmpty();
  }

  /** Returns whether the string is a valid handle, and therefore a safe directory name. */
  public static boolean isHandle(String text) {
    return HANDLE.matcher(text).matches();
  }

  /** Returns whether the string is an octal file mode, such as {@code 0770}. */
  public static boolean isMode(String text) {
    return OCTAL.matcher(text).matches();
  }
}
