package kontiki.node.proxy.network;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Generates a node's CNI configuration: a bridge with host-local IPAM, then portmap for host ports.
 * Masquerading is left to the proxy's rules.
 */
final class CniConfiguration {

  static final String NETWORK_NAME = "kontiki";

  private CniConfiguration() {}

  /**
   * Returns the configuration list as JSON.
   *
   * @param podCidrs the node's pod CIDRs; each pod gets one IP from each
   * @param dataDir the IPAM directory, which must not be shared between nodes
   * @param mtu the pod MTU; 0 for the kernel's default
   */
  static String render(List<String> podCidrs, Path dataDir, int mtu) {
    for (String range : podCidrs) {
      if (!range.matches("[0-9a-fA-F.:]+/\\d+")) {
        throw new IllegalArgumentException("not a CIDR: " + range);
      }
    }
    return """
    {
      "cniVersion": "0.4.0",
      "name": "%s",
      "plugins": [
        {
          "type": "bridge",
          "bridge": "%s",
          "isGateway": true,
          "isDefaultGateway": true,
          "forceAddress": true,
          "hairpinMode": true,
          "ipMasq": false,%s
          "ipam": {
            "type": "host-local",
            "dataDir": "%s",
            "ranges": [%s]
          }
        },
        {
          "type": "portmap",
          "capabilities": { "portMappings": true },
          "snat": true
        }
      ]
    }
    """
        .formatted(
            NETWORK_NAME,
            PodNetwork.BRIDGE,
            mtu == 0 ? "" : "\n      \"mtu\": " + mtu + ",",
            quoted(dataDir),
            podCidrs.stream()
                .map("[{ \"subnet\": \"%s\" }]"::formatted)
                .collect(Collectors.joining(", ")));
  }

  private static String quoted(Path path) {
    return path.toString().replace("\\", "\\\\").replace("\"", "\\\"");
  }
}
