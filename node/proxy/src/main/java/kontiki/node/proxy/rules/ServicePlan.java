package kontiki.node.proxy.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Describes how connections to one Service port are forwarded, independently of the proxy mode.
 * Pure and immutable.
 *
 * @param cluster the endpoints for traffic that may leave the node
 * @param local the endpoints for traffic that must stay on the node
 * @param frontends every address and port of the Service
 * @param relayedPodIps the pod IPs behind the endpoints, if these are relays
 */
public record ServicePlan(
    ServicePortInfo service,
    List<ServiceEndpoint> cluster,
    List<ServiceEndpoint> local,
    List<Frontend> frontends,
    List<String> relayedPodIps) {

  /** The chain that first handles a connection to a frontend. */
  enum EntryChain {
    /** Applies internalTrafficPolicy, and masquerades clients that are not pods. */
    INTERNAL,
    /** Applies externalTrafficPolicy. */
    EXTERNAL,
    /** Like EXTERNAL, but only for clients in the load balancer's source ranges. */
    FIREWALL
  }

  /** The action for a connection that no entry chain forwards. */
  enum DenyAction {
    /** Rejects it with an error. */
    REJECT,
    /** Drops it silently, as the API specifies. Another node may serve it. */
    DROP
  }

  /**
   * An address and port of the Service.
   *
   * @param address empty for a node port, which is open on all of the node's addresses
   */
  record Frontend(
      Optional<String> address,
      int port,
      Optional<EntryChain> entryChain,
      Optional<DenyAction> denyAction) {}

  public ServicePlan {
    cluster = List.copyOf(cluster);
    local = List.copyOf(local);
    frontends = List.copyOf(frontends);
    relayedPodIps = List.copyOf(relayedPodIps);
  }

  /** Computes the plan for a Service port. */
  public static ServicePlan of(ServicePortInfo service) {
    List<ServiceEndpoint> cluster = service.clusterEndpoints();
    List<ServiceEndpoint> local = service.localEndpoints();
    List<Frontend> frontends = new ArrayList<>();
    boolean hasEndpoints = !(service.policy().internalLocal() ? local : cluster).isEmpty();
    for (String address : service.clusterAddresses()) {
      frontends.add(
          new Frontend(
              Optional.of(address),
              service.port(),
              hasEndpoints ? Optional.of(EntryChain.INTERNAL) : Optional.empty(),
              hasEndpoints ? Optional.empty() : denyAction(cluster)));
    }
    boolean mayLackEndpoints =
        cluster.isEmpty() || service.policy().externalLocal() && local.isEmpty();
    Optional<DenyAction> fallback = mayLackEndpoints ? denyAction(cluster) : Optional.empty();
    Optional<EntryChain> external =
        cluster.isEmpty() ? Optional.empty() : Optional.of(EntryChain.EXTERNAL);
    for (String address : service.externalAddresses()) {
      frontends.add(new Frontend(Optional.of(address), service.port(), external, fallback));
    }
    boolean hasSourceRanges = service.loadBalancer().hasSourceRanges();
    for (String address : service.loadBalancer().addresses()) {
      frontends.add(
          new Frontend(
              Optional.of(address),
              service.port(),
              hasSourceRanges ? external.map(entryChain -> EntryChain.FIREWALL) : external,
              hasSourceRanges ? denyAction(cluster) : fallback));
    }
    if (service.nodePort() != 0) {
      frontends.add(new Frontend(Optional.empty(), service.nodePort(), external, fallback));
    }
    return new ServicePlan(service, cluster, local, frontends, List.of());
  }

  /** Rejects if the Service has no endpoints at all, and drops otherwise. */
  private static Optional<DenyAction> denyAction(List<ServiceEndpoint> cluster) {
    return Optional.of(cluster.isEmpty() ? DenyAction.REJECT : DenyAction.DROP);
  }

  /** Returns this plan with relays in place of the endpoints. The relays select the endpoint. */
  public ServicePlan withRelays(
      Optional<ServiceEndpoint> clusterRelay, Optional<ServiceEndpoint> localRelay) {
    return withRelays(clusterRelay, localRelay, List.of());
  }

  /** Returns this plan with relays that preserve the client IP and forward to these pods. */
  ServicePlan withRelays(
      Optional<ServiceEndpoint> clusterRelay,
      Optional<ServiceEndpoint> localRelay,
      List<String> pods) {
    return new ServicePlan(
        service.withoutAffinity(),
        clusterRelay.stream().toList(),
        localRelay.stream().toList(),
        frontends,
        pods);
  }

  /** Returns the endpoints for {@link EntryChain#INTERNAL}. */
  List<ServiceEndpoint> internal() {
    return service.policy().internalLocal() ? local : cluster;
  }

  boolean has(EntryChain entryChain) {
    return frontends.stream().anyMatch(one -> one.entryChain().equals(Optional.of(entryChain)));
  }
}
