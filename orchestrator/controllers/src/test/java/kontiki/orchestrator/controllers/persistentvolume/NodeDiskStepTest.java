package kontiki.orchestrator.controllers.persistentvolume;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.objects.volume.NodeDisk;
import org.junit.jupiter.api.Test;

/** Tests clones whose PVC, or whose source's PVC, is deleted during the copy. */
class NodeDiskStepTest {
  private final PersistentVolume source = released("pvc-00000001");
  private final PersistentVolume clone = released("pvc-00000002");

  private static PersistentVolume released(String handle) {
    return new PersistentVolumeBuilder()
        .withNewMetadata()
        .withFinalizers(NodeDiskStep.FINALIZER)
        .endMetadata()
        .withNewSpec()
        .withPersistentVolumeReclaimPolicy("Retain")
        .withNewCsi()
        .withDriver(NodeDisk.DRIVER)
        .withVolumeHandle(handle)
        .endCsi()
        .endSpec()
        .withNewStatus()
        .withPhase("Released")
        .endStatus()
        .build();
  }

  private NodeDiskStep next(PersistentVolume volume) {
    return NodeDiskStep.of(volume, () -> List.of(source, clone));
  }

  @Test
  void keepsSourceWhileCloneIsCopying() {
    source.getMetadata().setDeletionTimestamp("2026-01-01T00:00:00Z");
    assertThat(next(source)).isEqualTo(NodeDiskStep.REMOVE_FINALIZER);
    clone.getMetadata().setAnnotations(Map.of(NodeDisk.COPY_OF, "pvc-00000001"));
    assertThat(next(source)).isEqualTo(NodeDiskStep.WAIT);
  }

  @Test
  void doesNotRetainIncompleteClone() {
    assertThat(next(clone)).isEqualTo(NodeDiskStep.NOTHING);
    clone.getMetadata().setAnnotations(Map.of(NodeDisk.COPY_OF, "pvc-00000001"));
    assertThat(next(clone)).isEqualTo(NodeDiskStep.DELETE);
  }
}
