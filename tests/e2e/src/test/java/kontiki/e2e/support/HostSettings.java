package kontiki.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;

/** A record of a host's state, firewall rules and forwarding settings. */
public record HostSettings(Host host, List<String> state, String network) {
  private static final String NETWORK =
      "iptables -S; sysctl net.ipv4.ip_forward net.ipv4.conf net.ipv6.conf.all.forwarding";

  public static HostSettings of(Host host) {
    return new HostSettings(host, Cluster.state(host), host.shell(NETWORK).output());
  }

  public void awaitRestored() {
    Poll.within(
        10,
        () -> {
          Cluster.assertState(host, state);
          assertThat(host.shell(NETWORK).output()).isEqualTo(network);
        });
  }
}
