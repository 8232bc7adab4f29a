package kontiki.node.kubelet.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.Rounds;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the node's Lease in {@code kube-node-lease} on one virtual thread. The node lifecycle
 * controller uses it as the node's heartbeat (docs: "Node heartbeats").
 */
public final class NodeLease implements AutoCloseable {
  private static final String NAMESPACE = "kube-node-lease";
  private static final Duration RETRY = Duration.ofMillis(500);
  private static final Logger LOG = LoggerFactory.getLogger(NodeLease.class);

  private final String nodeName;
  private final Resource<Lease> leases;
  private final Supplier<Optional<Node>> node;
  private final InstantSource clock;
  private final Rounds rounds = new Rounds("node-lease", this::round);
  private String toldProblem = "";

  /** Creates the controller. {@code node} supplies the Node once it is registered. */
  public NodeLease(
      String nodeName, ApiClient client, Supplier<Optional<Node>> node, InstantSource clock) {
    this.nodeName = nodeName;
    this.leases = client.resource(Lease.class).inNamespace(NAMESPACE);
    this.node = node;
    this.clock = clock;
  }

  public void start() {
    rounds.start();
  }

  @Override
  public void close() {
    rounds.close();
  }

  private Duration round() {
    return renew() ? KubeletConfig.LEASE_RENEWAL : RETRY;
  }

  private boolean renew() {
    Optional<Node> owner = node.get();
    if (owner.isEmpty()) {
      return false;
    }
    ZonedDateTime now = clock.instant().truncatedTo(ChronoUnit.MICROS).atZone(ZoneOffset.UTC);
    try {
      Optional<Lease> current = leases.find(nodeName);
      if (current.isPresent()) {
        Lease unused =
            leases.update(
                new LeaseBuilder(current.get()).editSpec().withRenewTime(now).endSpec().build());
      } else {
        Lease unused = leases.create(lease(owner.get(), now));
      }
      toldProblem = "";
      return true;
    } catch (ApiException failure) {
      String problem = String.valueOf(failure.getMessage());
      if (!problem.equals(toldProblem)) {
        LOG.warn(
            "node={} event=lease-not-renewed code={} error={}", nodeName, failure.code(), problem);
        toldProblem = problem;
      }
      return false;
    }
  }

  private Lease lease(Node owner, ZonedDateTime now) {
    return new LeaseBuilder()
        .withNewMetadata()
        .withName(nodeName)
        .withNamespace(NAMESPACE)
        .withOwnerReferences(
            new OwnerReferenceBuilder()
                .withApiVersion("v1")
                .withKind("Node")
                .withName(nodeName)
                .withUid(owner.getMetadata().getUid())
                .build())
        .endMetadata()
        .withNewSpec()
        .withHolderIdentity(nodeName)
        .withLeaseDurationSeconds((int) KubeletConfig.LEASE_RENEWAL.toSeconds() * 4)
        .withRenewTime(now)
        .endSpec()
        .build();
  }
}
