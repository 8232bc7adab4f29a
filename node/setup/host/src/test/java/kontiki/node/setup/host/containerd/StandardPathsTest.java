package kontiki.node.setup.host.containerd;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.proxy.network.CniPluginDetector;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StandardPathsTest {
  private static final String SOCKET = "run/containerd/containerd.sock";

  @TempDir private Path root;
  private Path kubelet;
  private StandardPaths paths;

  @BeforeEach
  void setUpNode() throws IOException {
    var network =
        new NetworkSpec(
            "alpha",
            "192.0.2.1",
            "192.0.2.1:6443",
            List.of(),
            "10.244.0.0/16",
            "10.96.0.0/16",
            "cluster.local");
    var spec =
        new ClusterSpec(
            "id",
            "machine",
            root.resolve("data"),
            1,
            1,
            ProcessMode.SHARED,
            Optional.empty(),
            network,
            ExternalTrafficSettings.DEVELOPMENT);
    for (String plugin : List.of("bridge", "host-local", "loopback", "portmap")) {
      write("usr/lib/cni/" + plugin, plugin);
    }
    CniPluginDetector.prepare(
        ContainerdSetup.cniBinDirectory(spec.layout(), "alpha"), root.resolve("usr/lib/cni"));
    write("data/nodes/alpha/containerd.sock", "own");
    kubelet = spec.layout().kubeletDirectory("alpha");
    paths = new StandardPaths(spec, root);
  }

  private void write(String name, String content) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.setLastModifiedTime(
        Files.writeString(root.resolve(name), content), FileTime.fromMillis(0));
  }

  private List<String> filesAfterRemoval() throws IOException {
    paths.removeSocketLink();
    paths.remove();
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .filter(file -> !Files.isDirectory(file, NOFOLLOW_LINKS))
          .map(file -> root.relativize(file).toString())
          .filter(name -> !name.startsWith("data") && !name.startsWith("usr"))
          .toList();
    }
  }

  @Test
  void providesAndRemovesAllPaths() throws IOException {
    Files.createDirectories(root.resolve("var/lib/kubelet"));

    assertThat(paths.create()).isEmpty();
    assertThat(paths.create()).isEmpty();

    assertThat(Files.readSymbolicLink(root.resolve("var/lib/kubelet")))
        .hasToString("../../data/nodes/alpha/kubelet");
    assertThat(root.resolve(SOCKET)).hasContent("own");
    assertThat(root.resolve("opt/cni/bin/bridge")).hasContent("bridge");
    assertThat(filesAfterRemoval()).isEmpty();
  }

  @Test
  void leavesFilesOfOtherProgramsAlone() throws IOException {
    List<String> theirs = List.of("var/lib/kubelet/config.yaml", SOCKET, "opt/cni/bin/bridge");
    for (String name : theirs) {
      write(name, "theirs");
    }

    assertThat(paths.create()).singleElement().asString().contains("kubelet already exists");

    assertThat(theirs).allSatisfy(name -> assertThat(root.resolve(name)).hasContent("theirs"));
    assertThat(
            new PodPaths(kubelet, PodPaths.STANDARD_LOG_ROOT).toNodePath(Path.of("/var/" + SOCKET)))
        .hasContent("own");
    assertThat(filesAfterRemoval()).containsExactlyInAnyOrderElementsOf(theirs);
  }

  @Test
  void leavesSocketPathToDocker() throws IOException {
    write("usr/bin/dockerd", "");
    assertThat(paths.create()).isEmpty();
    assertThat(root.resolve(SOCKET)).doesNotExist();
  }
}
