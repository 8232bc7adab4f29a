package kontiki.node.kubelet.csi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.cri.pb.ContainerStateValue;
import kontiki.node.csi.pb.NodeServiceCapability.RPC.Type;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.orchestrator.client.ApiClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests CSI drivers that restart while pods use their volumes. */
class CsiDriverRestartTest {
  private static final String NAME = "returning.test";

  @TempDir private static Path directory;
  private static FakeNode node;
  private static KubeletUnderTest kubelet;
  private static ApiClient client;
  private static FakeCsiDriver driver;
  private static StorageObjectFactory objects;
  private static VolumePodRunner pods;

  @BeforeAll
  static void start() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
    node = FakeNode.start(directory);
    kubelet = node.kubelet();
    client = kubelet.client();
    pods = new VolumePodRunner(kubelet);
    driver =
        new FakeCsiDriver(
            NAME,
            kubelet.config().rootDir(),
            directory.resolve("volumes"),
            Type.STAGE_UNSTAGE_VOLUME);
    objects = new StorageObjectFactory(client, NAME);
    objects.createCsiDriver(false);
  }

  @AfterAll
  static void stop() throws Exception {
    if (node != null) {
      node.close();
      driver.close();
    }
  }

  @Test
  void unpublishesVolumeAfterCrashedDriverReturns() throws Exception {
    objects.createBoundClaim("orphaned", "Filesystem");
    Pod pod = pods.run("deserted", "orphaned");
    driver.kill();
    KubeletUnderTest.await(() -> "still registered", () -> !names().contains(NAME));
    kubelet.delete("deserted");
    KubeletUnderTest.await(
        () -> "the container is still present",
        () -> node.runtime().listContainers(of(pod)).isEmpty());
    assertThat(new LinuxMounter().isMounted(pods.mountPath(pod, "orphaned"))).isTrue();
    assertThat(kubelet.pods().find("deserted")).isPresent();
    driver.start();
    kubelet.awaitGone("deserted");
    assertThat(driver.calls("orphaned")).endsWith("unpublish", "unstage");
  }

  @Test
  void unmountsVolumeThatDriverNoLongerKnows() throws Exception {
    objects.createBoundClaim("forgotten", "Filesystem");
    Files.writeString(driver.files("forgotten").resolve("file"), "kept");
    pods.run("stranded", "forgotten");
    driver.kill();
    driver.forget("forgotten");
    driver.start();
    pods.delete("stranded");
    assertThat(driver.calls("forgotten")).endsWith("unpublish", "unstage");
    assertThat(Files.readString(Path.of("/proc/self/mountinfo"))).doesNotContain("/forgotten");
    assertThat(driver.files("forgotten").resolve("file")).hasContent("kept");
  }

  private static ContainerFilter of(Pod pod) {
    return ContainerFilter.newBuilder()
        .putLabelSelector("io.kubernetes.pod.uid", pod.getMetadata().getUid())
        .setState(
            ContainerStateValue.newBuilder().setState(ContainerState.CONTAINER_RUNNING).build())
        .build();
  }

  private static List<String> names() {
    return client.resource(CSINode.class).get(KubeletUnderTest.NODE).getSpec().getDrivers().stream()
        .map(CSINodeDriver::getName)
        .toList();
  }

  @Test
  void reregistrationDoesNotCancelRunningCall() throws Exception {
    objects.createBoundClaim("steady", "Filesystem");
    driver.during(
        "stage",
        () -> {
          long before = registrations();
          driver.register();
          KubeletUnderTest.await(() -> "not registered again", () -> registrations() > before);
        });
    pods.run("unmoved", "steady");
    pods.delete("unmoved");
    assertThat(driver.calls("steady")).containsExactly("stage", "publish", "unpublish", "unstage");
  }

  private static long registrations() {
    return driver.calls(NAME).stream().filter("registered"::equals).count();
  }
}
