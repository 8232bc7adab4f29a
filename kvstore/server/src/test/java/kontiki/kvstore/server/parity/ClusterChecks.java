package kontiki.kvstore.server.parity;

import static kontiki.kvstore.server.parity.RangeChecks.ALL;

import java.util.List;
import kontiki.kvstore.api.pb.ClusterGrpc;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.MemberAddResponse;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.api.pb.StatusRequest;
import kontiki.kvstore.api.pb.StatusResponse;
import kontiki.kvstore.server.ParityCluster;

/** Parity checks on three-member clusters that lose one member after another. The order matters. */
final class ClusterChecks {
  private ClusterChecks() {}

  static List<ParityCheck> rows() {
    return List.of(
        ParityCheck.of(57, "members: a learner that is not running", ClusterChecks::learner)
            .alsoCoveredBy("MembershipTest.learnerReplicatesAndIsPromoted"),
        ParityCheck.of(63, "moving the leader", ClusterChecks::moveLeader),
        ParityCheck.of(46, "watch: resuming on another member", ClusterChecks::failover),
        ParityCheck.of(58, "members: no changes while a member is down", ClusterChecks::strict),
        ParityCheck.of(13, "a minority serves only serializable reads", ClusterChecks::minority)
            .alsoCoveredBy("StaleReadTest.partitionedLeaderNeverReturnsStaleValue"),
        ParityCheck.of(
            44, "require-leader requests fail without a leader", ClusterChecks::noLeader));
  }

  private static void learner(ScriptSession session) throws InterruptedException {
    String add = "MemberAdd isLearner:true peerURLs:'https://127.0.0.1:1'";
    session.await(
        "5 s of health", () -> !session.sendUnrecorded(known(session)).contains("unhealthy"));
    session.record("a known address", session.sendUnrecorded(known(session)));
    var added = (MemberAddResponse) session.send(add, "ID", "peerURLs", "members");
    long learner = added.getMember().getID();
    session.send("MemberAdd isLearner:true peerURLs:'https://127.0.0.1:2'");
    session.record(
        "promote", session.sendUnrecorded("MemberPromote ID:" + Long.toUnsignedString(learner)));
    session.record("promote a voter", ResponseFields.promoteSelf(session));
    session.record(
        "remove",
        session.sendUnrecorded("MemberRemove ID:" + Long.toUnsignedString(learner), "members"));
    session.record(
        "remove again",
        session.sendUnrecorded("MemberRemove ID:" + Long.toUnsignedString(learner)));
  }

  /** Adds a member at the address of an existing one. */
  private static String known(ScriptSession session) {
    MemberListResponse members =
        ClusterGrpc.newBlockingStub(session.channel())
            .memberList(MemberListRequest.getDefaultInstance());
    return "MemberAdd peerURLs:'" + members.getMembers(0).getPeerURLs(0) + "'";
  }

  private static StatusResponse status(ScriptSession session, int member) {
    return MaintenanceGrpc.newBlockingStub(session.useMember(member).channel())
        .status(StatusRequest.getDefaultInstance());
  }

  private static int leader(ScriptSession session, List<Integer> running)
      throws InterruptedException {
    int[] found = {0};
    session.await(
        "a leader",
        () -> {
          for (int member : running) {
            StatusResponse status = status(session, member);
            if (status.getLeader() == status.getHeader().getMemberId()) {
              found[0] = member;
            }
          }
          return found[0] != 0;
        });
    acts(session.useMember(found[0]));
    return found[0];
  }

  /** Waits, because a leader knows of its election shortly before it can serve requests. */
  private static void acts(ScriptSession session) throws InterruptedException {
    ParityCluster.await(
        "the leader to act", () -> !session.sendUnrecorded(move(404)).contains("not leader"));
  }

  private static String move(long target) {
    return "MoveLeader targetID:" + Long.toUnsignedString(target);
  }

  private static void moveLeader(ScriptSession session) throws InterruptedException {
    int leader = leader(session, List.of(1, 2, 3));
    int follower = leader % 3 + 1;
    long target = status(session, follower).getHeader().getMemberId();
    session.record("at a follower", session.useMember(follower).sendUnrecorded(move(target)));
    session.useMember(leader).send("MoveLeader targetID:404");
    session.record("to a follower", session.sendUnrecorded(move(target)));
    session.await("the new leader", () -> status(session, follower).getLeader() == target);
    long self = status(session, follower).getHeader().getMemberId();
    acts(session);
    session.record("to itself", session.sendUnrecorded(move(self)));
  }

  private static void failover(ScriptSession session) throws Exception {
    int leader = leader(session, List.of(1, 2, 3));
    session.useMember(leader);
    long first = ResponseFields.revision(session.send("Put key:'a' value:'1'"));
    var watch = session.open("Watch");
    watch.send("create_request { " + ALL + " start_revision:" + first + " }").receive();
    session.fill("b", "c");
    watch.events(3);
    session.side().stop(leader);
    List<Integer> left = List.of(1, 2, 3).stream().filter(m -> m != leader).toList();
    int next = leader(session, left);
    session.useMember(next).fill("d", "e");
    var again = session.open("Watch");
    again.send("create_request { " + ALL + " start_revision:" + (first + 3) + " }").receive();
    again.events(2);
    session.useMember(left.getFirst() == next ? left.getLast() : left.getFirst());
    session.send("Range " + ALL + " keys_only:true");
  }

  private static void strict(ScriptSession session) throws InterruptedException {
    session.useMember(leader(session, running(session)));
    session.send("MemberAdd peerURLs:'https://127.0.0.1:3'");
    long follower =
        running(session).stream()
            .map(member -> status(session, member).getHeader().getMemberId())
            .filter(id -> id != status(session, running(session).getFirst()).getLeader())
            .findFirst()
            .orElseThrow();
    session.useMember(leader(session, running(session)));
    session.record(
        "remove one of two",
        session.sendUnrecorded("MemberRemove ID:" + Long.toUnsignedString(follower)));
  }

  private static List<Integer> running(ScriptSession session) {
    return session.side().running();
  }

  private static void minority(ScriptSession session) throws InterruptedException {
    session.useMember(running(session).getFirst());
    session.fill("m");
    for (int member : running(session)) {
      // The write is acknowledged before the last follower has applied it.
      session.useMember(member);
      ParityCluster.await(
          "key m on every member",
          () -> session.sendUnrecorded("Range key:'m' serializable:true").contains("kvs"));
    }
    int leader = leader(session, running(session));
    session.side().stop(leader);
    session.useMember(running(session).getFirst());
    session.await("no leader", () -> status(session, running(session).getFirst()).getLeader() == 0);
    session.send("Range key:'m' serializable:true");
    session.sendConcurrently("Range key:'m'", "Put key:'m'", "LeaseGrant ID:5 TTL:60");
    session.send("Txn success { request_range { key:'m' serializable:true } }");
    session.send("Status", IgnoredFields.STATUS);
    session.send("MemberList", "ID", "peerURLs", "clientURLs", "members");
  }

  private static void noLeader(ScriptSession session) {
    session.useMember(running(session).getFirst());
    session.as("hasleader", "true");
    var watch = session.open("Watch");
    watch.send("create_request { key:'a' }").receive();
    session.send("Range key:'m' serializable:true");
    session.send("Put key:'m'");
    session.send("LeaseGrant TTL:60");
    session.asAnonymous();
    session.open("Watch").send("create_request { key:'a' }").receive();
  }
}
