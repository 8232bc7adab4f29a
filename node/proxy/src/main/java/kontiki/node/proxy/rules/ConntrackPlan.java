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
import org.jspecify.annotations.Nullable;

/**
 * Decides which conntrack entries to delete after the rules change, since NAT rules see only the
 * first packet of a flow. A UDP flow lives as long as the client keeps sending. A TCP SYN is
 * retransmitted to the original endpoint for two minutes, even if that pod is gone. Once the entry
 * is deleted, the flow follows the new rules. Pure.
 */
public final class ConntrackPlan {
  /** Each call scans all flows, so above this many addresses a single call covers them all. */
  static final int MOST_NAMED = 8;

  private static final List<String> UNANSWERED =
      List.of("-D", "-p", "tcp", "--state", "SYN_SENT", "--dst-nat");

  /** The traffic policy, source ranges and endpoints of one destination. */
  private record Lead(boolean isLocal, List<String> sources, List<Endpoint> endpoints) {
    boolean hasTermsOf(Lead other) {
      return isLocal == other.isLocal && sources.equals(other.sources);
    }
  }

  private ConntrackPlan() {}

  /**
   * Returns the arguments of each {@code conntrack} call, in a stable order. The calls delete UDP
   * flows, by original destination, whose endpoint was removed or whose destination was added,
   * removed or given another policy, and TCP connections in SYN_SENT to removed endpoints.
   */
  public static List<List<String>> between(
      Collection<ServicePort> before, Collection<ServicePort> after) {
    List<List<String>> calls = new ArrayList<>();
    for (IpFamily family : IpFamily.values()) {
      for (List<String> call : ofFamily(of(family, before), of(family, after))) {
        // conntrack handles one IP family per call, and defaults to IPv4.
        calls.add(family == IpFamily.IPV4 ? call : with(with(call, "--family"), "ipv6"));
      }
    }
    return calls;
  }

  private static List<ServicePort> of(IpFamily family, Collection<ServicePort> services) {
    return services.stream().filter(service -> service.family() == family).toList();
  }

  private static List<List<String>> ofFamily(
      Collection<ServicePort> before, Collection<ServicePort> after) {
    SortedMap<String, ServicePort> old = changed(before, after);
    SortedMap<String, ServicePort> now = changed(after, before);
    List<List<String>> calls = new ArrayList<>();
    SortedSet<String> silent = new TreeSet<>();
    SortedSet<String> ids = new TreeSet<>(old.keySet());
    ids.addAll(now.keySet());
    for (String id : ids) {
      ServicePort was = old.get(id);
      ServicePort is = now.get(id);
      calls.addAll(udp(leads(was), leads(is)));
      if (was != null && was.protocol() == Protocol.TCP) {
        silent.addAll(gone(used(was), is == null ? List.of() : used(is)));
      }
    }
    if (silent.size() > MOST_NAMED) {
      calls.add(UNANSWERED);
    } else {
      silent.forEach(address -> calls.add(with(UNANSWERED, address)));
    }
    return calls;
  }

  /**
   * Returns the ports of the first collection that are missing or different in the second, by ID.
   */
  private static SortedMap<String, ServicePort> changed(
      Collection<ServicePort> these, Collection<ServicePort> others) {
    Map<String, ServicePort> byId = HashMap.newHashMap(others.size());
    others.forEach(other -> byId.put(other.id(), other));
    SortedMap<String, ServicePort> changed = new TreeMap<>();
    for (ServicePort one : these) {
      if (!one.equals(byId.get(one.id()))) {
        changed.put(one.id(), one);
      }
    }
    return changed;
  }

  private static List<List<String>> udp(
      Map<List<String>, Lead> before, Map<List<String>, Lead> after) {
    Set<List<String>> destinations = new LinkedHashSet<>(before.keySet());
    destinations.addAll(after.keySet());
    List<List<String>> calls = new ArrayList<>();
    for (List<String> destination : destinations) {
      Lead was = before.get(destination);
      Lead is = after.get(destination);
      if (was != null && is != null && was.hasTermsOf(is)) {
        gone(was.endpoints(), is.endpoints())
            .forEach(address -> calls.add(call(destination, address)));
      } else {
        calls.add(call(destination, ""));
      }
    }
    return calls;
  }

  /** Returns the addresses of the endpoints that were removed or changed their port. */
  private static List<String> gone(List<Endpoint> before, List<Endpoint> after) {
    Set<String> kept = after.stream().map(ConntrackPlan::place).collect(Collectors.toSet());
    return before.stream()
        .filter(one -> !kept.contains(place(one)))
        .map(Endpoint::address)
        .distinct()
        .toList();
  }

  private static String place(Endpoint endpoint) {
    return endpoint.address() + " " + endpoint.port();
  }

  /** Returns every endpoint that can receive traffic. */
  private static List<Endpoint> used(ServicePort service) {
    return service.internalLocal() || service.externalLocal()
        ? Stream.concat(service.clusterEndpoints().stream(), service.localEndpoints().stream())
            .toList()
        : service.clusterEndpoints();
  }

  /**
   * Returns the routes of a UDP Service that have endpoints, keyed by the conntrack arguments for
   * their destination.
   */
  private static Map<List<String>, Lead> leads(@Nullable ServicePort service) {
    Map<List<String>, Lead> leads = new LinkedHashMap<>();
    if (service == null || service.protocol() != Protocol.UDP) {
      return leads;
    }
    Function<String, List<String>> at =
        address ->
            List.of("--orig-dst", address, "--orig-port-dst", Integer.toString(service.port()));
    boolean isLocal = service.externalLocal();
    Lead inner = new Lead(service.internalLocal(), List.of(), service.internalEndpoints());
    Lead outer = new Lead(isLocal, List.of(), isLocal ? used(service) : service.clusterEndpoints());
    Lead guarded = new Lead(isLocal, service.balancer().sourceRanges(), outer.endpoints());
    service.clusterAddresses().forEach(address -> leads.put(at.apply(address), inner));
    service.externalAddresses().forEach(address -> leads.put(at.apply(address), outer));
    service.balancer().addresses().forEach(address -> leads.put(at.apply(address), guarded));
    if (service.nodePort() != 0) {
      leads.put(List.of("--orig-port-dst", Integer.toString(service.nodePort())), outer);
    }
    leads.values().removeIf(lead -> lead.endpoints().isEmpty());
    return leads;
  }

  private static List<String> call(List<String> destination, String endpoint) {
    List<String> call = new ArrayList<>(List.of("-D", "-p", "udp"));
    call.addAll(destination);
    return endpoint.isEmpty() ? call : with(with(call, "--dst-nat"), endpoint);
  }

  private static List<String> with(List<String> words, String last) {
    return Stream.concat(words.stream(), Stream.of(last)).toList();
  }
}
