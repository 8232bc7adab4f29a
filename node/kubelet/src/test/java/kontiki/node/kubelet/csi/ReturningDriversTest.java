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
import kontiki.node.kubelet.volume.LinuxMounts;
import kontiki.orchestrator.client.ApiClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests CSI drivers that restart while pods use their volumes. */
class ReturningDriversTest {
  private static final String NAME = "returning.test";

  @TempDir private static Path directory;
  private static FakeNode node;
  private static KubeletUnderTest kubelet;
  private static ApiClient client;
  private static TestDriver driver;
  private static VolumeObjects objects;
  private static VolumePods pods;

  @BeforeAll
  static void start() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
    node = FakeNode.start(directory);
    kubelet = node.kubelet();
    client = kubelet.client();
    pods = new VolumePods(kubelet);
    driver =
        new TestDriver(
            NAME,
            kubelet.config().rootDir(),
            directory.resolve("volumes"),
            Type.STAGE_UNSTAGE_VOLUME);
    objects = new VolumeObjects(client, NAME);
    objects.describe(false);
  }

  @AfterAll
  static void stop() throws Exception {
    if (node != null) {
      node.close();
      driver.close();
    }
  }

  @Test
  void aDriverThatDiedTakesItsVolumeBackWhenItIsThereAgain() throws Exception {
    objects.bound("orphaned", "Filesystem");
    Pod pod = pods.run("deserted", "orphaned");
    driver.end();
    KubeletUnderTest.await(() -> "still registered", () -> !names().contains(NAME));
    kubelet.delete("deserted");
    KubeletUnderTest.await(
        () -> "it does not end", () -> node.engine().listContainers(of(pod)).isEmpty());
    assertThat(new LinuxMounts().isMounted(pods.place(pod, "orphaned"))).isTrue();
    assertThat(kubelet.pods().find("deserted")).isPresent();
    driver.start();
    kubelet.awaitGone("deserted");
    assertThat(driver.calls("orphaned")).endsWith("unpublish", "unstage");
  }

  @Test
  void whatADriverHasForgottenIsUnmountedAllTheSame() throws Exception {
    objects.bound("forgotten", "Filesystem");
    Files.writeString(driver.files("forgotten").resolve("file"), "kept");
    pods.run("stranded", "forgotten");
    driver.end();
    driver.forget("forgotten");
    driver.start();
    pods.end("stranded");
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
  void whatADriverDoesIsNotCutShortWhenItPresentsItselfAnew() throws Exception {
    objects.bound("steady", "Filesystem");
    driver.during(
        "stage",
        () -> {
          long before = registrations();
          driver.present();
          KubeletUnderTest.await(() -> "not registered anew", () -> registrations() > before);
        });
    pods.run("unmoved", "steady");
    pods.end("unmoved");
    assertThat(driver.calls("steady")).containsExactly("stage", "publish", "unpublish", "unstage");
  }

  private static long registrations() {
    return driver.calls(NAME).stream().filter("registered"::equals).count();
  }
}
