package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Path;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.runtime.CgroupLayout;
import kontiki.node.kubelet.runtime.CgroupManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the per-pod limits in the kubelet settings. */
class PodLimitsTest {
  @TempDir private Path directory;

  @Test
  void enforcesPodPidLimit() throws IOException {
    try (FakeNode node = FakeNode.start(directory, "podPidsLimit", 77L)) {
      Pod pod = node.ready("a", FakeNode.container().build());
      String tree = new CgroupManager(Path.of("/sys/fs/cgroup")).unified() ? "" : "pids";
      assertThat(
              Path.of(
                  "/sys/fs/cgroup",
                  tree,
                  CgroupLayout.of(node.kubelet().config()).pod(pod),
                  "pids.max"))
          .hasContent("77");
    }
  }
}
