package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for projected downward API volumes. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ProjectedDownwardTest {
  private static final DownwardApiVolumeFixture VOLUME = DownwardApiVolumeFixture.PROJECTED;

  @Test
  @DisplayName("Projected downwardAPI should provide container's cpu limit")
  void exposesCpuLimit(TestNamespace space) {
    assertThat(VOLUME.resource(space, "limits.cpu")).isEqualTo("2");
  }

  @Test
  @DisplayName("Projected downwardAPI should provide container's cpu request")
  void exposesCpuRequest(TestNamespace space) {
    assertThat(VOLUME.resource(space, "requests.cpu")).isEqualTo("1");
  }

  @Test
  @DisplayName("Projected downwardAPI should provide container's memory limit")
  void exposesMemoryLimit(TestNamespace space) {
    assertThat(VOLUME.resource(space, "limits.memory")).isEqualTo("67108864");
  }

  @Test
  @DisplayName("Projected downwardAPI should provide container's memory request")
  void exposesMemoryRequest(TestNamespace space) {
    assertThat(VOLUME.resource(space, "requests.memory")).isEqualTo("33554432");
  }

  @Test
  @DisplayName(
      "Projected downwardAPI should provide node allocatable (cpu) as default cpu limit if the"
          + " limit is not set")
  void defaultsCpuLimitToNodeAllocatable(TestNamespace space) {
    VOLUME.assertDefaultsToNodeAllocatable(space, "cpu");
  }

  @Test
  @DisplayName(
      "Projected downwardAPI should provide node allocatable (memory) as default memory limit if"
          + " the limit is not set")
  void defaultsMemoryLimitToNodeAllocatable(TestNamespace space) {
    VOLUME.assertDefaultsToNodeAllocatable(space, "memory");
  }

  @Test
  @DisplayName("Projected downwardAPI should provide podname only")
  void exposesPodName(TestNamespace space) {
    assertThat(VOLUME.file(space, "{path: it, %s}".formatted(DownwardApiVolumeFixture.NAME), ""))
        .isEqualTo("main 644");
  }

  @Test
  @DisplayName("Projected downwardAPI should set DefaultMode on files")
  void appliesDefaultMode(TestNamespace space) {
    assertThat(
            VOLUME.file(
                space,
                "{path: it, %s}".formatted(DownwardApiVolumeFixture.NAME),
                "defaultMode: 0400, "))
        .isEqualTo("main 400");
  }

  @Test
  @DisplayName("Projected downwardAPI should set mode on item file")
  void appliesItemMode(TestNamespace space) {
    assertThat(
            VOLUME.file(
                space, "{path: it, mode: 0400, %s}".formatted(DownwardApiVolumeFixture.NAME), ""))
        .isEqualTo("main 400");
  }

  @Test
  @DisplayName("Projected downwardAPI should update annotations on modification")
  void reflectsAnnotationUpdates(TestNamespace space) {
    VOLUME.assertReflectsUpdates(space, "annotations");
  }

  @Test
  @DisplayName("Projected downwardAPI should update labels on modification")
  void reflectsLabelUpdates(TestNamespace space) {
    VOLUME.assertReflectsUpdates(space, "labels");
  }
}
