package kontiki.orchestrator.controllers.persistentvolume;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.nio.charset.StandardCharsets;
import java.util.List;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeOwner;
import org.junit.jupiter.api.Test;

/** JSON here uses single quotes. */
class RestoreBindingTest {
  private final PersistentVolumeClaim claim =
      read(
          "{'metadata':{'name':'data','namespace':'shop','uid':'1'},'spec':{}}",
          PersistentVolumeClaim.class);
  private final PersistentVolume volume =
      read(
          "{'metadata':{'name':'pv'},'spec':{'claimRef':{'name':'data','namespace':'shop','uid':'1'}}}",
          PersistentVolume.class);

  private static <T> T read(String json, Class<T> type) {
    return Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  @Test
  void doesNotBindUntilTheDataIsRestored() {
    var planner = new ClaimBindingPlanner(List.of(volume), List.of());
    assertThat(planner.decide(claim)).isInstanceOf(ClaimBindingStep.Bind.class);
    volume.getMetadata().getAnnotations().put(NodeDisk.RESTORE_OF, "pvc-00000001");
    assertThat(planner.decide(claim)).isInstanceOf(ClaimBindingStep.SetPhase.class);
  }

  @Test
  void ignoresTheOwnerOfAnEarlierPvc() {
    volume
        .getMetadata()
        .getAnnotations()
        .put(
            "node-disk.kontiki.io/owner",
            "{'namespaceUid':'a','pvc':{'metadata':{'uid':'1'}}}".replace('\'', '"'));
    assertThat(VolumeOwner.recordedOn(volume)).isPresent();
    volume.getSpec().getClaimRef().setUid("2");
    assertThat(VolumeOwner.recordedOn(volume)).isEmpty();
  }
}
