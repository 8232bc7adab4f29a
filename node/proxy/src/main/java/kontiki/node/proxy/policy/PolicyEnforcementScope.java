package kontiki.node.proxy.policy;

import java.util.Optional;
import kontiki.node.proxy.network.ExternalCniPlugin;
import kontiki.node.proxy.network.PodNetwork;

/** The pods of a node for which the proxy enforces policies, depending on the CNI plugin. */
public enum PolicyEnforcementScope {
  /** All pods have IPs in the node's pod CIDR. Traffic of an IP not yet known is dropped. */
  POD_CIDR("are enforced for all pods"),

  /** The plugin enforces policies itself. Only older pods still on the bridge are covered. */
  BRIDGE("are left to that plugin, except for pods that predate it"),

  /** Pods may have any IP, so only known pods are covered. */
  KNOWN_PODS("are enforced only for traffic that this node forwards, once a pod's IP is known");

  /** The annotation of a Node that says whether NetworkPolicies cover all of its pods. */
  public static final String ANNOTATION = "kontiki.io/network-policies";

  /** The value of {@link #ANNOTATION} if they do. */
  public static final String ENFORCED = "enforced";

  private final String description;

  PolicyEnforcementScope(String description) {
    this.description = description;
  }

  /** Returns the scope for a third-party plugin, or for the built-in network. */
  public static PolicyEnforcementScope of(Optional<ExternalCniPlugin> external) {
    return external
        .filter(ExternalCniPlugin::replacesPodNetwork)
        .map(plugin ->
            switch (plugin.type()) {
              case "flannel" -> POD_CIDR;
              case "calico", "cilium-cni" -> BRIDGE;
              default -> KNOWN_PODS;
            })
        .orElse(POD_CIDR);
  }

  /** Returns the value of {@link #ANNOTATION}. */
  public String annotationValue() {
    return this == KNOWN_PODS ? "partial" : ENFORCED;
  }

  /** Describes the scope for a log message. */
  public String description() {
    return description;
  }

  /** Returns the rule prefix that matches a covered pod on the given side: saddr or daddr. */
  String match(String ip, String side, String podCidr) {
    return switch (this) {
      case POD_CIDR -> ip + " " + side + " " + podCidr + " ";
      case BRIDGE ->
          "%s \"%s\" ".formatted(side.equals("saddr") ? "iifname" : "oifname", PodNetwork.BRIDGE);
      case KNOWN_PODS -> "";
    };
  }
}
