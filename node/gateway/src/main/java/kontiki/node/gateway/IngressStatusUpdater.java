package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressLoadBalancerIngress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the gateway's addresses in the status of its Ingresses. Gateways configured with the
 * same addresses write the same status, so several can run at once.
 */
final class IngressStatusUpdater implements AutoCloseable {
  private final ApiClient api;
  private final List<String> addresses;
  private final WorkLoop<String> loop;
  private volatile Set<String> outdated = Set.of();

  /**
   * @param addresses IP addresses or hostnames; none to leave the status alone
   */
  IngressStatusUpdater(ApiClient api, List<String> addresses, InstantSource clock) {
    this.api = api;
    this.addresses = addresses;
    this.loop = new WorkLoop<>("ingress-status", new WorkQueue<>(clock), this::reconcile);
  }

  /** Takes the Ingresses whose routes are in use, because clients wait for the address. */
  void publish(List<Ingress> served) {
    outdated =
        served.stream()
            .filter(one -> !addresses.isEmpty() && !addresses.equals(publishedAddresses(one)))
            .map(Store::key)
            .collect(Collectors.toSet());
    outdated.stream().filter(key -> loop.queue().failures(key) == 0).forEach(loop.queue()::add);
  }

  void start() {
    loop.start(1);
  }

  Optional<String> stuck() {
    return loop.stuck();
  }

  private @Nullable Duration reconcile(String key) {
    if (outdated.contains(key)) {
      var entries = addresses.stream().map(IngressStatusUpdater::entry).toList();
      var patch = Map.of("status", Map.of("loadBalancer", Map.of("ingress", entries)));
      api.resource(Ingress.class)
          .inNamespace(Store.namespaceOf(key))
          .mergePatchStatus(Store.nameOf(key), patch);
    }
    return null;
  }

  private static Map<String, String> entry(String address) {
    return Map.of(IpAddresses.isAddress(address) ? "ip" : "hostname", address);
  }

  private static List<String> publishedAddresses(Ingress ingress) {
    if (ingress.getStatus() == null
        || ingress.getStatus().getLoadBalancer() == null
        || ingress.getStatus().getLoadBalancer().getIngress() == null) {
      return List.of();
    }
    return ingress.getStatus().getLoadBalancer().getIngress().stream()
        .map(IngressStatusUpdater::address)
        .toList();
  }

  private static String address(IngressLoadBalancerIngress entry) {
    return String.valueOf(entry.getIp() == null ? entry.getHostname() : entry.getIp());
  }

  @Override
  public void close() {
    loop.close();
  }
}
