package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.lang.reflect.Field;
import java.util.Set;
import kontiki.orchestrator.client.internal.json.ModelDecoder;

/**
 * Trims pods for controller caches: it drops the spec fields that only the kubelet needs, and
 * deduplicates equal parts ({@link ModelDecoder#sharing}). Updating such a pod as a whole would
 * lose the dropped fields, so controllers must patch it or update only its status.
 */
final class PodCacheTrimmer {

  private static final Set<String> SKIPPED_CONTAINER_FIELDS =
      Set.of(
          "args",
          "command",
          "env",
          "envFrom",
          "imagePullPolicy",
          "lifecycle",
          "livenessProbe",
          "readinessProbe",
          "securityContext",
          "startupProbe",
          "terminationMessagePath",
          "terminationMessagePolicy",
          "volumeDevices",
          "volumeMounts",
          "workingDir");
  private static final Set<String> SKIPPED_SPEC_FIELDS =
      Set.of(
          "dnsConfig",
          "dnsPolicy",
          "enableServiceLinks",
          "ephemeralContainers",
          "hostAliases",
          "imagePullSecrets",
          "securityContext",
          "serviceAccount");
  private static final Set<String> KEPT_VOLUME_FIELDS =
      Set.of("name", "persistentVolumeClaim", "ephemeral");
  private static final Volume PLACEHOLDER = new VolumeBuilder().withName("").build();

  static final ModelDecoder DECODER =
      Json.decoder(false).sharing(PodCacheTrimmer::isSkipped, PodCacheTrimmer::replaceVolume);

  private PodCacheTrimmer() {}

  private static boolean isSkipped(Field field) {
    Class<?> owner = field.getDeclaringClass();
    return (owner == Container.class && SKIPPED_CONTAINER_FIELDS.contains(field.getName()))
        || (owner == PodSpec.class && SKIPPED_SPEC_FIELDS.contains(field.getName()))
        || (owner == Volume.class && !KEPT_VOLUME_FIELDS.contains(field.getName()));
  }

  /**
   * Replaces non-PVC volumes with a placeholder. The token volume has a unique name in each pod,
   * which only the kubelet needs.
   */
  private static Object replaceVolume(Object item) {
    return item instanceof Volume volume
            && volume.getPersistentVolumeClaim() == null
            && volume.getEphemeral() == null
        ? PLACEHOLDER
        : item;
  }
}
