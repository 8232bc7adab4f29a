package kontiki.node.setup.cli.options;

import java.util.List;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.IpFamily;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A picocli mixin for {@code --node-ip}, the IP addresses of this node. */
public final class NodeIpFlag {
  @Option(
      names = "--node-ip",
      split = ",",
      paramLabel = "ADDRESS",
      description = {
        "The node's IP address; one of each IP family in a dual-stack cluster",
        "(default: the source addresses of its outgoing traffic)."
      })
  private List<String> nodeIps = List.of();

  /**
   * Returns the addresses that the user specified.
   *
   * @param advertised the value of {@code --apiserver-advertise-address}, which takes precedence;
   *     null if not set
   */
  public List<String> addresses(@Nullable String advertised) {
    return Stream.concat(Stream.ofNullable(advertised), nodeIps.stream()).toList();
  }

  /** Returns an existing node's address in each IP family: the specified or the current one. */
  public List<String> addresses(@Nullable String advertised, List<String> current) {
    List<String> specified = addresses(advertised);
    return current.stream()
        .map(one -> IpFamily.of(one).among(specified).stream().findFirst().orElse(one))
        .toList();
  }
}
