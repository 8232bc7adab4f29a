package kontiki.node.proxy.dns;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import kontiki.node.proxy.dns.ServiceDnsInfo.Host;

/**
 * Finds the Services that give an address its PTR records. These come from the first namespace to
 * claim it: ClusterIPs take precedence over pods, pods over manually listed endpoints, and then the
 * oldest Service. It is rebuilt for every change, so it is one array of numbers. Immutable.
 */
final class ReverseDnsIndex {
  private static final int MAX_SERVICES_PER_ADDRESS = 32;
  private static final Comparator<ServiceDnsInfo> OLDEST_FIRST =
      Comparator.comparing(ServiceDnsInfo::created).thenComparing(ServiceDnsInfo::namespace);

  private enum Source {
    CLUSTER_IP,
    POD,
    MANUAL
  }

  private final List<ServiceDnsInfo> byAge;

  /** Sorted claims: an address's hash in the upper half, and its precedence in the lower. */
  private final long[] claims;

  ReverseDnsIndex(Collection<ServiceDnsInfo> services) {
    byAge = services.stream().sorted(OLDEST_FIRST).toList();
    LongStream.Builder all = LongStream.builder();
    for (int age = 0; age < byAge.size(); age++) {
      for (InetAddress address : byAge.get(age).addresses()) {
        all.add(claim(address, Source.CLUSTER_IP, age));
      }
      for (Host host : byAge.get(age).hosts()) {
        all.add(claim(host.address(), source(host), age));
      }
    }
    claims = all.build().toArray();
    Arrays.sort(claims);
  }

  private long claim(InetAddress address, Source source, int age) {
    // Never 0, so that a search for the hash alone ends before its first claim.
    int precedence = 1 + source.ordinal() * byAge.size() + age;
    return (long) address.hashCode() << Integer.SIZE | precedence;
  }

  private static Source source(Host host) {
    return host.isPod() ? Source.POD : Source.MANUAL;
  }

  /** Returns the Services that own the address, in the order of their precedence. */
  List<ServiceDnsInfo> owners(InetAddress address) {
    List<ServiceDnsInfo> owners = new ArrayList<>();
    int first = -1 - Arrays.binarySearch(claims, (long) address.hashCode() << Integer.SIZE);
    for (int i = first;
        i < claims.length
            && claims[i] >> Integer.SIZE == address.hashCode()
            && owners.size() < MAX_SERVICES_PER_ADDRESS;
        i++) {
      int precedence = (int) claims[i] - 1;
      ServiceDnsInfo service = byAge.get(precedence % byAge.size());
      if ((i == first || claims[i] != claims[i - 1])
          && (owners.isEmpty() || owners.getFirst().namespace().equals(service.namespace()))
          && has(service, address, Source.values()[precedence / byAge.size()])) {
        owners.add(service);
      }
    }
    return owners;
  }

  /** IPv6 addresses can have the same hash. */
  private static boolean has(ServiceDnsInfo service, InetAddress address, Source source) {
    return source == Source.CLUSTER_IP
        ? service.addresses().contains(address)
        : service.hosts().stream()
            .anyMatch(host -> source(host) == source && host.address().equals(address));
  }
}
