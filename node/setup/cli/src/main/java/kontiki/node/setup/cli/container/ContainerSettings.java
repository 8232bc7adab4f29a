package kontiki.node.setup.cli.container;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.base.Release;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * A picocli mixin for what only a new container can change. The values are kept in its labels, and
 * are the defaults for the container that replaces it.
 */
public final class ContainerSettings {
  private static final String IMAGE_LABEL = "kontiki.image";
  private static final String PORTS_LABEL = "kontiki.ports";

  @Option(
      names = "--image",
      paramLabel = "IMAGE",
      description =
          "The image for --container, which is never pulled (default: the cluster's, or"
              + " localhost/kontiki:VERSION). A change restarts the cluster.")
  private @Nullable String image;

  @Option(
      names = "--publish",
      split = ",",
      paramLabel = "[HOST_PORT:]PORT",
      converter = PublishedPort.Converter.class,
      description =
          "With --container, publish a NodePort on 127.0.0.1, or choose the host's port for 6443,"
              + " 80 or 443. Repeatable. A new list replaces the earlier one, and restarts the"
              + " cluster.")
  private List<PublishedPort> ports = List.of();

  String image(ClusterContainer cluster) {
    return image != null
        ? image
        : cluster.label(IMAGE_LABEL).orElse("localhost/kontiki:" + Release.current().version());
  }

  List<PublishedPort> ports(ClusterContainer cluster) {
    String saved = cluster.label(PORTS_LABEL).orElse("");
    return !ports.isEmpty() || saved.isEmpty()
        ? ports.stream().distinct().toList()
        : Stream.of(saved.split("\\+")).map(PublishedPort::parse).toList();
  }

  Map<String, String> labels(ClusterContainer cluster) {
    List<String> published = ports(cluster).stream().map(PublishedPort::toString).sorted().toList();
    return Map.of(
        ClusterContainer.LABEL,
        cluster.name,
        IMAGE_LABEL,
        image(cluster),
        PORTS_LABEL,
        String.join("+", published));
  }

  boolean isChanged(ClusterContainer cluster) {
    return labels(cluster).entrySet().stream()
        .anyMatch(label -> !cluster.label(label.getKey()).orElse("").equals(label.getValue()));
  }
}
