package kontiki.node.host.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.host.bringup.Clusters;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Processes;
import kontiki.node.host.cluster.Site;

/**
 * The host and cluster that the doctor examines.
 *
 * @param spec the cluster in the data directory, or else the one that a plain {@code up} would
 *     create
 * @param exists whether the data directory holds a cluster
 */
record Host(ClusterSpec spec, boolean exists, boolean isRunning, boolean isRoot) {

  static final Result ISOLATED =
      Result.skipped(
          "the cluster is isolated; '"
              + Called.NAME
              + " up --isolated=false' gives it outbound access");

  static Host find(Path dataDirectory) throws IOException {
    Optional<ClusterSpec> running = Clusters.running();
    Clusters.checkOnlyHere(dataDirectory);
    Optional<ClusterSpec> found = Clusters.in(dataDirectory);
    ClusterSpec planned =
        new ClusterSpec("", "", dataDirectory, 1, 1, Processes.UNCHOSEN, Optional.empty())
            .withOutbound(true);
    boolean isRoot = Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    return new Host(found.orElse(planned), found.isPresent(), running.isPresent(), isRoot);
  }

  static boolean isIsolated(ClusterSpec spec) {
    return !spec.site().isMachine() && !spec.outbound();
  }

  /** Returns the cluster's CIDRs, each with its name, such as {@code pod}. */
  static Map<String, String> cidrs(ClusterSpec spec) {
    Map<String, String> cidrs = new LinkedHashMap<>();
    Site site = spec.site();
    List.of(site.podRange().split(",")).forEach(cidr -> cidrs.put(cidr, "pod"));
    List.of(site.serviceRange().split(",")).forEach(cidr -> cidrs.put(cidr, "Service"));
    if (!site.isMachine()) {
      site.families().forEach(family -> cidrs.put(Addresses.nodeCidr(family), "node"));
    }
    return cidrs;
  }

  static boolean hasProgram(String name) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
  }
}
