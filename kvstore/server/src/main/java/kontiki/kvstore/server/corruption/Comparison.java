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
public record Comparison(TreeMap<Long, Checksum> checksums, int members) {
  /** The member ID for an unidentified member, as in etcd's alarms. */
  static final long SOMEBODY = 0;

  /**
   * Returns the members whose checksum differs from the majority's, or {@link #SOMEBODY} if
   * checksums differ and there is no majority. Empty if all match.
   */
  public List<Long> corrupt() {
    List<Long> different = List.copyOf(checksums.keySet());
    for (Checksum candidate : checksums.values()) {
      List<Long> others = new ArrayList<>();
      checksums.forEach((member, checksum) -> {
        if (!checksum.equals(candidate)) {
          others.add(member);
        }
      });
      if (others.isEmpty() || checksums.size() - others.size() > members / 2) {
        return others;
      }
    }
    return different.isEmpty() ? different : List.of(SOMEBODY);
  }

  /** Returns whether every member responded. */
  public boolean isComplete() {
    return checksums.size() == members;
  }
}
