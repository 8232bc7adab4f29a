package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSIDriverSpec;
import io.fabric8.kubernetes.api.model.storage.TokenRequest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * How to handle a driver's volumes, according to its CSIDriver object.
 *
 * @param attachRequired whether a volume must be attached to the node before it is mounted
 * @param podInfoOnMount whether pod information is passed to the driver
 * @param fsGroupPolicy the fsGroupPolicy, which decides whether the kubelet changes volume
 *     ownership
 * @param requiresRepublish whether NodePublishVolume is called periodically so the driver can
 *     update the contents
 * @param tokenRequests the service account tokens to pass to the driver
 * @param tokensInSecrets whether tokens are passed in the secrets instead of the volume context
 * @param seLinuxMount whether each volume can be mounted with its own SELinux context
 */
record CsiDriverPolicy(
    boolean attachRequired,
    boolean podInfoOnMount,
    String fsGroupPolicy,
    boolean requiresRepublish,
    boolean ephemeral,
    List<TokenRequest> tokenRequests,
    boolean tokensInSecrets,
    boolean seLinuxMount) {
  static final String EPHEMERAL = "Ephemeral";

  /** The policy of the built-in node disk driver. */
  static final CsiDriverPolicy NODE_DISK =
      new CsiDriverPolicy(false, false, "File", false, false, List.of(), false, false);

  /** The policy of a driver without a CSIDriver object. */
  private static final CsiDriverPolicy DEFAULT =
      new CsiDriverPolicy(
          true, false, "ReadWriteOnceWithFSType", false, false, List.of(), false, false);

  static CsiDriverPolicy of(Optional<CSIDriver> driver) {
    if (driver.isEmpty()) {
      return DEFAULT;
    }
    CSIDriverSpec spec = driver.get().getSpec();
    return new CsiDriverPolicy(
        !Boolean.FALSE.equals(spec.getAttachRequired()),
        Boolean.TRUE.equals(spec.getPodInfoOnMount()),
        Objects.requireNonNullElse(spec.getFsGroupPolicy(), DEFAULT.fsGroupPolicy),
        Boolean.TRUE.equals(spec.getRequiresRepublish()),
        spec.getVolumeLifecycleModes().contains(EPHEMERAL),
        spec.getTokenRequests(),
        Boolean.TRUE.equals(spec.getServiceAccountTokenInSecrets()),
        Boolean.TRUE.equals(spec.getSeLinuxMount()));
  }

  /** Returns whether the kubelet applies the pod's fsGroup to the volume. */
  boolean appliesFsGroup(CsiVolumeSpec volume) {
    return !volume.use().readOnly()
        && !volume.block()
        && switch (fsGroupPolicy) {
          case "None" -> false;
          case "File" -> true;
          default -> !volume.mountSettings().fsType().isEmpty() && volume.isSingleNode();
        };
  }
}
