package kontiki.node.setup.host.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import kontiki.base.process.Distribution;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
    put("etc/os-release", "ID=fedora");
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ID=ubuntu;ID_LIKE=debian | run 'apt-get install --no-remove runc busybox-static nfs-common'
          ID=fedora | run 'dnf install runc busybox nfs-utils'
          ID="rocky";ID_LIKE="rhel centos fedora" | run 'dnf install nfs-utils', and install runc, busybox from EPEL or upstream releases
          ID="amzn";ID_LIKE="fedora" | run 'dnf install runc nfs-utils', and install busybox from upstream releases
          ID=arch;NAME="not debian" | install runc, busybox, mount.nfs from your distribution or upstream releases
          """)
  void adviceFitsTheDistribution(String release, String advice) throws IOException {
    put("etc/os-release", release.replace(';', '\n'));

    assertThat(SystemPackages.installHint(root, List.of("runc", "busybox-static", "nfs-common")))
        .isEqualTo(advice);
    assertThat(Distribution.of(root).moduleAdvice("veth").contains("kernel-modules-extra"))
        .isEqualTo(advice.contains("dnf"));
  }

  @ParameterizedTest
  @CsvSource({"debian/control, DEBIAN", "kontiki.spec, FEDORA"})
  void packagesRecommendExactlyWhatAClusterUses(String file, Distribution distribution)
      throws IOException {
    List<String> recommended =
        Files.readAllLines(Path.of("../../distribution/packaging", file)).stream()
            .filter(line -> line.startsWith("Recommends: "))
            .flatMap(line -> Stream.of(line.split("[:,] ", -1)).skip(1))
            .toList();

    assertThat(recommended)
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(
                    SystemPackages.missing(root, true).stream(),
                    Stream.of("kmod", "ca-certificates", "restic", "rsync"))
                .map(distribution::packageName)
                .toList());
  }
}
