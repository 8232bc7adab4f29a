package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import kontiki.node.cri.pb.PodSandbox;
import kontiki.node.cri.pb.PodSandboxFilter;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.orchestrator.client.ListOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a pod whose sandbox must be created again, as after a reboot. */
class SandboxFailureTest {
  @TempDir private Path directory;
  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());

  private static List<PodSandbox> sandboxes(FakeNode node) {
    return node.runtime().listPodSandboxes(PodSandboxFilter.getDefaultInstance());
  }

  private static boolean hasEvent(FakeNode node, String text) {
    return node.kubelet().client().resource(Event.class).list(ListOptions.ALL).items().stream()
        .anyMatch(event -> event.getMessage().contains(text));
  }

  private static boolean hasRestarted(FakeNode node) {
    return node.kubelet()
        .pods()
        .find("a")
        .filter(KubeletUnderTest::ready)
        .filter(pod -> pod.getStatus().getContainerStatuses().getFirst().getRestartCount() == 1)
        .isPresent();
  }

  /** Advances the clock past any back-off until the condition holds. */
  private void advanceUntil(String what, KubeletUnderTest.Condition condition) {
    KubeletUnderTest.await(
        () -> "never " + what,
        () -> {
          now.set(now.get().plusSeconds(5));
          return condition.holds();
        });
  }

  @Test
  void onlyHostNetworkPodsStartBeforeTheRuntimeHasANetwork() throws IOException {
    try (FakeNode node = FakeNode.startWith(now::get, directory)) {
      node.runtime().networkReady(false);
      PodSpecBuilder spec = new PodSpecBuilder().addToContainers(FakeNode.container().build());
      node.kubelet().create("a", spec.build());
      node.kubelet().create("host", spec.withHostNetwork(true).build());

      node.kubelet().await("host", "ready", KubeletUnderTest::ready);
      advanceUntil("waited", () -> hasEvent(node, "container runtime network not ready"));
      assertThat(node.calls().of("runPodSandbox")).hasSize(1);

      node.runtime().networkReady(true);
      advanceUntil("ready", () -> KubeletUnderTest.ready(node.kubelet().pods().get("a")));
    }
  }

  @Test
  void failedSandboxDoesNotKeepItsNameFromTheNextOne() throws IOException {
    try (FakeNode node = FakeNode.startWith(now::get, directory)) {
      node.ready("a", FakeNode.container().build());
      var _ = node.calls().failAll("removePodSandbox");
      node.runtime().failNextSandbox("cni plugin not initialized");
      node.runtime().killSandbox(sandboxes(node).getFirst().getId());

      advanceUntil("restarted", () -> hasRestarted(node));
      assertThat(sandboxes(node).stream().map(one -> one.getMetadata().getAttempt()))
          .containsExactly(0, 1, 2);
    }
  }

  @Test
  void podRestartsAfterTheClockWasSetBack() throws IOException {
    try (FakeNode node = FakeNode.startWith(now::get, directory)) {
      node.ready("a", FakeNode.container().build());
      now.set(now.get().minus(Duration.ofDays(1)));
      node.runtime().killSandbox(sandboxes(node).getFirst().getId());

      advanceUntil("restarted", () -> hasRestarted(node));
      assertThat(node.calls().of("runPodSandbox")).hasSize(2);
    }
  }

  @Test
  void sandboxesThatCannotBeRemovedAreLimited() throws IOException {
    try (FakeNode node = FakeNode.startWith(now::get, directory)) {
      Runnable allowRemoval = node.calls().failAll("removePodSandbox");
      node.runtime().failSandboxes(true);
      node.kubelet()
          .create("a", new PodSpecBuilder().addToContainers(FakeNode.container().build()).build());

      advanceUntil("gave up", () -> hasEvent(node, "cannot remove the pod's earlier sandboxes"));
      assertThat(sandboxes(node)).hasSize(PodRuntimeManager.MAX_UNREMOVABLE_SANDBOXES + 1);

      node.runtime().failSandboxes(false);
      allowRemoval.run();
      advanceUntil("ready", () -> KubeletUnderTest.ready(node.kubelet().pods().get("a")));
      advanceUntil("cleaned up", () -> sandboxes(node).size() == 1);
    }
  }
}
