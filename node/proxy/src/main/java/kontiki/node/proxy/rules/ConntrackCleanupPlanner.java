package kontiki.node.proxy.rules;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.Protocol;
import org.jspecify.annotations.Nullable;

/**
 * Decides which conntrack entries to delete after the rules change, since NAT rules see only the
 * first packet of a flow. A UDP flow lives as long as the client keeps sending. A TCP SYN is
 * retransmitted to the original endpoint for two minutes, even if that pod is gone. Once the entry
 * is deleted, the flow follows the new rules. Pure.
 */
public final class ConntrackCleanupPlanner {
  /** Each call scans all flows, so above this many addresses a single call covers them all. */
  static final int MAX_ADDRESS_CALLS = 8;

  private static final List<String> DELETE_SYN_SENT =
      List.of("-D", "-p", "tcp", "--state", "SYN_SENT", "--dst-nat");

  /** The traffic policy, source ranges and endpoints of one destination. */
  private record Route(boolean isLocal, List<String> sources, List<ServiceEndpoint> endpoints) {
    boolean hasSamePolicy(Route other) {
      return isLocal == other.isLocal && sources.equals(other.sources);
    }
  }

  private ConntrackCleanupPlanner() {}

  /**
   * Returns the arguments of each {@code conntrack} call, in a stable order. The calls delete UDP
   * flows, by original destination, whose endpoint was removed or whose destination was added,
   * removed or given another policy, and TCP connections in SYN_SENT to removed endpoints.
   */
  public static List<List<String>> between(
      Collection<ServicePortInfo> before, Collection<ServicePortInfo> after) {
    List<List<String>> calls = new ArrayList<>();
    for (IpFamily family : IpFamily.values()) {
      for (List<String> call : ofFamily(of(family, before), of(family, after))) {
        // conntrack handles one IP family per call, and defaults to IPv4.
        calls.add(family == IpFamily.IPV4 ? call : with(with(call, "--family"), "ipv6"));
      }
    }
    return calls;
  }

  private static List<ServicePortInfo> of(IpFamily family, Collection<ServicePortInfo> services) {
    return services.stream().filter(service -> service.family() == family).toList();
  }

  private static List<List<String>> ofFamily(
      Collection<ServicePortInfo> before, Collection<ServicePortInfo> after) {
    SortedMap<String, ServicePortInfo> old = changed(before, after);
    SortedMap<String, ServicePortInfo> now = changed(after, before);
    List<List<String>> calls = new ArrayList<>();
    SortedSet<String> removedAddresses = new TreeSet<>();
    SortedSet<String> ids = new TreeSet<>(old.keySet());
    ids.addAll(now.keySet());
    for (String id : ids) {
      ServicePortInfo previous = old.get(id);
      ServicePortInfo current = now.get(id);
      calls.addAll(udp(udpRoutes(previous), udpRoutes(current)));
      if (previous != null && previous.protocol() == Protocol.TCP) {
        removedAddresses.addAll(
            removedAddresses(
                usedEndpoints(previous), current == null ? List.of() : usedEndpoints(current)));
      }
    }
    if (removedAddresses.size() > MAX_ADDRESS_CALLS) {
      calls.add(DELETE_SYN_SENT);
    } else {
      removedAddresses.forEach(address -> calls.add(with(DELETE_SYN_SENT, address)));
    }
    return calls;
  }

  /** Returns the ports that are missing or different in {@code others}, by ID. */
  private static SortedMap<String, ServicePortInfo> changed(
      Collection<ServicePortInfo> ports, Collection<ServicePortInfo> others) {
    Map<String, ServicePortInfo> byId = HashMap.newHashMap(others.size());
    others.forEach(other -> byId.put(other.id(), other));
    SortedMap<String, ServicePortInfo> changed = new TreeMap<>();
    for (ServicePortInfo one : ports) {
      if (!one.equals(byId.get(one.id()))) {
        changed.put(one.id(), one);
      }
    }
    return changed;
  }

  private static List<List<String>> udp(
      Map<List<String>, Route> before, Map<List<String>, Route> after) {
    Set<List<String>> destinations = new LinkedHashSet<>(before.keySet());
    destinations.addAll(after.keySet());
    List<List<String>> calls = new ArrayList<>();
    for (List<String> destination : destinations) {
      Route previous = before.get(destination);
      Route current = after.get(destination);
      if (previous != null && current != null && previous.hasSamePolicy(current)) {
        removedAddresses(previous.endpoints(), current.endpoints())
            .forEach(address -> calls.add(call(destination, address)));
      } else {
        calls.add(call(destination, ""));
      }
    }
    return calls;
  }

  /** Returns the addresses of the endpoints that were removed or changed their port. */
  private static List<String> removedAddresses(
      List<ServiceEndpoint> before, List<ServiceEndpoint> after) {
    Set<String> kept =
        after.stream().map(ConntrackCleanupPlanner::addressAndPort).collect(Collectors.toSet());
    return before.stream()
        .filter(one -> !kept.contains(addressAndPort(one)))
        .map(ServiceEndpoint::address)
        .distinct()
        .toList();
  }

  private static String addressAndPort(ServiceEndpoint endpoint) {
    return endpoint.address() + " " + endpoint.port();
  }

  /** Returns every endpoint that can receive traffic. */
  private static List<ServiceEndpoint> usedEndpoints(ServicePortInfo service) {
    return service.policy().internalLocal() || service.policy().externalLocal()
        ? Stream.concat(service.clusterEndpoints().stream(), service.localEndpoints().stream())
            .toList()
        : service.clusterEndpoints();
  }

  /**
   * Returns the routes of a UDP Service that have endpoints, keyed by the conntrack arguments for
   * their destination.
   */
  private static Map<List<String>, Route> udpRoutes(@Nullable ServicePortInfo service) {
    Map<List<String>, Route> routes = new LinkedHashMap<>();
    if (service == null || service.protocol() != Protocol.UDP) {
      return routes;
    }
    Function<String, List<String>> at =
        address ->
            List.of("--orig-dst", address, "--orig-port-dst", Integer.toString(service.port()));
    boolean isLocal = service.policy().externalLocal();
    Route internal =
        new Route(service.policy().internalLocal(), List.of(), service.internalEndpoints());
    Route external =
        new Route(
            isLocal, List.of(), isLocal ? usedEndpoints(service) : service.clusterEndpoints());
    Route loadBalancer =
        new Route(isLocal, service.loadBalancer().sourceRanges(), external.endpoints());
    service.clusterAddresses().forEach(address -> routes.put(at.apply(address), internal));
    service.externalAddresses().forEach(address -> routes.put(at.apply(address), external));
    service
        .loadBalancer()
        .addresses()
        .forEach(address -> routes.put(at.apply(address), loadBalancer));
    if (service.nodePort() != 0) {
      routes.put(List.of("--orig-port-dst", Integer.toString(service.nodePort())), external);
    }
    routes.values().removeIf(route -> route.endpoints().isEmpty());
    return routes;
  }

  private static List<String> call(List<String> destination, String endpoint) {
    List<String> call = new ArrayList<>(List.of("-D", "-p", "udp"));
    call.addAll(destination);
    return endpoint.isEmpty() ? call : with(with(call, "--dst-nat"), endpoint);
  }

  private static List<String> with(List<String> args, String last) {
    return Stream.concat(args.stream(), Stream.of(last)).toList();
  }
}
