package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import kontiki.node.proxy.ProxyMode;
import kontiki.node.proxy.program.Program;
import kontiki.node.proxy.program.Surroundings;
import kontiki.node.proxy.rules.Balancer;
import kontiki.node.proxy.rules.ConntrackPlan;
import kontiki.node.proxy.rules.Endpoint;
import kontiki.node.proxy.rules.Protocol;
import kontiki.node.proxy.rules.Ranges;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePort;
import kontiki.node.proxy.rules.ServiceProxy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The tests that every proxy mode must pass. They send real packets to Services through the
 * kernel's rules, in network namespaces.
 */
abstract class ServiceContract {

  static final Endpoint A = new Endpoint("10.244.1.2", 8080, true, true, true, false);
  static final Endpoint B = new Endpoint("10.244.1.3", 8080, true, true, true, false);
  static final Endpoint REMOTE = new Endpoint(Lab.REMOTE_POD, 8080, false, true, true, false);
  static final String SERVICE = "10.96.0.80";

  static final Ranges RANGES = new Ranges("10.244.0.0/16", "10.96.0.0/16", "10.96.0.10");

  /** A client retransmits its SYN after one, three and seven seconds. */
  private static final int PATIENT_MILLIS = 15_000;

  static Lab lab;
  private final ProxyMode mode;
  private ServiceProxy proxy;

  ServiceContract(ProxyMode mode) {
    this.mode = mode;
  }

  @BeforeAll
  static void build() throws Exception {
    assumeTrue(Lab.isPossible(), "needs root, nft, nsenter and conntrack");
    lab = new Lab();
    lab.serveTcp(lab.podA, "a", "10.244.1.2", 8080);
    lab.serveTcp(lab.podB, "b", "10.244.1.3", 8080);
    lab.serveTcp(lab.outside, "remote", Lab.REMOTE_POD, 8080);
    lab.serveTcp(lab.outside, "outside", Lab.OUTSIDE_ADDRESS, 6443);
    lab.serveUdp(lab.podA, "a", "10.244.1.2", 8080);
    lab.serveUdp(lab.podB, "b", "10.244.1.3", 8080);
  }

  @AfterAll
  static void end() throws Exception {
    if (lab != null) {
      lab.close();
    }
  }

  @BeforeEach
  void start() {
    proxy = proxy(mode);
  }

  static ServiceProxy proxy(ProxyMode mode) {
    return mode.proxy(
        new Surroundings(lab.nodeCommand()), List.of(RANGES), new NamespaceSockets(lab.node));
  }

  private void apply(ServicePort... services) throws IOException {
    proxy.apply(plans(services));
  }

  static List<ServicePlan> plans(ServicePort... services) {
    return Stream.of(services).map(ServicePlan::of).toList();
  }

  /**
   * Returns the expected response for this mode. In userspace mode, pods see the node as the
   * client.
   */
  private String seen(String answer) {
    return mode == ProxyMode.USERSPACE ? answer.split(" ")[0] : answer;
  }

  /** IPVS does not send packets from 127.0.0.1 off the node. */
  private boolean reachesFromLoopback() {
    return mode != ProxyMode.IPVS;
  }

  private String[] seen(String... answers) {
    return Stream.of(answers).map(this::seen).toArray(String[]::new);
  }

  static ServicePort service(int affinitySeconds, Endpoint... endpoints) {
    return new ServicePort(
        "default/web/tcp/",
        Protocol.TCP,
        List.of(SERVICE),
        List.of(),
        Balancer.NONE,
        80,
        30080,
        false,
        false,
        affinitySeconds,
        List.of(endpoints));
  }

  static ServicePort localService(Endpoint... endpoints) {
    return new ServicePort(
        "default/local/tcp/",
        Protocol.TCP,
        List.of(SERVICE),
        List.of(),
        Balancer.NONE,
        80,
        30080,
        true,
        true,
        0,
        List.of(endpoints));
  }

  /** Returns the distinct responses to many connections. */
  private Set<String> answers(String from, String address, int port) throws Exception {
    Set<String> answers = new TreeSet<>();
    for (int i = 0; i < 24; i++) {
      answers.add(seen(lab.tcp(from, address, port)));
    }
    return answers;
  }

  static void assertRefusedAtOnce(String from, String address, int port) {
    Instant start = Instant.now();
    assertThatThrownBy(() -> lab.tcp(from, address, port)).isInstanceOf(ConnectException.class);
    assertThat(Duration.between(start, Instant.now())).isLessThan(Duration.ofMillis(500));
  }

  @Test
  void aClusterAddressReachesEveryEndpointAndKeepsThePodsAddress() throws Exception {
    apply(service(0, A, REMOTE));
    assertThat(answers(lab.podB, SERVICE, 80))
        .containsExactly(seen("a 10.244.1.3", "remote 10.244.1.3"));
  }

