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
import kontiki.node.kubelet.runtime.ClusterObjects;
import kontiki.orchestrator.client.Json;
import org.jspecify.annotations.Nullable;

/** Builds the fields of CSI requests that describe a volume and its pod. */
final class Requests {
  private static final String PREFIX = "csi.storage.k8s.io/";
  private static final String TOKENS = PREFIX + "serviceAccount.tokens";
  private static final long TOKEN_SECONDS = 3600;

  private Requests() {}

  /**
   * Returns the volume capability.
   *
   * @param group the pod's fsGroup if the driver applies it, otherwise null
   */
  static VolumeCapability capability(Source volume, Set<Type> can, @Nullable Long group) {
    VolumeCapability.Builder capability =
        VolumeCapability.newBuilder()
            .setAccessMode(VolumeCapability.AccessMode.newBuilder().setMode(mode(volume, can)));
    if (volume.block()) {
      return capability.setBlock(VolumeCapability.BlockVolume.getDefaultInstance()).build();
    }
    VolumeCapability.MountVolume.Builder mount =
        VolumeCapability.MountVolume.newBuilder()
            .setFsType(volume.form().fsType())
            .addAllMountFlags(volume.form().options());
    if (group != null) {
      mount.setVolumeMountGroup(group.toString());
    }
    return capability.setMount(mount).build();
  }

  private static Mode mode(Source volume, Set<Type> can) {
    boolean tellsPodsApart = can.contains(Type.SINGLE_NODE_MULTI_WRITER);
    String first =
        volume.form().accessModes().isEmpty()
            ? "ReadWriteOnce"
            : volume.form().accessModes().getFirst();
    return switch (first) {
      case "ReadOnlyMany" -> Mode.MULTI_NODE_READER_ONLY;
      case "ReadWriteMany" -> Mode.MULTI_NODE_MULTI_WRITER;
      case "ReadWriteOncePod" ->
          tellsPodsApart ? Mode.SINGLE_NODE_SINGLE_WRITER : Mode.SINGLE_NODE_WRITER;
      default -> tellsPodsApart ? Mode.SINGLE_NODE_MULTI_WRITER : Mode.SINGLE_NODE_WRITER;
    };
  }

  /** Returns the volume context, with pod information if the driver requests it. */
  static Map<String, String> context(Source volume, Rules rules, Pod pod) {
    Map<String, String> context = new HashMap<>(volume.attributes());
    if (rules.podInfo()) {
      context.put(PREFIX + "pod.name", pod.getMetadata().getName());
      context.put(PREFIX + "pod.namespace", pod.getMetadata().getNamespace());
      context.put(PREFIX + "pod.uid", pod.getMetadata().getUid());
      context.put(PREFIX + "serviceAccount.name", account(pod));
      context.put(PREFIX + "ephemeral", Boolean.toString(volume.isEphemeral()));
    }
    return context;
  }

  private static String account(Pod pod) {
    return Objects.requireNonNullElse(pod.getSpec().getServiceAccountName(), "default");
  }

  /** Returns the service account tokens that the driver requests, by audience, or an empty map. */
  static Map<String, String> tokens(Rules rules, Pod pod, ClusterObjects objects) {
    if (rules.tokens().isEmpty()) {
      return Map.of();
    }
    Map<String, Object> all = new TreeMap<>();
    for (TokenRequest wanted : rules.tokens()) {
      String audience = Objects.requireNonNullElse(wanted.getAudience(), "");
      String token =
          objects.serviceAccountToken(
              new ClusterObjects.PodRef(
                  pod.getMetadata().getNamespace(),
                  pod.getMetadata().getName(),
                  pod.getMetadata().getUid()),
              account(pod),
              audience,
              Objects.requireNonNullElse(wanted.getExpirationSeconds(), TOKEN_SECONDS));
      all.put(audience, Map.of("token", token, "expirationTimestamp", end(token).toString()));
    }
    return Map.of(TOKENS, Json.text(all));
  }

  /** Reads the expiration time from the token's payload (RFC 7519). */
  private static Instant end(String token) {
    byte[] claims = Base64.getUrlDecoder().decode(token.split("\\.", -1)[1]);
    return Instant.ofEpochSecond(Json.tree(claims).get("exp").asLong());
  }
}
