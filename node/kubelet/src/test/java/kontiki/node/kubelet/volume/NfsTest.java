package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.kubelet.csi.VolumeFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the kernel's NFS client against a kernel server in separate namespaces. */
class NfsTest {
  /** Serves until its stdin is closed. Its network link is removed with its namespace. */
  private static final String SERVER =
      """
      ip link add inside type veth peer name kontiki-nfs netns $PPID
      ip address add 198.18.20.2/30 dev inside; ip link set inside up; ip link set lo up
      for own in /var/lib/nfs /run export; do mount -t tmpfs own $own; done
      mount -t nfsd nfsd /proc/fs/nfsd
      mkdir /var/lib/nfs/v4recovery; touch /var/lib/nfs/etab /var/lib/nfs/rmtab
      exportfs -i -o rw,fsid=0,no_root_squash,no_subtree_check "198.18.20.1:$PWD/export"
      rpc.mountd --foreground -N 2 -N 3 &
      trap "rpc.nfsd 0; kill $!" EXIT
      rpc.nfsd -N 3 --grace-time 10 --lease-time 10 1
      echo serving; cat; cat export/file
      """;

  @TempDir private Path directory;

  @Test
  void podReadsDataWrittenByAnotherPod() throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
    assumeTrue(
        ShellRunner.run(directory, "modprobe -qa nfs nfsd || true; cat /proc/filesystems")
                .lines()
                .filter(line -> line.matches("nodev\tnfsd?"))
                .count()
            == 2,
        "this kernel lacks NFS, try tests/tools/guests/debian-kernel");
    assumeTrue(Files.exists(Path.of("/usr/sbin/rpc.nfsd")), "needs the package nfs-kernel-server");
    Files.createDirectory(directory.resolve("export"));
    Process server =
        ShellRunner.start(directory, "unshare", "--net", "--mount", "sh", "-ec", SERVER);
    var output = server.inputReader(StandardCharsets.UTF_8);
    try (var _ = server.getOutputStream();
        VolumeFixture node = new VolumeFixture(Files.createDirectory(directory.resolve("node")))) {
      List<String> before = new ArrayList<>();
      assertThat(output.lines().peek(before::add).anyMatch("serving"::equals))
          .as("%s", before)
          .isTrue();
      ShellRunner.run(
          directory, "ip address add 198.18.20.1/30 dev kontiki-nfs; ip link set kontiki-nfs up");
      share(node);
    }
    assertThat(output.lines()).as("the data outlives the pods").contains("written");
  }

  private static void share(VolumeFixture node) throws IOException {
    String export = "'server':'198.18.20.2','path':'/'";
    node.createBoundClaim(
        "", "v", "{'csi':null,'mountOptions':['vers=4.1'],'nfs':{%s}}".formatted(export));
    Pod writer = node.pod("writer", "v", "{}");
    Files.writeString(node.prepare(writer).resolve("file"), "written\n");
    assertThat(Files.readString(Path.of("/proc/self/mounts"))).contains("vers=4.1");
    node.tearDown(writer);
    Pod reader =
        node.pod(
            "reader", "{'volumes':[{'name':'data','nfs':{%s,'readOnly':true}}]}".formatted(export));
    Path file = node.prepare(reader).resolve("file");
    assertThat(file).hasContent("written");
    assertThatThrownBy(() -> Files.delete(file)).hasMessageContaining("Read-only");
    node.tearDown(reader);
    assertThat(Files.readString(Path.of("/proc/self/mounts"))).doesNotContain("198.18.20.2");
  }
}
