package kontiki.kvstore.server.corruption;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import kontiki.kvstore.mvcc.Checksum;

/**
 * Determines which members' data differs from the majority's. Has no side effects.
 *
 * @param checksums the comparable checksums, by member ID
 * @param members the cluster size, including members that did not respond
 */
public record MemberHashComparison(TreeMap<Long, Checksum> checksums, int members) {
  /** The member ID for an unidentified member, as in etcd's alarms. */
  static final long UNKNOWN_MEMBER = 0;

  /**
   * Returns the members whose checksum differs from the majority's, or {@link #UNKNOWN_MEMBER} if
   * checksums differ and there is no majority. Empty if all match.
   */
  public List<Long> corruptMembers() {
    List<Long> responders = List.copyOf(checksums.keySet());
    for (Checksum candidate : checksums.values()) {
      List<Long> mismatched = new ArrayList<>();
      checksums.forEach((member, checksum) -> {
        if (!checksum.equals(candidate)) {
          mismatched.add(member);
        }
      });
      if (mismatched.isEmpty() || checksums.size() - mismatched.size() > members / 2) {
        return mismatched;
      }
    }
    return responders.isEmpty() ? responders : List.of(UNKNOWN_MEMBER);
  }

  /** Returns whether every member responded. */
  public boolean isComplete() {
    return checksums.size() == members;
  }
}
