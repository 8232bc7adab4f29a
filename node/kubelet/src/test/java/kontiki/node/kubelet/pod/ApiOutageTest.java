package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.RuntimeCallRecorder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApiOutageTest {
  @Test
  void aDeletedPodDoesNotPollTheRuntimeUntilItsStatusIsStored(@TempDir Path directory)
      throws IOException {
    try (FakeNode node = FakeNode.start(directory)) {
      String uid = node.ready("a", FakeNode.container().build()).getMetadata().getUid();
      String container = node.running("c", 0);
      RuntimeCallRecorder.Hold stop = node.calls().hold("stopContainer", container);
      node.kubelet().delete("a");
      node.calls().await("stopContainer", container);
      node.kubelet().setApiServerUnreachable(true);
      long before = sandboxLists(node, uid, true);
      stop.release();

      long relists = sandboxLists(node, uid, false);
      KubeletUnderTest.await(
          () -> "too few relists", () -> sandboxLists(node, uid, false) > relists + 3);
      assertThat(sandboxLists(node, uid, true) - before).as("the pod's syncs").isBetween(1L, 10L);

      node.kubelet().setApiServerUnreachable(false);
      node.kubelet().awaitGone("a");
    }
  }

  /** Counts the requests for one pod's sandboxes, or else the others, which the relist makes. */
  private static long sandboxLists(FakeNode node, String uid, boolean ofPod) {
    return node.calls().of("listPodSandboxes").stream()
        .filter(arguments -> arguments.toString().contains(uid) == ofPod)
        .count();
  }
}
