package kontiki.node.setup.host.network;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.base.process.CommandRunner;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostClusters;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;

/** Chooses the CIDRs and ports of a new named cluster. The caller holds the host lock. */
public final class ClusterSlotAllocator {
  private static final int MAX_MEMBERS = 3;

  private ClusterSlotAllocator() {}

  /** Returns the first slot that no cluster, route, address or listener on this host uses. */
  public static ClusterSlot allocate(String name) throws IOException {
    List<ClusterSpec> clusters = new ArrayList<>(HostClusters.LOCAL.active());
    clusters.addAll(HostClusters.LOCAL.stopped());
    return allocate(
        name,
        clusters.stream().map(ClusterSpec::slot).toList(),
        routes(),
        ListeningSocket.all().stream().map(ListeningSocket::port).toList());
  }

  /**
   * Returns the destinations of all routes. Preflight installs {@code ip} later if it is missing.
   */
  private static List<String> routes() throws IOException {
    CommandRunner.Result result =
        CommandRunner.tryRun("", List.of("env", "ip", "-j", "route", "show", "table", "all"));
    if (!result.isSuccess()) {
      return List.of();
    }
    return Json.parseObject("{\"all\":" + result.output() + "}").objects("all").stream()
        .map(route -> route.string("dst", ""))
        .map(to -> IpAddresses.isAddress(to) ? to + "/" + IpFamily.of(to).bits() : to)
        .filter(IpAddresses::isCidr)
        .toList();
  }

  static ClusterSlot allocate(
      String name, List<ClusterSlot> taken, List<String> routes, List<Integer> ports)
      throws IOException {
    List<String> conflicts = new ArrayList<>();
    for (int number = 1; number <= ClusterSlot.MAX_NUMBER; number++) {
      ClusterSlot slot = new ClusterSlot(name, number);
      Optional<String> conflict =
          taken.stream()
              .filter(other -> other.number() == slot.number())
              .map(ClusterSlot::description)
              .findFirst()
              .or(() -> overlappingRoute(slot, routes))
              .or(() -> usedPort(slot, ports));
      if (conflict.isEmpty()) {
        return slot;
      }
      conflicts.add(conflict.get());
    }
    throw new IOException(
        "all %d sets of CIDRs and ports for named clusters are in use, by %s: remove one of these"
            .formatted(ClusterSlot.MAX_NUMBER, String.join(", ", conflicts)));
  }

  /**
   * A wider route, such as a VPN's 10.0.0.0/8, is no conflict: the cluster's routes override it.
   */
  private static Optional<String> overlappingRoute(ClusterSlot slot, List<String> routes) {
    return routes.stream()
        .filter(route ->
            slot.cidrs(IpFamily.of(route)).stream()
                .anyMatch(cidr -> IpAddresses.isWithin(route, cidr)))
        .findFirst()
        .map(route -> "the route " + route);
  }

  private static Optional<String> usedPort(ClusterSlot slot, List<Integer> ports) {
    return slot.hostPorts(MAX_MEMBERS).stream()
        .filter(ports::contains)
        .findFirst()
        .map(port -> "the listener on port " + port);
  }
}
