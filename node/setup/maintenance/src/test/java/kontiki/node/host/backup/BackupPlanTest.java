package kontiki.node.host.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import kontiki.node.host.backup.NodeTask.Hook;
import kontiki.node.host.backup.NodeTask.Volume;
import kontiki.node.host.backup.NodeTask.VolumeGroup;
import kontiki.orchestrator.client.Indexes;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.client.volume.NodeDisk;
import org.junit.jupiter.api.Test;

class BackupPlanTest {
  private static final String PRE = "pre.hook.backup.velero.io/";

  private static PersistentVolume volume(String claim) {
    return new PersistentVolumeBuilder()
        .withNewMetadata()
        .withName("pv-" + claim)
        .addToAnnotations(Claims.SELECTED_NODE, "n1")
        .endMetadata()
        .withNewSpec()
        .withNewClaimRef()
        .withNamespace("shop")
        .withName(claim)
        .endClaimRef()
        .withNewCsi()
        .withDriver(NodeDisk.DRIVER)
        .withVolumeHandle("pvc-" + UUID.nameUUIDFromBytes(claim.getBytes(StandardCharsets.UTF_8)))
        .endCsi()
        .endSpec()
        .withNewStatus()
        .withPhase("Bound")
        .endStatus()
        .build();
  }

  private static Pod pod(String name, Map<String, String> annotations, String... claims) {
    PodBuilder pod =
        new PodBuilder()
            .withNewMetadata()
            .withNamespace("shop")
            .withName(name)
            .withUid(name)
            .withAnnotations(annotations)
            .endMetadata()
            .withNewSpec()
            .withNodeName("n1")
            .addNewContainer()
            .withName("first")
            .endContainer()
            .endSpec();
    for (String claim : claims) {
      pod.editSpec()
          .addNewVolume()
          .withName(claim)
          .withNewPersistentVolumeClaim(claim, false)
          .endVolume()
          .endSpec();
    }
    return pod.build();
  }

  private static VolumeGroup groupOf(Map<String, String> annotations) {
    return BackupPlan.of(List.of(volume("a")), List.of(), List.of(pod("p", annotations, "a")), 10)
        .groups()
        .get("n1")
        .getFirst();
  }

  @Test
  void everyVolumeIsInOneGroupWithAllVolumesOfItsPods() {
    Random random = new Random(11);
    List<String> claims = IntStream.range(0, 12).mapToObj(i -> "c" + i).toList();
    for (int round = 0; round < 200; round++) {
      List<Pod> pods = new ArrayList<>();
      for (int i = random.nextInt(10); i > 0; i--) {
        String[] used =
            random
                .ints(2, 0, claims.size())
                .distinct()
                .mapToObj(claims::get)
                .toArray(String[]::new);
        pods.add(pod("p" + i, Map.of(), used));
      }

      List<VolumeGroup> groups =
          BackupPlan.of(claims.stream().map(BackupPlanTest::volume).toList(), List.of(), pods, 10)
              .groups()
              .get("n1");

      assertThat(groups).flatMap(VolumeGroup::volumes).hasSize(12).doesNotHaveDuplicates();
      for (Pod pod : pods) {
        String uid = pod.getMetadata().getUid();
        assertThat(groups)
            .filteredOn(group -> group.pods().stream().anyMatch(one -> one.uid().equals(uid)))
            .singleElement()
            .satisfies(group ->
                assertThat(group.volumes()).map(Volume::claim).containsAll(Indexes.claims(pod)));
      }
    }
  }

  @Test
  void hooksHaveTheDefaultsOfVeleroAndTurnThePauseOff() {
    VolumeGroup group =
        groupOf(Map.of("hook.backup.velero.io/command", "[\"a\", \"b c\"]", PRE + "timeout", "5s"));

    assertThat(group.pods().getFirst().pre())
        .isEqualTo(new Hook("first", List.of("a", "b c"), 30, true));
    assertThat(group.pauseSeconds()).isZero();
    assertThat(groupOf(Map.of()).pauseSeconds()).isEqualTo(10);
  }

  @Test
  void aTenantsMalformedOrHugeValuesAreBounded() {
    VolumeGroup group =
        groupOf(
            Map.of(
                PRE + "command",
                "[not json",
                PRE + "timeout",
                "1000h",
                PRE + "on-error",
                "Continue",
                "backup.kontiki.io/max-pause",
                "99h"));

    assertThat(group.pods().getFirst().pre())
        .isEqualTo(new Hook("first", List.of("[not json"), 600, false));
    assertThat(group.pauseSeconds()).isEqualTo(600);
    assertThat(groupOf(Map.of("backup.kontiki.io/max-pause", "soon")).pauseSeconds()).isEqualTo(10);
  }

  @Test
  void anExcludedPvcIsNamed() {
    PersistentVolumeClaim excluded =
        new PersistentVolumeClaimBuilder()
            .withNewMetadata()
            .withNamespace("shop")
            .withName("a")
            .addToLabels("velero.io/exclude-from-backup", "true")
            .endMetadata()
            .build();

    BackupPlan plan =
        BackupPlan.of(List.of(volume("a"), volume("b")), List.of(excluded), List.of(), 10);

    assertThat(plan.claimsByHandle("n1").values()).containsExactly("shop/b");
    assertThat(plan.omitted()).singleElement().asString().contains("shop/a");
  }
}
