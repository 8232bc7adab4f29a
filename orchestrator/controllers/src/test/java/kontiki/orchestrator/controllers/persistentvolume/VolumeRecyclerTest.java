package kontiki.orchestrator.controllers.persistentvolume;

import static kontiki.orchestrator.objects.volume.RecycleResult.EMPTIED;
import static kontiki.orchestrator.objects.volume.RecycleResult.FILES_LEFT;
import static kontiki.orchestrator.objects.volume.RecycleResult.UNUSED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class VolumeRecyclerTest {
  @Test
  void filesOnOtherNodesDoNotMatterOnceTheUsedNodeIsEmpty() {
    assertThat(VolumeRecycler.problem(Map.of("n1", EMPTIED, "n2", FILES_LEFT))).isEmpty();
    assertThat(VolumeRecycler.problem(Map.of("n1", UNUSED, "n2", UNUSED))).isEmpty();
  }

  @Test
  void volumeStaysReleasedIfItsFilesMayBelongToTheLastPvc() {
    assertThat(VolumeRecycler.problem(Map.of("n1", UNUSED, "n2", FILES_LEFT)).orElseThrow())
        .contains("has files on n2,");
  }
}
