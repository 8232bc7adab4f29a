package kontiki.node.kubelet.real;

import static kontiki.node.kubelet.KubeletUnderTest.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.node.cri.pb.PodSandboxFilter;
import kontiki.node.kubelet.KubeletUnderTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests on a real containerd that pods get what their specs request, or are rejected with a reason.
 */
class PodSpecEnforcementTest {
  private static SinglePodNodeFixture fixture;
  private static KubeletUnderTest kubelet;

  @BeforeAll
  static void startPod() throws Exception {
    fixture =
        SinglePodNodeFixture.start(
            "tuned",
            new PodSpecBuilder(sleeping())
                .withNewSecurityContext()
                .addNewSysctl("net.ipv4.ip_unprivileged_port_start", "80")
                .endSecurityContext()
                .build());
    kubelet = fixture.kubelet();
  }

  @AfterAll
  static void stopNode() throws Exception {
    if (fixture != null) {
      fixture.close();
    }
  }

  private static PodSpec sleeping() {
    return new PodSpecBuilder().addToContainers(shell("c", "exec sleep 1000")).build();
  }

  @Test
  void rejectsSettingsThatWouldAffectNode() {
    int sandboxes = sandboxes();
    kubelet.create(
        "greedy",
        new PodSpecBuilder(sleeping())
            .withNewSecurityContext()
            .addNewSysctl("kernel.msgmax", "65536")
            .endSecurityContext()
            .build());
    Pod refused =
        kubelet.await("greedy", "refused", pod -> "Failed".equals(pod.getStatus().getPhase()));
    assertThat(refused.getStatus().getReason()).isEqualTo("SysctlForbidden");
    assertThat(refused.getStatus().getMessage())
        .isEqualTo("Pod was rejected: forbidden sysctl: \"kernel.msgmax\" not allowlisted");
    assertThat(sandboxes()).isEqualTo(sandboxes);
    kubelet.delete("greedy");
    kubelet.awaitGone("greedy");
  }

  @Test
  void podWithNodeNameMustFitOnNode() {
    kubelet.create(
        "large",
        new PodSpecBuilder(sleeping())
            .withNewResources()
            .addToRequests("memory", new Quantity("1000Ti"))
            .endResources()
            .build());
    Pod refused =
        kubelet.await("large", "refused", pod -> "Failed".equals(pod.getStatus().getPhase()));
    assertThat(refused.getStatus().getReason()).isEqualTo("OutOfmemory");
    kubelet.delete("large");
    kubelet.awaitGone("large");
  }

  @Test
  void containerGetsEnvFromFileWrittenByAnother() {
    Container writer =
        new ContainerBuilder(shell("first", "echo \"WORD='written before'\" > /data/words"))
            .addNewVolumeMount()
            .withName("data")
            .withMountPath("/data")
            .endVolumeMount()
            .build();
    Container reader =
        new ContainerBuilder(shell("c", "echo $WORD"))
            .addNewEnv()
            .withName("WORD")
            .withNewValueFrom()
            .withNewFileKeyRef("WORD", false, "words", "data")
            .endValueFrom()
            .endEnv()
            .build();
    kubelet.create(
        "told",
        new PodSpecBuilder()
            .withRestartPolicy("Never")
            .addToInitContainers(writer)
            .addToContainers(reader)
            .addToVolumes(
                new VolumeBuilder().withName("data").withNewEmptyDir().endEmptyDir().build())
            .build());
    kubelet.await("told", "terminated", pod -> "Succeeded".equals(pod.getStatus().getPhase()));
    assertThat(log("told")).isEqualTo("written before\n");
  }

  @Test
  void enforcesPodLevelLimits() throws Exception {
    kubelet.create(
        "bounded",
        new PodSpecBuilder(sleeping())
            .withNewResources()
            .addToLimits("cpu", new Quantity("500m"))
            .addToLimits("memory", new Quantity("64Mi"))
            .endResources()
            .build());
    Pod pod = kubelet.await("bounded", "ready", KubeletUnderTest::ready);
    assertThat(memoryLimit("/pod" + pod.getMetadata().getUid())).isEqualTo("67108864");
  }

