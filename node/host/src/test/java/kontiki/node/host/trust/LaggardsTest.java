package kontiki.node.host.trust;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.Test;

class LaggardsTest {
  private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
  private static final List<Node> NODES =
      List.of(
          node("follows", 600, Map.of(AuthorityWatch.ANNOTATION, "apiserver=new,node=new")),
          node("off", 600, Map.of(AuthorityWatch.ANNOTATION, "apiserver=old,node=old")),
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
  void whoNeverSaysAnythingIsNotWaitedForAndIsNamedWhereItHasTheSet() {
    List<String> ours = List.of("off", "joining");
    assertThat(Laggards.of(NODES, CertificateSet.API_SERVER, "new", NOW))
        .isEqualTo(new Laggards(ours, List.of("foreign")));
    assertThat(Laggards.of(NODES, CertificateSet.NODE, "new", NOW))
        .isEqualTo(new Laggards(ours, List.of()));
    assertThat(Laggards.of(NODES, CertificateSet.STORE_PEER, "new", NOW))
        .isEqualTo(new Laggards(List.of(), List.of()));
  }
}
