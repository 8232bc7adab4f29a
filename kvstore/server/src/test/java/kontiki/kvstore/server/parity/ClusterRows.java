package kontiki.kvstore.server.parity;

import static kontiki.kvstore.server.parity.ReadRows.ALL;

import java.util.List;
import kontiki.kvstore.api.pb.ClusterGrpc;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.MemberAddResponse;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.api.pb.StatusRequest;
import kontiki.kvstore.api.pb.StatusResponse;
import kontiki.kvstore.server.Side;

/** Parity checks on three-member clusters that lose one member after another. The order matters. */
final class ClusterRows {
  private ClusterRows() {}

  static List<Row> rows() {
    return List.of(
        Row.of(57, "a learner that does not run", ClusterRows::learner)
            .and("MembershipTest.aLearnerFollowsAndIsPromoted"),
        Row.of(63, "the leader is moved", ClusterRows::moveLeader),
        Row.of(46, "a watch goes on at another member", ClusterRows::failover),
        Row.of(58, "no change of members while one is away", ClusterRows::strict),
        Row.of(13, "a minority answers serializable reads only", ClusterRows::minority)
            .and("StaleReadTest.aLeaderThatIsCutOffNeverAnswersWithAnOldValue"),
        Row.of(44, "who wants a leader is told that there is none", ClusterRows::noLeader));
  }

  private static void learner(Talk talk) throws InterruptedException {
    String add = "MemberAdd isLearner:true peerURLs:'https://127.0.0.1:1'";
    talk.await("5 s of health", () -> !talk.answer(known(talk)).contains("unhealthy"));
    talk.note("a known address", talk.answer(known(talk)));
    var added = (MemberAddResponse) talk.ask(add, "ID", "peerURLs", "members");
    long learner = added.getMember().getID();
    talk.ask("MemberAdd isLearner:true peerURLs:'https://127.0.0.1:2'");
    talk.note("promote", talk.answer("MemberPromote ID:" + Long.toUnsignedString(learner)));
    talk.note("promote a voter", Numbers.promoteSelf(talk));
    talk.note(
        "remove", talk.answer("MemberRemove ID:" + Long.toUnsignedString(learner), "members"));
    talk.note("remove again", talk.answer("MemberRemove ID:" + Long.toUnsignedString(learner)));
  }

  /** Adds a member at the address of an existing one. */
  private static String known(Talk talk) {
    MemberListResponse members =
        ClusterGrpc.newBlockingStub(talk.channel())
            .memberList(MemberListRequest.getDefaultInstance());
    return "MemberAdd peerURLs:'" + members.getMembers(0).getPeerURLs(0) + "'";
  }

  private static StatusResponse status(Talk talk, int member) {
    return MaintenanceGrpc.newBlockingStub(talk.at(member).channel())
        .status(StatusRequest.getDefaultInstance());
  }

  private static int leader(Talk talk, List<Integer> running) throws InterruptedException {
    int[] found = {0};
    talk.await(
        "a leader",
        () -> {
          for (int member : running) {
            StatusResponse status = status(talk, member);
            if (status.getLeader() == status.getHeader().getMemberId()) {
              found[0] = member;
            }
          }
          return found[0] != 0;
        });
    acts(talk.at(found[0]));
    return found[0];
  }

  /** Waits, because a leader knows of its election shortly before it can serve requests. */
  private static void acts(Talk talk) throws InterruptedException {
    Side.await("the leader to act", () -> !talk.answer(move(404)).contains("not leader"));
  }

  private static String move(long target) {
    return "MoveLeader targetID:" + Long.toUnsignedString(target);
  }

  private static void moveLeader(Talk talk) throws InterruptedException {
    int leader = leader(talk, List.of(1, 2, 3));
    int follower = leader % 3 + 1;
    long target = status(talk, follower).getHeader().getMemberId();
    talk.note("at a follower", talk.at(follower).answer(move(target)));
    talk.at(leader).ask("MoveLeader targetID:404");
    talk.note("to a follower", talk.answer(move(target)));
    talk.await("the new leader", () -> status(talk, follower).getLeader() == target);
    long self = status(talk, follower).getHeader().getMemberId();
    acts(talk);
    talk.note("to itself", talk.answer(move(self)));
  }

  private static void failover(Talk talk) throws Exception {
    int leader = leader(talk, List.of(1, 2, 3));
    talk.at(leader);
    long first = Numbers.revision(talk.ask("Put key:'a' value:'1'"));
    var watch = talk.open("Watch");
    watch.say("create_request { " + ALL + " start_revision:" + first + " }").hear();
    talk.fill("b", "c");
    watch.events(3);
    talk.side().stop(leader);
    List<Integer> left = List.of(1, 2, 3).stream().filter(m -> m != leader).toList();
    int next = leader(talk, left);
    talk.at(next).fill("d", "e");
    var again = talk.open("Watch");
    again.say("create_request { " + ALL + " start_revision:" + (first + 3) + " }").hear();
    again.events(2);
    talk.at(left.getFirst() == next ? left.getLast() : left.getFirst());
    talk.ask("Range " + ALL + " keys_only:true");
  }

  private static void strict(Talk talk) throws InterruptedException {
    talk.at(leader(talk, running(talk)));
    talk.ask("MemberAdd peerURLs:'https://127.0.0.1:3'");
    long follower =
        running(talk).stream()
            .map(member -> status(talk, member).getHeader().getMemberId())
            .filter(id -> id != status(talk, running(talk).getFirst()).getLeader())
            .findFirst()
            .orElseThrow();
    talk.at(leader(talk, running(talk)));
    talk.note(
        "remove one of two", talk.answer("MemberRemove ID:" + Long.toUnsignedString(follower)));
  }

  private static List<Integer> running(Talk talk) {
    return talk.side().running();
  }

  private static void minority(Talk talk) throws InterruptedException {
    talk.at(running(talk).getFirst());
    talk.fill("m");
    for (int member : running(talk)) {
      // The write is acknowledged before the last follower has applied it.
      talk.at(member);
      Side.await("m at each", () -> talk.answer("Range key:'m' serializable:true").contains("kvs"));
    }
    int leader = leader(talk, running(talk));
    talk.side().stop(leader);
    talk.at(running(talk).getFirst());
    talk.await("no leader", () -> status(talk, running(talk).getFirst()).getLeader() == 0);
    talk.ask("Range key:'m' serializable:true");
    talk.together("Range key:'m'", "Put key:'m'", "LeaseGrant ID:5 TTL:60");
    talk.ask("Txn success { request_range { key:'m' serializable:true } }");
    talk.ask("Status", Hidden.STATUS);
    talk.ask("MemberList", "ID", "peerURLs", "clientURLs", "members");
  }

  private static void noLeader(Talk talk) {
    talk.at(running(talk).getFirst());
    talk.as("hasleader", "true");
    var watch = talk.open("Watch");
    watch.say("create_request { key:'a' }").hear();
    talk.ask("Range key:'m' serializable:true");
    talk.ask("Put key:'m'");
    talk.ask("LeaseGrant TTL:60");
    talk.asNobody();
    talk.open("Watch").say("create_request { key:'a' }").hear();
  }
}
