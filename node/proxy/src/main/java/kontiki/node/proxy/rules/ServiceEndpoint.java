package kontiki.node.proxy.rules;

import kontiki.orchestrator.objects.network.IpAddressParser;

/**
 * One endpoint of a Service port, with the conditions of a discovery.k8s.io/v1 EndpointSlice.
 *
 * @param location where it is, by its node name
 * @param serving whether it accepts traffic, even while terminating
 * @param excludedByHints whether topology hints direct this node to other, ready endpoints
 */
public record ServiceEndpoint(
    String address,
    int port,
    Location location,
    boolean ready,
    boolean serving,
    boolean terminating,
    boolean excludedByHints) {
  /** An endpoint that was listed by hand may have no node name. */
  public enum Location {
    THIS_NODE,
    OTHER_NODE,
    UNKNOWN
  }

  public ServiceEndpoint {
    IpAddressParser.require(address);
  }

  /** Creates an endpoint without topology hints. */
  public ServiceEndpoint(
      String address,
      int port,
      boolean local,
      boolean ready,
      boolean serving,
      boolean terminating) {
    this(
        address,
        port,
        local ? Location.THIS_NODE : Location.OTHER_NODE,
        ready,
        serving,
        terminating,
        false);
  }

  public boolean local() {
    return location == Location.THIS_NODE;
  }

  public ServiceEndpoint withPort(int number) {
    return new ServiceEndpoint(
        address, number, location, ready, serving, terminating, excludedByHints);
  }

  /** Returns a copy that is marked as excluded by topology hints. */
  public ServiceEndpoint excludeByHints() {
    return new ServiceEndpoint(address, port, location, ready, serving, terminating, true);
  }

  /** Returns whether this endpoint may get new connections while none is ready. */
  boolean isServingTerminating() {
    return serving && terminating;
  }
}
