package kontiki.node.setup.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterSlotTest {
  @Test
  void defaultSlotKeepsTheReleasedNamesAndAddresses() {
    ClusterSlot slot = ClusterSlot.DEFAULT;
    assertThat(names(slot))
        .containsExactly("context kontiki", "cgroup kontiki", "khost0", "kfab", "kn1", "table");
    assertThat(slot.hostPorts(1)).containsExactly(6443, 10257, 10259, 2379, 2380);
    assertThat(slot.cidrs(IpFamily.IPV4))
        .containsExactly("10.200.0.0/24", "10.244.0.0/16", "10.96.0.0/16");
    assertThat(slot.cidrs(IpFamily.IPV6))
        .containsExactly("fd00:10:200::/64", "fd00:10:244::/56", "fd00:10:96::/112");
    assertThat(ExternalTrafficSettings.development(IpFamilyMode.DUAL.network()).loadBalancerPool())
        .isEqualTo("10.200.0.128-10.200.0.254,fd00:10:200::1:0/112");
  }

  private static List<String> names(ClusterSlot slot) {
    return List.of(
        "context " + slot.context(),
        "cgroup " + slot.cgroup(),
        slot.hostLink(),
        slot.bridgeNamespace(),
        slot.nodeName(1),
        slot.numbered("table"));
  }

  @Test
  void slotsShareNoNamePortOrAddress() {
    List<ClusterSlot> slots =
        IntStream.rangeClosed(0, ClusterSlot.MAX_NUMBER)
            .mapToObj(number -> new ClusterSlot("a".repeat(number), number))
            .toList();
    assertThat(slots.stream().flatMap(slot -> names(slot).stream())).doesNotHaveDuplicates();
    assertThat(slots.stream().flatMap(slot -> slot.hostPorts(3).stream())).doesNotHaveDuplicates();
    for (IpFamily family : IpFamily.values()) {
      List<String> cidrs = slots.stream().flatMap(slot -> slot.cidrs(family).stream()).toList();
      for (String cidr : cidrs) {
        assertThat(cidrs.stream().filter(other -> IpAddresses.isWithin(other, cidr)))
            .containsExactly(cidr);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "default", "East", "../a", "a b", "a-", "1a", "a\n", "abcdefghijklmnop"})
  void rejectsInvalidNames(String name) {
    assertThatThrownBy(() -> new ClusterSlot(name, 1)).isInstanceOf(IllegalArgumentException.class);
  }
}
