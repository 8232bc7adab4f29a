package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeConditionBuilder;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.PatchType;
import kontiki.orchestrator.client.Resource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the Node condition {@code NetworkUnavailable} while network policies are not enforced. The
 * scheduler then skips the node, and its kubelet sets up no pod networks. A condition set by
 * another component, such as a CNI plugin, is left unchanged. Not thread-safe.
 */
public final class NetworkConditionReporter {
  private static final String TYPE = "NetworkUnavailable";
  private static final String FAILED = "NetworkPoliciesFailed";
  private static final Logger LOG = LoggerFactory.getLogger(NetworkConditionReporter.class);

  /** Provides a client with the node's own credentials for one call. */
  @FunctionalInterface
  public interface NodeClientProvider {
    void withClient(Consumer<Resource<Node>> call) throws IOException;
  }

  private final NodeClientProvider nodeClient;
  private final InstantSource clock;

  /** Tracked here because the cached Node may not show the last write yet. */
  private boolean isWritten;

  public NetworkConditionReporter(NodeClientProvider nodeClient, InstantSource clock) {
    this.nodeClient = nodeClient;
    this.clock = clock;
  }

  /** Reports that policies are not enforced. The next policy failure retries a failed update. */
  void reportFailure(Node node, String cause) {
    if (unavailable(node).isEmpty()) {
      try {
        isWritten = true;
        write(node, "True", FAILED, "network policies are not enforced on this node: " + cause);
      } catch (IOException | ApiException e) {
        LOG.warn("cannot set the NetworkUnavailable condition: {}", e.getMessage());
      }
    }
  }

  /** Reports that policies are enforced. */
  void reportRecovery(Node node) throws IOException {
    if (unavailable(node).map(one -> FAILED.equals(one.getReason())).orElse(isWritten)) {
      write(node, "False", "NetworkPoliciesApplied", "network policies are enforced on this node");
    }
    isWritten = false;
  }

  private static Optional<NodeCondition> unavailable(Node node) {
    return Optional.ofNullable(node.getStatus()).stream()
        .flatMap(status -> status.getConditions().stream())
        .filter(one -> TYPE.equals(one.getType()) && "True".equals(one.getStatus()))
        .findFirst();
  }

  private void write(Node node, String status, String reason, String message) throws IOException {
    String now = Timestamps.seconds(clock.instant());
    NodeCondition condition =
        new NodeConditionBuilder()
            .withType(TYPE)
            .withStatus(status)
            .withReason(reason)
            .withMessage(message)
            .withLastHeartbeatTime(now)
            .withLastTransitionTime(now)
            .build();
    byte[] patch = Json.write(Map.of("status", Map.of("conditions", List.of(condition))));
    nodeClient.withClient(nodes -> {
      nodes.patch(node.getMetadata().getName(), PatchType.STRATEGIC, patch, "status");
    });
  }
}
