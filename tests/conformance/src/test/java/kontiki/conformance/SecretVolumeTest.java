package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for Secret volumes. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class SecretVolumeTest {
  private static final KeyedVolumeFixture VOLUME = KeyedVolumeFixture.SECRET;

  @Test
  @DisplayName("Secrets should be consumable from pods in volume")
  void hasFileForEachKey(TestNamespace space) {
    assertThat(VOLUME.file(space, KeyedVolumeFixture.ALL, "data-1")).isEqualTo("value-1 644");
  }

  @Test
  @DisplayName(
      "Secrets should be consumable from pods in volume as non-root with defaultMode and fsGroup"
          + " set")
  void isReadableWithFsGroup(TestNamespace space) {
    assertThat(
            VOLUME.file(
                space,
                KeyedVolumeFixture.MODE_0440,
                "data-1",
                KeyedVolumeFixture.AS_1000_WITH_1001))
        .isEqualTo("value-1 440");
  }

  @Test
  @DisplayName("Secrets should be consumable from pods in volume with defaultMode set")
  void appliesDefaultMode(TestNamespace space) {
    assertThat(VOLUME.file(space, KeyedVolumeFixture.MODE_0400, "data-1")).isEqualTo("value-1 400");
  }

  @Test
  @DisplayName("Secrets should be consumable from pods in volume with mappings")
  void mapsKeyToPath(TestNamespace space) {
    assertThat(VOLUME.file(space, KeyedVolumeFixture.MAPPED, "path/to/data-2"))
        .isEqualTo("value-2 644");
  }

  @Test
  @DisplayName("Secrets should be consumable from pods in volume with mappings and Item Mode set")
  void appliesItemMode(TestNamespace space) {
    assertThat(VOLUME.file(space, KeyedVolumeFixture.MAPPED_0400, "path/to/data-2"))
        .isEqualTo("value-2 400");
  }

  @Test
  @DisplayName("Secrets should be consumable in multiple volumes in a pod")
  void isMountedTwice(TestNamespace space) {
    VOLUME.assertMountsTwice(space);
  }

  @Test
  @DisplayName("Secrets optional updates should be reflected in volume")
  void reflectsOptionalObjectChanges(TestNamespace space) {
    VOLUME.assertReflectsOptionalObjects(space);
  }

  @Test
  @DisplayName(
      "Secrets should be able to mount in a volume regardless of a different secret existing with"
          + " same name in different namespace")
  void usesSecretFromPodNamespace(TestNamespace space, TestNamespace other) {
    VOLUME.create(other, "keys", "data-1: other");
    assertThat(VOLUME.file(space, KeyedVolumeFixture.ALL, "data-1")).isEqualTo("value-1 644");
  }
}
