package kontiki.node.proxy.peers;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import kontiki.orchestrator.api.tree.Json;
import kontiki.pki.ca.PkiException;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.ReachabilityProbe;
import kontiki.pki.transport.ReachabilityProbe.FailureReason;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically probes other nodes, each over a new connection with the node-to-node certificate.
 * Records which nodes are unreachable, since when and why, and the round-trip times. Rounds run on
 * one thread; results may be read from any.
 */
public final class NodeConnectivityProber {
  /** The path at which a node serves its probe results. */
  public static final String PATH = "/ways";

  /** Applies to the connection, and again to the response. */
  public static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

  static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final String PROBE_PATH = "/livez";

  private static final Logger LOG = LoggerFactory.getLogger(NodeConnectivityProber.class);

  private final String node;
  private final Supplier<Collection<ConnectivityProbeTarget>> nodes;
  private final int port;
  private final Supplier<Optional<TlsIdentity>> identities;
  private final InstantSource clock;
  private final NodeConnectivityMetrics metrics;
  private final Map<String, NodeProbeResult> results = new ConcurrentSkipListMap<>();
  private @Nullable TlsIdentity identity;

  /**
   * Creates a prober without starting it.
   *
   * @param node the name of this node
   * @param nodes supplies all current nodes
   * @param port the port on which nodes accept probes
   * @param identities supplies this node's TLS identity; empty while it has no certificate
   */
  public NodeConnectivityProber(
      String node,
      Supplier<Collection<ConnectivityProbeTarget>> nodes,
      int port,
      Supplier<Optional<TlsIdentity>> identities,
      InstantSource clock,
      PrometheusRegistry registry) {
    this.node = node;
    this.nodes = nodes;
    this.port = port;
    this.identities = identities;
    this.clock = clock;
    this.metrics = new NodeConnectivityMetrics(registry);
  }

  /** Starts probing until the process exits. */
  public void start() {
    Thread.ofVirtual()
        .name("peers")
        .start(() -> {
          try {
            while (true) {
              tryProbeAll();
              TimeUnit.MILLISECONDS.sleep(INTERVAL.toMillis());
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private void tryProbeAll() throws InterruptedException {
    try {
      probeAll();
    } catch (PkiException e) {
      LOG.warn("cannot probe other nodes, will retry: reason={}", e.getMessage());
    }
  }

  /** Probes this node's peers concurrently. */
  void probeAll() throws InterruptedException {
    if (identity == null) {
      identity = identities.get().orElse(null);
    }
    TlsIdentity localIdentity = identity;
    if (localIdentity == null) {
      return;
    }
    List<ConnectivityProbeTarget> peers = ConnectivityProbeTarget.watchedBy(node, nodes.get());
    List<String> names = peers.stream().map(ConnectivityProbeTarget::name).toList();
    results.keySet().retainAll(names);
    metrics.retain(names);
    List<Thread> probes =
        peers.stream()
            .map(peer ->
                Thread.ofVirtual()
                    .name("ask-" + peer.name())
                    .start(() -> record(probe(localIdentity, peer))))
            .toList();
    for (Thread probeThread : probes) {
      probeThread.join();
    }
  }

  private NodeProbeResult probe(TlsIdentity localIdentity, ConnectivityProbeTarget peer) {
    NodeProbeResult before = results.get(peer.name());
    Instant now = clock.instant();
    try {
      InetSocketAddress address =
          new InetSocketAddress(InetAddress.ofLiteral(peer.address()), port);
      Duration roundTrip =
          ReachabilityProbe.get(localIdentity, address, PROBE_PATH, PROBE_TIMEOUT).roundTrip();
      Instant since = before != null && before.isReachable() ? before.since() : now;
      return new NodeProbeResult(peer, Optional.empty(), "", roundTrip, since);
    } catch (ReachabilityProbe.UnreachableException e) {
      Optional<FailureReason> failure = Optional.of(e.reason());
      return new NodeProbeResult(
          peer,
          failure,
          String.valueOf(e.getMessage()),
          before == null ? Duration.ZERO : before.roundTrip(),
          before == null || !before.failure().equals(failure) ? now : before.since());
    }
  }

  private void record(NodeProbeResult result) {
    NodeProbeResult before = results.put(result.peer().name(), result);
    metrics.record(result);
    Optional<FailureReason> previousFailure = before == null ? Optional.empty() : before.failure();
    if (result.failure().equals(previousFailure)) {
      return;
    }
    if (result.isReachable()) {
      LOG.info("node is reachable again: node={}", result.peer().name());
    } else {
      LOG.warn(
          "node is unreachable: node={} address={} obstacle={} reason=\"{}\"",
          result.peer().name(),
          result.peer().address(),
          NodeProbeResult.label(result.failure().orElseThrow()),
          result.detail());
    }
  }

  /** Returns the latest results. */
  public List<NodeProbeResult> results() {
    return List.copyOf(results.values());
  }

  /** Serves the results to clients with a node-to-node certificate. */
  public void serveResults(HttpExchange exchange) {
    exchange.respond(
        200,
        Headers.of("content-type", "application/json"),
        Json.write(NodeProbeResult.toReport(node, results())));
  }
}
