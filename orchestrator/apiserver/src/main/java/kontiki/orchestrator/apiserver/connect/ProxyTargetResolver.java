package kontiki.orchestrator.apiserver.connect;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.outbound.KubeletConnector;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.pki.transport.HttpRequester;

/**
 * Resolves the backend of a pod, service or node proxy request. Thread-safe.
 *
 * @param unverifiedClient the client for all backends except kubelets
 * @param random picks one of a service's endpoints
 */
record ProxyTargetResolver(
    ResourceRegistry registry,
    KubeletConnector kubelets,
    HttpRequester unverifiedClient,
    RandomGenerator random) {

  /** Resolves a pod's port. Defaults to the first port that its containers declare. */
  ProxyTarget pod(ResourceCall call) throws InterruptedException {
    SchemeNamePort requested = SchemeNamePort.parse("pod", call.name());
    JsonObject pod = find("pods", call, requested.name());
    String port = requested.port().isEmpty() ? firstPort(pod) : requested.port();
    List<String> addresses = addresses(pod);
    if (addresses.isEmpty()) {
      throw ApiErrors.badRequest("address not allowed");
    }
    return podTarget(requested, addresses.getFirst(), ProxyTarget.port(port));
  }

  private ProxyTarget podTarget(SchemeNamePort requested, String address, int port) {
    try {
      ProxyTarget.requireAllowed(InetAddress.ofLiteral(address));
    } catch (IllegalArgumentException e) {
      throw ApiErrors.badRequest("address not allowed");
    }
    return new ProxyTarget(requested.schemeOrDefault(), address, port, unverifiedClient);
  }

  private static String firstPort(JsonObject pod) {
    return pod.ensureObject("spec").objects("containers").stream()
        .flatMap(container -> container.objects("ports").stream())
        .findFirst()
        .map(port -> Long.toString(port.integer("containerPort", 0)))
        .orElse("");
  }

  private static List<String> addresses(JsonObject pod) {
    return pod.ensureObject("status").objects("podIPs").stream()
        .map(each -> each.string("ip", ""))
        .filter(ip -> !ip.isEmpty())
        .toList();
  }

  /** Resolves a service port, given by name or number, to a ready pod. */
  ProxyTarget service(ResourceCall call) throws InterruptedException {
    SchemeNamePort requested = SchemeNamePort.parse("service", call.name());
    JsonObject service = find("services", call, requested.name());
    String port =
        requested.port().matches("\\d+") ? portName(service, requested) : requested.port();
    record Endpoint(String address, int port) {}
    List<Endpoint> ready = new ArrayList<>();
    for (CachedObject slice :
        registry
            .reader()
            .latest(registry.resource("endpointslices.discovery.k8s.io"), call.namespace())
            .objects()) {
      if (!slice.labels().string("kubernetes.io/service-name", "").equals(requested.name())) {
        continue;
      }
      JsonObject tree = slice.tree();
      for (JsonObject each : tree.objects("ports")) {
        if (each.string("name", "").equals(port)) {
          int number = (int) each.integer("port", 0);
          readyPods(tree, call).forEach(address -> ready.add(new Endpoint(address, number)));
        }
      }
    }
    if (ready.isEmpty()) {
      throw ApiErrors.unavailable(
          "no endpoints available for service \"" + requested.name() + "\"");
    }
    Endpoint chosen = ready.get(random.nextInt(ready.size()));
    return podTarget(requested, chosen.address(), chosen.port());
  }

  private static String portName(JsonObject service, SchemeNamePort requested) {
    return service.ensureObject("spec").objects("ports").stream()
        .filter(each -> Long.toString(each.integer("port", 0)).equals(requested.port()))
        .findFirst()
        .map(each -> each.string("name", ""))
        .orElseThrow(() ->
            ApiErrors.unavailable(
                "no service port %s found for service \"%s\""
                    .formatted(requested.port(), requested.name())));
  }

  /**
   * Returns the ready endpoints that are pods in the same namespace. Otherwise a user who can write
   * endpoints could direct this server to any address.
   */
  private List<String> readyPods(JsonObject slice, ResourceCall call) {
    List<String> found = new ArrayList<>();
    for (JsonObject endpoint : slice.objects("endpoints")) {
      boolean ready = !Boolean.FALSE.equals(endpoint.at("conditions", "ready"));
      JsonObject target = endpoint.object("targetRef");
      List<String> addresses = endpoint.strings("addresses");
      if (!ready
          || target == null
          || addresses.isEmpty()
          || !target.string("namespace", "").equals(call.namespace())) {
        continue;
      }
      JsonObject pod =
          registry.resource("pods").cachedTree(call.namespace(), target.string("name", ""));
      if (pod != null && addresses(pod).contains(addresses.getFirst())) {
        found.add(addresses.getFirst());
      }
    }
    return found;
  }

  /** Resolves a node's kubelet or another port on the node. */
  ProxyTarget node(ResourceCall call) {
    SchemeNamePort requested = SchemeNamePort.parse("node", call.name());
    URI kubelet = kubelets.address(requested.name(), "");
    int port = ProxyTarget.port(requested.port());
    if (port < 0 || port == kubelet.getPort()) {
      return new ProxyTarget(
          "https", kubelet.getHost(), kubelet.getPort(), kubelets.client(requested.name()));
    }
    try {
      List<InetAddress> addresses = List.of(InetAddress.getAllByName(kubelet.getHost()));
      return new ProxyTarget(
          requested.schemeOrDefault(),
          ProxyTarget.checkedAddress(addresses),
          port,
          unverifiedClient);
    } catch (UnknownHostException e) {
      throw ApiErrors.badRequest("failed to resolve the node's address: " + e.getMessage());
    }
  }

  private JsonObject find(String resource, ResourceCall call, String name)
      throws InterruptedException {
    ResourceCall lookup =
        ResourceCall.internal(registry.resource(resource), call.namespace(), name);
    return registry.reader().get(lookup, "").tree();
  }
}
