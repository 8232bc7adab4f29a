package kontiki.node.setup.maintenance.carotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.Test;

class PendingCaNodesTest {
  private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
  private static final List<Node> NODES =
      List.of(
          node("follows", 600, Map.of(CaSyncLoop.ANNOTATION, "apiserver=new,node=new")),
          node("off", 600, Map.of(CaSyncLoop.ANNOTATION, "apiserver=old,node=old")),
          node("joining", 5, Map.of()),
          node("foreign", 600, Map.of()));

  private static Node node(String name, int ageSeconds, Map<String, String> annotations) {
    return new NodeBuilder()
        .withNewMetadata()
        .withName(name)
        .withCreationTimestamp(NOW.minusSeconds(ageSeconds).toString())
        .withAnnotations(annotations)
        .endMetadata()
        .build();
  }

  @Test
  void reportsUnmanagedNodesInsteadOfWaiting() {
    List<String> ours = List.of("off", "joining");
    assertThat(PendingCaNodes.of(NODES, CertificateSet.API_SERVER, "new", NOW))
        .isEqualTo(new PendingCaNodes(ours, List.of("foreign")));
    assertThat(PendingCaNodes.of(NODES, CertificateSet.NODE, "new", NOW))
        .isEqualTo(new PendingCaNodes(ours, List.of()));
    assertThat(PendingCaNodes.of(NODES, CertificateSet.STORE_PEER, "new", NOW))
        .isEqualTo(new PendingCaNodes(List.of(), List.of()));
  }
}
