package kontiki.kvstore.server.corruption;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.TreeMap;
import kontiki.kvstore.mvcc.Checksum;
import org.junit.jupiter.api.Test;

/** Tests which members are reported as corrupt, depending on how many share each hash. */
class MemberHashComparisonTest {
  @Test
  void reportsMemberThatDiffersFromMajority() {
    assertThat(of(3, 7, 7, 7).corruptMembers()).isEmpty();
    assertThat(of(3, 7, 7, 8).corruptMembers()).containsExactly(3L);
    assertThat(of(3, 8, 7, 7).corruptMembers()).containsExactly(1L);
    assertThat(of(5, 7, 8, 7, 9, 7).corruptMembers()).containsExactly(2L, 4L);
  }

  @Test
  void reportsNoMemberWithoutMajority() {
    assertThat(of(2, 7, 8).corruptMembers()).containsExactly(MemberHashComparison.UNKNOWN_MEMBER);
    assertThat(of(3, 7, 8).corruptMembers()).containsExactly(MemberHashComparison.UNKNOWN_MEMBER);
    assertThat(of(3, 7, 8, 9).corruptMembers())
        .containsExactly(MemberHashComparison.UNKNOWN_MEMBER);
    assertThat(of(4, 7, 7, 8, 8).corruptMembers())
        .containsExactly(MemberHashComparison.UNKNOWN_MEMBER);
  }

  @Test
  void doesNotReportUnreachableMember() {
    assertThat(of(3, 7).corruptMembers()).isEmpty();
    assertThat(of(3, 7).isComplete()).isFalse();
    assertThat(of(5, 7, 7).corruptMembers()).isEmpty();
    assertThat(of(5, 7, 7, 8, 7).corruptMembers()).containsExactly(3L);
  }

  /** Assigns the given hashes to members 1, 2 and so on. */
  private static MemberHashComparison of(int members, int... hashes) {
    TreeMap<Long, Checksum> checksums = new TreeMap<>();
    for (int hash : hashes) {
      checksums.put(checksums.size() + 1L, new Checksum(5, 1, 1, hash));
    }
    return new MemberHashComparison(checksums, members);
  }
}
