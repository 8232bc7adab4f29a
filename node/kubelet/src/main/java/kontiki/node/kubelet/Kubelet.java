package kontiki.node.kubelet;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.base.metrics.MetricsWriter;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.VersionResponse;
import kontiki.node.kubelet.credential.CredentialProviderPlugins;
import kontiki.node.kubelet.csi.CsiManager;
import kontiki.node.kubelet.eviction.EvictionManager;
import kontiki.node.kubelet.facts.PodFactsReader;
import kontiki.node.kubelet.logs.LogSearchService;
import kontiki.node.kubelet.manifest.MirrorPodManager;
import kontiki.node.kubelet.manifest.StaticPodSource;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.node.kubelet.node.FileProblemReporter;
import kontiki.node.kubelet.node.KubeletResolvConfReader;
import kontiki.node.kubelet.node.MachineInfo;
import kontiki.node.kubelet.node.NodeLeaseController;
import kontiki.node.kubelet.node.NodePredicateAdmitHandler;
import kontiki.node.kubelet.node.NodePressureState;
import kontiki.node.kubelet.node.NodeStatusReporter;
import kontiki.node.kubelet.plan.PodStatusInputs;
import kontiki.node.kubelet.pod.ImageGarbageCollector;
import kontiki.node.kubelet.pod.KubeletApiObjectCache;
import kontiki.node.kubelet.pod.PodCheckpointStore;
import kontiki.node.kubelet.pod.PodEventRecorder;
import kontiki.node.kubelet.pod.PodStatusManager;
import kontiki.node.kubelet.pod.PodWorkerDependencies;
import kontiki.node.kubelet.pod.PodWorkers;
import kontiki.node.kubelet.pod.PullSecretCredentials;
import kontiki.node.kubelet.runtime.CgroupDriverDetector;
import kontiki.node.kubelet.runtime.CgroupManager;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.server.ContainerLogsHandler;
import kontiki.node.kubelet.server.DiagnosticsHandler;
import kontiki.node.kubelet.server.KubeletAuthorizer;
import kontiki.node.kubelet.server.KubeletServer;
import kontiki.node.kubelet.server.LogSearchHandler;
import kontiki.node.kubelet.server.StreamingHandler;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.shutdown.HostShutdownDetector;
import kontiki.node.kubelet.shutdown.NodeShutdownManager;
import kontiki.node.kubelet.stats.EvictionStatsProvider;
import kontiki.node.kubelet.stats.KubeletCertificateMetrics;
import kontiki.node.kubelet.stats.KubeletTracer;
import kontiki.node.kubelet.stats.RuntimeOperationMetrics;
import kontiki.node.kubelet.stats.StatsHandler;
import kontiki.node.kubelet.task.PeriodicTasks;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ObjectBudget;
import kontiki.orchestrator.component.ComponentMetrics;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The kubelet: watches the pods bound to its node and runs them through the container runtime.
 * Closing it leaves the containers running; the next kubelet that uses the same directories adopts
 * them.
 */
