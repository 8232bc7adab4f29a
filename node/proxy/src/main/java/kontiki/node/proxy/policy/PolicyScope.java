package kontiki.node.proxy.policy;

import java.util.Optional;
import kontiki.node.proxy.network.OtherPlugin;
import kontiki.node.proxy.network.PodNetwork;

/** For which pods of a node the proxy sees to policies: that depends on who makes their network. */
public enum PolicyScope {
  /** All have addresses of the node's range; one that is not known yet gets nothing. */
  RANGE("hold for all pods"),

  /** The plugin has rules of its own; pods from before it are still at the bridge. */
  BRIDGE("are left to it, but for pods from before it"),

  /** Pods may have any address. */
  KNOWN("hold only for what this node forwards, and from when a pod's address is known");

  private final String words;

  PolicyScope(String words) {
    this.words = words;
  }

  /** The one with this plugin, or without any. */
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

  /** What becomes of policies, for people. */
  public String words() {
    return words;
  }

  /** How a rule begins that is for packets with such a pod on one side: saddr or daddr. */
  String match(String ip, String side, String range) {
    return switch (this) {
      case RANGE -> ip + " " + side + " " + range + " ";
      case BRIDGE ->
          "%s \"%s\" ".formatted(side.equals("saddr") ? "iifname" : "oifname", PodNetwork.BRIDGE);
      case KNOWN -> "";
    };
  }
}
