package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.node.cri.pb.AuthConfig;
import kontiki.node.kubelet.runtime.ClusterObjects;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registry credentials from a pod's imagePullSecrets, of type kubernetes.io/dockerconfigjson and of
 * the older kubernetes.io/dockercfg.
 */
public final class PullSecrets implements ImagePulls.Credentials {
  private static final Logger LOG = LoggerFactory.getLogger(PullSecrets.class);
  private static final String NEW_FORM = ".dockerconfigjson";
  private static final String OLD_FORM = ".dockercfg";

  private final ClusterObjects objects;
  private final PodEvents events;

  /** What one entry of a secret is for, and says. */
  private record Entry(RegistryName registry, AuthConfig auth) {}

  /** Records no events. */
  public PullSecrets(ClusterObjects objects) {
    this(objects, (pod, container, kind, reason, message) -> {});
  }

  public PullSecrets(ClusterObjects objects, PodEvents events) {
    this.events = events;
    this.objects = objects;
  }

  @Override
  public List<AuthConfig> of(Pod pod, String image) {
    RegistryName wanted = RegistryName.of(ImagePulls.repository(image));
    List<Entry> entries = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    for (LocalObjectReference reference :
        Objects.requireNonNullElse(
            pod.getSpec().getImagePullSecrets(), List.<LocalObjectReference>of())) {
      if (reference.getName() == null || reference.getName().isEmpty()) {
        continue;
      }
      Optional<Secret> secret = find(pod, reference.getName());
      if (secret.isEmpty()) {
        missing.add(reference.getName());
      }
      Map<String, String> data = secret.map(Secret::getData).orElse(Map.of());
      try {
        read(data, entries);
      } catch (IllegalArgumentException malformed) {
        LOG.warn(
            "pod={} secret={} event=pull-secret-malformed",
            PodExecutor.name(pod),
            reference.getName());
      }
    }
    if (!missing.isEmpty()) {
      events.warning(
          pod,
          null,
          "FailedToRetrieveImagePullSecret",
          "Unable to retrieve some image pull secrets (%s); attempting to pull the image may not succeed."
              .formatted(String.join(", ", missing)));
    }
    return entries.stream()
        .filter(entry -> entry.registry.covers(wanted))
        .sorted(Comparator.comparing(Entry::registry))
        .map(Entry::auth)
        .toList();
  }

  /** A secret that cannot be read does not prevent the pull: the image may not need it. */
  private Optional<Secret> find(Pod pod, String name) {
    try {
      return objects.secret(pod.getMetadata().getNamespace(), name);
    } catch (ApiException unreadable) {
      LOG.warn(
          "pod={} secret={} event=pull-secret-unreadable error={}",
          PodExecutor.name(pod),
          name,
          unreadable.getMessage());
      return Optional.empty();
    }
  }

  /** Adds the entries of a secret. */
  private static void read(Map<String, String> data, List<Entry> entries) {
    Object named = null;
    if (data.get(NEW_FORM) != null) {
      named = json(data.get(NEW_FORM)).get("auths");
    } else if (data.get(OLD_FORM) != null) {
      named = json(data.get(OLD_FORM));
    }
    if (named instanceof Map<?, ?> registries) {
      registries.forEach((name, fields) -> {
        if (fields instanceof Map<?, ?> values) {
          entries.add(new Entry(RegistryName.of(String.valueOf(name)), auth(values)));
        }
      });
    }
  }

  private static Map<?, ?> json(String base64) {
    return Json.read(Base64.getDecoder().decode(base64), Map.class);
  }

  private static AuthConfig auth(Map<?, ?> fields) {
    AuthConfig.Builder auth = AuthConfig.newBuilder();
    if (fields.get("auth") instanceof String both && !both.isEmpty()) {
      String[] parts =
          new String(Base64.getDecoder().decode(both), StandardCharsets.UTF_8).split(":", 2);
      return auth.setUsername(parts[0]).setPassword(parts.length > 1 ? parts[1] : "").build();
    }
    return auth.setUsername(Objects.toString(fields.get("username"), ""))
        .setPassword(Objects.toString(fields.get("password"), ""))
        .build();
  }
}
