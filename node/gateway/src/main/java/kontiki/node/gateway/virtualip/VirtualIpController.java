package kontiki.node.gateway.virtualip;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import kontiki.base.net.RestartSynDropRules;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the election of the virtual IP, and hands the address over at shutdown. Thread-safe. */
public final class VirtualIpController {
  private static final Duration RESERVE_INTERVAL = Duration.ofMinutes(1);
  private static final Duration MAX_HOLD = Duration.ofSeconds(10);

  /** The time for handshakes that have begun to complete. */
  private static final Duration HANDSHAKE_GRACE = Duration.ofMillis(200);

  private static final Logger LOG = LoggerFactory.getLogger(VirtualIpController.class);

  private enum Task {
    ELECT,
    RESERVE
  }

  private final Resource<Service> services;
  private final List<String> addresses;
  private final RestartSynDropRules hold;
  private final WorkLoop<Task> loop;

  /** Guards the election. It is held during requests, which have short timeouts. */
  private final ReentrantLock lock = new ReentrantLock();

  private final VirtualIpElection election;
  private volatile boolean isStopping;

  /**
   * @param clients creates a client with its own connection
   * @param ports the ports that clients connect to
   */
  public VirtualIpController(
      ApiClient api,
      Supplier<ApiClient> clients,
      InterfaceVirtualIp address,
      List<Integer> ports,
      InstantSource clock) {
    services = api.resource(Service.class).inNamespace(VirtualIpElection.NAMESPACE);
    addresses = address.addresses().stream().map(IpAddresses::text).toList();
    election = new VirtualIpElection(clients, address, clock);
    hold = RestartSynDropRules.forVirtualIp(ports);
    loop =
        new WorkLoop<>(
            "virtual-ip", new WorkQueue<>(clock), task -> task == Task.ELECT ? elect() : reserve());
  }

  public void start() {
    loop.queue().add(Task.ELECT);
    loop.queue().add(Task.RESERVE);
    loop.start(2);
  }

  public Optional<String> stuck() {
    return loop.stuck();
  }

  private @Nullable Duration elect() {
    lock.lock();
    try {
      return isStopping && !election.isHolder() ? null : election.tick();
    } finally {
      lock.unlock();
    }
  }

  /** Lists the addresses in a headless Service, so that proxies give them to no other Service. */
  private Duration reserve() {
    Map<String, ?> patch = Map.of("spec", Map.of("externalIPs", addresses));
    try {
      services.mergePatch(VirtualIpElection.NAME, patch);
    } catch (ApiException e) {
      if (!e.isNotFound()) {
        throw e;
      }
      services.create(
          new ServiceBuilder()
              .withNewMetadata()
              .withName(VirtualIpElection.NAME)
              .endMetadata()
              .withNewSpec()
              .withClusterIP("None")
              .withExternalIPs(addresses)
              .endSpec()
              .build());
    }
    return RESERVE_INTERVAL;
  }

  /** Stops competing for the address. If this gateway has it, it keeps it. */
  public void stopCompeting() {
    isStopping = true;
  }

  /**
   * Hands the address over, if this gateway has it. New connections wait meanwhile, and reach the
   * next gateway when their clients repeat the SYN.
   *
   * @param finishConnections ends the connections that are open
   */
  public void handOver(Runnable finishConnections) throws InterruptedException {
    if (!isHolder()) {
      finishConnections.run();
      return;
    }
    try (RestartSynDropRules rules = hold) {
      try {
        rules.holdAll(MAX_HOLD);
        Thread.sleep(HANDSHAKE_GRACE);
      } finally {
        finishConnections.run();
        release();
      }
    } catch (IOException | ApiException e) {
      LOG.warn("cannot hand over the virtual IP cleanly cause={}", e.getMessage());
    }
  }

  private boolean isHolder() {
    lock.lock();
    try {
      return election.isHolder();
    } finally {
      lock.unlock();
    }
  }

  private void release() throws IOException {
    lock.lock();
    try {
      election.release();
    } finally {
      lock.unlock();
    }
  }
}
