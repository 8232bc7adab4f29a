package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import io.fabric8.kubernetes.api.model.networking.v1.IngressLoadBalancerIngress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the gateway's addresses in the status of its Ingresses. Gateways configured with the
 * same addresses write the same status, so several can run at once.
 */
final class IngressStatuses implements AutoCloseable {
  private final ApiClient api;
  private final Store<Ingress> ingresses;
  private final Store<IngressClass> classes;
  private final List<String> addresses;
  private final WorkLoop<String> loop;

  /**
   * Must be called before the informers start.
   *
   * @param addresses IP addresses or hostnames
   */
  IngressStatuses(ApiClient api, ClusterView view, List<String> addresses, InstantSource clock) {
    this.api = api;
    this.ingresses = view.ingresses().store();
    this.classes = view.classes().store();
    this.addresses = addresses;
    this.loop = new WorkLoop<>("ingress-status", new WorkQueue<>(clock), this::write);
    Informer<Ingress> followed =
        view.ingresses().handler(ResourceHandler.each(one -> loop.queue().add(Store.key(one))));
    view.classes()
        .handler(
            ResourceHandler.each(
                one -> followed.store().list().forEach(each -> loop.queue().add(Store.key(each)))));
  }

  void start() {
    loop.start(1);
  }

  Optional<String> stuck() {
    return loop.stuck();
  }

  private @Nullable Duration write(String key) {
    Optional<Ingress> ingress = ingresses.get(key);
    if (ingress.isPresent()
        && IngressClasses.of(classes.list()).has(ingress.get())
        && !addresses.equals(written(ingress.get()))) {
      api.resource(Ingress.class)
          .inNamespace(Store.namespaceOf(key))
          .mergePatchStatus(
              Store.nameOf(key),
              Map.of(
                  "status",
                  Map.of(
                      "loadBalancer",
                      Map.of("ingress", addresses.stream().map(IngressStatuses::entry).toList()))));
    }
    return null;
  }

  private static Map<String, String> entry(String address) {
    return Map.of(IpAddresses.isAddress(address) ? "ip" : "hostname", address);
  }

  private static List<String> written(Ingress ingress) {
    if (ingress.getStatus() == null
        || ingress.getStatus().getLoadBalancer() == null
        || ingress.getStatus().getLoadBalancer().getIngress() == null) {
      return List.of();
    }
    return ingress.getStatus().getLoadBalancer().getIngress().stream()
        .map(IngressStatuses::address)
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
