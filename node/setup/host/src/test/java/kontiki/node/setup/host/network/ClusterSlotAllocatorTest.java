package kontiki.node.setup.host.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import kontiki.node.setup.spec.ClusterSlot;
import org.junit.jupiter.api.Test;

class ClusterSlotAllocatorTest {
  @Test
  void skipsClustersRoutesAndListeners() throws IOException {
    List<String> routes =
        List.of("10.0.0.0/8", "10.200.2.7/32", "10.99.0.0/16", "fd00:10:248::/64");
    assertThat(
            ClusterSlotAllocator.allocate(
                "west", List.of(new ClusterSlot("east", 1)), routes, List.of(6443, 6943)))
        .isEqualTo(new ClusterSlot("west", 6));
  }

  @Test
  void namesTheConflictsIfNoSlotIsFree() {
    List<ClusterSlot> taken =
        IntStream.rangeClosed(2, ClusterSlot.MAX_NUMBER)
            .mapToObj(number -> new ClusterSlot("c" + number, number))
            .toList();
    assertThatThrownBy(() -> ClusterSlotAllocator.allocate("west", taken, List.of(), List.of(2479)))
        .hasMessageContainingAll("port 2479", "the cluster c9");
  }
}
