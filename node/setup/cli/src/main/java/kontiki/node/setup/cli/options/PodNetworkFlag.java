package kontiki.node.setup.cli.options;

import java.util.Optional;
import kontiki.node.proxy.network.PodNetworkMode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A picocli mixin for {@code --pod-network}, which selects how pod traffic crosses nodes. */
public final class PodNetworkFlag {
  @Option(
      names = "--pod-network",
      paramLabel = "MODE",
      description =
          "How pod traffic crosses nodes: routes (all nodes on one network segment), vxlan (any"
              + " network), encrypted (WireGuard), cloud (routes of a cloud controller manager) or,"
              + " for init, none (another CNI plugin) (default: routes). Also applies to a running"
              + " cluster.")
  private @Nullable String value;

  /**
   * Returns the selected mode; empty to leave it unchanged.
   *
   * @throws IllegalArgumentException if the mode is unknown
   */
  public Optional<PodNetworkMode> mode() {
    return Optional.ofNullable(value).map(PodNetworkMode::of);
  }
}
