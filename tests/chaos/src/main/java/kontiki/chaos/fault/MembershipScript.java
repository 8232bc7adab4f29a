package kontiki.chaos.fault;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import kontiki.base.time.Poller;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.MemberAddRequest;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.api.pb.MemberPromoteRequest;
import kontiki.kvstore.api.pb.MemberRemoveRequest;

/**
 * The steps of a script that changes members. Each request is sent once, and a failed one fails the
 * run. {@code via} is the member that receives a request.
 */
record MembershipScript(ChaosEtcdCluster cluster) {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Returns a member as the cluster lists it. */
  Member find(String name, String via) throws IOException {
    List<Member> members = call("member list", via, MembershipScript::list);
    return members.stream()
        .filter(member -> member.getName().equals(name))
        .findFirst()
        .orElseThrow(() -> new InvariantViolationException(via + " does not list " + name));
  }

  /** Removes a member, and kills it as soon as the response arrives. */
  void remove(Member member, String via) throws IOException {
    var request = MemberRemoveRequest.newBuilder().setID(member.getID()).build();
    call(
        "member remove " + member.getName(), via, client -> client.cluster().memberRemove(request));
    cluster.kill(member.getName());
  }

  /** Adds a member with the URLs of a removed one, starts it without data, and returns its ID. */
  long add(Member removed, boolean learner, String via) throws IOException {
    var request =
        MemberAddRequest.newBuilder()
            .addAllPeerURLs(removed.getPeerURLsList())
            .setIsLearner(learner)
            .build();
    var added =
        call("member add " + removed.getName(), via, client -> client.cluster().memberAdd(request));
    cluster.startEmpty(removed.getName());
    return added.getMember().getID();
  }

  void promote(String name, long id, String via) throws IOException {
    var request = MemberPromoteRequest.newBuilder().setID(id).build();
    call("member promote " + name, via, client -> client.cluster().memberPromote(request));
  }

  /** Waits until a new member lists itself as started, which is when it reports readiness. */
  void awaitStarted(String name, long id) throws IOException, InterruptedException {
    awaitResponse(
        name,
        "start",
        client ->
            list(client).stream()
                .anyMatch(member -> member.getID() == id && member.getClientURLsCount() > 0));
  }

  /** Waits for a linearizable read, after which the member has every acknowledged write. */
  void awaitRead(String name) throws IOException, InterruptedException {
    awaitResponse(name, "serve a read", client -> client.range(KeyRange.single("m")).hasHeader());
  }

  void awaitExit(String name) throws IOException, InterruptedException {
    await(name + " did not exit after its removal", () -> !cluster.isRunning(name));
  }

  private void awaitResponse(String name, String goal, Function<KvClient, Boolean> request)
      throws IOException, InterruptedException {
    try (KvClient client = client(name)) {
      await(
          name + " did not " + goal,
          () -> {
            try {
              return request.apply(client);
            } catch (StatusRuntimeException notYet) {
              return false;
            }
          });
    }
  }

  private static void await(String failure, BooleanSupplier condition)
      throws IOException, InterruptedException {
    if (!new Poller(WAIT_TIMEOUT, POLL_INTERVAL).await(condition::getAsBoolean)) {
      throw new InvariantViolationException(
          failure + " within " + WAIT_TIMEOUT.toSeconds() + " s; see its log");
    }
  }

  private <T> T call(String step, String via, Function<KvClient, T> request) throws IOException {
    try (KvClient client = client(via)) {
      return request.apply(client);
    } catch (StatusRuntimeException e) {
      throw new InvariantViolationException(step + " failed on " + via + ": " + e.getMessage());
    }
  }

  private KvClient client(String name) {
    return new KvClient(cluster.connect(name), CALL_TIMEOUT, RetryPolicy.NONE);
  }

  private static List<Member> list(KvClient client) {
    return client.cluster().memberList(MemberListRequest.getDefaultInstance()).getMembersList();
  }
}
