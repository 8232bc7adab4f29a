package kontiki.node.gateway.virtualip;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.LeaseLock;
import kontiki.orchestrator.client.Resource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides through a Lease whether this gateway has the virtual IP. Moving the address breaks its
 * connections, so unlike a leader election this prefers the holder: it keeps the address while the
 * API is down, and a standby takes over only if the Lease is stale and the address refuses
 * connections too (docs/decisions/0078-gateway-failover.md). Not thread-safe.
 */
final class VirtualIpElection {
  static final String NAMESPACE = "kube-system";
  static final String NAME = "kontiki-gateway";
  static final Duration RENEW_INTERVAL = Duration.ofSeconds(1);
  static final Duration READ_INTERVAL = Duration.ofMillis(400);
  static final Duration STALE_AFTER = Duration.ofMillis(1_500);

  /** Long enough for the Lease to become stale, so that another gateway can take over. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private static final Duration ASSIGN_INTERVAL = VirtualIp.LIFETIME.dividedBy(5);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration FIRST_REQUEST_TIMEOUT = Duration.ofSeconds(5);
  private static final Logger LOG = LoggerFactory.getLogger(VirtualIpElection.class);

  private final Supplier<ApiClient> clients;
  private final VirtualIp address;
  private final LeaseLock lock;
  private final InstantSource monotonic;

  private ApiClient api;
  private boolean hasResponded;
  private boolean isHolder;
  private Instant assignedAt = Instant.MIN;

  /** True at first, because an earlier process may have crashed. */
  private boolean mayHaveAddress = true;

  private String lastProblem = "";

  /**
   * @param clients creates a client with its own connection
   */
  VirtualIpElection(Supplier<ApiClient> clients, VirtualIp address, InstantSource clock) {
    this.clients = clients;
    this.api = clients.get();
    this.address = address;
    this.lock = new LeaseLock(LeaseLock.Storage.of(this::leases), NAME, STALE_AFTER, clock);
    this.monotonic = MonotonicClock.of(clock);
  }

  boolean isHolder() {
    return isHolder;
  }

  /** Makes one attempt to get or keep the address, and returns the delay until the next. */
  Duration tick() {
    String problem = "";
    try {
      try {
        updateLease();
      } catch (ApiException e) {
        if (e.code() == 0) {
          reconnect();
        }
        problem =
            e.isConflict() || e.isAlreadyExists() ? "" : "cannot use the Lease: " + e.getMessage();
      }
      updateAddress();
    } catch (IOException e) {
      warn(e.getMessage() + giveUp());
      return RETRY_DELAY;
    }
    warn(problem);
    return isHolder() ? RENEW_INTERVAL : READ_INTERVAL;
  }

  /**
   * Removes an address that may have been assigned but not announced: while it accepts connections,
   * no standby takes over. Returns what to add to the warning.
   */
  private String giveUp() {
    isHolder = false;
    try {
      updateAddress();
      return "";
    } catch (IOException e) {
      return "; the address stays until it expires, because it cannot be removed: "
          + e.getMessage();
    }
  }

  /**
   * The connection may lead to the host that has just failed, even if it was made to this one: a
   * control plane node redirects connections while its own API server starts.
   */
  private void reconnect() {
    api.close();
    api = clients.get();
    hasResponded = false;
  }

  private Resource<Lease> leases() {
    return api.resource(Lease.class)
        .inNamespace(NAMESPACE)
        .withTimeout(hasResponded ? REQUEST_TIMEOUT : FIRST_REQUEST_TIMEOUT);
  }

  private void warn(String problem) {
    if (!problem.isEmpty() && !problem.equals(lastProblem)) {
      LOG.warn("virtual IP: {}", problem);
    }
    lastProblem = problem;
  }

  private void updateLease() throws IOException {
    String identity = address.identity();
    LeaseLock.State current = lock.read();
    hasResponded = true;
    if (current.lease().isPresent() ? !current.holder().equals(identity) : !isHolder()) {
      isHolder = false;
      updateAddress();
      if (!mayTakeOver(current)) {
        return;
      }
    }
    lock.hold(current, identity);
    isHolder = true;
  }

  private boolean mayTakeOver(LeaseLock.State current) throws IOException {
    if (current.lease().isEmpty()) {
      if (address.isServed()) {
        throw new IOException("a host that does not hold the Lease uses the address");
      }
      return true;
    }
    return current.holder().isEmpty()
        || (current.unchangedFor().compareTo(STALE_AFTER) >= 0 && !address.isServed());
  }

  private boolean hasPassed(Instant since, Duration time) {
    return !monotonic.instant().isBefore(since.plus(time));
  }

  private void updateAddress() throws IOException {
    if (isHolder() && hasPassed(assignedAt, ASSIGN_INTERVAL)) {
      mayHaveAddress = true;
      address.assign();
      if (assignedAt.equals(Instant.MIN)) {
        LOG.info("this gateway has the virtual IP");
      }
      assignedAt = monotonic.instant();
    } else if (!isHolder() && mayHaveAddress) {
      address.remove();
      mayHaveAddress = false;
      assignedAt = Instant.MIN;
      LOG.info("this gateway does not have the virtual IP");
    }
  }

  /** Gives up the address, so that a standby takes it at once. */
  void release() throws IOException {
    isHolder = false;
    updateAddress();
    lock.release(address.identity());
  }
}
