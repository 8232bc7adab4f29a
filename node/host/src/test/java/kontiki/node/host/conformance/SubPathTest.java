package kontiki.node.host.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for subpaths of atomic writer volumes. */
@ExtendWith(OnCluster.class)
class SubPathTest {

  @Test
  @DisplayName("Subpath Atomic writer volumes should support subpaths with configmap pod")
  void isOfAConfigMap(Space space) {
    isRead(space, KeyedVolume.CONFIG_MAP, "/mnt/file");
  }

  @Test
  @DisplayName(
      "Subpath Atomic writer volumes should support subpaths with configmap pod with mountPath of"
          + " existing file")
  void coversAFileOfTheImage(Space space) {
    isRead(space, KeyedVolume.CONFIG_MAP, "/etc/passwd");
  }

  @Test
  @DisplayName("Subpath Atomic writer volumes should support subpaths with secret pod")
  void isOfASecret(Space space) {
    isRead(space, KeyedVolume.SECRET, "/mnt/file");
  }

  @Test
  @DisplayName("Subpath Atomic writer volumes should support subpaths with projected pod")
  void isOfAProjection(Space space) {
    isRead(space, KeyedVolume.PROJECTED_CONFIG_MAP, "/mnt/file");
  }

  @Test
  @DisplayName("Subpath Atomic writer volumes should support subpaths with downward pod")
  void isOfThePod(Space space) {
    String item = "{path: data-1, fieldRef: {fieldPath: metadata.name}}";
    read(space, "downwardAPI: {items: [%s]}".formatted(item), "/mnt/file");
    assertThat(space.output("main")).isEqualTo("main\nmain\n");
  }

  private static void isRead(Space space, KeyedVolume volume, String path) {
    volume.create(space, "keys", "data-1: value-1");
    read(space, volume.volume(KeyedVolume.ALL, "keys"), path);
    assertThat(space.output("main")).isEqualTo("value-1\nvalue-1\n");
  }

  private static void read(Space space, String source, String path) {
    space.once(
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
