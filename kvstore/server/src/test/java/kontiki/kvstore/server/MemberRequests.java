package kontiki.kvstore.server;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.MemberAddRequest;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.api.pb.MemberPromoteRequest;
import kontiki.kvstore.api.pb.MemberRemoveRequest;
import kontiki.pki.transport.GrpcChannels;

/**
 * Changes the members of a test cluster as a script does: each request is sent once.
 *
 * @param via the member that receives the requests
 */
record MemberRequests(TestCluster cluster, int via) {
  long add(int member, boolean learner) {
    try (KvClient client = client()) {
      var request =
          MemberAddRequest.newBuilder().addPeerURLs(cluster.peerUrl(member)).setIsLearner(learner);
      return client.cluster().memberAdd(request.build()).getMember().getID();
    }
  }

  void promote(long id) {
    try (KvClient client = client()) {
      var _ = client.cluster().memberPromote(MemberPromoteRequest.newBuilder().setID(id).build());
    }
  }

  void remove(long id) {
    try (KvClient client = client()) {
      var _ = client.cluster().memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
    }
  }

  /** Returns the member's own list, without a linearizable read. */
  List<Member> list() {
    try (KvClient client = client()) {
      return client.cluster().memberList(MemberListRequest.getDefaultInstance()).getMembersList();
    }
  }

  /** Removes a running member, and stops it as soon as the response arrives. */
  void removeAndWipe(int member) throws IOException {
    remove(cluster.server(member).role().self());
    cluster.stop(member);
    cluster.wipe(member);
  }

  /** Adds a member, starts it and waits until it reports that it is ready. */
  long addAndStart(int member, boolean learner) throws InterruptedException {
    long id = add(member, learner);
    start(member);
    cluster.awaitReady(member);
    return id;
  }

  /** Starts an added member with the --initial-cluster that etcdctl would print. */
  void start(int member) {
    String own = cluster.peerUrl(member);
    List<String> parts =
        list().stream()
            .map(each -> {
              String url = each.getPeerURLs(0);
              return (url.equals(own) ? "m" + member : each.getName()) + "=" + url;
            })
            .toList();
    cluster.join(member, String.join(",", parts));
  }

  private KvClient client() {
    return new KvClient(
        GrpcChannels.open(List.of(cluster.endpoint(via)), cluster.clientIdentity()),
        Duration.ofSeconds(15),
        RetryPolicy.NONE);
  }
}
