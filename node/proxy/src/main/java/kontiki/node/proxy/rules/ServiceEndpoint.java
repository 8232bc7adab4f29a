package kontiki.node.proxy.rules;

import kontiki.node.proxy.input.IpAddressParser;

/**
 * One endpoint of a Service port, with the conditions of a discovery.k8s.io/v1 EndpointSlice.
 *
 * @param local whether it is on this node
 * @param serving whether it accepts traffic, even while terminating
 * @param excludedByHints whether topology hints direct this node to other, ready endpoints
 */
public record ServiceEndpoint(
    String address,
    int port,
    boolean local,
    boolean ready,
    boolean serving,
    boolean terminating,
    boolean excludedByHints) {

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
    this(address, port, local, ready, serving, terminating, false);
  }

  /** Returns a copy that is marked as excluded by topology hints. */
  public ServiceEndpoint excludeByHints() {
    return new ServiceEndpoint(address, port, local, ready, serving, terminating, true);
  }

  /** Returns whether this endpoint may get new connections while none is ready. */
  boolean isServingTerminating() {
    return serving && terminating;
  }
}
