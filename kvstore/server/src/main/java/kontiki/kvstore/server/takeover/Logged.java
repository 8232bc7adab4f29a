package kontiki.kvstore.server.takeover;

import java.util.List;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.mvcc.Command;

/** The operation in an etcd WAL entry, reduced to the parts needed for migration. */
sealed interface Logged {
  /**
   * An entry without effect, such as a new leader's first entry, a login or a cluster version
   * change.
   */
  record Nothing() implements Logged {}

  /** A change to keys, leases, alarms, users or roles. */
  record OfData(Command command) implements Logged {}

  record MemberAdded(Member member) implements Logged {}

  /** A learner becomes a voting member. */
  record MemberPromoted(long id) implements Logged {}

  record MemberRemoved(long id) implements Logged {}

  record MemberMoved(long id, List<String> peerUrls) implements Logged {}

  /** The attributes that a member publishes at startup. */
  record MemberIntroduced(long id, String name, List<String> clientUrls) implements Logged {}

  /**
   * A change to an etcd v2 key.
   *
   * @param present false if the key or a whole directory is deleted
   */
  record OfVersion2(String path, boolean present) implements Logged {}
}
