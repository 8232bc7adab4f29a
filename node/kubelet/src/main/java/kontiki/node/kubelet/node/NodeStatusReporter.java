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
import kontiki.base.time.MonotonicClock;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.Image;
import kontiki.node.kubelet.node.NodeStatusGenerator.RuntimeHealth;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.NodeStatusSettings;
import kontiki.orchestrator.api.value.KubeletLabelPolicy;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.PatchType;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the node and keeps its status up to date, on one virtual thread. The container runtime
 * is polled every {@link #POLL_NOT_READY} until it is ready, then as {@link NodeStatusSettings}
 * says. A Node that is deleted is not created again until the kubelet restarts, as in Kubernetes.
 */
public final class NodeStatusReporter {
  static final Duration POLL_NOT_READY = Duration.ofMillis(100);

  /** How long the runtime may be unreachable, as during a restart, before the node is NotReady. */
  static final Duration RUNTIME_GRACE_PERIOD = Duration.ofSeconds(30);

  private static final Duration RETRY_DELAY = Duration.ofMillis(250);
  private static final Logger LOG = LoggerFactory.getLogger(NodeStatusReporter.class);

  private final KubeletConfig config;
  private final CloudNodeFields cloud;
  private final MachineInfo machineInfo;
  private final CriRuntime runtime;
  private final Resource<Node> nodes;
  private final EventRecorder events;
  private final Supplier<NodePressureState> pressureState;
  private final InstantSource clock;
  private final InstantSource monotonic;
  private @Nullable RuntimeHealth reportedRuntimeHealth;
  private NodePressureState current = NodePressureState.HEALTHY;
  private NodePressureState reportedPressureState = NodePressureState.HEALTHY;
  private Set<Image> reportedImages = Set.of();
  private List<NodeCondition> conditions = List.of();
  private Instant reportedAt = Instant.MIN;
  private Instant runtimeRespondedAt;
  private boolean mayCreateNode;
  private String lastLoggedError = "";
  private String lastCloudConflict = "";
  private volatile @Nullable Node node;
  private volatile @Nullable Node observedNode;

  /** The conditions that replaced the reported ones when the node was marked unreachable. */
  private final AtomicReference<List<NodeCondition>> overwritten = new AtomicReference<>(List.of());

  /** Creates a reporter that gets the pressure and shutdown state on each sync. */
  public NodeStatusReporter(
      KubeletConfig config,
      MachineInfo machineInfo,
      CriRuntime runtime,
      ApiClient client,
      EventRecorder events,
      Supplier<NodePressureState> pressureState,
      InstantSource clock) {
    this.config = config;
    this.cloud = new CloudNodeFields(config.settings().node().cloud(), config.nodeIps());
    this.mayCreateNode = config.settings().node().registration().registerNode();
    this.machineInfo = machineInfo;
    this.runtime = runtime;
    this.nodes = client.resource(Node.class);
    this.events = events;
    this.pressureState = pressureState;
    this.clock = clock;
    this.monotonic = MonotonicClock.of(clock);
    this.runtimeRespondedAt = monotonic.instant();
  }

  /** Handles an update from the API server. If Ready is Unknown, the next sync reports again. */
  public void nodeUpdated(Node observed) {
    observedNode = observed;
    List<NodeCondition> observedConditions =
        Objects.requireNonNullElseGet(observed.getStatus(), NodeStatus::new).getConditions();
    if (observedConditions.stream()
        .anyMatch(one -> "Ready".equals(one.getType()) && "Unknown".equals(one.getStatus()))) {
      overwritten.set(observedConditions);
    }
  }

  /** Returns the Node as the API server last sent it. */
  public Optional<Node> observedNode() {
    return Optional.ofNullable(observedNode);
  }

  /** Returns the Node, or empty until it is registered. */
  public Optional<Node> node() {
    return Optional.ofNullable(node);
  }

  /** Syncs the status, with these device counts, and returns the delay before the next sync. */
  public Duration sync(Map<String, DeviceResources.Count> devices) {
    List<NodeCondition> serverConditions = overwritten.getAndSet(List.of());
    if (!serverConditions.isEmpty()) {
      conditions = serverConditions;
      reportedRuntimeHealth = null;
    }
    current = pressureState.get();
    NodeStatusSettings settings = config.settings().node().status();
    try {
      RuntimeHealth health = health();
      boolean changed =
          !health.equals(reportedRuntimeHealth) || !current.equals(reportedPressureState);
      List<Image> images = health.isHealthy() ? runtime.listImages() : List.of();
      // The runtime lists images in no particular order.
      changed |= health.isHealthy() && !Set.copyOf(images).equals(reportedImages);
      if (node == null) {
        Optional<Node> found = nodes.find(config.nodeName());
        if (found.isEmpty() && !mayCreateNode) {
          logOnce(
              config.settings().node().registration().registerNode()
                  ? "the Node was deleted: restart the kubelet to register it again"
                  : "the Node does not exist, and registerNode is false: create it");
          return settings.updateInterval();
        }
        register(found, health, images);
      } else if (changed
          || reportedAt.plus(settings.reportInterval()).isBefore(monotonic.instant())) {
        write(health, images);
      }
      Node observed = observedNode;
      if (observed != null) {
        syncExtendedResources(observed, devices);
        reportCloudConflict(observed);
      }
      lastLoggedError = "";
      return health.isHealthy() ? settings.updateInterval() : POLL_NOT_READY;
    } catch (ApiException | CriException failure) {
      if (Thread.currentThread().isInterrupted()) {
        return RETRY_DELAY;
      }
      if (failure instanceof ApiException response && response.isNotFound()) {
        node = null;
      }
      logOnce(String.valueOf(failure.getMessage()));
      return RETRY_DELAY;
    }
  }

  private void logOnce(String error) {
    if (!error.equals(lastLoggedError)) {
      LOG.warn("node={} event=status-not-sent error={}", config.nodeName(), error);
      lastLoggedError = error;
    }
  }

  private void reportCloudConflict(Node observed) {
    String conflict = cloud.conflict(observed);
    if (!conflict.isEmpty() && !conflict.equals(lastCloudConflict)) {
      LOG.warn("node={} event=cloud-provider-conflict error={}", config.nodeName(), conflict);
      events.warning(observed, "CloudProviderConflict", conflict);
    }
    lastCloudConflict = conflict;
  }

  private void syncExtendedResources(Node observed, Map<String, DeviceResources.Count> devices) {
    Node latest = observed;
    Set<String> names = DeviceResources.names(observed);
    if (names.addAll(devices.keySet())) {
      // Written before the capacity, which would otherwise look like a resource without devices.
      var annotations = Map.of(DeviceResources.ANNOTATION, String.join(",", names));
      latest =
          nodes.mergePatch(
              config.nodeName(), Map.of("metadata", Map.of("annotations", annotations)));
    }
    Map<String, Object> patch = ExtendedResourcePatch.of(latest, devices);
    if (!patch.isEmpty()) {
      nodes.mergePatchStatus(config.nodeName(), patch);
    }
  }

  /**
   * Returns the health to report.
   *
   * @throws CriException if the runtime is unreachable, but still within its grace period
   */
  private RuntimeHealth health() {
    if (!current.shutdownReason().isEmpty()) {
      return new RuntimeHealth(current.shutdownReason());
    }
    try {
      RuntimeHealth health = RuntimeHealth.of(runtime.status(false));
      runtimeRespondedAt = monotonic.instant();
      return health;
    } catch (CriException down) {
      if (monotonic.instant().isBefore(runtimeRespondedAt.plus(RUNTIME_GRACE_PERIOD))) {
        throw down;
      }
      return new RuntimeHealth("container runtime is down: " + down.getMessage());
    }
  }

  private void register(Optional<Node> found, RuntimeHealth health, List<Image> images) {
    if (found.isPresent()) {
      mayCreateNode = false;
      Node existing = found.get();
      if (existing.getStatus() != null) {
        conditions = existing.getStatus().getConditions();
      }
      Map<String, String> labels = NodeStatusGenerator.labels(config, machineInfo);
      labels.keySet().removeIf(label -> !KubeletLabelPolicy.isWellKnown(label));
      if (!LabelSelectors.labels(existing).entrySet().containsAll(labels.entrySet())) {
        existing =
            nodes.mergePatch(config.nodeName(), Map.of("metadata", Map.of("labels", labels)));
      }
      Map<String, Object> cloudFields = cloud.patch(existing);
      node = cloudFields.isEmpty() ? existing : nodes.mergePatch(config.nodeName(), cloudFields);
      write(health, images);
    } else {
      NodeStatus status = status(health, images);
      node = nodes.create(cloud.addTo(NodeStatusGenerator.node(config, machineInfo, status)));
      mayCreateNode = false;
      recordReported(health, images, status);
    }
    LOG.info("node={} event=registered ready={}", config.nodeName(), health.isHealthy());
    Node registered = node;
    if (registered != null) {
      events.normal(registered, "Starting", "Starting kubelet.");
    }
  }

  private void write(RuntimeHealth health, List<Image> images) {
    NodeStatus status = status(health, images);
    RuntimeHealth before = reportedRuntimeHealth;
    node =
        nodes.patch(
            config.nodeName(),
            PatchType.STRATEGIC,
            Json.write(Map.of("status", patch(status))),
            "status");
    recordReported(health, images, status);
    Node current = node;
    if (current != null && (before == null || before.isHealthy() != health.isHealthy())) {
      LOG.info(
          "node={} event=ready-changed ready={} problem={}",
          config.nodeName(),
          health.isHealthy(),
          health.problem());
      String reason = health.isHealthy() ? "NodeReady" : "NodeNotReady";
      events.normal(current, reason, "Node " + config.nodeName() + " status is now: " + reason);
    }
  }

  /**
   * Builds a strategic merge patch, which preserves conditions set by other components. Addresses
   * are replaced instead, because merging them by type would drop one of two addresses of the same
   * type.
   */
  private Map<String, Object> patch(NodeStatus status) {
    Map<String, Object> patch = new LinkedHashMap<>(Json.map(status));
    patch.putIfAbsent("runtimeHandlers", List.of());
    if (node().filter(cloud::ownsAddresses).isPresent()) {
      patch.remove("addresses");
      return patch;
    }
    List<Object> addresses = new ArrayList<>(List.of(Map.of("$patch", "replace")));
    addresses.addAll(status.getAddresses());
    patch.put("addresses", addresses);
    return patch;
  }

  private NodeStatus status(RuntimeHealth health, List<Image> images) {
    return NodeStatusGenerator.status(
        config, machineInfo, health, current, images, conditions, clock.instant());
  }

  private void recordReported(RuntimeHealth health, List<Image> images, NodeStatus status) {
    reportedRuntimeHealth = health;
    reportedPressureState = current;
    reportedImages = Set.copyOf(images);
    reportedAt = monotonic.instant();
    conditions = status.getConditions();
  }
}
