package kontiki.orchestrator.client;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.util.List;
import kontiki.orchestrator.client.internal.json.InterningModule;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.StdConverter;

/**
 * Trims pods for controller caches: it drops the spec fields that only the kubelet needs, and
 * deduplicates equal parts ({@link InterningModule}). Updating such a pod as a whole would lose the
 * dropped fields, so controllers must patch it or update only its status.
 */
final class PodCacheTrimmer {
  private PodCacheTrimmer() {}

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
  private interface ContainerMixIn {}

  @JsonIncludeProperties({"name", "persistentVolumeClaim", "ephemeral"})
  private interface VolumeMixIn {}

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
  interface PodSpecMixIn {
    @JsonDeserialize(contentConverter = NonPvcVolumeStripper.class)
    List<Volume> getVolumes();
  }

  /**
   * Replaces non-PVC volumes with a placeholder. The token volume has a unique name in each pod,
   * which only the kubelet needs.
   */
  static final class NonPvcVolumeStripper extends StdConverter<Volume, Volume> {
    private static final Volume PLACEHOLDER = new VolumeBuilder().withName("").build();

    @Override
    public Volume convert(Volume volume) {
      boolean usesPvc = volume.getPersistentVolumeClaim() != null || volume.getEphemeral() != null;
      return usesPvc ? volume : PLACEHOLDER;
    }
  }

  static JsonMapper mapper() {
    return Holder.MAPPER;
  }

  private static final class Holder {
    static final JsonMapper MAPPER =
        Json.mapper()
            .rebuild()
            .addMixIn(Container.class, ContainerMixIn.class)
            .addMixIn(Volume.class, VolumeMixIn.class)
            .addMixIn(PodSpec.class, PodSpecMixIn.class)
            .addModule(InterningModule.module())
            .build();
  }
}
