package kontiki.node.setup.doctor.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import kontiki.node.proxy.peers.ConnectivityProbeTarget;
import kontiki.node.proxy.peers.NodeProbeResult;
import kontiki.node.setup.spec.ProgramName;
import kontiki.pki.transport.ReachabilityProbe.FailureReason;
import org.junit.jupiter.api.Test;

/** Tests the text of the node connectivity report. */
class ConnectivityReportTest {
  private static final Instant NOON = Instant.parse("2026-12-01T12:00:00Z");
  private static final ConnectivityProbeTarget ALPHA =
      new ConnectivityProbeTarget("alpha", "10.0.0.1");
  private static final ConnectivityProbeTarget BETA =
      new ConnectivityProbeTarget("beta", "10.0.0.2");
  private static final ConnectivityProbeTarget GAMMA =
      new ConnectivityProbeTarget("gamma", "10.0.0.3");

  private static NodeProbeResult reachable(ConnectivityProbeTarget to, int micros) {
    return new NodeProbeResult(to, Optional.empty(), "", Duration.ofNanos(micros * 1000L), NOON);
  }

  private static NodeProbeResult unreachable(ConnectivityProbeTarget to, FailureReason reason) {
    return new NodeProbeResult(
        to, Optional.of(reason), "what the system says", Duration.ZERO, NOON);
  }

  private static NodeConnectivity node(ConnectivityProbeTarget peer, NodeProbeResult... links) {
    return new NodeConnectivity(peer, Optional.empty(), Optional.empty(), List.of(links));
  }

  @Test
  void printsOneRowPerNode() {
    ConnectivityReport report =
        new ConnectivityReport(
            List.of(node(BETA, reachable(ALPHA, 1250)), node(ALPHA, reachable(BETA, 300))), "");
    assertThat(report.isHealthy()).isTrue();
    assertThat(report.text())
        .isEqualToNormalizingNewlines(
            """
            NODE             ADDRESS          READY  REACHES  REACHED BY  MAX LATENCY
            alpha            10.0.0.1         yes    1 of 1   1 of 1      0.3 ms to beta
            beta             10.0.0.2         yes    1 of 1   1 of 1      1.3 ms to alpha

            All nodes reach each other.\
            """);
  }

  @Test
  void groupsFailuresByTargetAndReason() {
    ConnectivityReport report =
        new ConnectivityReport(
            List.of(
                node(ALPHA, reachable(BETA, 300), unreachable(GAMMA, FailureReason.REFUSED)),
                node(BETA, reachable(ALPHA, 300), unreachable(GAMMA, FailureReason.REFUSED)),
                node(GAMMA, reachable(ALPHA, 300), unreachable(BETA, FailureReason.CERTIFICATE))),
            "");
    assertThat(report.isHealthy()).isFalse();
    assertThat(report.problems())
        .containsExactly(
            "alpha, beta are unable to reach gamma at 10.0.0.3:10256 since 2026-12-01T12:00:00Z:"
                + " connection refused. The proxy on gamma is not running (check '"
                + ProgramName.NAME
                + " status' there), or a firewall rejects the port",
            "gamma is unable to reach beta at 10.0.0.2:10256 since 2026-12-01T12:00:00Z: a"
                + " certificate was rejected (what the system says). Run '"
                + ProgramName.NAME
                + " pki verify' for details");
    assertThat(report.toJson().strings("problems")).isEqualTo(report.problems());
  }

  @Test
  void reportsUnresponsiveNotReadyNodeAsDown() {
    NodeConnectivity gone =
        new NodeConnectivity(
            GAMMA,
            Optional.of("Kubelet stopped posting node status."),
            Optional.of(unreachable(GAMMA, FailureReason.TIMEOUT)),
            List.of());
    ConnectivityReport report =
        new ConnectivityReport(
            List.of(node(ALPHA, unreachable(GAMMA, FailureReason.TIMEOUT)), gone), "");
    assertThat(report.problems())
        .containsExactly(
            "gamma is not Ready: Kubelet stopped posting node status.",
            "alpha, this machine are unable to reach gamma at 10.0.0.3:10256 since"
                + " 2026-12-01T12:00:00Z: no response. Its host is down or hung, or the network is"
                + " partitioned");
    assertThat(report.text()).contains("gamma            10.0.0.3         no     ?        0 of 1");
  }

  @Test
  void nodeWithoutResultsIsNotHealthy() {
    ConnectivityReport report =
        new ConnectivityReport(List.of(node(ALPHA), node(BETA, reachable(ALPHA, 9))), "");
    assertThat(report.isHealthy()).isFalse();
    assertThat(report.text())
        .endsWith("alpha has not reported its connectivity yet: it has just started");
  }

  @Test
  void singleNodeHasNothingToCheck() {
    assertThat(new ConnectivityReport(List.of(node(ALPHA)), "").text())
        .endsWith("There is only one node, so there are no connections to check.");
  }

  @Test
  void largeClusterMentionsSampling() {
    List<NodeConnectivity> many =
        IntStream.range(0, ConnectivityProbeTarget.MAX_WATCHED + 2)
            .mapToObj(i ->
                node(new ConnectivityProbeTarget("n" + i, "10.0.1." + i), reachable(ALPHA, 100)))
            .toList();
    assertThat(new ConnectivityReport(many, "").text())
        .endsWith("Each node probes 8 others, and reaches them.");
  }

  @Test
  void incompleteReportClaimsNoConnectivity() {
    ConnectivityReport report =
        new ConnectivityReport(
            List.of(node(BETA, reachable(ALPHA, 1250)), node(ALPHA, reachable(BETA, 300))),
            "The list is incomplete.");

    assertThat(report.text()).endsWith("The list is incomplete.");
  }

  @Test
  void timeoutKeepsTheLabelOfEarlierReleases() {
    assertThat(NodeProbeResult.label(FailureReason.TIMEOUT)).isEqualTo("silent");
  }
}
