package kontiki.node.kubelet.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.device.FakeDevicePlugin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class DevicesOnContainerdTest {
  private static String run(KubeletUnderTest kubelet, String name) throws Exception {
    Container container =
        KubeletUnderTest.shell(
            "c", "echo $IDS $(ls /dev/zero?) $(head -c 4 /dev/$IDS | wc -c); exec sleep 1000");
    kubelet.create(
        name,
        new PodSpecBuilder().addToContainers(FakeDevicePlugin.requesting(1, container)).build());
    kubelet.await(name, "ready", KubeletUnderTest::ready);
    String log = "/containerLogs/default/" + name + "/c";
    KubeletUnderTest.await(() -> "no output", () -> !kubelet.text(log).isEmpty());
    return kubelet.text(log).strip();
  }

  @Test
  void eachPodReadsOnlyItsDeviceAcrossRestarts() throws Exception {
    SinglePodNodeFixture fixture =
        SinglePodNodeFixture.start(
            "plain",
            new PodSpecBuilder()
                .addToContainers(KubeletUnderTest.shell("c", "exec sleep 1000"))
                .build());
    try {
      KubeletUnderTest kubelet = fixture.kubelet();
      try (var _ = FakeDevicePlugin.start(kubelet, "zero0", "zero1")) {
        assertThat(run(kubelet, "first")).isEqualTo("zero0 /dev/zero0 4");
      }
      kubelet.restart();
      try (var _ = FakeDevicePlugin.start(kubelet, "zero0", "zero1")) {
        assertThat(run(kubelet, "second")).isEqualTo("zero1 /dev/zero1 4");
      }
      assertThat(kubelet.pods().get("first").getStatus().getContainerStatuses())
          .allMatch(status -> status.getRestartCount() == 0 && status.getReady());
    } finally {
      fixture.close();
    }
  }
}
