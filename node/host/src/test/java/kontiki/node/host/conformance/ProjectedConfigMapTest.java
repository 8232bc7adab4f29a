package kontiki.node.host.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for projected ConfigMap volumes. */
@ExtendWith(OnCluster.class)
class ProjectedConfigMapTest {
  private static final KeyedVolume VOLUME = KeyedVolume.PROJECTED_CONFIG_MAP;

  @Test
  @DisplayName("Projected configMap should be consumable from pods in volume")
  void hasAFileForEachKey(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.ALL, "data-1")).isEqualTo("value-1 644");
  }

  @Test
  @DisplayName("Projected configMap should be consumable from pods in volume as non-root")
  void isReadByOthersThanRoot(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.ALL, "data-1", KeyedVolume.AS_1000))
        .isEqualTo("value-1 644");
  }

  @Test
  @DisplayName("Projected configMap should be consumable from pods in volume with defaultMode set")
  void hasTheModeOfTheVolume(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.OF_0400, "data-1")).isEqualTo("value-1 400");
  }

  @Test
  @DisplayName("Projected configMap should be consumable from pods in volume with mappings")
  void putsAKeyWhereItIsWanted(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.MAPPED, "path/to/data-2")).isEqualTo("value-2 644");
  }

  @Test
  @DisplayName(
      "Projected configMap should be consumable from pods in volume with mappings and Item mode"
          + " set")
  void hasTheModeOfTheItem(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.MAPPED_0400, "path/to/data-2"))
        .isEqualTo("value-2 400");
  }

  @Test
  @DisplayName(
      "Projected configMap should be consumable from pods in volume with mappings as non-root")
  void putsAKeyWhereOthersThanRootReadIt(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.MAPPED, "path/to/data-2", KeyedVolume.AS_1000))
        .isEqualTo("value-2 644");
  }

  @Test
  @DisplayName("Projected configMap should be consumable in multiple volumes in the same pod")
  void isMountedTwice(Space space) {
    VOLUME.isMountedTwice(space);
  }

  @Test
  @DisplayName("Projected configMap optional updates should be reflected in volume")
  void followsObjectsThatComeAndGo(Space space) {
    VOLUME.followsObjectsThatComeAndGo(space);
  }

  @Test
  @DisplayName("Projected configMap updates should be reflected in volume")
  void followsItsObject(Space space) {
    VOLUME.followsItsObject(space);
  }
}
