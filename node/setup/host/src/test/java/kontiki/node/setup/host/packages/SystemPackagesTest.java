package kontiki.node.setup.host.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemPackagesTest {
  @TempDir Path root;

  private void put(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text);
  }

  @Test
  void supportsFedoraPathsAndNames() throws IOException {
    put("usr/libexec/cni/bridge", "");
    put("usr/sbin/busybox", "");
    put("etc/fedora-release", "");
    List<String> missing = SystemPackages.missing(root, true);
    assertThat(SystemPackages.installHint(root, missing))
        .endsWith(
            "'dnf install containerd runc nftables iptables-nft conntrack-tools iproute procps-ng"
                + " util-linux'");
  }

  @Test
  void requiresAppArmorOnlyIfKernelEnablesIt() throws IOException {
    assertThat(SystemPackages.missing(root, true)).doesNotContain("apparmor");
    put("sys/kernel/security/apparmor/profiles", "");
    put("sys/module/apparmor/parameters/enabled", "Y\n");
    assertThat(SystemPackages.missing(root, true)).contains("apparmor");
    assertThat(SystemPackages.missing(root, false)).doesNotContain("apparmor");
    put("sbin/apparmor_parser", "");
    assertThat(SystemPackages.missing(root, true)).doesNotContain("apparmor");
  }

  @Test
  void namesProgramsOnOtherDistributions() throws IOException {
    for (String program :
        "dnf containerd iptables conntrack busybox ip sysctl nsenter".split(" ", -1)) {
      put("usr/bin/" + program, "");
    }
    assertThat(SystemPackages.installHint(root, SystemPackages.missing(root, true)))
        .startsWith("install containerd, ctr, runc, the CNI plugins (in /opt/cni/bin), nft, from");
  }
}
