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
 * @param attach whether a volume must be attached to the node before it is mounted
 * @param podInfo whether pod information is passed to the driver
 * @param groups the fsGroupPolicy, which decides whether the kubelet changes volume ownership
 * @param republish whether NodePublishVolume is called periodically so the driver can update the
 *     contents
 * @param tokens the service account tokens to pass to the driver
 * @param tokensAreSecret whether tokens are passed in the secrets instead of the volume context
 */
record Rules(
    boolean attach,
    boolean podInfo,
    String groups,
    boolean republish,
    boolean ephemeral,
    List<TokenRequest> tokens,
    boolean tokensAreSecret) {
  static final String EPHEMERAL = "Ephemeral";

  /** The policy of the built-in node disk driver. */
  static final Rules DISK = new Rules(false, false, "File", false, false, List.of(), false);

  /** The policy of a driver without a CSIDriver object. */
  private static final Rules UNKNOWN =
      new Rules(true, false, "ReadWriteOnceWithFSType", false, false, List.of(), false);

  static Rules of(Optional<CSIDriver> driver) {
    if (driver.isEmpty()) {
      return UNKNOWN;
    }
    CSIDriverSpec spec = driver.get().getSpec();
    return new Rules(
        !Boolean.FALSE.equals(spec.getAttachRequired()),
        Boolean.TRUE.equals(spec.getPodInfoOnMount()),
        Objects.requireNonNullElse(spec.getFsGroupPolicy(), UNKNOWN.groups),
        Boolean.TRUE.equals(spec.getRequiresRepublish()),
        Objects.requireNonNullElse(spec.getVolumeLifecycleModes(), List.<String>of())
            .contains(EPHEMERAL),
        Objects.requireNonNullElse(spec.getTokenRequests(), List.<TokenRequest>of()),
        Boolean.TRUE.equals(spec.getServiceAccountTokenInSecrets()));
  }

  /** Returns whether the kubelet applies the pod's fsGroup to the volume. */
  boolean givesToGroup(Source volume) {
    return !volume.readOnly()
        && !volume.block()
        && switch (groups) {
          case "None" -> false;
          case "File" -> true;
          default -> !volume.form().fsType().isEmpty() && volume.isForOneNode();
        };
  }
}
