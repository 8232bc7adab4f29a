package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for projected ConfigMap volumes. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ProjectedConfigMapTest {
  private static final KeyedVolumeFixture VOLUME = KeyedVolumeFixture.PROJECTED_CONFIG_MAP;

  @Test
  @DisplayName("Projected configMap should be consumable from pods in volume")
  void hasFileForEachKey(TestNamespace space) {
    assertThat(VOLUME.file(space, KeyedVolumeFixture.ALL, "data-1")).isEqualTo("value-1 644");
  }

  @Test
  @DisplayName("Projected configMap should be consumable from pods in volume as non-root")
  void isReadableAsNonRoot(TestNamespace space) {
    assertThat(VOLUME.file(space, KeyedVolumeFixture.ALL, "data-1", KeyedVolumeFixture.AS_1000))
        .isEqualTo("value-1 644");
  }

  @Test
  @DisplayName("Projected configMap should be consumable from pods in volume with defaultMode set")
  void appliesDefaultMode(TestNamespace space) {
    assertThat(VOLUME.file(space, KeyedVolumeFixture.MODE_0400, "data-1")).isEqualTo("value-1 400");
  }

  @Test
  @DisplayName("Projected configMap should be consumable from pods in volume with mappings")
  void mapsKeyToPath(TestNamespace space) {
    assertThat(VOLUME.file(space, KeyedVolumeFixture.MAPPED, "path/to/data-2"))
        .isEqualTo("value-2 644");
  }

  @Test
  @DisplayName(
      "Projected configMap should be consumable from pods in volume with mappings and Item mode"
          + " set")
  void appliesItemMode(TestNamespace space) {
    assertThat(VOLUME.file(space, KeyedVolumeFixture.MAPPED_0400, "path/to/data-2"))
        .isEqualTo("value-2 400");
  }

  @Test
  @DisplayName(
      "Projected configMap should be consumable from pods in volume with mappings as non-root")
  void mappedKeyIsReadableAsNonRoot(TestNamespace space) {
    assertThat(
            VOLUME.file(
                space, KeyedVolumeFixture.MAPPED, "path/to/data-2", KeyedVolumeFixture.AS_1000))
        .isEqualTo("value-2 644");
  }

  @Test
  @DisplayName("Projected configMap should be consumable in multiple volumes in the same pod")
  void isMountedTwice(TestNamespace space) {
    VOLUME.assertMountsTwice(space);
  }

  @Test
  @DisplayName("Projected configMap optional updates should be reflected in volume")
  void reflectsOptionalObjectChanges(TestNamespace space) {
    VOLUME.assertReflectsOptionalObjects(space);
  }

  @Test
  @DisplayName("Projected configMap updates should be reflected in volume")
  void reflectsUpdates(TestNamespace space) {
    VOLUME.assertReflectsUpdates(space);
  }
}
