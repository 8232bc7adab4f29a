package kontiki.node.proxy.network;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** How pod traffic is carried between nodes. */
public enum PodNetworkMode {
  /** Direct routes without encapsulation. All nodes must be on one L2 segment. */
  ROUTES,
  /** VXLAN encapsulation (RFC 7348), which works across routers. */
  VXLAN,
  /** WireGuard encryption, with keys signed by the nodes' certificates. */
  ENCRYPTED,
  /** No routes on the nodes. A cloud controller manager adds them to the cloud's network. */
  CLOUD,
  /** No pod network. Pods wait until another CNI plugin is installed. */
  NONE;

  /** Parses a mode name. */
  public static PodNetworkMode of(String name) {
    return Arrays.stream(values())
        .filter(mode -> mode.flagValue().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown pod network '" + name + "': choose one of " + flagValues()));
  }

  private static String flagValues() {
    return Arrays.stream(values()).map(PodNetworkMode::flagValue).collect(Collectors.joining(", "));
  }

  /** Returns the name used in flags and settings. */
  public String flagValue() {
    return name().toLowerCase(Locale.ROOT);
  }
}
