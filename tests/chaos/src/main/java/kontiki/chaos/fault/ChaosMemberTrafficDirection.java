package kontiki.chaos.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;

/** One direction of traffic between two members. Responses travel on the reverse link. */
public record ChaosMemberTrafficDirection(String from, String to) {

  /** Returns the links in both directions between one side and the other members. */
  static Set<ChaosMemberTrafficDirection> across(Set<String> side, List<String> members) {
    return all(members, (a, b) -> side.contains(a) != side.contains(b));
  }

  /**
   * Returns the links in both directions between two halves. One bridge member stays connected to
   * both, so each half still sees a majority.
   */
  static Set<ChaosMemberTrafficDirection> bridged(List<String> members, int pick) {
    var others = rotated(members, pick);
    int half = others.size() / 2;
    var first = Set.copyOf(others.subList(1, 1 + half));
    var second = Set.copyOf(others.subList(1 + half, others.size()));
    return all(
        members,
        (a, b) ->
            first.contains(a) && second.contains(b) || first.contains(b) && second.contains(a));
  }

  /** Returns either all links to, or all links from, one member. */
  static Set<ChaosMemberTrafficDirection> oneWay(List<String> members, int pick) {
    String member = members.get(pick % members.size());
    boolean inbound = pick / members.size() % 2 == 0;
    return all(members, (a, b) -> member.equals(inbound ? b : a));
  }

  /** Returns the inbound links of a member. */
  static Set<ChaosMemberTrafficDirection> to(String member, List<String> members) {
    return all(members, (_, b) -> b.equals(member));
  }

  /** Returns the outbound links of a member. */
  static Set<ChaosMemberTrafficDirection> from(String member, List<String> members) {
    return all(members, (a, _) -> a.equals(member));
  }

  /** Returns the links in both directions between one member and the others. */
  static Set<ChaosMemberTrafficDirection> of(String member, List<String> members) {
    return across(Set.of(member), members);
  }

  static Set<ChaosMemberTrafficDirection> all(List<String> members) {
    return all(members, (_, _) -> true);
  }

  /** Selects a minority of the members. */
  static Set<String> minority(List<String> members, int pick) {
    int maxSize = Math.max(1, (members.size() - 1) / 2);
    int size = 1 + pick % maxSize;
    var side = new HashSet<String>();
    for (int i = 0; side.size() < size; i++) {
      side.add(members.get((pick + i) % members.size()));
    }
    return side;
  }

  private static List<String> rotated(List<String> members, int by) {
    var rotated = new ArrayList<>(members);
    Collections.rotate(rotated, by % members.size());
    return rotated;
  }

  private static Set<ChaosMemberTrafficDirection> all(
      List<String> members, BiPredicate<String, String> chosen) {
    var links = new HashSet<ChaosMemberTrafficDirection>();
    for (String a : members) {
      for (String b : members) {
        if (!a.equals(b) && chosen.test(a, b)) {
          links.add(new ChaosMemberTrafficDirection(a, b));
        }
      }
    }
    return links;
  }
}
