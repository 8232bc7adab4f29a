package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.node.cri.pb.PodSandbox;
import kontiki.node.cri.pb.PodSandboxFilter;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.orchestrator.client.ListOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests a pod whose sandbox must be created again, as after a reboot. */
class SandboxFailureTest {
  @TempDir private Path directory;
  private final BackoffClock clock = new BackoffClock();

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

  @Test
  void onlyHostNetworkPodsStartBeforeTheRuntimeHasANetwork() throws IOException {
    try (FakeNode node = FakeNode.startWith(clock, directory)) {
      node.runtime().networkReady(false);
      PodSpecBuilder spec = new PodSpecBuilder().addToContainers(FakeNode.container().build());
      node.kubelet().create("a", spec.build());
      node.kubelet().create("host", spec.withHostNetwork(true).build());

      node.kubelet().await("host", "ready", KubeletUnderTest::ready);
      clock.advanceUntil("waited", () -> hasEvent(node, "container runtime network not ready"));
      assertThat(node.calls().of("runPodSandbox")).hasSize(1);

      node.runtime().networkReady(true);
      clock.advanceUntil("ready", () -> KubeletUnderTest.ready(node.kubelet().pods().get("a")));
    }
  }

  @Test
  void podThatWaitsForTheNetworkRetriesWithinFourSeconds() throws IOException {
    Logger logger = (Logger) LoggerFactory.getLogger(PodWorker.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    try (FakeNode node = FakeNode.startWith(clock, directory)) {
      node.runtime().networkReady(false);
      PodSpecBuilder spec = new PodSpecBuilder().addToContainers(FakeNode.container().build());
      node.kubelet().create("waiting", spec.build());

      // A changed label wakes the pod's worker, which otherwise waits in real time.
      clock.advanceUntil(
          "failed seven times",
          () -> {
            var labels = Map.of("labels", Map.of("time", "t" + clock.millis()));
            var _ = node.kubelet().pods().mergePatch("waiting", Map.of("metadata", labels));
            return retryDelays(log).size() >= 7;
          });
      assertThat(retryDelays(log)).startsWith(250L, 500L, 1000L, 2000L, 4000L, 4000L, 4000L);
    } finally {
      logger.detachAppender(log);
    }
  }

  private static List<Object> retryDelays(ListAppender<ILoggingEvent> log) {
    return log.list.stream()
        .filter(line -> line.getFormattedMessage().contains("/waiting event=sync-blocked"))
        .map(line -> line.getArgumentArray()[1])
        .toList();
  }

  @Test
  void failedSandboxDoesNotKeepItsNameFromTheNextOne() throws IOException {
    try (FakeNode node = FakeNode.startWith(clock, directory)) {
      node.ready("a", FakeNode.container().build());
      var _ = node.calls().failAll("removePodSandbox");
      node.runtime().failNextSandbox("cni plugin not initialized");
      node.runtime().killSandbox(sandboxes(node).getFirst().getId());

      clock.advanceUntil("restarted", () -> hasRestarted(node));
      assertThat(sandboxes(node).stream().map(one -> one.getMetadata().getAttempt()))
          .containsExactly(0, 1, 2);
    }
  }

  @Test
  void podRestartsAfterTheClockWasSetBack() throws IOException {
    try (FakeNode node = FakeNode.startWith(clock, directory)) {
      node.ready("a", FakeNode.container().build());
      clock.advance(Duration.ofDays(-1));
      node.runtime().killSandbox(sandboxes(node).getFirst().getId());

      clock.advanceUntil("restarted", () -> hasRestarted(node));
      assertThat(node.calls().of("runPodSandbox")).hasSize(2);
    }
  }

  @Test
  void sandboxesThatCannotBeRemovedAreLimited() throws IOException {
    try (FakeNode node = FakeNode.startWith(clock, directory)) {
      Runnable allowRemoval = node.calls().failAll("removePodSandbox");
      node.runtime().failSandboxes(true);
      node.kubelet()
          .create("a", new PodSpecBuilder().addToContainers(FakeNode.container().build()).build());

      clock.advanceUntil(
          "gave up", () -> hasEvent(node, "cannot remove the pod's earlier sandboxes"));
      assertThat(sandboxes(node)).hasSize(PodRuntimeManager.MAX_UNREMOVABLE_SANDBOXES + 1);

      node.runtime().failSandboxes(false);
      allowRemoval.run();
      clock.advanceUntil("ready", () -> KubeletUnderTest.ready(node.kubelet().pods().get("a")));
      clock.advanceUntil("cleaned up", () -> sandboxes(node).size() == 1);
    }
  }
}
