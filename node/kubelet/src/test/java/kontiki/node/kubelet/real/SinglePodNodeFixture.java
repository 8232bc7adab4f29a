package kontiki.node.kubelet.real;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.PodSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.mount.LinuxMounter;

/**
 * A kubelet on a dedicated containerd, with one ready pod.
 *
 * @param directory the kubelet's root directory
 */
record SinglePodNodeFixture(ContainerdNode node, KubeletUnderTest kubelet, Path directory) {
  /** Starts the fixture, or skips the calling tests with a reason if containerd cannot run. */
  static SinglePodNodeFixture start(String name, PodSpec spec) throws Exception {
    String missing = ContainerdNode.missingPrerequisite();
    assumeTrue(missing.isEmpty(), "no containerd can be run here: " + missing);
    ContainerdNode node = ContainerdNode.start();
    Path directory = Files.createTempDirectory(node.directory(), "k");
    KubeletUnderTest kubelet =
        new KubeletUnderTest(directory, node.certificates(), node.cgroupRoot(), node.client());
    SinglePodNodeFixture made = new SinglePodNodeFixture(node, kubelet, directory);
    try {
      kubelet.create(name, spec);
      kubelet.await(name, "ready", KubeletUnderTest::ready);
      return made;
    } catch (Exception | AssertionError failed) {
      made.close();
      throw failed;
    }
  }

  /** Stops the kubelet and containerd. */
  void close() throws Exception {
    kubelet.close();
    node.removePods();
    new LinuxMounter().unmountBelow(directory);
    node.close();
  }
}
