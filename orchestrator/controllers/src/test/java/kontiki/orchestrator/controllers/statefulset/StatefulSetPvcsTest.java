package kontiki.orchestrator.controllers.statefulset;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatefulSetPvcsTest {
  private static final Pod POD =
      new PodBuilder().withNewMetadata().withName("db-1").withUid("pod").endMetadata().build();

  private static StatefulSet set(String whenScaled, String whenDeleted) {
    return new StatefulSetBuilder()
        .withNewMetadata()
        .withName("db")
        .withUid("set")
        .endMetadata()
        .withNewSpec()
        .withNewPersistentVolumeClaimRetentionPolicy(whenDeleted, whenScaled)
        .endSpec()
        .build();
  }

  private static PersistentVolumeClaim ownedBy(String... owners) {
    PersistentVolumeClaimBuilder claim =
        new PersistentVolumeClaimBuilder().withNewMetadata().withName("data-db-1").endMetadata();
    for (String owner : owners) {
      claim.editMetadata().addToOwnerReferences(reference(owner)).endMetadata();
    }
    return claim.build();
  }

  /** {@code kind/name/uid} */
  private static OwnerReference reference(String owner) {
    String[] part = owner.split("/");
    return new OwnerReferenceBuilder()
        .withApiVersion(part[0].equals("Pod") ? "v1" : "apps/v1")
        .withKind(part[0])
        .withName(part[1])
        .withUid(part[2])
        .withController(true)
        .withBlockOwnerDeletion(true)
        .build();
  }

  private static String owners(StatefulSet set, boolean wanted, PersistentVolumeClaim claim) {
    return StatefulSetPvcs.desiredOwners(set, POD, wanted, claim)
        .map(owners -> owners.stream().map(OwnerReference::getUid).toList().toString())
        .orElse("same");
  }

  @ParameterizedTest
  @CsvSource({
    "Retain, Retain, same, same",
    "Retain, Delete, [set], [set]",
    "Delete, Retain, same, [pod]",
    "Delete, Delete, [set], [pod]",
  })
  void followsTheRetentionPolicy(String scaled, String deleted, String wanted, String surplus) {
    StatefulSet set = set(scaled, deleted);
    assertThat(owners(set, true, ownedBy())).isEqualTo(wanted);
    assertThat(owners(set, false, ownedBy())).isEqualTo(surplus);
  }

  @Test
  void updatesOwnersWhenPolicyChanges() {
    assertThat(owners(set("Retain", "Retain"), true, ownedBy("StatefulSet/db/set")))
        .isEqualTo("[]");
    assertThat(owners(set("Delete", "Delete"), true, ownedBy("Pod/db-1/pod"))).isEqualTo("[set]");
    assertThat(owners(set("Delete", "Delete"), true, ownedBy("StatefulSet/db/set")))
        .isEqualTo("same");
  }

  @Test
  void ignoresClaimsOfOtherOwners() {
    StatefulSet set = set("Delete", "Delete");
    assertThat(owners(set, false, ownedBy("Backup/b/other"))).isEqualTo("same");
    assertThat(owners(set, true, ownedBy("StatefulSet/db/older"))).isEqualTo("same");
    assertThat(owners(set, true, ownedBy("Pod/db-1/older"))).isEqualTo("same");
    assertThat(StatefulSetPvcs.isPendingDeletion(ownedBy("Pod/db-1/older"), "db-1")).isTrue();
    assertThat(StatefulSetPvcs.isPendingDeletion(ownedBy("StatefulSet/db/set"), "db-1")).isFalse();
  }

  @Test
  void namesClaimsAfterTemplateAndPod() {
    StatefulSet set =
        new StatefulSetBuilder(set("Retain", "Delete"))
            .editSpec()
            .addNewVolumeClaimTemplate()
            .withNewMetadata()
            .withName("data")
            .addToLabels("tier", "db")
            .endMetadata()
            .withNewSpec()
            .endSpec()
            .endVolumeClaimTemplate()
            .withNewSelector()
            .addToMatchLabels("app", "db")
            .endSelector()
            .endSpec()
            .build();
    List<PersistentVolumeClaim> claims = StatefulSetPvcs.of(set, 4);
    assertThat(claims).hasSize(1);
    PersistentVolumeClaim claim = claims.get(0);
    assertThat(claim.getMetadata().getName()).isEqualTo("data-db-4");
    assertThat(claim.getMetadata().getLabels())
        .containsEntry("tier", "db")
        .containsEntry("app", "db");
    assertThat(claim.getMetadata().getOwnerReferences()).hasSize(1);
    assertThat(StatefulSetPvcs.belongsTo(set, claim)).isTrue();
  }
}