  @Test
  void anEndpointReachesItselfThroughItsService() throws Exception {
    apply(service(0, A, B));
    assertThat(answers(lab.podA, SERVICE, 80))
        .containsExactly(seen("a 10.244.1.1", "b 10.244.1.2"));
  }

  @Test
  void theNodeItselfReachesAClusterAddress() throws Exception {
    apply(service(0, A, B, REMOTE));
    assertThat(answers(lab.node, SERVICE, 80))
        .containsExactly(seen("a 10.244.1.1", "b 10.244.1.1", "remote 10.200.0.11"));
  }

  @Test
  void aNodePortAnswersOnEveryAddressOfTheNode() throws Exception {
    apply(service(0, A, B));
    assertThat(answers(lab.outside, Lab.NODE_ADDRESS, 30080))
        .containsExactly(seen("a 10.244.1.1", "b 10.244.1.1"));
    if (reachesFromLoopback()) {
      assertThat(answers(lab.node, "127.0.0.1", 30080))
          .containsExactly(seen("a 10.244.1.1", "b 10.244.1.1"));
    }
    assertThat(answers(lab.node, Lab.NODE_ADDRESS, 30080)).hasSize(2);
    assertThat(answers(lab.podA, Lab.NODE_ADDRESS, 30080)).hasSize(2);
  }

  @Test
  void anAddressThatNobodyOwnsIsRefusedAtOnce() throws Exception {
    apply(service(0, A));
    assertRefusedAtOnce(lab.podA, "10.96.9.9", 80);
    assertRefusedAtOnce(lab.node, "10.96.9.9", 80);
    assertRefusedAtOnce(lab.podA, SERVICE, 81);
    DatagramChannel client = lab.udp(lab.podA, "10.96.9.9", 53);
    assertThatThrownBy(() -> Lab.ask(client)).isInstanceOf(PortUnreachableException.class);
  }

  @Test
  void aServiceWithoutEndpointsIsRefusedAtOnce() throws Exception {
    apply(service(0));
    assertRefusedAtOnce(lab.podA, SERVICE, 80);
    assertRefusedAtOnce(lab.node, SERVICE, 80);
    assertRefusedAtOnce(lab.outside, Lab.NODE_ADDRESS, 30080);
  }

  @Test
  void localPolicyKeepsToThisNodeAndKeepsTheClientsAddress() throws Exception {
    apply(localService(A, REMOTE));
    assertThat(answers(lab.outside, Lab.NODE_ADDRESS, 30080)).containsExactly(seen("a 10.200.0.1"));
    assertThat(answers(lab.podB, SERVICE, 80)).containsExactly(seen("a 10.244.1.3"));
    assertThat(answers(lab.podB, Lab.NODE_ADDRESS, 30080))
        .as("pods are inside: any endpoint")
        .containsExactly(seen("a 10.244.1.3", "remote 10.244.1.3"));
    if (reachesFromLoopback()) {
      assertThat(answers(lab.node, "127.0.0.1", 30080)).hasSize(2);
    }
  }

  @Test
  void localPolicyWithoutAnEndpointHereDrops() throws Exception {
    apply(localService(REMOTE));
    assertThatThrownBy(() -> lab.tcp(lab.outside, Lab.NODE_ADDRESS, 30080))
        .isInstanceOf(SocketTimeoutException.class);
    assertThatThrownBy(() -> lab.tcp(lab.podA, SERVICE, 80))
        .isInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void aClientStaysWithItsEndpointEvenWhenOtherServicesChange() throws Exception {
    ServicePort sticky = service(60, A, REMOTE);
    apply(sticky);
    List<String> answers = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      answers.add(lab.tcp(lab.podB, SERVICE, 80));
      ServicePort other =
          new ServicePort(
              "default/other/tcp/",
              Protocol.TCP,
              List.of("10.96.0.90"),
              List.of(),
              Balancer.NONE,
              80,
              0,
              false,
              false,
              0,
              List.of(i % 2 == 0 ? A : B));
      apply(sticky, other);
    }
    assertThat(Set.copyOf(answers)).hasSize(1);
  }

  @Test
  void udpFollowsItsEndpointsAfterTheOldFlowIsForgotten() throws Exception {
    ServicePort before = dns(A);
    ServicePort after = dns(B);
    apply(before);
    DatagramChannel client = lab.udp(lab.podB, "10.96.0.10", 53);
    assertThat(seen(Lab.ask(client))).isEqualTo(seen("a 10.244.1.3"));
    follow(before, after);
    assertThat(Lab.ask(client)).startsWith("b ");
  }

  /** Applies the Service, and deletes the conntrack entries of its previous version. */
  private void follow(ServicePort before, ServicePort after) throws IOException {
    apply(after);
    for (List<String> call : ConntrackPlan.between(List.of(before), List.of(after))) {
      List<String> command = new ArrayList<>(lab.nodeCommand("conntrack"));
      command.addAll(call);
      Program.attempt("", command);
    }
  }

