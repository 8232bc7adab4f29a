package kontiki.node.proxy.policy;

import java.util.Optional;
import kontiki.node.proxy.network.OtherPlugin;
import kontiki.node.proxy.network.PodNetwork;

/**
 * The pods of a node for which the proxy enforces policies. It depends on the CNI plugin in use.
 */
public enum PolicyScope {
  /**
   * All pods have IPs in the node's pod CIDR. Traffic of an IP that is not known yet is dropped.
   */
  RANGE("are enforced for all pods"),

  /**
   * The plugin enforces policies itself. Only older pods, which are still on the bridge, are
   * covered.
   */
  BRIDGE("are left to that plugin, except for pods that predate it"),

  /** Pods may have any IP, so only known pods are covered. */
  KNOWN("are enforced only for traffic that this node forwards, once a pod's IP is known");

  private final String words;

  PolicyScope(String words) {
    this.words = words;
  }

  /** Returns the scope for a third-party plugin, or for the built-in network. */
  public static PolicyScope of(Optional<OtherPlugin> other) {
    return other
        .map(plugin ->
            switch (plugin.type()) {
              case "flannel" -> RANGE;
              case "calico", "cilium-cni" -> BRIDGE;
              default -> KNOWN;
            })
        .orElse(RANGE);
  }

  /** Describes the scope for a log message. */
  public String words() {
    return words;
  }

  /**
   * Returns the rule prefix that matches packets with a covered pod on the given side: saddr or
   * daddr.
   */
  String match(String ip, String side, String range) {
    return switch (this) {
      case RANGE -> ip + " " + side + " " + range + " ";
      case BRIDGE ->
          "%s \"%s\" ".formatted(side.equals("saddr") ? "iifname" : "oifname", PodNetwork.BRIDGE);
      case KNOWN -> "";
    };
  }
}
