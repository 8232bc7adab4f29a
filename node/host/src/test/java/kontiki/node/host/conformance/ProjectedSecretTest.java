package kontiki.node.host.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for projected Secret volumes. */
@ExtendWith(OnCluster.class)
class ProjectedSecretTest {
  private static final KeyedVolume VOLUME = KeyedVolume.PROJECTED_SECRET;

  @Test
  @DisplayName("Projected secret should be consumable from pods in volume")
  void hasAFileForEachKey(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.ALL, "data-1")).isEqualTo("value-1 644");
  }

  @Test
  @DisplayName(
      "Projected secret should be consumable from pods in volume as non-root with defaultMode and"
          + " fsGroup set")
  void isReadByTheGroupOfThePod(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.OF_0440, "data-1", KeyedVolume.AS_1000_WITH_1001))
        .isEqualTo("value-1 440");
  }

  @Test
  @DisplayName("Projected secret should be consumable from pods in volume with defaultMode set")
  void hasTheModeOfTheVolume(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.OF_0400, "data-1")).isEqualTo("value-1 400");
  }

  @Test
  @DisplayName("Projected secret should be consumable from pods in volume with mappings")
  void putsAKeyWhereItIsWanted(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.MAPPED, "path/to/data-2")).isEqualTo("value-2 644");
  }

  @Test
  @DisplayName(
      "Projected secret should be consumable from pods in volume with mappings and Item Mode set")
  void hasTheModeOfTheItem(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.MAPPED_0400, "path/to/data-2"))
        .isEqualTo("value-2 400");
  }

  @Test
  @DisplayName("Projected secret should be consumable in multiple volumes in a pod")
  void isMountedTwice(Space space) {
    VOLUME.isMountedTwice(space);
  }

  @Test
  @DisplayName("Projected secret optional updates should be reflected in volume")
  void followsObjectsThatComeAndGo(Space space) {
    VOLUME.followsObjectsThatComeAndGo(space);
  }
}
