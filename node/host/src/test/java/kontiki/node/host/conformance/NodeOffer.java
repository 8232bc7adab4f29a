package kontiki.node.host.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import kontiki.orchestrator.client.ListOptions;

/**
 * Advertises a test-specific extended resource on one node, so that pods which request it are
 * scheduled there.
 */
final class NodeOffer implements AutoCloseable {
  private final Space space;
  private final String resource;
  private final String node;

  NodeOffer(Space space, int amount) {
    this.space = space;
    this.resource = space.name() + "/slots";
    this.node = Workloads.name(space.of(Node.class).list(ListOptions.ALL).items().getFirst());
    offer("\"" + amount + "\"");
    var unused =
        space.await(
            Node.class,
            node,
            "had " + resource,
            one -> one.getStatus().getAllocatable().containsKey(resource));
  }

  String node() {
    return node;
  }

  /** Creates a pod that requests this amount, with its name as the {@code app} label. */
  Pod pod(String name, int amount, String spec) {
    return space.create(
        Pod.class,
        "metadata: {name: %1$s, labels: {app: %1$s}}\nspec: %2$s\n"
            .formatted(name, podSpec(amount, spec)));
  }

  String podSpec(int amount, String more) {
    return """
    {%s terminationGracePeriodSeconds: 1, containers: [{name: main, image: '%s',
      resources: {requests: {%3$s: %4$d}, limits: {%3$s: %4$d}}}]}\
    """
        .formatted(more, Workloads.IDLE, resource, amount);
  }

  private void offer(String amount) {
    String status = "{\"status\":{\"capacity\":{\"%1$s\":%2$s}}}".formatted(resource, amount);
    assertThat(Workloads.patch(space, Node.class, node, status, "status")).isNotNull();
  }

  @Override
  public void close() {
    offer("null");
  }
}
