package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests image volumes. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ImageVolumeTest {

  @Test
  @DisplayName("ImageVolume should succeed with pod and pull policy of Always")
  void isReadOnly(TestNamespace space) {
    space.oneShotPod(
        "main",
        """
        containers:
        - name: main
          image: kontiki/kubia
          command: [sh, -c, 'ls /volume/app; touch /volume/app/own 2>/dev/null || echo refused']
          volumeMounts: [{name: volume, mountPath: /volume}]
        volumes: [{name: volume, image: {reference: kontiki/kubia, pullPolicy: Always}}]
        """);
    assertThat(space.output("main")).isEqualTo("answer\nkubia\nrefused\n");
  }
}
