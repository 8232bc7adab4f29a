package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for in-place pod resize. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ResizeTest {
  private static final String PREFIX = "Pod InPlace Resize Container ";
  private static final String THREE = PREFIX + "guaranteed pods with multiple containers ";

  /** A container's requests and limits: CPU in millicores, memory in MiB, 0 for unset. */
  private record Size(int cpu, int cpuLimit, int memory, int memoryLimit) {
    static Size guaranteed(int cpu, int memory) {
      return new Size(cpu, cpu, memory, memory);
    }

    String json() {
      return "{\"requests\": {%s}, \"limits\": {%s}}"
          .formatted(amounts(cpu, memory), amounts(cpuLimit, memoryLimit));
    }

    private static String amounts(int cpu, int memory) {
      List<String> fields = new ArrayList<>();
      if (cpu > 0) {
        fields.add("\"cpu\": \"" + cpu + "m\"");
      }
      if (memory > 0) {
        fields.add("\"memory\": \"" + memory + "Mi\"");
      }
      return String.join(", ", fields);
    }
  }

  @Test
  @DisplayName(
      THREE
          + "3 containers - increase cpu & mem on c1, c2, decrease cpu & mem on c3 - net increase")
  void resizesWithNetIncrease(TestNamespace space) {
    resize(
        space,
        List.of(Size.guaranteed(20, 20), Size.guaranteed(22, 22), Size.guaranteed(24, 24)),
        List.of(Size.guaranteed(30, 30), Size.guaranteed(32, 32), Size.guaranteed(19, 19)));
  }

  @Test
  @DisplayName(
      THREE
          + "3 containers - increase cpu & mem on c1, decrease cpu & mem on c2, c3 - net decrease")
  void resizesWithNetDecrease(TestNamespace space) {
    resize(
        space,
        List.of(Size.guaranteed(20, 20), Size.guaranteed(32, 32), Size.guaranteed(34, 34)),
        List.of(Size.guaranteed(25, 25), Size.guaranteed(17, 17), Size.guaranteed(19, 19)));
  }

  @Test
  @DisplayName(THREE + "3 containers - increase: CPU (c1,c3), memory (c2, c3) ; decrease: CPU (c2)")
  void resizesResourcesIndependently(TestNamespace space) {
    resize(
        space,
        List.of(Size.guaranteed(20, 20), Size.guaranteed(22, 22), Size.guaranteed(24, 24)),
        List.of(Size.guaranteed(25, 20), Size.guaranteed(17, 27), Size.guaranteed(29, 29)));
  }

  @Test
  @DisplayName(
      PREFIX
          + "burstable pods - extended 6 containers - various operations performed (including"
          + " adding limits and requests)")
  void addsRequestsAndLimits(TestNamespace space) {
    resize(
        space,
        List.of(
            new Size(20, 0, 0, 0),
            new Size(20, 30, 0, 0),
            new Size(20, 0, 20, 0),
            new Size(20, 30, 20, 30),
            new Size(0, 0, 20, 30),
            new Size(0, 0, 0, 0)),
        List.of(
            new Size(25, 35, 0, 0),
            new Size(15, 25, 20, 0),
            new Size(25, 0, 25, 35),
            new Size(15, 35, 25, 35),
            new Size(20, 30, 25, 35),
            new Size(20, 30, 20, 30)));
  }

  @Test
  @DisplayName(PREFIX + "burstable pods - extended resize with equivalents")
  void acceptsEquivalentQuantities(TestNamespace space) {
    List<Size> sizes = List.of(new Size(20, 30, 20, 30));
    Pod started = start(space, sizes);
    patch(
        space,
        "[{\"name\": \"c0\", \"resources\": {\"requests\": {\"cpu\": \"0.02\", \"memory\":"
            + " \"20971520\"}, \"limits\": {\"cpu\": \"0.030\", \"memory\": \"30720Ki\"}}}]");
    awaitSizes(space, started, sizes);
  }

  @Test
  @DisplayName(PREFIX + "resize pod via the replace endpoint")
  void resizesThroughReplace(TestNamespace space) {
    Pod pod = start(space, List.of(Size.guaranteed(20, 20)));
    Map<String, Quantity> more = Map.of("cpu", new Quantity("25m"), "memory", new Quantity("25Mi"));
    ResourceRequirements wanted = pod.getSpec().getContainers().getFirst().getResources();
    wanted.setRequests(more);
    wanted.setLimits(more);
    pod.getMetadata().setResourceVersion(null);
    byte[] response = space.of(Pod.class).subresource("PUT", "main", "resize", pod);
    assertThat(response).isNotEmpty();
    awaitSizes(space, pod, List.of(Size.guaranteed(25, 25)));
  }

  private static void resize(TestNamespace space, List<Size> from, List<Size> to) {
    Pod started = start(space, from);
    patch(space, containers(to, ""));
    awaitSizes(space, started, to);
  }

  private static Pod start(TestNamespace space, List<Size> sizes) {
    space.pod(
        "main", "containers: " + containers(sizes, "\"image\": \"" + TestNamespace.IMAGE + "\", "));
    return space.awaitReady("main");
  }

  private static String containers(List<Size> sizes, String fields) {
    List<String> containers = new ArrayList<>();
    for (Size size : sizes) {
      containers.add(
          "{\"name\": \"c%d\", %s\"command\": [\"sleep\", \"600\"], \"resources\": %s}"
              .formatted(containers.size(), fields, size.json()));
    }
    return containers.toString();
  }

  private static void patch(TestNamespace space, String containers) {
    space.kubectl(
        "patch",
        "pod",
        "main",
        "--subresource",
        "resize",
        "--patch",
        "{\"spec\": {\"containers\": " + containers + "}}");
  }

  /**
   * Waits until the node reports the resize as complete, then checks the containers, which must not
   * restart.
   */
  private static void awaitSizes(TestNamespace space, Pod started, List<Size> sizes) {
    Pod pod =
        space.await(
            Pod.class,
            "main",
            "had " + sizes,
            one ->
                Pods.isReady(one)
                    && Pods.condition(one, "PodResizePending").isEmpty()
                    && Pods.condition(one, "PodResizeInProgress").isEmpty()
                    && reported(one).equals(expected(one)));
    assertThat(ids(pod)).isEqualTo(ids(started));
    for (int i = 0; i < sizes.size(); i++) {
      Size size = sizes.get(i);
      if (size.memoryLimit > 0) {
        assertThat(cgroup(space, i, "memory/memory.limit_in_bytes", "memory.max"))
            .isEqualTo(Long.toString((long) size.memoryLimit << 20));
      }
      if (size.cpuLimit > 0) {
        assertThat(cgroup(space, i, "cpu/cpu.cfs_quota_us", "cpu.max"))
            .startsWith(Integer.toString(size.cpuLimit * 100));
      }
    }
  }

  /** Returns the container's cgroup limits, for cgroup v1 or v2. */
  private static String cgroup(TestNamespace space, int container, String file, String unified) {
    String script = "cd /sys/fs/cgroup; cat %s 2>/dev/null || cat %s".formatted(file, unified);
    return space.kubectl("exec", "main", "-c", "c" + container, "--", "sh", "-c", script).strip();
  }

  private static List<ResourceRequirements> expected(Pod pod) {
    return pod.getSpec().getContainers().stream().map(Container::getResources).toList();
  }

  private static List<ResourceRequirements> reported(Pod pod) {
    return pod.getStatus().getContainerStatuses().stream()
        .map(ContainerStatus::getResources)
        .toList();
  }

  private static List<String> ids(Pod pod) {
    return pod.getStatus().getContainerStatuses().stream()
        .map(ContainerStatus::getContainerID)
        .toList();
  }
}
