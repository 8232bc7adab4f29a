package kontiki.node.setup.bootstrap.teardown;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import kontiki.node.setup.host.containerd.ContainerdSetup;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProcessMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
    "nodes/kn1/volumes, false",
    "nodes/kn1/kubelet, true",
    "nodes/kn1/kubelet/pods/1/volumes/token, true",
    "nodes/kn1/containerd/state/io.containerd.runtime.v2.task/k8s.io/1/rootfs, true"
  })
  void stopLeavesUserDisksMounted(String path, boolean isUnmounted) {
    assertThat(ClusterTeardown.isPodMount(Path.of(path))).isEqualTo(isUnmounted);
  }

  @Test
  void warnsOfPodsWhoseRuntimeIsDown(@TempDir Path directory)
      throws IOException, InterruptedException {
    ClusterSpec spec =
        new ClusterSpec(
            UUID.randomUUID().toString(),
            "m",
            directory,
            1,
            2,
            ProcessMode.SEPARATE,
            Optional.empty());
    String node = spec.localNodes().getFirst().name();
    ProcessBuilder builder = new ProcessBuilder("cat");
    builder.environment().put(ClusterSpec.CLUSTER_VARIABLE, spec.id());
    builder.environment().put(ClusterSpec.COMPONENT_VARIABLE, ContainerdSetup.componentName(node));
    List<String> messages = new ArrayList<>();
    Process shim = builder.start();
    try {
      // Its environment is visible once it runs.
      shim.getOutputStream().write(1);
      shim.getOutputStream().flush();
      assertThat(shim.getInputStream().read()).isOne();
      new ClusterTeardown(spec, messages::add).stopPods(30);
    } finally {
      shim.destroyForcibly();
    }

    assertThat(messages).singleElement().asString().contains(node, "without a grace period");
  }
}
