package kontiki.node.kubelet.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.node.kubelet.plan.PodAdmission;
import kontiki.node.kubelet.plan.PodNeeds;
import kontiki.node.kubelet.plan.PodOrigin;
import kontiki.node.kubelet.plan.StatusFacts.Waiting;
import kontiki.node.kubelet.pod.NodeGate;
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
public final class OwnNode implements NodeGate, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OwnNode.class);

  private final String name;
  private final Resource<Node> nodes;
  private final Informer<Node> informer;
  private final NodeGate first;

  /**
   * Creates the handler.
   *
   * @param first a handler that is checked before this one
   */
  public OwnNode(String name, ApiClient client, NodeGate first) {
    this.name = name;
    this.nodes = client.resource(Node.class);
    this.informer = Informer.of(nodes, ListOptions.fields("metadata.name=" + name));
    this.first = first;
  }

  /** Starts watching the Node and notifies the listener of each change. */
  public void start(Consumer<Node> changed) {
    informer.handler(ResourceHandler.<Node>each(changed::accept)).start();
  }

  @Override
  public void close() {
    informer.close();
  }

  @Override
  public Optional<Waiting> refusal(Pod pod) {
    return first.refusal(pod).or(() -> misfit(pod));
  }

  private Optional<Waiting> misfit(Pod pod) {
    boolean fits =
        informer
            .store()
            .get(name)
            .filter(node -> PodAdmission.misfit(pod, node).isEmpty())
            .isPresent();
    return fits ? Optional.empty() : newest(pod).flatMap(node -> PodAdmission.misfit(pod, node));
  }

  @Override
  public Amounts extendedResources(Pod pod) {
    return newest(pod)
        .map(Node::getStatus)
        .map(status ->
            PodNeeds.amounts(status.getAllocatable())
                .orElse(PodNeeds.amounts(status.getCapacity()))
                .only(PodNeeds::isExtended))
        .orElse(Amounts.NONE);
  }

  /** The proxy sets NetworkUnavailable while network policies are not enforced on the node. */
  @Override
  public Optional<String> withoutNetwork() {
    return informer.store().get(name).map(Node::getStatus).stream()
        .flatMap(status -> status.getConditions().stream())
        .filter(one -> "NetworkUnavailable".equals(one.getType()) && "True".equals(one.getStatus()))
        .map(one -> Objects.requireNonNullElse(one.getMessage(), "NetworkUnavailable"))
        .findFirst();
  }

  /**
   * Returns the latest Node. Static pods use the cache, because one of them may be the API server.
   */
  private Optional<Node> newest(Pod pod) {
    try {
      return PodOrigin.isStatic(pod) ? informer.store().get(name) : nodes.find(name);
    } catch (ApiException away) {
      LOG.warn(
          "node={} pod={} event=node-predicates-skipped error={}",
          name,
          pod.getMetadata().getName(),
          away.getMessage());
      return Optional.empty();
    }
  }
}
