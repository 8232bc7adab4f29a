package kontiki.orchestrator.client;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.util.List;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.StdConverter;

/**
 * Trims pods for controller caches: it drops the spec fields that only the kubelet needs, and
 * deduplicates equal parts ({@link SharedParts}). Updating such a pod as a whole would lose the
 * dropped fields, so controllers must patch it or update only its status.
 */
final class Outline {
  private Outline() {}

  @JsonIgnoreProperties({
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
    "workingDir"
  })
  private interface OfContainer {}

  @JsonIncludeProperties({"name", "persistentVolumeClaim", "ephemeral"})
  private interface OfVolume {}

  @JsonIgnoreProperties({
    "dnsConfig",
    "dnsPolicy",
    "enableServiceLinks",
    "ephemeralContainers",
    "hostAliases",
    "imagePullSecrets",
    "securityContext",
    "serviceAccount"
  })
  interface OfSpec {
    @JsonDeserialize(contentConverter = ClaimOrNothing.class)
    List<Volume> getVolumes();
  }

  /**
   * Replaces non-PVC volumes with a placeholder. The token volume has a unique name in each pod,
   * which only the kubelet needs.
   */
  static final class ClaimOrNothing extends StdConverter<Volume, Volume> {
    private static final Volume NOTHING = new VolumeBuilder().withName("").build();

    @Override
    public Volume convert(Volume volume) {
      boolean claims = volume.getPersistentVolumeClaim() != null || volume.getEphemeral() != null;
      return claims ? volume : NOTHING;
    }
  }

  static JsonMapper mapper() {
    return Holder.MAPPER;
  }

  private static final class Holder {
    static final JsonMapper MAPPER =
        Json.mapper()
            .rebuild()
            .addMixIn(Container.class, OfContainer.class)
            .addMixIn(Volume.class, OfVolume.class)
            .addMixIn(PodSpec.class, OfSpec.class)
            .addModule(SharedParts.module())
            .build();
  }
}
