package kontiki.node.kubelet.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.Image;
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.Rounds;
import kontiki.node.kubelet.node.NodeStatusPlan.RuntimeHealth;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.PatchType;
import kontiki.orchestrator.client.Resource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the node and keeps its status up to date, on one virtual thread. The container runtime
 * is polled every {@link #POLL_NOT_READY} until it is ready, then every {@link #POLL_READY}. A
 * change is reported immediately, and an unchanged status every {@link
 * KubeletConfig#STATUS_HEARTBEAT}.
 */
public final class NodeReporter implements AutoCloseable {
  static final Duration POLL_NOT_READY = Duration.ofMillis(100);
  static final Duration POLL_READY = Duration.ofSeconds(2);
  private static final Duration RETRY = Duration.ofMillis(250);
  private static final Logger LOG = LoggerFactory.getLogger(NodeReporter.class);

  private final KubeletConfig config;
  private final NodeFacts facts;
  private final CriRuntime runtime;
  private final Resource<Node> nodes;
  private final EventRecorder events;
  private final Supplier<NodeStrain> strain;
  private final InstantSource clock;
  private final Rounds rounds = new Rounds("node-status", this::step);
  private @Nullable RuntimeHealth written;
  private NodeStrain now = NodeStrain.NONE;
  private NodeStrain writtenStrain = NodeStrain.NONE;
  private Set<Image> writtenImages = Set.of();
  private List<NodeCondition> conditions = List.of();
  private Instant writtenAt = Instant.MIN;
  private String toldProblem = "";
  private volatile @Nullable Node node;
  private volatile NodeStatus shown = new NodeStatus();

  /** The conditions that replaced the reported ones when the node was marked unreachable. */
  private final AtomicReference<List<NodeCondition>> overwritten = new AtomicReference<>(List.of());

  /**
   * Creates the reporter.
   *
   * @param strain supplies the pressure and shutdown state; called on each sync
   */
  public NodeReporter(
      KubeletConfig config,
      NodeFacts facts,
      CriRuntime runtime,
      ApiClient client,
      EventRecorder events,
      Supplier<NodeStrain> strain,
      InstantSource clock) {
    this.config = config;
    this.facts = facts;
    this.runtime = runtime;
    this.nodes = client.resource(Node.class);
    this.events = events;
    this.strain = strain;
    this.clock = clock;
  }

  public void start() {
    rounds.start();
  }

  /**
   * Handles a Node update from the API server. If Ready is Unknown, the next sync reports the
   * status again.
   */
  public void seen(Node there) {
    shown = Objects.requireNonNullElseGet(there.getStatus(), NodeStatus::new);
    List<NodeCondition> its = shown.getConditions();
    if (its.stream()
        .anyMatch(one -> "Ready".equals(one.getType()) && "Unknown".equals(one.getStatus()))) {
      overwritten.set(its);
    }
  }

  /** Returns the Node, or empty until it is registered. */
  public Optional<Node> node() {
    return Optional.ofNullable(node);
  }

  @Override
  public void close() {
    rounds.close();
  }

  /** Syncs the status once and returns the delay before the next sync. */
  Duration step() {
    List<NodeCondition> lost = overwritten.getAndSet(List.of());
    if (!lost.isEmpty()) {
      conditions = lost;
      written = null;
    }
    now = strain.get();
    RuntimeHealth health = health();
    try {
      boolean changed = !health.equals(written) || !now.equals(writtenStrain);
      List<Image> images = health.good() ? runtime.listImages() : List.of();
      // The runtime lists images in no particular order.
      changed |= health.good() && !Set.copyOf(images).equals(writtenImages);
      if (node == null) {
        register(health, images);
      } else if (changed
          || writtenAt.plus(KubeletConfig.STATUS_HEARTBEAT).isBefore(clock.instant())) {
        write(health, images);
      }
      offerExtended();
      toldProblem = "";
    } catch (ApiException | CriException failure) {
      if (Thread.currentThread().isInterrupted()) {
        return RETRY;
      }
      String problem = String.valueOf(failure.getMessage());
      if (!problem.equals(toldProblem)) {
        LOG.warn("node={} event=status-not-sent error={}", config.nodeName(), problem);
        toldProblem = problem;
      }
      return RETRY;
    }
    return health.good() ? POLL_READY : POLL_NOT_READY;
  }

  private void offerExtended() {
    var changes = NodeStatusPlan.extendedChanges(shown);
    if (!changes.isEmpty()) {
      nodes.mergePatchStatus(config.nodeName(), Map.of("status", Map.of("allocatable", changes)));
    }
  }

  private RuntimeHealth health() {
    if (!now.closing().isEmpty()) {
      return new RuntimeHealth(now.closing());
    }
    try {
      return RuntimeHealth.of(runtime.status(false));
    } catch (CriException down) {
      return new RuntimeHealth("container runtime is down: " + down.getMessage());
    }
  }

  private void register(RuntimeHealth health, List<Image> images) {
    Optional<Node> found = nodes.find(config.nodeName());
    if (found.isPresent()) {
      Node known = found.get();
      if (known.getStatus() != null && known.getStatus().getConditions() != null) {
        conditions = known.getStatus().getConditions();
      }
      Map<String, String> labels =
          new LinkedHashMap<>(
              Objects.requireNonNullElse(known.getMetadata().getLabels(), Map.of()));
      if (!labels.entrySet().containsAll(NodeStatusPlan.labels(config, facts).entrySet())) {
        known =
            nodes.mergePatch(
                config.nodeName(),
                Map.of("metadata", Map.of("labels", NodeStatusPlan.labels(config, facts))));
      }
      node = known;
      write(health, images);
    } else {
      NodeStatus status = status(health, images);
      node = nodes.create(NodeStatusPlan.node(config, facts, status));
      noteWritten(health, images, status);
    }
    LOG.info("node={} event=registered ready={}", config.nodeName(), health.good());
    Node registered = node;
    if (registered != null) {
      events.normal(registered, "Starting", "Starting kubelet.");
    }
  }

  private void write(RuntimeHealth health, List<Image> images) {
    NodeStatus status = status(health, images);
    RuntimeHealth before = written;
    try {
      node =
          nodes.patch(
              config.nodeName(),
              PatchType.STRATEGIC,
              Json.write(Map.of("status", patch(status))),
              "status");
    } catch (ApiException refused) {
      if (refused.isNotFound()) {
        // The Node was deleted, so register it again.
        node = null;
      }
      throw refused;
    }
    noteWritten(health, images, status);
    Node now = node;
    if (now != null && (before == null || before.good() != health.good())) {
      LOG.info(
          "node={} event=ready-changed ready={} problem={}",
          config.nodeName(),
          health.good(),
          health.problem());
      events.normal(
          now,
          health.good() ? "NodeReady" : "NodeNotReady",
          "Node "
              + config.nodeName()
              + " status is now: Node"
              + (health.good() ? "" : "Not")
              + "Ready");
    }
  }

  /**
   * Builds a strategic merge patch, which preserves conditions set by other components. Addresses
   * are replaced instead, because merging them by type would drop one of two addresses of the same
   * type.
   */
  private static Map<String, Object> patch(NodeStatus status) {
    Map<String, Object> patch = new LinkedHashMap<>(Json.map(status));
    List<Object> addresses = new ArrayList<>(List.of(Map.of("$patch", "replace")));
    addresses.addAll(status.getAddresses());
    patch.put("addresses", addresses);
    return patch;
  }

  private NodeStatus status(RuntimeHealth health, List<Image> images) {
    return NodeStatusPlan.status(
        config, facts, health, now.pressures(), images, conditions, clock.instant());
  }

  private void noteWritten(RuntimeHealth health, List<Image> images, NodeStatus status) {
    written = health;
    writtenStrain = now;
    writtenImages = Set.copyOf(images);
    writtenAt = clock.instant();
    conditions = status.getConditions();
  }
}
