package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for pods with many volumes, or a volume with many sources. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class WrapperVolumeTest {
  private static final int VOLUMES = 50;
  private static final int PODS = 5;

  @Test
  @DisplayName("EmptyDir wrapper volumes should not conflict")
  void secretAndConfigMapDoNotConflict(TestNamespace space) {
    KeyedVolumeFixture.SECRET.create(space, "keys", "data-1: secret");
    KeyedVolumeFixture.CONFIG_MAP.create(space, "keys", "data-1: open");
    assertThat(
            space.run(
                """
                containers:
                - name: main
                  image: kontiki/kubia
                  command: [cat, /etc/secret/data-1, /etc/open/data-1]
                  volumeMounts:
                  - {name: secret, mountPath: /etc/secret}
                  - {name: open, mountPath: /etc/open}
                volumes:
                - {name: secret, secret: {secretName: keys}}
                - {name: open, configMap: {name: keys}}
                """))
        .isEqualTo("secretopen");
  }

  @Test
  @Tag("long")
  @DisplayName("EmptyDir wrapper volumes should not cause race condition when used for configmaps")
  void mountsManyVolumesInManyPods(TestNamespace space) {
    for (int volume = 0; volume < VOLUMES; volume++) {
      KeyedVolumeFixture.CONFIG_MAP.create(space, "map-" + volume, "data-1: '" + volume + " '");
    }
    String spec =
        """
        containers:
        - name: main
          image: kontiki/kubia
          command: [sh, -c, 'cat /etc/maps/*/data-1']
          volumeMounts: [%s]
        volumes: [%s]
        """
            .formatted(
                each("{name: v%1$d, mountPath: /etc/maps/%1$d}"),
                each("{name: v%1$d, configMap: {name: map-%1$d}}"));
    for (int pod = 0; pod < PODS; pod++) {
      space.oneShotPod("pod-" + pod, spec);
    }
    for (int pod = 0; pod < PODS; pod++) {
      assertThat(space.output("pod-" + pod).split(" ")).hasSize(VOLUMES);
    }
  }

  @Test
  @DisplayName("Projected combined should project all components that make up the projection API")
  void projectsAllSourcesIntoOneVolume(TestNamespace space) {
    KeyedVolumeFixture.SECRET.create(space, "keys", "data-1: secret");
    KeyedVolumeFixture.CONFIG_MAP.create(space, "keys", "data-1: open");
    assertThat(
            space.run(
                """
                containers:
                - name: main
                  image: kontiki/kubia
                  command: [sh, -c, 'cd /all; cat name secret/it open/it']
                  volumeMounts: [{name: all, mountPath: /all}]
                volumes:
                - name: all
                  projected:
                    sources:
                    - downwardAPI: {items: [{path: name, fieldRef: {fieldPath: metadata.name}}]}
                    - secret: {name: keys, items: [{key: data-1, path: secret/it}]}
                    - configMap: {name: keys, items: [{key: data-1, path: open/it}]}
                """))
        .isEqualTo("mainsecretopen");
  }

  private static String each(String form) {
    return IntStream.range(0, VOLUMES).mapToObj(form::formatted).collect(Collectors.joining(", "));
  }
}
