package kontiki.node.host.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for Secret volumes. */
@ExtendWith(OnCluster.class)
class SecretVolumeTest {
  private static final KeyedVolume VOLUME = KeyedVolume.SECRET;

  @Test
  @DisplayName("Secrets should be consumable from pods in volume")
  void hasAFileForEachKey(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.ALL, "data-1")).isEqualTo("value-1 644");
  }

  @Test
  @DisplayName(
      "Secrets should be consumable from pods in volume as non-root with defaultMode and fsGroup"
          + " set")
  void isReadByTheGroupOfThePod(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.OF_0440, "data-1", KeyedVolume.AS_1000_WITH_1001))
        .isEqualTo("value-1 440");
  }

  @Test
  @DisplayName("Secrets should be consumable from pods in volume with defaultMode set")
  void hasTheModeOfTheVolume(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.OF_0400, "data-1")).isEqualTo("value-1 400");
  }

  @Test
  @DisplayName("Secrets should be consumable from pods in volume with mappings")
  void putsAKeyWhereItIsWanted(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.MAPPED, "path/to/data-2")).isEqualTo("value-2 644");
  }

  @Test
  @DisplayName("Secrets should be consumable from pods in volume with mappings and Item Mode set")
  void hasTheModeOfTheItem(Space space) {
    assertThat(VOLUME.file(space, KeyedVolume.MAPPED_0400, "path/to/data-2"))
        .isEqualTo("value-2 400");
  }

  @Test
  @DisplayName("Secrets should be consumable in multiple volumes in a pod")
  void isMountedTwice(Space space) {
    VOLUME.isMountedTwice(space);
  }

  @Test
  @DisplayName("Secrets optional updates should be reflected in volume")
  void followsObjectsThatComeAndGo(Space space) {
    VOLUME.followsObjectsThatComeAndGo(space);
  }

  @Test
  @DisplayName(
      "Secrets should be able to mount in a volume regardless of a different secret existing with"
          + " same name in different namespace")
  void isThatOfThePodsNamespace(Space space, Space other) {
    VOLUME.create(other, "keys", "data-1: other");
    assertThat(VOLUME.file(space, KeyedVolume.ALL, "data-1")).isEqualTo("value-1 644");
  }
}
