package kontiki.node.proxy.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kontiki.node.proxy.rules.IpvsVirtualServers.Server;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.IpAddressParser;
import org.junit.jupiter.api.Test;

class IpvsVirtualServersTest {
  /** The output format of ipvsadm 1.31. */
  private static final String LISTING =
      """
      IP Virtual Server version 1.2.1 (size=4096)
      Prot LocalAddress:Port Scheduler Flags
        -> RemoteAddress:Port           Forward Weight ActiveConn InActConn
      TCP  10.0.0.9:80 wlc
        -> 10.0.0.5:80                  Masq    1      0          0        \s
      TCP  127.96.0.80:80 rr persistent 60
        -> 10.244.1.2:8080              Masq    1      3          0        \s
        -> 10.244.1.3:8080              Masq    1      0          0        \s
        -> 10.244.1.4:8080              Masq    0      0          1        \s
      UDP  127.96.0.10:53 rr
        -> 10.244.1.2:53                Masq    1      0          7        \s
      """;

  private static String commands(Map<String, Server> wanted) {
    return IpvsVirtualServers.commands(LISTING, new TreeMap<>(wanted));
  }

  private static Server server(int affinitySeconds, String... endpoints) {
    return new Server(IpvsScheduler.RR, affinitySeconds, List.of(endpoints));
  }

  @Test
  void leavesMatchingServersUnchanged() {
    assertThat(
            commands(
                Map.of(
                    "-t 127.96.0.80:80", server(60, "10.244.1.2:8080", "10.244.1.3:8080"),
                    "-u 127.96.0.10:53", server(0, "10.244.1.2:53"))))
        .isEmpty();
  }

  @Test
  void comparesSchedulerFlagsAndIpv6Addresses() {
    String listing =
        """
        TCP  [fd00::9]:80 wlc
        TCP  [fd6b:6f6e:7469::80]:80 mh (mh-fallback,mh-port) persistent 60
          -> [::1.2.3.4]:8080             Masq    1      0          0
        """;
    String address = "-t [fd6b:6f6e:7469::80]:80";
    TreeMap<String, Server> desired = new TreeMap<>();
    desired.put(address, new Server(IpvsScheduler.MH, 60, List.of("[::102:304]:8080")));
    assertThat(IpvsVirtualServers.commands(listing, desired)).isEmpty();
    desired.put(address, new Server(IpvsScheduler.LC, 60, List.of("[::102:304]:8080")));
    assertThat(IpvsVirtualServers.commands(listing, desired))
        .isEqualTo("-E " + address + " -s lc -p 60\n");
  }

  @Test
  void ipv6VirtualIpsDifferForEveryBitAndCannotBeEndpoints() {
    BigInteger clusterIp = IpAddresses.number("fd00:10:96::80");
    List<String> all = new ArrayList<>();
    for (int bit = 0; bit < 128; bit++) {
      String address = IpAddresses.text(clusterIp.flipBit(bit), IpFamily.IPV6);
      all.add(Ipv6RelayAddresses.virtualIp(address, false));
      all.add(Ipv6RelayAddresses.virtualIp(address, true));
    }
    assertThat(all)
        .doesNotHaveDuplicates()
        .allMatch(IpAddressParser.RELAY_CIDR::contains)
        .allMatch(address -> IpAddressParser.parseUnicast(address).isEmpty());
  }

  @Test
  void drainsRemovedEndpoint() {
    assertThat(commands(Map.of("-u 127.96.0.10:53", server(0, "10.244.1.9:53"))))
        .isEqualTo(
            """
            -a -u 127.96.0.10:53 -r 10.244.1.9:53 -m -w 1
            -e -t 127.96.0.80:80 -r 10.244.1.2:8080 -m -w 0
            -d -t 127.96.0.80:80 -r 10.244.1.3:8080
            -d -u 127.96.0.10:53 -r 10.244.1.2:53
            """);
  }

  @Test
  void restoresWeightOfReturningEndpoint() {
    assertThat(
            commands(
                Map.of(
                    "-t 127.96.0.80:80",
                    server(0, "10.244.1.2:8080", "10.244.1.3:8080", "10.244.1.4:8080"),
                    "-t 127.96.0.81:80",
                    server(0, "10.244.1.2:8080"))))
        .isEqualTo(
            """
            -E -t 127.96.0.80:80 -s rr
            -e -t 127.96.0.80:80 -r 10.244.1.4:8080 -m -w 1
            -A -t 127.96.0.81:80 -s rr
            -a -t 127.96.0.81:80 -r 10.244.1.2:8080 -m -w 1
            -d -u 127.96.0.10:53 -r 10.244.1.2:53
            -D -u 127.96.0.10:53
            """);
  }
}
