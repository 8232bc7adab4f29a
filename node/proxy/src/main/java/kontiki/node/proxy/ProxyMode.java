package kontiki.node.proxy;

import java.io.IOException;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import kontiki.node.proxy.policy.PolicyRules;
import kontiki.node.proxy.program.Surroundings;
import kontiki.node.proxy.relay.UserspaceProxy;
import kontiki.node.proxy.rules.IptablesProxy;
import kontiki.node.proxy.rules.IpvsProxy;
import kontiki.node.proxy.rules.IpvsServers;
import kontiki.node.proxy.rules.NftablesProxy;
import kontiki.node.proxy.rules.Ranges;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServiceProxy;

/** The proxy modes, named as in kube-proxy. */
public enum ProxyMode {
  NFTABLES,
  IPTABLES,
  IPVS,
  USERSPACE;

  private static final Ranges NONE = new Ranges("0.0.0.0/32", "0.0.0.0/32", "");

  /**
   * Parses a mode name.
   *
   * @throws IllegalArgumentException if the mode is not supported; the message lists alternatives
   */
  public static ProxyMode of(String word) {
    return switch (word) {
      case "nftables" -> NFTABLES;
      case "iptables" -> IPTABLES;
      case "userspace" -> USERSPACE;
      case "ipvs" -> IPVS;
      case "kernelspace" ->
          throw new IllegalArgumentException(
              "--proxy-mode=kernelspace is for Windows; use --proxy-mode=nftables");
      default ->
          throw new IllegalArgumentException(
              "unknown proxy mode '" + word + "'; use nftables, iptables, ipvs or userspace");
    };
  }

  /**
   * Checks that this host supports the mode.
   *
   * @throws IllegalArgumentException if it does not; the message suggests an alternative
   */
  public void check() {
    if (this == IPVS) {
      IpvsServers.missing()
          .ifPresent(why -> {
            throw new IllegalArgumentException(
                "--proxy-mode=ipvs: "
                    + why
                    + "; or use --proxy-mode=nftables, which scales to many Services equally well");
          });
    }
  }

  /** Returns the hook at which network policies filter packets. */
  PolicyRules.Where policies() {
    return this == IPVS ? PolicyRules.Where.LEAVING : PolicyRules.Where.FORWARDED;
  }

  /** Returns the name used in flags. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Creates the proxy for this mode. It removes the rules of other modes once its own are applied.
   */
  public ServiceProxy proxy(Surroundings node, List<Ranges> ranges, SelectorProvider sockets) {
    Optional<Ranges> other = ranges.stream().filter(one -> one.cluster().contains(":")).findAny();
    if (this != NFTABLES && other.isPresent()) {
      throw new IllegalArgumentException(
          "--proxy-mode=%s does not support IPv6, but the cluster has the pod CIDR %s; use --proxy-mode=nftables"
              .formatted(word(), other.get().cluster()));
    }
    ServiceProxy nftables = new NftablesProxy(node, ranges);
    ServiceProxy iptables = new IptablesProxy(node, ranges.getFirst());
    IpvsServers servers = new IpvsServers(node);
    return switch (this) {
      case NFTABLES -> new Alone(nftables, iptables::remove, servers::remove);
      case IPTABLES -> new Alone(iptables, nftables::remove, servers::remove);
      case IPVS -> new Alone(new IpvsProxy(nftables, servers), iptables::remove);
      case USERSPACE ->
          new Alone(new UserspaceProxy(nftables, sockets), iptables::remove, servers::remove);
    };
  }

  /** Removes the rules of every mode from a node. */
  static void removeAll(Surroundings node) throws IOException {
    new NftablesProxy(node, List.of()).remove();
    new IptablesProxy(node, NONE).remove();
    new IpvsServers(node).remove();
  }

  /** Removes the rules of another mode. */
  private interface Removal {
    void remove() throws IOException;
  }

  /** Wraps a proxy and removes the rules of other modes after its first successful apply. */
  private static final class Alone implements ServiceProxy {
    private final ServiceProxy chosen;
    private final List<Removal> others;
    private boolean isAlone;

    Alone(ServiceProxy chosen, Removal... others) {
      this.chosen = chosen;
      this.others = List.of(others);
    }

    @Override
    public void apply(List<ServicePlan> services) throws IOException {
      chosen.apply(services);
      if (!isAlone) {
        for (Removal other : others) {
          other.remove();
        }
        isAlone = true;
      }
    }

    @Override
    public boolean showClients(boolean needed) {
      return chosen.showClients(needed);
    }

    @Override
    public Optional<String> check(List<ServicePlan> services) throws IOException {
      return chosen.check(services);
    }

    @Override
    public void verify() throws IOException {
      chosen.verify();
    }

    @Override
    public void remove() throws IOException {
      chosen.remove();
    }
  }
}
