package kontiki.orchestrator.apiserver.connect;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.outbound.Kubelets;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.pki.transport.HttpRequester;

/** Resolves the backend of a pod, service or node proxy request. Thread-safe. */
final class Destinations {
  private final ResourceRegistry registry;
  private final Kubelets kubelets;
  private final HttpRequester unproven;
  private final RandomGenerator random;

  /**
   * @param unproven the client for all backends except kubelets
   * @param random picks one of a service's endpoints
   */
  Destinations(
      ResourceRegistry registry,
      Kubelets kubelets,
      HttpRequester unproven,
      RandomGenerator random) {
    this.registry = registry;
    this.kubelets = kubelets;
    this.unproven = unproven;
    this.random = random;
  }

  /** Resolves a pod's port. Defaults to the first port that its containers declare. */
  Destination pod(Call call) throws InterruptedException {
    ProxiedName wanted = ProxiedName.parse("pod", call.name());
    JsonObject pod = find("pods", call, wanted.name());
    String port = wanted.port().isEmpty() ? firstPort(pod) : wanted.port();
    List<String> addresses = addresses(pod);
    if (addresses.isEmpty()) {
      throw Failures.badRequest("address not allowed");
    }
    return inPod(wanted, addresses.getFirst(), Destination.port(port));
  }

  private Destination inPod(ProxiedName wanted, String address, int port) {
    try {
      Destination.requireAllowed(InetAddress.ofLiteral(address));
    } catch (IllegalArgumentException e) {
      throw Failures.badRequest("address not allowed");
    }
    return new Destination(wanted.spoken(), address, port, unproven);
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
  Destination service(Call call) throws InterruptedException {
    ProxiedName wanted = ProxiedName.parse("service", call.name());
    JsonObject service = find("services", call, wanted.name());
    String port = wanted.port().matches("\\d+") ? portName(service, wanted) : wanted.port();
    record Endpoint(String address, int port) {}
    List<Endpoint> ready = new ArrayList<>();
    for (CachedObject slice :
        registry
            .reader()
            .newest(registry.resource("endpointslices.discovery.k8s.io"), call.namespace())
            .objects()) {
      if (!slice.labels().string("kubernetes.io/service-name", "").equals(wanted.name())) {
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
      throw Failures.unavailable("no endpoints available for service \"" + wanted.name() + "\"");
    }
    Endpoint chosen = ready.get(random.nextInt(ready.size()));
    return inPod(wanted, chosen.address(), chosen.port());
  }

  private static String portName(JsonObject service, ProxiedName wanted) {
    return service.ensureObject("spec").objects("ports").stream()
        .filter(each -> Long.toString(each.integer("port", 0)).equals(wanted.port()))
        .findFirst()
        .map(each -> each.string("name", ""))
        .orElseThrow(() ->
            Failures.unavailable(
                "no service port "
                    + wanted.port()
                    + " found for service \""
                    + wanted.name()
                    + "\""));
  }

  /**
   * Returns the ready endpoints that are pods in the same namespace. Otherwise a user who can write
   * endpoints could direct this server to any address.
   */
  private List<String> readyPods(JsonObject slice, Call call) {
    List<String> found = new ArrayList<>();
    for (JsonObject endpoint : slice.objects("endpoints")) {
      JsonObject conditions = endpoint.object("conditions");
      boolean ready = conditions == null || !Boolean.FALSE.equals(conditions.get("ready"));
      JsonObject target = endpoint.object("targetRef");
      List<String> addresses = endpoint.strings("addresses");
      if (!ready
          || target == null
          || addresses.isEmpty()
          || !target.string("namespace", "").equals(call.namespace())) {
        continue;
      }
      var pods = registry.resource("pods");
      CachedObject pod = pods.cache().get(pods.key(call.namespace(), target.string("name", "")));
      if (pod != null && addresses(pod.tree()).contains(addresses.getFirst())) {
        found.add(addresses.getFirst());
      }
    }
    return found;
  }

  /** Resolves a node's kubelet or another port on the node. */
  Destination node(Call call) {
    ProxiedName wanted = ProxiedName.parse("node", call.name());
    URI kubelet = kubelets.address(wanted.name(), "");
    int port = Destination.port(wanted.port());
    if (port < 0 || port == kubelet.getPort()) {
      return new Destination("https", kubelet.getHost(), kubelet.getPort(), kubelets.client());
    }
    try {
      List<InetAddress> addresses = List.of(InetAddress.getAllByName(kubelet.getHost()));
      return new Destination(wanted.spoken(), Destination.checked(addresses), port, unproven);
    } catch (UnknownHostException e) {
      throw new StatusException(
          400,
          "BadRequest",
          "failed to resolve the node's address: " + e.getMessage(),
          new JsonObject());
    }
  }

  private JsonObject find(String resource, Call call, String name) throws InterruptedException {
    Call meant = Call.internal(registry.resource(resource), call.namespace(), name);
    return registry.reader().get(meant, "").tree();
  }
}