  /** Returns the memory limit of all pods, one pod or a container. */
  private static String memoryLimit(String cgroup) throws IOException {
    String path = fixture.node().cgroupRoot() + "/kubepods" + cgroup;
    boolean unified = Files.exists(Path.of("/sys/fs/cgroup/cgroup.controllers"));
    Path limit =
        unified
            ? Path.of("/sys/fs/cgroup" + path, "memory.max")
            : Path.of("/sys/fs/cgroup/memory" + path, "memory.limit_in_bytes");
    return Files.readString(limit).strip();
  }

  @Test
  void resizesMemoryOfRunningContainer() throws Exception {
    Container container =
        new ContainerBuilder(shell("c", "exec sleep 1000"))
            .withNewResources()
            .addToLimits("memory", new Quantity("64Mi"))
            .endResources()
            .build();
    kubelet.create("growing", new PodSpecBuilder().addToContainers(container).build());
    Pod pod = kubelet.await("growing", "ready", KubeletUnderTest::ready);
    String cgroup = "/burstable/pod" + pod.getMetadata().getUid();
    String id = pod.getStatus().getContainerStatuses().getFirst().getContainerID();
    String its = cgroup + "/" + id.replaceFirst("^.*://", "");
    assertThat(memoryLimit(its)).isEqualTo("67108864");
    container.getResources().getLimits().put("memory", new Quantity("96Mi"));
    kubelet.pods().mergePatch("growing", Map.of("spec", Map.of("containers", List.of(container))));
    KubeletUnderTest.await(
        () -> "the memory limit was not raised",
        () -> memoryLimit(its).equals("100663296") && memoryLimit(cgroup).equals("100663296"));
  }

  @Test
  void limitsAllPodsTogether() throws Exception {
    Quantity whole =
        kubelet
            .client()
            .resource(Node.class)
            .get(KubeletUnderTest.NODE)
            .getStatus()
            .getCapacity()
            .get("memory");
    assertThat(memoryLimit("")).isEqualTo(whole.getNumericalAmount().toBigInteger().toString());
  }

  @Test
  void anyUserCanWriteToSubPath() {
    Container writer =
        new ContainerBuilder(
                shell(
                    "c", "echo mine > /data/file && stat -c '%a %u:%g' /data && cat /all/a/b/file"))
            .addNewVolumeMount()
            .withName("data")
            .withMountPath("/data")
            .withSubPath("a/b")
            .endVolumeMount()
            .addNewVolumeMount()
            .withName("data")
            .withMountPath("/all")
            .endVolumeMount()
            .build();
    kubelet.create(
        "writer",
        new PodSpecBuilder()
            .withRestartPolicy("Never")
            .withNewSecurityContext()
            .withRunAsUser(1000L)
            .withFsGroup(2000L)
            .endSecurityContext()
            .addToContainers(writer)
            .addToVolumes(
                new VolumeBuilder().withName("data").withNewEmptyDir().endEmptyDir().build())
            .build());
    kubelet.await("writer", "terminated", pod -> !"Pending".equals(pod.getStatus().getPhase()));
    KubeletUnderTest.await(
        () -> "not written: " + log("writer"), () -> log("writer").equals("2777 0:2000\nmine\n"));
    kubelet.delete("writer");
    kubelet.awaitGone("writer");
  }

  @Test
  @Tag("long")
  void rotatedLogIsStillReadable() throws Exception {
    String line =
        "yes 'a line of thirty characters....' | head -n 200000; echo end; exec sleep 1000";
    kubelet.create("chatty", new PodSpecBuilder().addToContainers(shell("c", line)).build());
    Pod pod = kubelet.await("chatty", "ready", KubeletUnderTest::ready);
    Path logs =
        kubelet
            .config()
            .logDir()
            .resolve("default_chatty_" + pod.getMetadata().getUid())
            .resolve("c");
    KubeletUnderTest.await(
        () -> "the log is not rotated",
        () -> {
          try (Stream<Path> files = Files.list(logs)) {
            return files.count() == 2;
          }
        });
    KubeletUnderTest.await(
        () -> "lines are missing",
        () -> log("chatty").endsWith("\nend\n") && log("chatty").lines().count() == 200_001);
  }

  private static String log(String pod) {
    try {
      return kubelet.text("/containerLogs/default/" + pod + "/c");
    } catch (IOException | InterruptedException unreachable) {
      throw new AssertionError(unreachable);
    }
  }

  private static int sandboxes() {
    return fixture.node().client().listPodSandboxes(PodSandboxFilter.getDefaultInstance()).size();
  }
}
