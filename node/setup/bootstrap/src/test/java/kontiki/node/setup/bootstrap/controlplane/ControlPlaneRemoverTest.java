package kontiki.node.setup.bootstrap.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import java.util.List;
import kontiki.kvstore.api.pb.Member;
import org.junit.jupiter.api.Test;

class ControlPlaneRemoverTest {
  private static final Member FIRST =
      Member.newBuilder().setName("m1").addPeerURLs("https://10.0.0.5:2380").build();

  private static Node node(String name, String role, String address) {
    return new NodeBuilder()
        .withNewMetadata()
        .withName(name)
        .addToLabels("node-role.kubernetes.io/" + role, "")
        .endMetadata()
        .withNewStatus()
        .addNewAddress(address, "InternalIP")
        .endStatus()
        .build();
  }

  @Test
  void findsNodeOfMemberWithAnotherName() {
    List<Node> nodes =
        List.of(node("cp2", "control-plane", "10.0.0.6"), node("cp1", "control-plane", "10.0.0.5"));
    assertThat(ControlPlaneRemover.nodeName(FIRST, nodes, "m1")).contains("cp1");
  }

  @Test
  void ignoresWorkerAtMemberAddressUnlessNamed() {
    List<Node> nodes = List.of(node("w1", "worker", "10.0.0.5"));
    assertThat(ControlPlaneRemover.nodeName(FIRST, nodes, "m1")).isEmpty();
    assertThat(ControlPlaneRemover.nodeName(FIRST, nodes, "w1")).contains("w1");
  }
}