public final class Kubelet implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Kubelet.class);

  private final NodeCgroupManager cgroups;
  private final PodWorkers pods;
  private final PodStatusManager statuses;
  private final MirrorPodManager mirrors;
  private final Optional<StaticPodSource> staticPods;
  private final EventRecorder events;
  private final PodCheckpointStore checkpoints;
  private final ApiPodWatcher podWatcher;
  private final Informer<Service> serviceInformer;
  private final CsiManager drivers;
  private final NodeStorage storage;
  private final ResourceManagers resources;
  private final NodeLogs logs;
  private final ImageGarbageCollector images;
  private final EvictionManager evictor;
  private final NodeShutdownManager shutdown;
  private final NodeStatusReporter node;
  private final NodePredicateAdmitHandler nodeAdmitter;
  private final NodeLeaseController lease;
  private final StreamingHandler streams;
  private final ComponentMetrics metrics = new ComponentMetrics();
  private final KubeletCertificateMetrics certificates;
  private final StatsHandler stats;
  private final KubeletServer server;
  private final KubeletTracer tracer;
  private final PeriodicTasks tasks = new PeriodicTasks();

  /**
   * The kubelet's dependencies. The caller owns and closes them.
   *
   * @param clientIdentity the TLS identity of the client, for the metrics of its certificate
   * @param streams the TLS identity that trusts the container runtime's streaming server
   */
  public record Dependencies(
      CriRuntime runtime,
      ApiClient client,
      TlsIdentity clientIdentity,
      TlsIdentity identity,
      TlsIdentity streams,
      Mounter mounts,
      CgroupManager cgroups,
      InstantSource clock) {
    /** Returns the same dependencies, with their calls recorded in the metrics. */
    private Dependencies instrumented(ComponentMetrics metrics) {
      RuntimeOperationMetrics operations = new RuntimeOperationMetrics();
      metrics.registry().add(operations::write).add(cgroups::writeMetrics);
      return new Dependencies(
          operations.instrument(runtime),
          metrics.instrument(client),
          clientIdentity,
          identity,
          streams,
          mounts,
          cgroups,
          clock);
    }
  }

  private Kubelet(KubeletConfig configured, Dependencies given, @Nullable CommandSpec command)
      throws IOException {
    Dependencies deps = given.instrumented(metrics);
    InstantSource clock = deps.clock();
    ApiClient client = deps.client();
    VersionResponse version = RuntimeStartup.await(deps.runtime(), clock);
    KubeletConfig config =
        CgroupDriverDetector.detect(given.runtime())
            .map(configured::withCgroupDriver)
            .orElse(configured);
    cgroups = new NodeCgroupManager(config, deps.cgroups(), given.runtime());
    PodPaths paths = new PodPaths(config.rootDir(), config.logDir());
    Files.createDirectories(paths.pods());
    storage =
        new NodeStorage(
            config,
            paths,
            new NodeStorage.Dependencies(
                deps.mounts(),
                client,
                deps.runtime(),
                deps.clientIdentity(),
                deps.identity(),
                clock));
    MachineInfo machineInfo = MachineInfo.read(config, version);
    cgroups.limitAllPods(machineInfo);
    tracer = new KubeletTracer(config.settings().tracing(), clock);

    events = new EventRecorder(client, "kubelet", config.nodeName(), clock);
    PodEventRecorder podEvents = new PodEventRecorder(events);
    serviceInformer =
        Informer.of(client.resource(Service.class).trimmed()).within(ObjectBudget.OF_PROCESS);
    statuses = new PodStatusManager(client, podEvents);
    mirrors = new MirrorPodManager(client, statuses, this::activePods, this::registeredNode);
    checkpoints = new PodCheckpointStore(config.rootDir().resolve("told"), deps.mounts());
    KubeletApiObjectCache objects =
        new KubeletApiObjectCache(client, serviceInformer, checkpoints, clock);
    nodeAdmitter = new NodePredicateAdmitHandler(config.nodeName(), client, this::admissionFailure);
    resources =
        new ResourceManagers(
            config, deps, machineInfo, nodeAdmitter::cachedNode, this::nodeWarning);
    drivers =
        new CsiManager(
            config,
            new CsiManager.Dependencies(
                resources.devicePlugins::register,
                resources.draDrivers,
                client,
                objects,
                deps.mounts(),
                storage.disks,
                this::registeredNode,
                clock));

    logs =
        new NodeLogs(
            config,
            paths,
            deps,
            new NodeLogs.Cluster(
                this::activePods, this::registeredNode, serviceInformer.store(), events));

    pods =
        new PodWorkers(
            config,
            new PodWorkerDependencies(
                deps.runtime(),
                new PodWorkerDependencies.Api(
                    objects,
                    CredentialProviderPlugins.after(
                        new PullSecretCredentials(objects, podEvents),
                        config,
                        CredentialProviderPlugins.ServiceAccounts.of(client, objects),
                        clock),
                    podEvents,
                    mirrors),
                new PodWorkerDependencies.Host(
                    machineInfo,
                    deps.cgroups(),
                    deps.mounts(),
                    KubeletResolvConfReader.of(config.settings().pods().resolvConf())),
                logs.manager,
                drivers.volumes(),
                resources.allocators,
                nodeAdmitter,
                tracer,
                clock));
    staticPods =
        config
            .settings()
            .pods()
            .staticPods()
            .map(manifestPath -> new StaticPodSource(manifestPath, config.nodeName(), pods));
    podWatcher =
        new ApiPodWatcher(
            client,
            config.nodeName(),
            serviceInformer,
            new ApiPodSource(pods, mirrors, checkpoints, events));
    images =
        new ImageGarbageCollector(
            deps.runtime(), config.pauseImage(), config.settings().limits(), pods::pods, clock);
    evictor =
        new EvictionManager(
            config.settings().resources().pressure(),
            new EvictionStatsProvider(config, deps.runtime(), pods::pods, machineInfo, clock),
            new VolumePressure(storage.usage, config.rootDir(), images::filesystems),
            new NodeResourceReclaimer(
                pods, images, logs.store, podEvents, storage.deletedVolumes, config.rootDir()),
            clock);
    shutdown = new NodeShutdownManager(config.settings().node().shutdown(), pods, clock);
    node =
        new NodeStatusReporter(
            config, machineInfo, deps.runtime(), client, events, this::pressureState, clock);
    lease =
        new NodeLeaseController(
            config.nodeName(),
            config.settings().node().status().leaseDuration(),
            client,
            node::node,
            clock);
    streams = new StreamingHandler(pods, paths, deps.runtime(), deps.streams());
    certificates = new KubeletCertificateMetrics(deps.clientIdentity(), deps.identity(), clock);
    metrics
        .registry()
        .add(pods::writeMetrics)
        .add(evictor::writeMetrics)
        .add(certificates::write)
        .add(this::writeConfigError)
        .add(logs::writeMetrics);
    stats =
        new StatsHandler(
            config,
            new StatsHandler.Sources(
                deps.runtime(),
                pods::pods,
                pods.probeCounts(),
                drivers.stats(),
                machineInfo.memoryBytes(),
                machineInfo.hugePageBytes(),
                metrics.registry()),
            clock);
    server =
        new KubeletServer(
            List.of(new InetSocketAddress(config.nodeIp(), config.port())),
            deps.identity(),
            config.settings(),
            pods,
            new KubeletServer.Routes(
                new KubeletAuthorizer(
                    client, config.nodeName(), config.settings().server().reviewTtls(), clock),
                new ContainerLogsHandler(pods, paths, clock),
                new LogSearchHandler(new LogSearchService(logs.manager, clock)),
                streams,
                stats,
                tracer,
                new DiagnosticsHandler(config, pods, deps.runtime(), command, clock),
                storage.handler(logs.store.archiveDirectory()),
                new PodFactsReader(deps.runtime(), objects, paths, stats)));
  }

  /**
   * Starts a kubelet.
   *
   * @throws IOException if the container runtime does not respond, a directory is unusable or the
   *     port is in use
   */
  public static Kubelet start(KubeletConfig config, Dependencies deps) throws IOException {
    return new Kubelet(config, deps, null).start(config, deps, List::of);
  }

  /** Like {@link #start}, but first waits briefly for the API server while serving /healthz. */
  static Kubelet startAfterServer(
      KubeletConfig config,
      Dependencies deps,
      CommandSpec command,
      Supplier<List<String>> configProblems)
      throws IOException, InterruptedException {
    Kubelet kubelet = new Kubelet(config, deps, command);
    deps.client().awaitServer();
    return kubelet.start(config, deps, configProblems);
  }

  private Kubelet start(
      KubeletConfig config, Dependencies deps, Supplier<List<String>> configProblems)
      throws IOException {
    List<String> providerProblems = CredentialProviderPlugins.unknownFields(config);
    // The first node status needs the pressure conditions.
    evictor.updateConditions();
    tasks.repeat("evictor", evictor::synchronize);
    tasks.repeat("node-status", () -> node.sync(resources.devicePlugins.counts()));
    nodeAdmitter.start(node::nodeUpdated);
    tasks.repeat("node-lease", lease::sync);
    serviceInformer.start();
    resources.start(pods);
    drivers.start();
    pods.start();
    if (staticPods.isPresent()) {
      // Static pods must have workers before the sources count as complete.
      staticPods.get().sync();
      tasks.repeat("static-pods", staticPods.get()::awaitAndSync);
    }
    tasks.repeat("mirror-pods", mirrors::sync);
    logs.start(tasks);
    tasks.repeat("finished-pods", pods.finishedPods()::sync);
    tasks.repeat("image-collection", images::sync);
    storage.start(tasks, node::observedNode);
    tasks.repeat("usage-history", stats::sampleUsage);
    tasks.repeat("certificates", certificates::check);
    List<Supplier<List<String>>> problems =
        List.of(
            configProblems,
            () -> providerProblems,
            () -> storage.problems,
            () -> KubeletResolvConfReader.problems(config.settings().pods().resolvConf()),
            () -> FileProblemReporter.reloadFailures(deps.identity(), deps.clientIdentity()),
            () -> staticPods.map(StaticPodSource::problems).orElse(List.of()));
    tasks.repeat(
        "file-problems",
        new FileProblemReporter(deps.client(), node, config.rootDir(), problems)::sync);
    SystemdWatchdog.of(System.getenv(), pods::isHealthy)
        .ifPresent(task -> tasks.repeat("watchdog", task));
    podWatcher.start();
    LOG.info("node={} event=started port={}", config.nodeName(), config.port());
    return this;
  }

  private void writeConfigError(MetricsWriter out) {
    out.gauge(
        "kubelet_node_config_error",
        "1 if a static pod manifest is invalid or unreadable.",
        staticPods.filter(StaticPodSource::hasErrors).isPresent() ? 1 : 0);
  }

  private List<Pod> activePods() {
    return pods.pods();
  }

  private Optional<PodStatusInputs.StatusReason> admissionFailure(Pod pod) {
    return shutdown.and(evictor).admissionFailure(pod);
  }

  private NodePressureState pressureState() {
    return new NodePressureState(
        evictor.pressures(), shutdown.shutdownMessage(), logs.manager.problem());
  }

  private Optional<Node> registeredNode() {
    return node.node();
  }

  private void nodeWarning(String reason, String message) {
    registeredNode().ifPresent(self -> events.warning(self, reason, message));
  }

  /** Blocks until the kubelet must be restarted, and returns why. */
  String awaitRestartReason() throws InterruptedException {
    return cgroups.awaitDriverChange();
  }

  /** Returns the addresses that the kubelet server listens on. */
  public List<InetSocketAddress> addresses() {
    return server.addresses();
  }

  /**
   * Handles a termination signal. If the host is shutting down and graceful node shutdown is
   * configured, stops the pods and waits for them. Otherwise the pods keep running, and this waits
   * for the container starts in progress, which the exit of the process would cancel.
   */
  public void shutDown(HostShutdownDetector machine) {
    shutdown.run(machine);
    if (shutdown.shutdownMessage().isEmpty()) {
      pods.close();
    }
  }

  @Override
  public void close() {
    server.close();
    streams.close();
    podWatcher.close();
    serviceInformer.close();
    tasks.close();
    staticPods.ifPresent(StaticPodSource::close);
    logs.close();
    nodeAdmitter.close();
    pods.close();
    checkpoints.close();
    drivers.close();
    resources.close();
    statuses.close();
    events.close();
    tracer.close();
  }
}
