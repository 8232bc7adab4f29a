package kontiki.node.host.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for projected downward API volumes. */
@ExtendWith(OnCluster.class)
class ProjectedDownwardTest {
  private static final DownwardVolume VOLUME = DownwardVolume.PROJECTED;

  @Test
  @DisplayName("Projected downwardAPI should provide container's cpu limit")
  void hasTheCpuLimit(Space space) {
    assertThat(VOLUME.resource(space, "limits.cpu")).isEqualTo("2");
  }

  @Test
  @DisplayName("Projected downwardAPI should provide container's cpu request")
  void hasTheCpuRequest(Space space) {
    assertThat(VOLUME.resource(space, "requests.cpu")).isEqualTo("1");
  }

  @Test
  @DisplayName("Projected downwardAPI should provide container's memory limit")
  void hasTheMemoryLimit(Space space) {
    assertThat(VOLUME.resource(space, "limits.memory")).isEqualTo("67108864");
  }

  @Test
  @DisplayName("Projected downwardAPI should provide container's memory request")
  void hasTheMemoryRequest(Space space) {
    assertThat(VOLUME.resource(space, "requests.memory")).isEqualTo("33554432");
  }

  @Test
  @DisplayName(
      "Projected downwardAPI should provide node allocatable (cpu) as default cpu limit if the"
          + " limit is not set")
  void hasTheCpuOfTheNode(Space space) {
    VOLUME.hasAllOfTheNode(space, "cpu");
  }

  @Test
  @DisplayName(
      "Projected downwardAPI should provide node allocatable (memory) as default memory limit if"
          + " the limit is not set")
  void hasTheMemoryOfTheNode(Space space) {
    VOLUME.hasAllOfTheNode(space, "memory");
  }

  @Test
  @DisplayName("Projected downwardAPI should provide podname only")
  void hasTheName(Space space) {
    assertThat(VOLUME.file(space, "{path: it, %s}".formatted(DownwardVolume.NAME), ""))
        .isEqualTo("main 644");
  }

  @Test
  @DisplayName("Projected downwardAPI should set DefaultMode on files")
  void hasTheModeOfTheVolume(Space space) {
    assertThat(
            VOLUME.file(
                space, "{path: it, %s}".formatted(DownwardVolume.NAME), "defaultMode: 0400, "))
        .isEqualTo("main 400");
  }

  @Test
  @DisplayName("Projected downwardAPI should set mode on item file")
  void hasTheModeOfTheItem(Space space) {
    assertThat(VOLUME.file(space, "{path: it, mode: 0400, %s}".formatted(DownwardVolume.NAME), ""))
        .isEqualTo("main 400");
  }

  @Test
  @DisplayName("Projected downwardAPI should update annotations on modification")
  void followsAnnotations(Space space) {
    VOLUME.follows(space, "annotations");
  }

  @Test
  @DisplayName("Projected downwardAPI should update labels on modification")
  void followsLabels(Space space) {
    VOLUME.follows(space, "labels");
  }
}
