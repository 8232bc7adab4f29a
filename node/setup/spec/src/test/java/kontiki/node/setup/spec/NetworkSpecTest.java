package kontiki.node.setup.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.value.IpFamily;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class NetworkSpecTest {

  private static NetworkSpec site(String node, String pods, String services) {
    return new NetworkSpec(
        node,
        "192.168.1.5",
        "192.168.1.5:6443",
        List.of("k8s.lan"),
        pods,
        services,
        "x.local",
        "",
        services.contains(",") ? "fd00::5" : "");
  }

  @ParameterizedTest
  @CsvSource({
    "n1, 10.244.0.0/16, 10.96.0.0/12, ''",
    "n1, 192.168.0.0/16, 10.96.0.0/16, contains this host's address",
    "n1, 10.0.0.0/8, 10.96.0.0/16, CIDRs overlap",
    "n1, 10.244.0.0, 10.96.0.0/16, not a valid CIDR",
    "n1, 10.244.0.0/16, 10.96.0.0/30, too small",
    "n1, 10.244.0.0/25, 10.96.0.0/16, cannot be divided",
    "n1, '10.244.0.0/16,fd00:10:244::/56', '10.96.0.0/16,fd00:10:96::/112', ''",
    "n1, 'fd00:10:244::/56,10.244.0.0/16', 'fd00:10:96::/112,10.96.0.0/16', ''",
    "n1, fd00:10:244::/56, fd00:10:96::/112, ''",
    "n1, '10.244.0.0/16,fd00:10:244::/56', 10.96.0.0/16, the same IP families",
    "n1, '10.244.0.0/16,fd00:10:244::/56', 'fd00:10:96::/112,10.96.0.0/16', the same order",
    "n1, '10.244.0.0/16,10.245.0.0/16', '10.96.0.0/16,10.97.0.0/16', one per family",
    "n1, '10.244.0.0/16,fd00::/56', '10.96.0.0/16,fd00:10:96::/112', contains this host's address",
    "n1, '10.244.0.0/16,fd00:1::/56', '10.96.0.0/16,fd00:1::/112', CIDRs overlap",
    "n1, '10.244.0.0/16,fd00:1::/56', '10.96.0.0/16,fd00:2::/126', too small",
    "n1, '10.244.0.0/16,fd00:1::/40', '10.96.0.0/16,fd00:2::/112', cannot be divided",
    "N1, 10.244.0.0/16, 10.96.0.0/16, not a valid node name",
    "apiserver, 10.244.0.0/16, 10.96.0.0/16, not a valid node name",
  })
  void reportsInvalidSettings(String node, String pods, String services, String problem) {
    assertThat(String.join(" ", site(node, pods, services).problems()))
        .contains(problem)
        .matches(text -> text.isEmpty() == problem.isEmpty());
  }

  @Test
  void apiServerAndDnsUseFirstAndTenthAddress() {
    assertThat(NetworkSpec.DEVELOPMENT.kubernetesAddress()).isEqualTo("10.96.0.1");
    assertThat(NetworkSpec.DEVELOPMENT.dnsAddress()).isEqualTo(ClusterNetworkDefaults.DNS);
    assertThat(site("n1", "10.1.0.0/16", "250.0.0.0/16").dnsAddress()).isEqualTo("250.0.0.10");
    assertThat(site("n1", "fd00:1::/56", "fd00:2::/112").dnsAddress()).isEqualTo("fd00:2::a");
  }

  /** Other releases must read what this one writes, and vice versa. */
  @ParameterizedTest
  @EnumSource(IpFamilyMode.class)
  void developmentClusterKeepsIpFamilies(IpFamilyMode families, @TempDir Path directory)
      throws IOException {
    NetworkSpec network = families.network();
    ClusterSpec spec =
        new ClusterSpec(
            "id",
            "m",
            directory,
            1,
            2,
            ProcessMode.SHARED,
            Optional.empty(),
            network,
            ExternalTrafficSettings.development(network));
    assertRoundTrips(spec);
    assertThat(spec.addresses(spec.localNodes().getLast()))
        .isEqualTo(
            network.families().stream()
                .map(family -> family == IpFamily.IPV4 ? "10.200.0.12" : "fd00:10:200::12")
                .toList());
    assertThat(Files.readString(spec.layout().spec()).contains("ipFamily"))
        .isEqualTo(families != IpFamilyMode.IPV4);
  }

  @Test
  void hostIsItsOwnNode(@TempDir Path directory) throws IOException {
    ClusterSpec spec =
        new ClusterSpec(
            "id",
            "m",
            directory,
            0,
            1,
            ProcessMode.SHARED,
            Optional.empty(),
            site("n1", "10.1.0.0/16,fd00:1::/56", "10.2.0.0/16,fd00:2::/112"),
            ExternalTrafficSettings.NONE);
    assertRoundTrips(spec);
    assertThat(spec.localNodes()).containsExactly(new LocalNode("n1", "192.168.1.5"));
    assertThat(spec.addresses(spec.localNodes().getFirst()))
        .containsExactly("192.168.1.5", "fd00::5");
    assertThat(spec.ports()).containsExactly(10250, 10256);
  }

  /** Asserts that writing and reading gives the same value. */
  private static void assertRoundTrips(ClusterSpec spec) throws IOException {
    spec.write(spec.layout().spec());
    assertThat(ClusterSpec.read(spec.layout().spec())).contains(spec);
  }
}
