package kontiki.kvstore.server.parity;

import com.google.protobuf.Message;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.api.pb.ResponseHeader;

/** Checks the cluster and member IDs in the headers of all response types. */
final class HeaderIdCheck {
  private static final String[] HIDDEN =
      Stream.concat(
              Stream.of(IgnoredFields.STATUS), Stream.of("TTL", "hash", "hash_revision", "members"))
          .toArray(String[]::new);

  private HeaderIdCheck() {}

  static String of(ScriptSession session) {
    TreeSet<Long> clusters = new TreeSet<>();
    TreeSet<Long> members = new TreeSet<>();
    TreeSet<Long> terms = new TreeSet<>();
    for (String request :
        List.of(
            "Put key:'a' value:'1'",
            "Range key:'a'",
            "DeleteRange key:'a'",
            "Txn",
            "LeaseGrant ID:1 TTL:60",
            "LeaseLeases",
            "LeaseTimeToLive ID:1",
            "LeaseRevoke ID:1",
            "MemberList",
            "Status",
            "Hash",
            "HashKV",
            "AuthStatus",
            "UserList")) {
      Message response = session.send(request, HIDDEN);
      if (response != null) {
        ResponseHeader header = ResponseFields.header(response);
        clusters.add(header.getClusterId());
        members.add(header.getMemberId());
        terms.add(header.getRaftTerm());
        if (response instanceof MemberListResponse list) {
          list.getMembersList().forEach(member -> members.add(member.getID()));
        }
      }
    }
    return clusters.size()
        + " cluster, "
        + members.size()
        + " member, "
        + terms.size()
        + " term, none 0: "
        + !(clusters.contains(0L) || members.contains(0L) || terms.contains(0L));
  }
}
