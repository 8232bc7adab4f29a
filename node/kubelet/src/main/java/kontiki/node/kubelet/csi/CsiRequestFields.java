package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.TokenRequest;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import kontiki.node.csi.pb.NodeServiceCapability.RPC.Type;
import kontiki.node.csi.pb.VolumeCapability;
import kontiki.node.csi.pb.VolumeCapability.AccessMode.Mode;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.orchestrator.client.Json;
import org.jspecify.annotations.Nullable;

/** Builds the fields of CSI requests that describe a volume and its pod. */
final class CsiRequestFields {
  private static final String PREFIX = "csi.storage.k8s.io/";
  private static final String TOKENS_KEY = PREFIX + "serviceAccount.tokens";

  private CsiRequestFields() {}

  /** Returns the capability. The pod's fsGroup is included only if the driver applies it. */
  static VolumeCapability capability(
      CsiVolumeSpec volume, Set<Type> capabilities, @Nullable Long group) {
    VolumeCapability.Builder capability =
        VolumeCapability.newBuilder()
            .setAccessMode(
                VolumeCapability.AccessMode.newBuilder().setMode(mode(volume, capabilities)));
    if (volume.block()) {
      return capability.setBlock(VolumeCapability.BlockVolume.getDefaultInstance()).build();
    }
    VolumeCapability.MountVolume.Builder mount =
        VolumeCapability.MountVolume.newBuilder()
            .setFsType(volume.mountSettings().fsType())
            .addAllMountFlags(volume.mountSettings().options());
    if (group != null && capabilities.contains(Type.VOLUME_MOUNT_GROUP)) {
      mount.setVolumeMountGroup(group.toString());
    }
    return capability.setMount(mount).build();
  }

  private static Mode mode(CsiVolumeSpec volume, Set<Type> capabilities) {
    boolean supportsSingleNodeMultiWriter = capabilities.contains(Type.SINGLE_NODE_MULTI_WRITER);
    String first =
        volume.mountSettings().accessModes().isEmpty()
            ? "ReadWriteOnce"
            : volume.mountSettings().accessModes().getFirst();
    return switch (first) {
      case "ReadOnlyMany" -> Mode.MULTI_NODE_READER_ONLY;
      case "ReadWriteMany" -> Mode.MULTI_NODE_MULTI_WRITER;
      case "ReadWriteOncePod" ->
          supportsSingleNodeMultiWriter ? Mode.SINGLE_NODE_SINGLE_WRITER : Mode.SINGLE_NODE_WRITER;
      default ->
          supportsSingleNodeMultiWriter ? Mode.SINGLE_NODE_MULTI_WRITER : Mode.SINGLE_NODE_WRITER;
    };
  }

  /** Returns the volume context, with pod information if the driver requests it. */
  static Map<String, String> context(CsiVolumeSpec volume, CsiDriverPolicy policy, Pod pod) {
    Map<String, String> context = new HashMap<>(volume.attributes());
    if (policy.podInfoOnMount()) {
      context.put(PREFIX + "pod.name", pod.getMetadata().getName());
      context.put(PREFIX + "pod.namespace", pod.getMetadata().getNamespace());
      context.put(PREFIX + "pod.uid", pod.getMetadata().getUid());
      String account = Objects.requireNonNullElse(pod.getSpec().getServiceAccountName(), "default");
      context.put(PREFIX + "serviceAccount.name", account);
      context.put(PREFIX + "ephemeral", Boolean.toString(volume.isEphemeral()));
    }
    return context;
  }

  /** Returns the service account tokens that the driver requests, by audience, or an empty map. */
  static Map<String, String> tokens(
      CsiDriverPolicy policy, Pod pod, KubeletApiObjectLookup objects) {
    if (policy.tokenRequests().isEmpty()) {
      return Map.of();
    }
    Map<String, Object> all = new TreeMap<>();
    for (TokenRequest request : policy.tokenRequests()) {
      String audience = Objects.requireNonNullElse(request.getAudience(), "");
      String token = objects.serviceAccountToken(pod, audience, request.getExpirationSeconds());
      all.put(
          audience, Map.of("token", token, "expirationTimestamp", expiration(token).toString()));
    }
    return Map.of(TOKENS_KEY, Json.text(all));
  }

  /** Reads the expiration time from the token's payload (RFC 7519). */
  private static Instant expiration(String token) {
    byte[] claims = Base64.getUrlDecoder().decode(token.split("\\.", -1)[1]);
    return Instant.ofEpochSecond(Json.tree(claims).get("exp").asLong());
  }
}
