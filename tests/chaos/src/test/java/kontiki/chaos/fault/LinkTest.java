package kontiki.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Tests which links each kind of partition blocks, for any random pick. */
class LinkTest {
  private static final int PICKS = 60;
  private static final List<String> THREE = List.of("m1", "m2", "m3");
  private static final List<String> FIVE = List.of("m1", "m2", "m3", "m4", "m5");

  @Test
  void aBridgeHearsEverybodyAndTheHalvesHearIt() {
    for (var members : List.of(THREE, FIVE)) {
      var bridges = new HashSet<String>();
      for (int pick = 0; pick < PICKS; pick++) {
        var cut = Link.bridged(members, pick);
        var untouched = members.stream().filter(member -> isWhole(member, cut)).toList();
        assertThat(untouched).hasSize(1);
        bridges.addAll(untouched);
        int half = (members.size() - 1) / 2;
        assertThat(cut).hasSize(2 * half * half).allMatch(link -> cut.contains(back(link)));
      }
      assertThat(bridges).containsExactlyInAnyOrderElementsOf(members);
    }
  }

  @Test
  void oneWayLeavesTheOtherWayOpen() {
    var all = picks(pick -> Link.oneWay(THREE, pick));
    assertThat(all)
        .hasSize(2 * THREE.size())
        .allSatisfy(cut -> assertThat(cut).hasSize(2).noneMatch(link -> cut.contains(back(link))));
  }

  @Test
  void allMeansAll() {
    assertThat(Link.all(FIVE)).hasSize(20);
    assertThat(Link.across(Set.of("m1", "m2"), FIVE)).hasSize(12);
    assertThat(Link.to("m1", THREE)).containsExactlyInAnyOrder(link("m2", "m1"), link("m3", "m1"));
    assertThat(Link.from("m1", THREE)).allMatch(link -> Link.to("m1", THREE).contains(back(link)));
    assertThat(Link.of("m1", THREE)).hasSize(4).allMatch(link -> !isWhole("m1", Set.of(link)));
  }

  private static Set<Set<Link>> picks(IntFunction<Set<Link>> partition) {
    var all = new HashSet<Set<Link>>();
    for (int pick = 0; pick < PICKS; pick++) {
      all.add(partition.apply(pick));
    }
    return all;
  }

  private static boolean isWhole(String member, Set<Link> cut) {
    return cut.stream().noneMatch(link -> link.from().equals(member) || link.to().equals(member));
  }

  private static Link link(String from, String to) {
    return new Link(from, to);
  }

  private static Link back(Link link) {
    return new Link(link.to(), link.from());
  }
}
