package kontiki.node.kubelet.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.node.kubelet.plan.PodAdmissionChecks;
import kontiki.node.kubelet.plan.PodResourceRequests;
import kontiki.node.kubelet.plan.PodStatusInputs.StatusReason;
import kontiki.node.kubelet.plan.StaticMirrorCriticalPods;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits new pods based on the Node's labels, taints and extended resources. It watches the Node,
 * and reads it directly from the API server only before rejecting a pod or counting extended
 * resources, because the scheduler may have seen a change first. A pod is not rejected if the Node
 * cannot be read. Thread-safe.
 */
public final class NodePredicateAdmitHandler implements PodAdmitHandler, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodePredicateAdmitHandler.class);
  private static final List<String> NETWORK_CONDITIONS =
      List.of("NetworkUnavailable", "NetworkPolicyUnavailable");

  private final String name;
  private final Resource<Node> nodes;
  private final Informer<Node> informer;
  private final PodAdmitHandler delegate;

  /** Creates a handler that checks the delegate first. */
  public NodePredicateAdmitHandler(String name, ApiClient client, PodAdmitHandler delegate) {
    this.name = name;
    this.nodes = client.resource(Node.class);
    this.informer = Informer.of(nodes, ListOptions.fields("metadata.name=" + name));
    this.delegate = delegate;
  }

  /** Starts watching the Node and notifies the listener of each change. */
  public void start(Consumer<Node> listener) {
    informer.handler(ResourceHandler.<Node>each(listener::accept)).start();
  }

  @Override
  public void close() {
    informer.close();
  }

  @Override
  public Optional<StatusReason> admissionFailure(Pod pod) {
    return delegate.admissionFailure(pod).or(() -> checkPredicates(pod));
  }

  private Optional<StatusReason> checkPredicates(Pod pod) {
    boolean fits =
        informer
            .store()
            .get(name)
            .filter(node -> PodAdmissionChecks.checkNodePredicates(pod, node).isEmpty())
            .isPresent();
    return fits
        ? Optional.empty()
        : latestNode(pod).flatMap(node -> PodAdmissionChecks.checkNodePredicates(pod, node));
  }

  @Override
  public Amounts extendedResources(Pod pod) {
    return latestNode(pod)
        .filter(node -> node.getStatus() != null)
        .map(node ->
            PodResourceRequests.amounts(node.getStatus().getAllocatable())
                .orElse(PodResourceRequests.amounts(node.getStatus().getCapacity()))
                .only(PodResourceRequests::isExtended)
                // Rejection is final, so a pod waits for a device plugin that is restarting.
                .only(resource -> !DeviceResources.awaitsPlugin(node, resource)))
        .orElse(Amounts.NONE);
  }

  /** Returns the Node as last seen by the watch. */
  public Optional<Node> cachedNode() {
    return informer.store().get(name);
  }

  /** The proxy sets both conditions while network policies are not enforced on the node. */
  @Override
  public Optional<String> networkError() {
    return informer.store().get(name).map(Node::getStatus).stream()
        .flatMap(status -> status.getConditions().stream())
        .filter(one -> NETWORK_CONDITIONS.stream().anyMatch(type -> type.equals(one.getType())))
        .filter(one -> "True".equals(one.getStatus()))
        .map(one -> Objects.requireNonNullElse(one.getMessage(), "NetworkUnavailable"))
        .findFirst();
  }

  /** Returns the latest Node. Static pods use the cache, because one may be the API server. */
  private Optional<Node> latestNode(Pod pod) {
    try {
      return StaticMirrorCriticalPods.isStatic(pod) ? informer.store().get(name) : nodes.find(name);
    } catch (ApiException failure) {
      LOG.warn(
          "node={} pod={} event=node-predicates-skipped error={}",
          name,
          pod.getMetadata().getName(),
          failure.getMessage());
      return Optional.empty();
    }
  }
}
