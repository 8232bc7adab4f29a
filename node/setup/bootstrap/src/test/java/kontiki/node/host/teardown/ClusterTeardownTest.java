package kontiki.node.host.teardown;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterTeardownTest {
  @ParameterizedTest
  @CsvSource({
    "'', false",
    "store, false",
    "nodes/kn1, false",
    "nodes/kn1/containerd, false",
    "nodes/kn1/containerd/root, false",
    "nodes/kn1/kubelet/disks, false",
    "nodes/kn1/kubelet, true",
    "nodes/kn1/kubelet/pods/1/volumes/token, true",
    "nodes/kn1/containerd/state/io.containerd.runtime.v2.task/k8s.io/1/rootfs, true"
  })
  void stopLeavesUserDisksMounted(String path, boolean isUnmounted) {
    assertThat(ClusterTeardown.isPodMount(Path.of(path))).isEqualTo(isUnmounted);
  }
}
