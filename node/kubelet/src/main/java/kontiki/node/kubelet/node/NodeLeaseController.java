package kontiki.node.kubelet.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the node's Lease in {@code kube-node-lease} on one virtual thread. The node lifecycle
 * controller uses it as the node's heartbeat (docs: "Node heartbeats").
 */
public final class NodeLeaseController {
  private static final String NAMESPACE = "kube-node-lease";
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final Logger LOG = LoggerFactory.getLogger(NodeLeaseController.class);

  private final String nodeName;
  private final Duration duration;
  private final Resource<Lease> leases;
  private final Supplier<Optional<Node>> node;
  private final InstantSource clock;
  private String lastLoggedError = "";

  /** The result of the last successful write, which saves reading the Lease each time. */
  private Optional<Lease> written = Optional.empty();

  /** Creates the controller. {@code node} supplies the Node once it is registered. */
  public NodeLeaseController(
      String nodeName,
      Duration duration,
      ApiClient client,
      Supplier<Optional<Node>> node,
      InstantSource clock) {
    this.nodeName = nodeName;
    this.duration = duration;
    this.leases = client.resource(Lease.class).inNamespace(NAMESPACE);
    this.node = node;
    this.clock = clock;
  }

  /** Renews the Lease once and returns the delay before the next attempt. */
  public Duration sync() {
    return renew() ? duration.dividedBy(4) : RETRY_DELAY;
  }

  private boolean renew() {
    Optional<Node> owner = node.get();
    if (owner.isEmpty()) {
      return false;
    }
    ZonedDateTime now = clock.instant().truncatedTo(ChronoUnit.MICROS).atZone(ZoneOffset.UTC);
    try {
      written = Optional.of(write(owner.get(), now));
      lastLoggedError = "";
      return true;
    } catch (ApiException failure) {
      String error = String.valueOf(failure.getMessage());
      if (!error.equals(lastLoggedError)) {
        LOG.warn(
            "node={} event=lease-not-renewed code={} error={}", nodeName, failure.code(), error);
        lastLoggedError = error;
      }
      return false;
    }
  }

  private Lease write(Node owner, ZonedDateTime now) {
    if (written.isPresent()) {
      try {
        return update(written.get(), now);
      } catch (ApiException failure) {
        written = Optional.empty();
        if (!failure.isConflict() && !failure.isNotFound()) {
          throw failure;
        }
      }
    }
    return leases
        .find(nodeName)
        .map(current -> update(current, now))
        .orElseGet(() -> leases.create(lease(owner, now)));
  }

  private Lease update(Lease current, ZonedDateTime now) {
    return leases.update(
        new LeaseBuilder(current)
            .editSpec()
            .withLeaseDurationSeconds((int) duration.toSeconds())
            .withRenewTime(now)
            .endSpec()
            .build());
  }

  private Lease lease(Node owner, ZonedDateTime now) {
    return new LeaseBuilder()
        .withNewMetadata()
        .withName(nodeName)
        .withNamespace(NAMESPACE)
        .withOwnerReferences(NodeStatusGenerator.ownerReference(owner))
        .endMetadata()
        .withNewSpec()
        .withHolderIdentity(nodeName)
        .withLeaseDurationSeconds((int) duration.toSeconds())
        .withRenewTime(now)
        .endSpec()
        .build();
  }
}
