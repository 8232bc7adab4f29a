package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.ConfigMapEnvSource;
import io.fabric8.kubernetes.api.model.ConfigMapKeySelector;
import io.fabric8.kubernetes.api.model.ConfigMapProjection;
import io.fabric8.kubernetes.api.model.ConfigMapVolumeSource;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretEnvSource;
import io.fabric8.kubernetes.api.model.SecretKeySelector;
import io.fabric8.kubernetes.api.model.SecretProjection;
import io.fabric8.kubernetes.api.model.SecretVolumeSource;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeProjection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;

/** The keys of the objects that a pod's spec references. Not changed after construction. */
final class PodObjectReferences {
  final Set<String> secrets = new HashSet<>();
  final Set<String> configMaps = new HashSet<>();
  final Set<String> pvcs = new HashSet<>();
  private final String namespace;

  PodObjectReferences(Pod pod) {
    namespace = pod.getMetadata().getNamespace();
    pod.getSpec()
        .getImagePullSecrets()
        .forEach(secret -> add(secrets, secret, LocalObjectReference::getName));
    PodSpecContainers.allWithEphemeral(pod.getSpec()).forEach(this::addEnvironment);
    pod.getSpec().getVolumes().forEach(volume -> addVolume(pod, volume));
  }

  private void addEnvironment(Container container) {
    for (EnvFromSource source : container.getEnvFrom()) {
      add(secrets, source.getSecretRef(), SecretEnvSource::getName);
      add(configMaps, source.getConfigMapRef(), ConfigMapEnvSource::getName);
    }
    for (EnvVar variable : container.getEnv()) {
      if (variable.getValueFrom() != null) {
        add(secrets, variable.getValueFrom().getSecretKeyRef(), SecretKeySelector::getName);
        add(
            configMaps,
            variable.getValueFrom().getConfigMapKeyRef(),
            ConfigMapKeySelector::getName);
      }
    }
  }

  private void addVolume(Pod pod, Volume volume) {
    add(secrets, volume.getSecret(), SecretVolumeSource::getSecretName);
    add(configMaps, volume.getConfigMap(), ConfigMapVolumeSource::getName);
    add(pvcs, volume.getPersistentVolumeClaim(), PersistentVolumeClaimVolumeSource::getClaimName);
    add(pvcs, volume.getEphemeral(), _ -> pod.getMetadata().getName() + "-" + volume.getName());
    if (volume.getCsi() != null) {
      add(secrets, volume.getCsi().getNodePublishSecretRef(), LocalObjectReference::getName);
    }
    if (volume.getProjected() != null) {
      for (VolumeProjection source : volume.getProjected().getSources()) {
        add(secrets, source.getSecret(), SecretProjection::getName);
        add(configMaps, source.getConfigMap(), ConfigMapProjection::getName);
      }
    }
  }

  private <T> void add(Set<String> keys, @Nullable T reference, Function<T, String> name) {
    if (reference != null) {
      keys.add(Store.key(namespace, name.apply(reference)));
    }
  }
}
