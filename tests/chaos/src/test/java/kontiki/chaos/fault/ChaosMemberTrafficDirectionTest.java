package kontiki.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Tests which links each kind of partition blocks, for any random pick. */
class ChaosMemberTrafficDirectionTest {
  private static final int PICKS = 60;
  private static final List<String> THREE = List.of("m1", "m2", "m3");
  private static final List<String> FIVE = List.of("m1", "m2", "m3", "m4", "m5");

  @Test
  void bridgeMemberStaysConnectedToBothHalves() {
    for (var members : List.of(THREE, FIVE)) {
      var bridges = new HashSet<String>();
      for (int pick = 0; pick < PICKS; pick++) {
        var cut = ChaosMemberTrafficDirection.bridged(members, pick);
        var untouched = members.stream().filter(member -> isFullyConnected(member, cut)).toList();
        assertThat(untouched).hasSize(1);
        bridges.addAll(untouched);
        int half = (members.size() - 1) / 2;
        assertThat(cut).hasSize(2 * half * half).allMatch(link -> cut.contains(reverse(link)));
      }
      assertThat(bridges).containsExactlyInAnyOrderElementsOf(members);
    }
  }

  @Test
  void oneWayPartitionLeavesReverseDirectionOpen() {
    var all = picks(pick -> ChaosMemberTrafficDirection.oneWay(THREE, pick));
    assertThat(all)
        .hasSize(2 * THREE.size())
        .allSatisfy(
            cut -> assertThat(cut).hasSize(2).noneMatch(link -> cut.contains(reverse(link))));
  }

  @Test
  void linkSetsContainAllExpectedLinks() {
    assertThat(ChaosMemberTrafficDirection.all(FIVE)).hasSize(20);
    assertThat(ChaosMemberTrafficDirection.across(Set.of("m1", "m2"), FIVE)).hasSize(12);
    assertThat(ChaosMemberTrafficDirection.to("m1", THREE))
        .containsExactlyInAnyOrder(link("m2", "m1"), link("m3", "m1"));
    assertThat(ChaosMemberTrafficDirection.from("m1", THREE))
        .allMatch(link -> ChaosMemberTrafficDirection.to("m1", THREE).contains(reverse(link)));
    assertThat(ChaosMemberTrafficDirection.of("m1", THREE))
        .hasSize(4)
        .allMatch(link -> !isFullyConnected("m1", Set.of(link)));
  }

  private static Set<Set<ChaosMemberTrafficDirection>> picks(
      IntFunction<Set<ChaosMemberTrafficDirection>> partition) {
    var all = new HashSet<Set<ChaosMemberTrafficDirection>>();
    for (int pick = 0; pick < PICKS; pick++) {
      all.add(partition.apply(pick));
    }
    return all;
  }

  private static boolean isFullyConnected(String member, Set<ChaosMemberTrafficDirection> cut) {
    return cut.stream().noneMatch(link -> link.from().equals(member) || link.to().equals(member));
  }

  private static ChaosMemberTrafficDirection link(String from, String to) {
    return new ChaosMemberTrafficDirection(from, to);
  }

  private static ChaosMemberTrafficDirection reverse(ChaosMemberTrafficDirection link) {
    return new ChaosMemberTrafficDirection(link.to(), link.from());
  }
}
