package kontiki.node.kubelet.pod;

import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerResizePolicy;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.runtime.CgroupLayout;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.orchestrator.client.DeleteOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests in-place pod resize. */
class PodResizeManagerTest {
  @TempDir private Path directory;

  private static Container container() {
    return FakeNode.container()
        .withResizePolicy(new ContainerResizePolicy("memory", "RestartContainer"))
        .withNewResources()
        .addToRequests("cpu", new Quantity("100m"))
        .addToRequests("memory", new Quantity("64Mi"))
        .endResources()
        .build();
  }

  private static void requestResize(KubeletUnderTest kubelet, String resource, String amount) {
    Container container = kubelet.pods().get("a").getSpec().getContainers().getFirst();
    container.getResources().getRequests().put(resource, new Quantity(amount));
    kubelet.pods().mergePatch("a", Map.of("spec", Map.of("containers", List.of(container))));
  }

  private static ContainerStatus status(Pod pod) {
    return pod.getStatus().getContainerStatuses().getFirst();
  }

  private static boolean has(Pod pod, String resource, String amount) {
    return KubeletUnderTest.ready(pod)
        && new Quantity(amount).equals(status(pod).getAllocatedResources().get(resource))
        && new Quantity(amount).equals(status(pod).getResources().getRequests().get(resource));
  }

  private static String pending(Pod pod) {
    return pod.getStatus().getConditions().stream()
        .filter(condition -> condition.getType().equals("PodResizePending"))
        .map(PodCondition::getReason)
        .findFirst()
        .orElse("");
  }

  private static long shares(FakeNode node, Pod pod) {
    String id = status(pod).getContainerID().replaceFirst("^.*://", "");
    return node.runtime().containerStatus(id).getResources().getLinux().getCpuShares();
  }

  @Test
  void resizesRunningContainer() throws IOException {
    try (FakeNode node = FakeNode.start(directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      Pod first = node.ready("a", container());
      assertThat(has(first, "cpu", "100m")).isTrue();
      assertThat(shares(node, first)).isEqualTo(102);

      requestResize(kubelet, "cpu", "200m");
      Pod second = kubelet.await("a", "more CPU", pod -> has(pod, "cpu", "200m"));
      assertThat(status(second).getContainerID()).isEqualTo(status(first).getContainerID());
      assertThat(shares(node, second)).isEqualTo(204);

      requestResize(kubelet, "memory", "128Mi");
      Pod third = kubelet.await("a", "more memory", pod -> has(pod, "memory", "128Mi"));
      assertThat(status(third).getRestartCount()).as("according to the resize policy").isEqualTo(1);

      requestResize(kubelet, "cpu", "100k");
      Pod fourth = kubelet.await("a", "too much", pod -> pending(pod).equals("Infeasible"));
      assertThat(has(fourth, "cpu", "200m")).isTrue();
      assertThat(fourth.getStatus().getConditions().toString())
          .contains("enough capacity: cpu, requested: 100000000, capacity: ");
      kubelet.restart();
      requestResize(kubelet, "cpu", "100m");
      Pod fifth = kubelet.await("a", "less again", pod -> has(pod, "cpu", "100m"));
      assertThat(pending(fifth)).isEmpty();
      assertThat(shares(node, fifth)).isEqualTo(102);
    }
  }

  @Test
  void syncsPodWhoseCheckpointIsEmpty() throws IOException {
    try (FakeNode node = FakeNode.start(directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      String uid = node.ready("a", container()).getMetadata().getUid();
      kubelet.stop();
      Path podDirectory = new PodPaths(directory.resolve("kubelet"), directory).pod(uid);
      Files.write(podDirectory.resolve("resources.json"), new byte[0], TRUNCATE_EXISTING, WRITE);
      kubelet.startAgain();

      requestResize(kubelet, "memory", "128Mi");

      Pod resized = kubelet.await("a", "more memory", pod -> has(pod, "memory", "128Mi"));
      assertThat(has(resized, "cpu", "100m")).isTrue();
    }
  }

  /** The clock is frozen, so only the other pod's termination can trigger another sync. */
  @Test
  void deferredResizeIsAppliedWhenOtherPodTerminates() throws IOException {
    try (FakeNode node = FakeNode.startWith(InstantSource.fixed(Instant.now()), directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      String all = Integer.toString(Runtime.getRuntime().availableProcessors());
      node.ready("a", container());
      Pod other = node.ready("b", container());

      requestResize(kubelet, "cpu", all);
      Pod deferred = kubelet.await("a", "deferred", pod -> pending(pod).equals("Deferred"));
      assertThat(has(deferred, "cpu", "100m")).isTrue();

      kubelet.restart();
      Pod third = node.ready("c", container());

      for (Pod pod : List.of(other, third)) {
        kubelet.pods().delete(pod.getMetadata().getName(), DeleteOptions.force(null));
      }
      assertThat(pending(kubelet.await("a", "given", pod -> has(pod, "cpu", all)))).isEmpty();
    }
  }

  @Test
  void resizesPodLevelResourcesAndInitContainers() throws IOException {
    try (FakeNode node = FakeNode.start(directory, "cpuCFSQuotaPeriod", "10ms")) {
      KubeletUnderTest kubelet = node.kubelet();
      Pod pod =
          kubelet.create(
              "a",
              "{resources: {requests: {cpu: 300m}, limits: {cpu: 400m}}, initContainers: [{name: i,"
                  + " resources: {requests: {cpu: 100m}}}], containers: [{name: c}]}");
      String id = node.running("i", 0);
      PodSpec spec = pod.getSpec();
      spec.getResources().getLimits().put("cpu", new Quantity("600m"));
      kubelet.pods().mergePatch("a", Map.of("spec", spec));
      Pod resized =
          kubelet.await(
              "a", "resized", now -> spec.getResources().equals(now.getStatus().getResources()));
      assertThat(resized.getStatus().getAllocatedResources())
          .isEqualTo(spec.getResources().getRequests());
      assertThat(node.runtime().containerStatus(id).getResources().getLinux().getCpuQuota())
          .isEqualTo(6000);
      String cgroup = CgroupLayout.of(kubelet.config()).pod(pod);
      Path unified = Path.of("/sys/fs/cgroup", cgroup, "cpu.max");
      assertThat(
              Files.readString(
                  Files.exists(unified)
                      ? unified
                      : Path.of("/sys/fs/cgroup/cpu", cgroup, "cpu.cfs_quota_us")))
          .matches("6000( 10000)?\n");

      spec.getInitContainers()
          .getFirst()
          .getResources()
          .getRequests()
          .put("cpu", new Quantity("200m"));
      kubelet.pods().mergePatch("a", Map.of("spec", spec));
      KubeletUnderTest.await(
          () -> "not resized",
          () -> node.runtime().containerStatus(id).getResources().getLinux().getCpuShares() == 204);
      assertThat(
              kubelet
                  .client()
                  .resource(Node.class)
                  .get(KubeletUnderTest.NODE)
                  .getStatus()
                  .getDeclaredFeatures())
          .isSorted()
          .contains(
              "InPlacePodLevelResourcesVerticalScaling", "InPlacePodVerticalScalingInitContainers");
    }
  }
}