  /**
   * Simulates a client that connects just after a pod has terminated, so that its packets are lost.
   */
  @Test
  void aConnectionToAPodThatIsGoneIsLedToTheNextOne() throws Exception {
    assumeTrue(mode != ProxyMode.USERSPACE, "there this process connects, and gives up by itself");
    Endpoint gone = new Endpoint("10.244.1.99", 8080, true, true, true, false);
    // The node still has a neighbor entry for the pod.
    Lab.run("ip -n " + lab.node + " neigh replace 10.244.1.99 lladdr 02:00:00:00:00:99 dev cni0");
    ServicePort before = service(0, gone);
    apply(before);
    FutureTask<String> answer =
        new FutureTask<>(() -> lab.tcp(lab.podA, SERVICE, 80, PATIENT_MILLIS));
    Thread.ofPlatform().daemon().start(answer);
    List<String> unanswered =
        lab.nodeCommand("conntrack", "-L", "-p", "tcp", "--dst-nat", gone.address());
    while (!Program.attempt("", unanswered).output().contains("SYN_SENT")) {
      assertThat(answer.isDone()).as("it waits").isFalse();
    }
    follow(before, service(0, B));
    assertThat(answer.get()).startsWith("b ");
  }

  static ServicePort dns(Endpoint endpoint) {
    return new ServicePort(
        "kube-system/dns/udp/",
        Protocol.UDP,
        List.of("10.96.0.10"),
        List.of(),
        Balancer.NONE,
        53,
        0,
        false,
        false,
        0,
        List.of(endpoint));
  }

  /** CVE-2020-8558: node ports on 127.0.0.1 need route_localnet, which must not open loopback. */
  @Test
  void aNeighborCannotReachTheLoopbackOfTheNode() throws Exception {
    Surroundings neighbor = new Surroundings(Lab.command(lab.outside));
    neighbor.run("sysctl", "-qw", "net.ipv4.conf.all.route_localnet=1");
    neighbor.run("ip", "route", "replace", "127.0.0.9", "via", Lab.NODE_ADDRESS, "table", "local");
    lab.serveTcp(lab.node, "private", "127.0.0.9", 7000);
    proxy.remove();
    assertThat(lab.tcp(lab.outside, "127.0.0.9", 7000)).startsWith("private ");
    apply();
    assertThatThrownBy(() -> lab.tcp(lab.outside, "127.0.0.9", 7000, PodMatrix.REFUSED_MILLIS))
        .isInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void validRulesPassTheCheck() throws Exception {
    assertThat(proxy.check(plans(service(60, A, REMOTE)))).isEmpty();
  }

  @Test
  void aPodReachesTheOutsideUnderItsNodesAddress() throws Exception {
    apply();
    assertThat(lab.tcp(lab.podA, Lab.OUTSIDE_ADDRESS, 6443)).isEqualTo("outside 10.200.0.11");
    assertThat(lab.tcp(lab.podA, Lab.REMOTE_POD, 8080)).isEqualTo("remote 10.244.1.2");
  }

  @Test
  void aLoadBalancersAddressIsOnlyForItsSourceRanges() throws Exception {
    ServicePort service =
        new ServicePort(
            "default/lb/tcp/",
            Protocol.TCP,
            List.of(SERVICE),
            List.of("10.96.7.8"),
            new Balancer(List.of("10.96.7.7"), List.of("10.244.1.2/32")),
            80,
            0,
            false,
            false,
            0,
            List.of(B));
    apply(service);
    assertThat(lab.tcp(lab.podA, "10.96.7.7", 80)).startsWith("b ");
    assertThat(lab.tcp(lab.podB, "10.96.7.8", 80)).as("externalIPs").startsWith("b ");
    assertThatThrownBy(() -> lab.tcp(lab.podB, "10.96.7.7", 80))
        .isInstanceOf(SocketTimeoutException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "west, '', east, '', remote",
    "east, n1, east, n2, a",
    "west, n3, east, n2, remote",
    "west, '', north, '', a remote",
    "'', '', east, '', a remote"
  })
  void hintsCountIfAllHaveSomeAndOneIsForHere(
      String zone, String node, String remoteZone, String remoteNode, String reached)
      throws Exception {
    proxy.apply(
        Hinted.plans(
            Hinted.endpoint(A.address(), zone, node),
            Hinted.endpoint(REMOTE.address(), remoteZone, remoteNode)));
    assertThat(answers(lab.podB, SERVICE, 80))
        .map(answer -> answer.split(" ")[0])
        .containsExactly(reached.split(" "));
    assertThat(lab.tcp(lab.outside, Lab.NODE_ADDRESS, 30080))
        .as("Local comes first")
        .startsWith("a ");
  }
}
