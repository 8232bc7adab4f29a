package kontiki.node.proxy.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ConnectivityProbeTargetTest {
  private static List<ConnectivityProbeTarget> nodes(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> new ConnectivityProbeTarget("node-" + i, "10.0." + i / 250 + "." + i % 250))
        .toList();
  }

  @Test
  void smallClusterProbesAllPeers() {
    List<ConnectivityProbeTarget> nodes = nodes(3);
    assertThat(ConnectivityProbeTarget.watchedBy("node-1", nodes))
        .containsExactlyInAnyOrder(nodes.get(0), nodes.get(2));
    assertThat(ConnectivityProbeTarget.watchedBy("node-0", nodes(1))).isEmpty();
    assertThat(ConnectivityProbeTarget.watchedBy("not-there", nodes)).isEmpty();
  }

  @Test
  @Tag("long")
  void largeClusterSpreadsProbesEvenly() {
    List<ConnectivityProbeTarget> nodes = new ArrayList<>(nodes(500));
    Map<String, Integer> watchers = new HashMap<>();
    for (int i = 0; i < 500; i++) {
      // Each node sees the list in a different order.
      Collections.shuffle(nodes, new Random(i));
      String own = "node-" + i;
      List<ConnectivityProbeTarget> watched = ConnectivityProbeTarget.watchedBy(own, nodes);
      assertThat(watched)
          .hasSize(ConnectivityProbeTarget.MAX_WATCHED)
          .extracting(ConnectivityProbeTarget::name)
          .doesNotContain(own);
      watched.forEach(peer -> watchers.merge(peer.name(), 1, Integer::sum));
    }
    assertThat(watchers).hasSize(500);
    assertThat(watchers.values()).containsOnly(ConnectivityProbeTarget.MAX_WATCHED);
  }
}
