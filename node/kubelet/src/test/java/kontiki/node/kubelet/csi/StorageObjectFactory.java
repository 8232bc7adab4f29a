package kontiki.node.kubelet.csi;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSIDriverBuilder;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.VolumeMatch;

/** Creates storage API objects as the control plane would. */
public record StorageObjectFactory(ApiClient client, String driver) {
  /** Creates the CSIDriver object. */
  public void createCsiDriver(boolean attach) {
    client
        .resource(CSIDriver.class)
        .create(
            new CSIDriverBuilder()
                .withNewMetadata()
                .withName(driver)
                .endMetadata()
                .withNewSpec()
                .withAttachRequired(attach)
                .withPodInfoOnMount(true)
                .withFsGroupPolicy("File")
                .withVolumeLifecycleModes("Persistent", "Ephemeral")
                .endSpec()
                .build());
  }

  /** Creates a bound PVC and PV, both with this name. */
  public void createBoundClaim(String name, String mode) {
    var claims = client.resource(PersistentVolumeClaim.class).inNamespace("default");
    PersistentVolumeClaim claim =
        claims.create(
            new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("default")
                .addToAnnotations(Claims.COMPLETED, "yes")
                .endMetadata()
                .withNewSpec()
                .withVolumeName(name)
                .endSpec()
                .withNewStatus()
                .withPhase("Bound")
                .addToCapacity("storage", new Quantity("1Gi"))
                .addNewCondition()
                .withType("FileSystemResizePending")
                .withStatus("True")
                .endCondition()
                .endStatus()
                .build());
    client
        .resource(PersistentVolume.class)
        .create(
            new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withCapacity(Map.of("storage", new Quantity("2Gi")))
                .withAccessModes("ReadWriteOnce")
                .withVolumeMode(mode)
                .withClaimRef(VolumeMatch.reference(claim))
                .withNewCsi()
                .withDriver(driver)
                .withVolumeHandle(name)
                .withVolumeAttributes(Map.of("kind", "directory"))
                .endCsi()
                .endSpec()
                .build());
  }

  /** Sets requiresRepublish on the driver. */
  public void requireRepublish() {
    client
        .resource(CSIDriver.class)
        .mergePatch(driver, Map.of("spec", Map.of("requiresRepublish", true)));
  }

  /** Adds a Secret for one kind of call on a volume, such as {@code nodeStage}. */
  public void secret(String volume, String call, String value) {
    String name = volume + "-" + call.toLowerCase(Locale.ROOT);
    var secrets = client.resource(Secret.class).inNamespace("default");
    Secret secret =
        new SecretBuilder()
            .withNewMetadata()
            .withName(name)
            .withNamespace("default")
            .endMetadata()
            .addToData("key", Base64.getEncoder().encodeToString(value.getBytes(UTF_8)))
            .build();
    if (secrets.find(name).isPresent()) {
      secrets.update(secret);
    } else {
      secrets.create(secret);
      Map<String, Object> reference = Map.of("name", name, "namespace", "default");
      Map<String, Object> csi = Map.of(call + "SecretRef", reference);
      client
          .resource(PersistentVolume.class)
          .mergePatch(volume, Map.of("spec", Map.of("csi", csi)));
    }
  }

  /** Returns a pod volume that references a PVC. */
  public static Volume volume(String claim) {
    return new VolumeBuilder().withName("data").withNewPersistentVolumeClaim(claim, false).build();
  }

  /** Returns a pod with one volume mounted at {@code /data}. */
  public static PodSpec pod(Container container, Volume volume) {
    return new PodSpecBuilder()
        .addToContainers(
            new ContainerBuilder(container)
                .addNewVolumeMount()
                .withName("data")
                .withMountPath("/data")
                .endVolumeMount()
                .build())
        .addToVolumes(volume)
        .build();
  }
}
