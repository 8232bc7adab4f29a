package kontiki.kvstore.server.takeover;

import java.util.List;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.mvcc.Command;

/** The operation in an etcd WAL entry, reduced to the parts needed for migration. */
sealed interface EtcdLogOperation {
  /** An entry such as a new leader's first entry, a login or a cluster version change. */
  record NoOp() implements EtcdLogOperation {}

  /** A change to keys, leases, alarms, users or roles. */
  record DataChange(Command command) implements EtcdLogOperation {}

  record MemberAdded(Member member) implements EtcdLogOperation {}

  /** A learner becomes a voting member. */
  record MemberPromoted(long id) implements EtcdLogOperation {}

  record MemberRemoved(long id) implements EtcdLogOperation {}

  record MemberUpdated(long id, List<String> peerUrls) implements EtcdLogOperation {}

  /** The attributes that a member publishes at startup. */
  record MemberPublished(long id, String name, List<String> clientUrls)
      implements EtcdLogOperation {}

  /** {@code present} is false if the etcd v2 key or a whole directory is deleted. */
  record V2KeyChange(String path, boolean present) implements EtcdLogOperation {}
}
