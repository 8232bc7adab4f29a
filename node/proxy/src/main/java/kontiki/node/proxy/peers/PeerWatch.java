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
import kontiki.pki.transport.Reach;
import kontiki.pki.transport.Reach.Obstacle;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically probes other nodes, each over a new connection with the node-to-node certificate.
 * Records which nodes are unreachable, since when and why, and the round-trip times. Rounds run on
 * one thread; results may be read from any.
 */
public final class PeerWatch {
  /** The path at which a node serves its probe results. */
  public static final String PATH = "/ways";

  /** Applies to the connection, and again to the response. */
  public static final Duration PATIENCE = Duration.ofSeconds(3);

  static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final String QUESTION = "/livez";

  private static final Logger LOG = LoggerFactory.getLogger(PeerWatch.class);

  private final String node;
  private final Supplier<Collection<Peer>> nodes;
  private final int port;
  private final Supplier<Optional<TlsIdentity>> identities;
  private final InstantSource clock;
  private final PeerMetrics metrics;
  private final Map<String, Sight> sights = new ConcurrentSkipListMap<>();
  private @Nullable TlsIdentity identity;

  /**
   * Creates a prober without starting it.
   *
   * @param node the name of this node
   * @param nodes supplies all current nodes
   * @param port the port on which nodes accept probes
   * @param identities supplies this node's TLS identity; empty while it has no certificate
   */
  public PeerWatch(
      String node,
      Supplier<Collection<Peer>> nodes,
      int port,
      Supplier<Optional<TlsIdentity>> identities,
      InstantSource clock,
      PrometheusRegistry registry) {
    this.node = node;
    this.nodes = nodes;
    this.port = port;
    this.identities = identities;
    this.clock = clock;
    this.metrics = new PeerMetrics(registry);
  }

  /** Starts probing until the process exits. */
  public void start() {
    Thread.ofVirtual()
        .name("peers")
        .start(() -> {
          try {
            while (true) {
              tryRound();
              TimeUnit.MILLISECONDS.sleep(INTERVAL.toMillis());
            }
          } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private void tryRound() throws InterruptedException {
    try {
      round();
    } catch (PkiException unusable) {
      LOG.warn("cannot probe other nodes, will retry: reason={}", unusable.getMessage());
    }
  }

  /** Probes this node's peers concurrently. */
  void round() throws InterruptedException {
    if (identity == null) {
      identity = identities.get().orElse(null);
    }
    TlsIdentity own = identity;
    if (own == null) {
      return;
    }
    List<Peer> peers = Peer.watchedBy(node, nodes.get());
    List<String> names = peers.stream().map(Peer::name).toList();
    sights.keySet().retainAll(names);
    metrics.keep(names);
    List<Thread> questions =
        peers.stream()
            .map(peer ->
                Thread.ofVirtual().name("ask-" + peer.name()).start(() -> take(ask(own, peer))))
            .toList();
    for (Thread question : questions) {
      question.join();
    }
  }

  private Sight ask(TlsIdentity own, Peer peer) {
    Sight before = sights.get(peer.name());
    Instant now = clock.instant();
    try {
      InetSocketAddress address =
          new InetSocketAddress(InetAddress.ofLiteral(peer.address()), port);
      Duration roundTrip = Reach.ask(own, address, QUESTION, PATIENCE).roundTrip();
      Instant since = before != null && before.isReached() ? before.since() : now;
      return new Sight(peer, Optional.empty(), "", roundTrip, since);
    } catch (Reach.UnreachedException unreached) {
      Optional<Obstacle> obstacle = Optional.of(unreached.obstacle());
      return new Sight(
          peer,
          obstacle,
          String.valueOf(unreached.getMessage()),
          before == null ? Duration.ZERO : before.roundTrip(),
          before == null || !before.obstacle().equals(obstacle) ? now : before.since());
    }
  }

  private void take(Sight sight) {
    Sight before = sights.put(sight.peer().name(), sight);
    metrics.add(sight);
    Optional<Obstacle> known = before == null ? Optional.empty() : before.obstacle();
    if (sight.obstacle().equals(known)) {
      return;
    }
    if (sight.isReached()) {
      LOG.info("node is reachable again: node={}", sight.peer().name());
    } else {
      LOG.warn(
          "node is unreachable: node={} address={} obstacle={} reason=\"{}\"",
          sight.peer().name(),
          sight.peer().address(),
          Sight.word(sight.obstacle().orElseThrow()),
          sight.detail());
    }
  }

  /** Returns the latest results. */
  public List<Sight> sights() {
    return List.copyOf(sights.values());
  }

  /** Serves the results to clients with a node-to-node certificate. */
  public void answer(HttpExchange exchange) {
    exchange.respond(
        200,
        Headers.of("content-type", "application/json"),
        Json.write(Sight.page(node, sights())));
  }
}
