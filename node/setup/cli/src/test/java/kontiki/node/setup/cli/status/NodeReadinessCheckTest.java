package kontiki.node.setup.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeReadinessCheckTest {
  @Test
  void namesEachNodeThatIsNotReadyOrMissing() {
    List<Node> nodes = List.of(node("a", "True"), node("b", "False"), node("c", "Unknown"));
    assertThat(NodeReadinessCheck.problems(nodes, List.of("a", "d")))
        .containsExactly("b is not Ready", "c is not Ready", "d is not Ready");
    assertThat(NodeReadinessCheck.problems(nodes.subList(0, 1), List.of("a"))).isEmpty();
  }

  private static Node node(String name, String ready) {
    return new NodeBuilder()
        .withNewMetadata()
        .withName(name)
        .endMetadata()
        .withNewStatus()
        .addNewCondition()
        .withType("Ready")
        .withStatus(ready)
        .endCondition()
        .endStatus()
        .build();
  }
}
