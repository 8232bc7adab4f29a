package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import kontiki.base.time.Poller;
import kontiki.kvstore.api.pb.Member;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneRemover;
import kontiki.node.setup.bootstrap.controlplane.EtcdMembership;
import kontiki.node.setup.spec.CertificatePlanner;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.EtcdJoinState;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests adding and removing etcd members with the flags that control planes use. Each host is
 * simulated by a loopback address.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("long")
class EtcdMembershipChangeTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir private Path directory;

  private ClusterSpec machine(int number) throws IOException {
    String address = "127.0.9." + number;
    Path data = Files.createDirectories(directory.resolve("n" + number));
    return new ClusterSpec(
        "id" + number,
        "m",
        data,
        1,
        1,
        ProcessMode.SEPARATE,
        Optional.empty(),
        new NetworkSpec(
            "n" + number,
            address,
            address + ":6443",
            List.of(),
            "10.244.0.0/16",
            "10.96.0.0/16",
            "cluster.local"),
        ExternalTrafficSettings.NONE);
  }

  /** Starts the process of an etcd member as the supervisor would. */
  static ComponentProcess start(ClusterSpec spec, PkiDirectory pki) throws IOException {
    List<String> command = new ProcessTopology(spec, pki).processes().getFirst().command();
    // The simulated hosts all share 127.0.0.1.
    List<String> arguments =
        command.subList(command.indexOf("etcd"), command.size()).stream()
            .map(word -> word.replace("=https://127.0.0.1:2379,", "="))
            .toList();
    return ComponentProcess.start(spec.dataDirectory(), "info", arguments);
  }

  private static void awaitServing(ComponentProcess member) throws InterruptedException {
    awaitServing(member, "127.0.9.");
  }

  static void awaitServing(ComponentProcess member, String address) throws InterruptedException {
    String line = member.line(each -> each.contains("listening address="));
    assertThat(line).contains(address);
  }

  private PkiDirectory certificates(ClusterSpec spec, PkiDirectory first) throws IOException {
    PkiDirectory own = PkiDirectory.empty(spec.layout().pki());
    ControlPlaneCertBundle.write(ControlPlaneCertBundle.read(first), own);
    return createPki(spec);
  }

  private static PkiDirectory createPki(ClusterSpec spec) throws IOException {
    return PkiDirectory.create(
        spec.layout().pki(), CertificatePlanner.plan(spec), InstantSource.system());
  }

  private static String peer(ClusterSpec spec) {
    return EtcdMembership.peerUrl(spec.network().address());
  }

  private static List<String> client(ClusterSpec spec) {
    return List.of(EtcdMembership.clientUrl(spec.network().address()));
  }

  private static long voters(List<Member> members) {
    return members.stream().filter(EtcdMembership::isVoter).count();
  }

  @Test
  void stoppedLastMemberNeedsNoOthersUntilOneJoins() throws Exception {
    ClusterSpec one = machine(1);
    PkiDirectory pki = createPki(one);
    // The list is outdated, as it is for a while after the second control plane has left.
    List<String> both = List.of("127.0.9.1:6443", "127.0.9.2:6443");
    SavedApiServerAddresses.write(one.layout(), both);
    var remover = new ControlPlaneRemover(one);
    var joined = new ControlPlaneRemover(one.withJoined(new EtcdJoinState("", Optional.empty())));
    assertThat(remover.hasOthers()).isTrue();
    try (ComponentProcess member = start(one, pki)) {
      awaitServing(member);
      assertThat(remover.leave()).isFalse();
    }

    assertThat(remover.hasOthers()).isFalse();
    SavedApiServerAddresses.write(one.layout(), both.subList(0, 1));
    assertThat(joined.hasOthers()).isFalse();
    SavedApiServerAddresses.write(one.layout(), both);
    assertThat(remover.hasOthers()).isTrue();
  }

  @Test
  void joinsKeepQuorumAndAnyMemberCanLeave() throws Exception {
    ClusterSpec one = machine(1);
    PkiDirectory pki = createPki(one);
    try (ComponentProcess first = start(one, pki)) {
      awaitServing(first);
      ClusterSpec two = machine(2);
      PkiDirectory pkiOfTwo = certificates(two, pki);
      try (EtcdMembership members = EtcdMembership.connect(client(one), pkiOfTwo)) {
        String all = members.addLearner("n2", peer(two));
        // Members are ordered by their IDs, which are random.
        assertThat(all.split(",")).containsExactlyInAnyOrder("m1=" + peer(one), "n2=" + peer(two));
        Optional<String> through = members.soleVoterUrl();
        assertThat(through).contains(client(one).getFirst());
        two = two.withJoined(new EtcdJoinState(all, through));
        try (ComponentProcess second = start(two, pkiOfTwo)) {
          awaitServing(second);
          assertThat(members.promoteWhenReady(peer(two)))
              .as("a two-member cluster would need both for quorum")
              .isFalse();
        }
        // The member is down, and the datastore still serves requests.
        assertThat(voters(members.all())).isOne();
      }
      try (ComponentProcess second = start(two, pkiOfTwo)) {
        third(one, pki, two);
        awaitServing(second);
      }
    }
  }

  private void third(ClusterSpec one, PkiDirectory pki, ClusterSpec two) throws Exception {
    ClusterSpec three = machine(3);
    PkiDirectory pkiOfThree = certificates(three, pki);
    String all;
    try (EtcdMembership members = EtcdMembership.connect(client(one), pkiOfThree)) {
      all = members.addLearner("n3", peer(three));
      assertThat(all).contains("n2=" + peer(two), "n3=" + peer(three));
      assertThat(voters(members.all())).isEqualTo(2);
      assertThat(members.soleVoterUrl()).isEmpty();
    }
    three = three.withJoined(new EtcdJoinState(all, Optional.empty()));
    try (ComponentProcess third = start(three, pkiOfThree)) {
      awaitServing(third);
      try (EtcdMembership members = EtcdMembership.connect(client(one), pkiOfThree)) {
        assertThat(members.promoteWhenReady(peer(three))).isTrue();
        assertThat(voters(members.all())).isEqualTo(3);
      }
      assertThat(EtcdMembership.quorumStatus(client(three), pkiOfThree).text())
          .startsWith("Datastore: 3 members, ")
          .contains("m1", "n2", "n3")
          .endsWith("It survives the loss of 1.");
      // The first host leaves, and a permanently lost host is replaced.
      try (EtcdMembership members = EtcdMembership.connect(client(three), pkiOfThree)) {
        assertThat(members.leave(peer(one))).isTrue();
        assertThat(members.all()).extracting(Member::getName).containsExactlyInAnyOrder("n2", "n3");
      }
      List<String> left = client(two);
      assertThat(
              Poller.until(
                  TIMEOUT,
                  () -> {
                    try {
                      return EtcdMembership.listMembers(left, pkiOfThree).size() == 2;
                    } catch (IOException notYet) {
                      return false;
                    }
                  }))
          .isTrue();
    }
  }

  @Test
  void reportsUnreachableMember() throws IOException {
    ClusterSpec one = machine(7);
    PkiDirectory pki = createPki(one);
    assertThatThrownBy(() -> EtcdMembership.connect(client(one), pki))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("no etcd member responds at https://127.0.9.7:2379");
  }
}
