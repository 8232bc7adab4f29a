package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import kontiki.orchestrator.client.ListOptions;

/**
 * Advertises a test-specific extended resource on one node, so that pods which request it are
 * scheduled there.
 */
final class ExtendedResourceFixture implements AutoCloseable {
  private final TestNamespace namespace;
  private final String resource;
  private final String node;

  ExtendedResourceFixture(TestNamespace namespace, int amount) {
    this.namespace = namespace;
    this.resource = namespace.name() + "/slots";
    this.node =
        WorkloadFixtures.name(namespace.of(Node.class).list(ListOptions.ALL).items().getFirst());
    advertise("\"" + amount + "\"");
    namespace.await(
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
    return namespace.create(
        Pod.class,
        "metadata: {name: %1$s, labels: {app: %1$s}}\nspec: %2$s\n"
            .formatted(name, podSpec(amount, spec)));
  }

  String podSpec(int amount, String more) {
    return """
    {%s terminationGracePeriodSeconds: 1, containers: [{name: main, image: '%s',
      resources: {requests: {%3$s: %4$d}, limits: {%3$s: %4$d}}}]}\
    """
        .formatted(more, WorkloadFixtures.IDLE, resource, amount);
  }

  private void advertise(String amount) {
    String status = "{\"status\":{\"capacity\":{\"%1$s\":%2$s}}}".formatted(resource, amount);
    assertThat(WorkloadFixtures.patch(namespace, Node.class, node, status, "status")).isNotNull();
  }

  @Override
  public void close() {
    advertise("null");
  }
}
