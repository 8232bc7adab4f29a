package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for ConfigMap volumes. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ConfigMapVolumeTest {
  private static final KeyedVolumeFixture VOLUME = KeyedVolumeFixture.CONFIG_MAP;

  @Test
  @DisplayName("ConfigMap should be consumable from pods in volume")
  void hasFileForEachKey(TestNamespace space) {
    assertThat(VOLUME.file(space, KeyedVolumeFixture.ALL, "data-1")).isEqualTo("value-1 644");
  }

  @Test
  @DisplayName("ConfigMap should be consumable from pods in volume as non-root")
  void isReadableAsNonRoot(TestNamespace space) {
    assertThat(VOLUME.file(space, KeyedVolumeFixture.ALL, "data-1", KeyedVolumeFixture.AS_1000))
        .isEqualTo("value-1 644");
  }

  @Test
  @DisplayName("ConfigMap should be consumable from pods in volume with defaultMode set")
  void appliesDefaultMode(TestNamespace space) {
    assertThat(VOLUME.file(space, KeyedVolumeFixture.MODE_0400, "data-1")).isEqualTo("value-1 400");
  }

  @Test
  @DisplayName("ConfigMap should be consumable from pods in volume with mappings")
  void mapsKeyToPath(TestNamespace space) {
    assertThat(VOLUME.file(space, KeyedVolumeFixture.MAPPED, "path/to/data-2"))
        .isEqualTo("value-2 644");
  }

  @Test
  @DisplayName("ConfigMap should be consumable from pods in volume with mappings and Item mode set")
  void appliesItemMode(TestNamespace space) {
    assertThat(VOLUME.file(space, KeyedVolumeFixture.MAPPED_0400, "path/to/data-2"))
        .isEqualTo("value-2 400");
  }

  @Test
  @DisplayName("ConfigMap should be consumable from pods in volume with mappings as non-root")
  void mappedKeyIsReadableAsNonRoot(TestNamespace space) {
    assertThat(
            VOLUME.file(
                space, KeyedVolumeFixture.MAPPED, "path/to/data-2", KeyedVolumeFixture.AS_1000))
        .isEqualTo("value-2 644");
  }

  @Test
  @DisplayName("ConfigMap should be consumable in multiple volumes in the same pod")
  void isMountedTwice(TestNamespace space) {
    VOLUME.assertMountsTwice(space);
  }

  @Test
  @DisplayName("ConfigMap optional updates should be reflected in volume")
  void reflectsOptionalObjectChanges(TestNamespace space) {
    VOLUME.assertReflectsOptionalObjects(space);
  }

  @Test
  @DisplayName("ConfigMap updates should be reflected in volume")
  void reflectsUpdates(TestNamespace space) {
    VOLUME.assertReflectsUpdates(space);
  }

  @Test
  @DisplayName("ConfigMap binary data should be reflected in volume")
  void supportsBinaryData(TestNamespace space) {
    space.create(
        ConfigMap.class,
        """
        metadata: {name: both}
        data: {text: value-1}
        binaryData: {bytes: 3sr+utD+/wA=}
        """);
    assertThat(
            space.run(
                """
                containers:
                - name: main
                  image: kontiki/kubia
                  command: [sh, -c, 'cat /etc/both/text; echo; od -An -tx1 /etc/both/bytes']
                  volumeMounts: [{name: both, mountPath: /etc/both}]
                volumes: [{name: both, configMap: {name: both}}]
                """))
        .isEqualTo("value-1\n de ca fe ba d0 fe ff 00\n");
  }
}
