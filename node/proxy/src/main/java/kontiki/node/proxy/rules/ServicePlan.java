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
 * @param entrances every address and port of the Service
 * @param beyond the pod IPs behind the endpoints, if these are relays
 */
public record ServicePlan(
    ServicePort service,
    List<Endpoint> cluster,
    List<Endpoint> local,
    List<Entrance> entrances,
    List<String> beyond) {

  /** The chain that first handles a connection to a frontend. */
  enum Door {
    /** Applies internalTrafficPolicy, and masquerades clients that are not pods. */
    INTERNAL,
    /** Applies externalTrafficPolicy. */
    EXTERNAL,
    /** Like EXTERNAL, but only for clients in the load balancer's source ranges. */
    GUARDED
  }

  /** The action for a connection that no entry chain forwards. */
  enum Refusal {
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
  record Entrance(
      Optional<String> address, int port, Optional<Door> door, Optional<Refusal> refusal) {}

  public ServicePlan {
    cluster = List.copyOf(cluster);
    local = List.copyOf(local);
    entrances = List.copyOf(entrances);
    beyond = List.copyOf(beyond);
  }

  /** Computes the plan for a Service port. */
  public static ServicePlan of(ServicePort service) {
    List<Endpoint> cluster = service.clusterEndpoints();
    List<Endpoint> local = service.localEndpoints();
    List<Entrance> entrances = new ArrayList<>();
    boolean isServed = !(service.internalLocal() ? local : cluster).isEmpty();
    for (String address : service.clusterAddresses()) {
      entrances.add(
          new Entrance(
              Optional.of(address),
              service.port(),
              isServed ? Optional.of(Door.INTERNAL) : Optional.empty(),
              isServed ? Optional.empty() : refusal(cluster)));
    }
    boolean mayMiss = cluster.isEmpty() || service.externalLocal() && local.isEmpty();
    Optional<Refusal> missed = mayMiss ? refusal(cluster) : Optional.empty();
    Optional<Door> open = cluster.isEmpty() ? Optional.empty() : Optional.of(Door.EXTERNAL);
    for (String address : service.externalAddresses()) {
      entrances.add(new Entrance(Optional.of(address), service.port(), open, missed));
    }
    boolean isLimited = service.balancer().isLimited();
    for (String address : service.balancer().addresses()) {
      entrances.add(
          new Entrance(
              Optional.of(address),
              service.port(),
              isLimited ? open.map(door -> Door.GUARDED) : open,
              isLimited ? refusal(cluster) : missed));
    }
    if (service.nodePort() != 0) {
      entrances.add(new Entrance(Optional.empty(), service.nodePort(), open, missed));
    }
    return new ServicePlan(service, cluster, local, entrances, List.of());
  }

  /** Rejects if the Service has no endpoints at all, and drops otherwise. */
  private static Optional<Refusal> refusal(List<Endpoint> cluster) {
    return Optional.of(cluster.isEmpty() ? Refusal.REJECT : Refusal.DROP);
  }

  /** Returns this plan with relays in place of the endpoints. The relays select the endpoint. */
  public ServicePlan through(Optional<Endpoint> clusterRelay, Optional<Endpoint> localRelay) {
    return through(clusterRelay, localRelay, List.of());
  }

  /** Returns this plan with relays that preserve the client IP and forward to these pods. */
  ServicePlan through(
      Optional<Endpoint> clusterRelay, Optional<Endpoint> localRelay, List<String> pods) {
    return new ServicePlan(
        service.withoutAffinity(),
        clusterRelay.stream().toList(),
        localRelay.stream().toList(),
        entrances,
        pods);
  }

  /** Returns the endpoints for {@link Door#INTERNAL}. */
  List<Endpoint> internal() {
    return service.internalLocal() ? local : cluster;
  }

  boolean has(Door door) {
    return entrances.stream().anyMatch(one -> one.door().equals(Optional.of(door)));
  }
}
