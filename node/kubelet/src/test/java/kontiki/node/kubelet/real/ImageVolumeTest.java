package kontiki.node.kubelet.real;

import static kontiki.node.kubelet.KubeletUnderTest.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.mount.LinuxMounter;
import org.junit.jupiter.api.Test;

/** Tests that a pod can read the files of an image that none of its containers runs. */
class ImageVolumeTest {
  private static PodSpec reader() {
    String image = shell("c", "").getImage();
    return new PodSpecBuilder()
        .addToContainers(
            new ContainerBuilder(
                    shell(
                        "c",
                        "ls /image/bin | grep -x busybox; ls /tools | grep -x busybox;"
                            + " touch /image/new 2>/dev/null || echo only to read;"
                            + " trap exit TERM; sleep 1000 & wait"))
                .addNewVolumeMount()
                .withName("files")
                .withMountPath("/image")
                .endVolumeMount()
                .addNewVolumeMount()
                .withName("files")
                .withMountPath("/tools")
                .withSubPath("bin")
                .endVolumeMount()
                .build())
        .addNewVolume()
        .withName("files")
        .withNewImage("IfNotPresent", image)
        .endVolume()
        .build();
  }

  @Test
  void mountsImageAsReadOnlyVolume() throws Exception {
    SinglePodNodeFixture all = SinglePodNodeFixture.start("reader", reader());
    try {
      KubeletUnderTest kubelet = all.kubelet();
      KubeletUnderTest.await(
          () -> "not read: " + log(kubelet),
          () -> log(kubelet).equals("busybox\nbusybox\nonly to read\n"));
      Pod pod = kubelet.pods().get("reader");
      Path place =
          kubelet
              .config()
              .rootDir()
              .resolve("pods/" + pod.getMetadata().getUid() + "/volumes/kubernetes.io~image/files");
      assertThat(new LinuxMounter().isMounted(place)).isTrue();
      kubelet.delete("reader");
      kubelet.awaitGone("reader");
      KubeletUnderTest.await(() -> "the volume still exists", () -> Files.notExists(place));
    } finally {
      all.close();
    }
  }

  private static String log(KubeletUnderTest kubelet) {
    try {
      return kubelet.text("/containerLogs/default/reader/c");
    } catch (Exception unreachable) {
      throw new AssertionError(unreachable);
    }
  }
}
