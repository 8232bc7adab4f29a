package kontiki.node.proxy.relay;

import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import kontiki.base.platform.NetworkNamespace;
import kontiki.base.time.Poller;
import kontiki.node.proxy.rules.ServiceEndpoint;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.objects.ComposeMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the loopback host ports of Compose pods on the host, for a node that has a network
 * namespace of its own. The connections to the pods come from the node, so no NetworkPolicy has to
 * allow them. Runs on one platform thread.
 */
public final class LoopbackPortRelays {
  private static final Logger LOG = LoggerFactory.getLogger(LoopbackPortRelays.class);
  private static final int MAX_PORTS = 1024;

  /**
   * How long another node gets to close the port of a pod that has moved. Later attempts could take
   * the port from a server of the host while that restarts.
   */
  private static final Duration RETRY_TIME = Duration.ofSeconds(1);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

  private record Port(String podUid, String podIp, ContainerPort spec) {}

  private final NetworkNamespace host;
  private final Events events;
  private final Semaphore changes = new Semaphore(0);
  private final Map<Port, ServiceRelay> relays = new HashMap<>();
  private final Set<Port> attempted = new HashSet<>();

  private LoopbackPortRelays(NetworkNamespace host, Events events) {
    this.host = host;
    this.events = events;
  }

  /** Keeps the ports open until the process exits. */
  public static void start(ApiClient api, String node, NetworkNamespace host) {
    Events events = new EventRecorder(api, "kube-proxy", node, InstantSource.system());
    var relays = new LoopbackPortRelays(host, events);
    var selectors =
        new ListOptions(
            ComposeMetadata.LOOPBACK_PORTS, "spec.nodeName=" + node, null, null, null, 0, 0, false);
    Informer<Pod> pods =
        Informer.of(api.resource(Pod.class), selectors)
            .withinProcessBudget(events)
            .handler(ResourceHandler.each(_ -> relays.changes.release()))
            .start();
    Thread.ofPlatform().daemon().name("loopback-ports").start(() -> relays.run(pods));
  }

  private void run(Informer<Pod> pods) {
    try {
      while (true) {
        changes.acquire(Math.max(1, changes.availablePermits()));
        sync(wanted(pods.store().list()));
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private static Map<Port, Pod> wanted(List<Pod> pods) {
    Map<Port, Pod> wanted = new LinkedHashMap<>();
    for (Pod pod : pods) {
      String podIp = pod.getStatus() == null ? null : pod.getStatus().getPodIP();
      if (podIp != null && IpAddresses.isAddress(podIp) && !Pods.isFinished(pod)) {
        pod.getSpec().getContainers().stream()
            .flatMap(container -> container.getPorts().stream())
            .filter(LoopbackPortRelays::isRelayed)
            .forEach(port -> wanted.put(new Port(pod.getMetadata().getUid(), podIp, port), pod));
      }
    }
    return wanted;
  }

  private static boolean isRelayed(ContainerPort port) {
    return port.getHostPort() != null
        && port.getHostIP() != null
        && ComposeMetadata.isLoopback(port.getHostIP())
        && !"SCTP".equals(port.getProtocol());
  }

  private void sync(Map<Port, Pod> wanted) throws InterruptedException {
    attempted.retainAll(wanted.keySet());
    for (Port port : List.copyOf(relays.keySet())) {
      ServiceRelay relay = wanted.containsKey(port) ? null : relays.remove(port);
      if (relay != null) {
        close(relay);
      }
    }
    var retries = new Poller(RETRY_TIME, RETRY_INTERVAL);
    for (Map.Entry<Port, Pod> entry : wanted.entrySet()) {
      if (attempted.add(entry.getKey())) {
        open(entry.getKey(), entry.getValue(), retries);
      }
    }
  }

  private void open(Port port, Pod pod, Poller retries) throws InterruptedException {
    String address = port.spec.getHostIP();
    int number = port.spec.getHostPort();
    String reason = "the node has " + MAX_PORTS + " such ports already";
    do {
      try {
        if (relays.size() < MAX_PORTS) {
          ServiceRelay relay =
              "UDP".equals(port.spec.getProtocol())
                  ? new UdpRelay(host, address, number)
                  : new TcpRelay(host, address, number);
          int target = port.spec.getContainerPort();
          relay.update(
              List.of(new ServiceEndpoint(port.podIp, target, true, true, true, false)), 0);
          relays.put(port, relay);
          return;
        }
      } catch (IOException failure) {
        reason = String.valueOf(failure.getMessage());
      }
    } while (retries.pause());
    events.warning(
        pod,
        ComposeMetadata.NOT_APPLIED,
        "cannot listen on %s:%d of the host: %s; choose another port, or free it and restart the service"
            .formatted(address, number, reason));
  }

  private static void close(ServiceRelay relay) {
    try {
      relay.close();
    } catch (IOException failure) {
      LOG.warn("cannot close a loopback port: port={} reason={}", relay.port(), failure.toString());
    }
  }
}
