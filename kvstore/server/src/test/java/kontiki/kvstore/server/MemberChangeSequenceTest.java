package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.server.membership.MembershipSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests membership changes in immediate succession. No request is retried. */
@Tag("long")
class MemberChangeSequenceTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final int REPLACEMENTS = Integer.getInteger("replacements", 6);

  /** The health interval never elapses, so the test fails if it applies to any of the steps. */
  private static final MembershipSettings THREE_LEARNERS =
      new MembershipSettings(3, false, true, Duration.ofHours(1), false);

  @TempDir Path directory;

  /** Varies the removed member, the member that gets the requests, and the use of a learner. */
  @Test
  void replacesMembersUnderLoad() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 3);
        StaleReadDetector load = new StaleReadDetector()) {
      load.write(cluster, 1, 2, 3);
      load.read(cluster, 1);
      for (int round = 0; round < REPLACEMENTS; round++) {
        int leader = cluster.leader();
        int member = round % 2 == 0 ? leader : leader % 3 + 1;
        MemberRequests other = new MemberRequests(cluster, member % 3 + 1);
        (round % 4 < 2 ? other : new MemberRequests(cluster, member)).removeAndWipe(member);
        boolean learner = round % 3 != 0;
        long id = other.addAndStart(member, learner);
        if (learner) {
          other.promote(id);
        }
        assertThat(other.list()).hasSize(3).noneMatch(Member::getIsLearner);
        put(cluster, member);
      }
      assertThat(load.acknowledged()).isPositive();
      assertThat(load.stop()).isEmpty();
    }
  }

  @Test
  void growsToFiveWithSeveralLearnersAndShrinksByRemovingLeaders()
      throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 1).with(THREE_LEARNERS)) {
      cluster.startAll();
      MemberRequests first = new MemberRequests(cluster, 1);
      List<Long> learners = List.of(first.add(2, true), first.add(3, true), first.add(4, true));
      assertThatThrownBy(() -> first.add(5, true))
          .hasMessageContaining(EtcdError.TOO_MANY_LEARNERS.message());
      List.of(2, 3, 4).forEach(first::start);
      for (int member = 2; member <= 4; member++) {
        cluster.awaitReady(member);
        first.promote(learners.get(member - 2));
        put(cluster, member);
      }
      first.addAndStart(5, false);

      for (int size = 4; size >= 1; size--) {
        int leader = cluster.leader();
        int other = cluster.running().stream().filter(m -> m != leader).findFirst().orElseThrow();
        new MemberRequests(cluster, other).removeAndWipe(leader);
        assertThat(new MemberRequests(cluster, other).list()).hasSize(size);
        put(cluster, other);
      }
    }
  }

  /** Ratis on its own would wait for the learner as if it were joining too. */
  @Test
  void addsMemberWhileLearnerIsDown() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 1).with(THREE_LEARNERS)) {
      cluster.startAll();
      MemberRequests requests = new MemberRequests(cluster, 1);
      long down = requests.addAndStart(2, true);
      awaitLearner(cluster, down);
      long added = requests.add(3, true);
      cluster.stop(2);
      put(cluster, 1);
      requests.start(3);
      cluster.awaitReady(3);
      requests.promote(added);
      cluster.join(2);
      cluster.awaitReady(2);
      requests.promote(down);
      put(cluster, 2);
    }
  }

  @Test
  void autoPromotesLearnerWhileAnotherIsDown() throws IOException, InterruptedException {
    var settings = new MembershipSettings(2, true, true, Duration.ZERO, false);
    try (TestCluster cluster = new TestCluster(directory, 1).with(settings)) {
      cluster.startAll();
      MemberRequests requests = new MemberRequests(cluster, 1);
      awaitLearner(cluster, requests.addAndStart(2, true));
      long running = requests.add(3, true);
      cluster.stop(2);
      requests.start(3);
      cluster.awaitReady(3);
      TestCluster.await(
          "a promotion",
          () -> cluster.server(1).node().members().view().voters().contains(running));
      assertThat(requests.list()).filteredOn(Member::getIsLearner).hasSize(1);
    }
  }

  @Test
  void addsSecondLearnerWhileTheFirstIsDown() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 1).with(THREE_LEARNERS)) {
      cluster.startAll();
      MemberRequests requests = new MemberRequests(cluster, 1);
      requests.addAndStart(2, true);
      cluster.stop(2);
      requests.add(3, true);
      assertThat(requests.list()).filteredOn(Member::getIsLearner).hasSize(2);
    }
  }

  @Test
  void addsSameUrlRepeatedly() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 1)) {
      MemberRequests requests = new MemberRequests(cluster, 1);
      for (int round = 0; round < 5; round++) {
        requests.remove(requests.add(2, true));
      }
      assertThat(requests.list()).hasSize(1);
    }
  }

  @Test
  void withoutStrictCheckOnlyLastMemberIsProtected() throws IOException, InterruptedException {
    var settings = new MembershipSettings(0, false, false, Duration.ofHours(1), false);
    try (TestCluster cluster = new TestCluster(directory, 1).with(settings)) {
      cluster.startAll();
      MemberRequests requests = new MemberRequests(cluster, 1);
      requests.add(2, false);
      requests.add(3, false);
      assertThatThrownBy(() -> requests.add(4, true))
          .hasMessageContaining(EtcdError.TOO_MANY_LEARNERS.message());
      assertThatThrownBy(() -> requests.remove(cluster.server(1).role().self()))
          .hasMessageContaining(EtcdError.MEMBER_NOT_ENOUGH_STARTED.message());
      put(cluster, 1);
    }
  }

  private static void awaitLearner(TestCluster cluster, long id) throws InterruptedException {
    TestCluster.await(
        "a learner", () -> cluster.server(1).node().members().view().learners().contains(id));
  }

  private static void put(TestCluster cluster, int member) {
    try (KvClient client = cluster.client(member)) {
      client.put(KEY, KEY);
    }
  }
}
