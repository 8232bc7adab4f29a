package kontiki.node.setup.host.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.base.process.CommandRunner;
import kontiki.node.setup.host.system.HostMounts;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverlayCheckTest {
  @TempDir Path directory;

  @BeforeEach
  void mountTmpfs() throws IOException {
    assumeTrue(PreflightChecks.isRoot(), "needs root");
    CommandRunner.run("mount", "-t", "tmpfs", "none", directory.toString());
  }

  @AfterEach
  void unmount() throws IOException {
    HostMounts.detachBelow(directory);
  }

  @Test
  void aUsableFileSystemIsLeftAsItWas() throws IOException {
    assertThat(OverlayCheck.problem(new ClusterDataDirLayout(directory.resolve("new")), "kn1"))
        .isEmpty();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void anOverlayIsRefusedUnlessTheSnapshotterIsAnother() throws IOException {
    CommandRunner.run(
        "sh",
        "-ec",
        "cd $0; mkdir l u w m; mount -t overlay -o lowerdir=l,upperdir=u,workdir=w none m",
        directory.toString());
    var layout = new ClusterDataDirLayout(directory.resolve("m/data"));
    Path dropIn = layout.nodeSettings().resolve("containerd.conf.d/native.toml");

    assertThat(OverlayCheck.problem(layout, "kn1").orElseThrow())
        .contains("no pod can start", "(overlay)", dropIn.toString());
    assertThat(directory.resolve("m")).isEmptyDirectory();

    Files.createDirectories(dropIn.getParent());
    Files.writeString(
        dropIn, "[plugins.\"io.containerd.grpc.v1.cri\".containerd]\nsnapshotter = \"native\"\n");
    assertThat(OverlayCheck.problem(layout, "kn1")).isEmpty();
  }
}
