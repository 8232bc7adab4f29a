package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for subpaths of atomic writer volumes. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class SubPathTest {

  @Test
  @DisplayName("Subpath Atomic writer volumes should support subpaths with configmap pod")
  void supportsConfigMap(TestNamespace space) {
    assertReadable(space, KeyedVolumeFixture.CONFIG_MAP, "/mnt/file");
  }

  @Test
  @DisplayName(
      "Subpath Atomic writer volumes should support subpaths with configmap pod with mountPath of"
          + " existing file")
  void mountsOverExistingFile(TestNamespace space) {
    assertReadable(space, KeyedVolumeFixture.CONFIG_MAP, "/etc/passwd");
  }

  @Test
  @DisplayName("Subpath Atomic writer volumes should support subpaths with secret pod")
  void supportsSecret(TestNamespace space) {
    assertReadable(space, KeyedVolumeFixture.SECRET, "/mnt/file");
  }

  @Test
  @DisplayName("Subpath Atomic writer volumes should support subpaths with projected pod")
  void supportsProjectedVolume(TestNamespace space) {
    assertReadable(space, KeyedVolumeFixture.PROJECTED_CONFIG_MAP, "/mnt/file");
  }

  @Test
  @DisplayName("Subpath Atomic writer volumes should support subpaths with downward pod")
  void supportsDownwardApi(TestNamespace space) {
    String item = "{path: data-1, fieldRef: {fieldPath: metadata.name}}";
    read(space, "downwardAPI: {items: [%s]}".formatted(item), "/mnt/file");
    assertThat(space.output("main")).isEqualTo("main\nmain\n");
  }

  private static void assertReadable(TestNamespace space, KeyedVolumeFixture volume, String path) {
    volume.create(space, "keys", "data-1: value-1");
    read(space, volume.volume(KeyedVolumeFixture.ALL, "keys"), path);
    assertThat(space.output("main")).isEqualTo("value-1\nvalue-1\n");
  }

  private static void read(TestNamespace space, String source, String path) {
    space.oneShotPod(
        "main",
        """
        containers:
        - name: main
          image: kontiki/kubia
          command: [sh, -c, 'cat %1$s; echo; sleep 2; cat %1$s; echo']
          volumeMounts: [{name: volume, mountPath: %1$s, subPath: data-1}]
        volumes: [{name: volume, %2$s}]
        """
            .formatted(path, source));
  }
}
