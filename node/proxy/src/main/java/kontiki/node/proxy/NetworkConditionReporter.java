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
import kontiki.base.files.FileProblems;
import kontiki.node.proxy.policy.PolicyEnforcementScope;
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
 * another component, such as a CNI plugin, is left unchanged. Also publishes the proxy's {@link
 * FileProblems}. Not thread-safe.
 */
public final class NetworkConditionReporter {
  /**
   * A cloud's route controller resets the first condition, so the kubelet also reads the second.
   */
  static final List<String> TYPES = List.of("NetworkUnavailable", "NetworkPolicyUnavailable");

  static final String COMPONENT = "proxy";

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
    List<String> types = TYPES.stream().filter(type -> active(node, type).isEmpty()).toList();
    try {
      isWritten |= !types.isEmpty();
      write(
          node, types, "True", FAILED, "network policies are not enforced on this node: " + cause);
    } catch (IOException | ApiException e) {
      LOG.warn("cannot set the NetworkUnavailable condition: {}", e.getMessage());
    }
  }

  /** Reports that policies are enforced. */
  void reportRecovery(Node node) throws IOException {
    List<String> types =
        TYPES.stream()
            .filter(type ->
                active(node, type).map(one -> FAILED.equals(one.getReason())).orElse(isWritten))
            .toList();
    write(
        node,
        types,
        "False",
        "NetworkPoliciesApplied",
        "network policies are enforced on this node");
    isWritten = false;
  }

  /** Publishes whether policies cover all of the node's pods. The next call retries a failure. */
  void reportScope(Node node, PolicyEnforcementScope scope) {
    String key = PolicyEnforcementScope.ANNOTATION;
    if (scope.annotationValue().equals(node.getMetadata().getAnnotations().get(key))) {
      return;
    }
    var patch = Map.of("metadata", Map.of("annotations", Map.of(key, scope.annotationValue())));
    try {
      nodeClient.withClient(nodes -> nodes.mergePatch(node.getMetadata().getName(), patch));
    } catch (IOException | ApiException e) {
      LOG.warn("cannot set the annotation {} on the Node: {}", key, e.getMessage());
    }
  }

  /** Lists the configuration files that are ignored. The next call retries a failed update. */
  void reportFileProblems(Node node, List<String> problems) {
    var patch = FileProblems.patch(node.getMetadata().getAnnotations(), COMPONENT, problems);
    try {
      if (patch.isPresent()) {
        nodeClient.withClient(nodes -> nodes.mergePatch(node.getMetadata().getName(), patch.get()));
      }
    } catch (IOException | ApiException e) {
      LOG.warn("cannot list the ignored files on the Node: {}", e.getMessage());
    }
  }

  private static Optional<NodeCondition> active(Node node, String type) {
    return Optional.ofNullable(node.getStatus()).stream()
        .flatMap(status -> status.getConditions().stream())
        .filter(one -> type.equals(one.getType()) && "True".equals(one.getStatus()))
        .findFirst();
  }

  private void write(Node node, List<String> types, String status, String reason, String message)
      throws IOException {
    if (types.isEmpty()) {
      return;
    }
    String now = Timestamps.seconds(clock.instant());
    NodeConditionBuilder condition =
        new NodeConditionBuilder()
            .withStatus(status)
            .withReason(reason)
            .withMessage(message)
            .withLastHeartbeatTime(now)
            .withLastTransitionTime(now);
    List<NodeCondition> conditions =
        types.stream().map(type -> condition.withType(type).build()).toList();
    byte[] patch = Json.write(Map.of("status", Map.of("conditions", conditions)));
    nodeClient.withClient(nodes -> {
      nodes.patch(node.getMetadata().getName(), PatchType.STRATEGIC, patch, "status");
    });
  }
}
