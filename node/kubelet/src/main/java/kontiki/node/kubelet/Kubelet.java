package kontiki.node.kubelet;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.VersionResponse;
import kontiki.node.kubelet.credential.CredentialPrograms;
import kontiki.node.kubelet.csi.StorageDrivers;
import kontiki.node.kubelet.manifest.MirrorPods;
import kontiki.node.kubelet.manifest.StaticPods;
import kontiki.node.kubelet.node.NodeFacts;
import kontiki.node.kubelet.node.NodeLease;
import kontiki.node.kubelet.node.NodeReporter;
import kontiki.node.kubelet.node.NodeStrain;
import kontiki.node.kubelet.node.OwnNode;
import kontiki.node.kubelet.node.ResolvConf;
import kontiki.node.kubelet.plan.StatusFacts;
import kontiki.node.kubelet.pod.ApiObjects;
import kontiki.node.kubelet.pod.ApiPodEvents;
import kontiki.node.kubelet.pod.ApiStatuses;
import kontiki.node.kubelet.pod.EarlyEnd;
import kontiki.node.kubelet.pod.ImageCollection;
import kontiki.node.kubelet.pod.ImagePulls;
import kontiki.node.kubelet.pod.LogRotation;
import kontiki.node.kubelet.pod.PodParts;
import kontiki.node.kubelet.pod.PodWorkers;
import kontiki.node.kubelet.pod.PullSecrets;
import kontiki.node.kubelet.pod.Told;
import kontiki.node.kubelet.pressure.Evictor;
import kontiki.node.kubelet.runtime.Cgroups;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.SandboxSpec;
import kontiki.node.kubelet.server.KubeletServer;
import kontiki.node.kubelet.server.LogRoute;
import kontiki.node.kubelet.server.NodeAccess;
import kontiki.node.kubelet.server.StreamRoutes;
import kontiki.node.kubelet.settings.NodeLimits;
import kontiki.node.kubelet.shutdown.MachineEnd;
import kontiki.node.kubelet.shutdown.NodeShutdown;
import kontiki.node.kubelet.stats.PressureFigures;
import kontiki.node.kubelet.stats.StatsRoutes;
import kontiki.node.kubelet.volume.Mounts;
import kontiki.node.kubelet.volume.NodeDisks;
import kontiki.node.kubelet.volume.Recycler;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.ObjectBudget;
import kontiki.pki.transport.TlsIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kubelet: watches the pods bound to its node and runs them through the container runtime.
 * Closing it leaves the containers running; the next kubelet that uses the same directories adopts
 * them.
 */
public final class Kubelet implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Kubelet.class);

  /** How long to wait for the first response from the container runtime. */
  private static final Duration ENGINE_PATIENCE = Duration.ofMinutes(2);

  /**
   * How long a starting kubelet waits for the API server before it falls back to its checkpoints.
   */
  private static final Duration SERVER_PATIENCE = Duration.ofSeconds(5);

  private static final Duration ENGINE_POLL = Duration.ofMillis(50);

  private final PodWorkers pods;
  private final ApiStatuses statuses;
  private final MirrorPods mirrors;
  private final Optional<StaticPods> statics;
  private final EventRecorder events;
  private final Told told;
  private final ApiPodSource podSource;
  private final Informer<Pod> podInformer;
  private final Informer<Service> serviceInformer;
  private final StorageDrivers drivers;
  private final LogRotation logs;
  private final ImageCollection images;
  private final Evictor evictor;
  private final NodeShutdown shutdown;
  private final NodeReporter node;
  private final OwnNode own;
  private final NodeLease lease;
  private final StreamRoutes streams;
  private final KubeletServer server;
  private final Thread sources = Thread.ofVirtual().name("sources").unstarted(this::followPods);

  /**
   * The kubelet's dependencies. The caller owns and closes them.
   *
   * @param streams the TLS identity that trusts the container runtime's streaming server
   */
  public record Surroundings(
      CriRuntime runtime,
      ApiClient client,
      TlsIdentity identity,
      TlsIdentity streams,
      Mounts mounts,
      Cgroups cgroups,
      InstantSource clock) {}

  private Kubelet(KubeletConfig config, Surroundings around) throws IOException {
    InstantSource clock = around.clock();
    ApiClient client = around.client();
    PodPaths paths = new PodPaths(config.rootDir(), config.logDir());
    Files.createDirectories(paths.pods());
    Files.createDirectories(paths.logRoot());
    VersionResponse version = awaitEngine(around.runtime(), clock);
    NodeFacts facts = NodeFacts.read(config, version);
    limitPods(around.cgroups(), SandboxSpec.cgroupOfAll(config), facts);

    events = new EventRecorder(client, "kubelet", config.nodeName(), clock);
    serviceInformer = Informer.of(client.resource(Service.class)).within(ObjectBudget.OF_PROCESS);
    statuses = new ApiStatuses(client, new ApiPodEvents(events));
    mirrors = new MirrorPods(client, statuses, this::workingPods, this::registered);
    told = new Told(config.rootDir().resolve("told"), around.mounts());
    ApiObjects objects = new ApiObjects(client, serviceInformer, told, clock);
    NodeDisks disks = NodeDisks.open(paths.disks(), around.mounts());
    drivers =
        new StorageDrivers(
            config,
            new StorageDrivers.Surroundings(
                client, objects, around.mounts(), disks, this::registered, clock));
    own = new OwnNode(config.nodeName(), client, this::refusal);
    pods =
        new PodWorkers(
            config,
            new PodParts(
                around.runtime(),
                objects,
                credentials(config, new PullSecrets(objects, new ApiPodEvents(events)), clock),
                around.cgroups(),
                around.mounts(),
                drivers.volumes(),
                ResolvConf.of(config.settings().resolvConf()),
                new ApiPodEvents(events),
                mirrors,
                own,
                facts.allocatable(),
                facts.memoryBytes(),
                clock));
    statics =
        config.settings().staticPods().map(place -> new StaticPods(place, config.nodeName(), pods));
    podSource = new ApiPodSource(pods, mirrors, told, events);
    podInformer =
        Informer.of(
                client.resource(Pod.class),
                ListOptions.fields("spec.nodeName=" + config.nodeName()))
            .within(ObjectBudget.OF_PROCESS)
            .handler(podSource);
    NodeLimits limits = config.settings().limits();
    logs = new LogRotation(around.runtime(), limits, clock);
    images = new ImageCollection(around.runtime(), config.pauseImage(), limits, pods::pods, clock);
    evictor =
        new Evictor(
            config.settings().pressure(),
            new PressureFigures(config, around.runtime(), pods::pods, facts.memoryBytes(), clock),
            new Relief(),
            clock);
    shutdown = new NodeShutdown(config.settings().shutdown(), pods, clock);
    node = new NodeReporter(config, facts, around.runtime(), client, events, this::strain, clock);
    lease = new NodeLease(config.nodeName(), client, node::node, clock);
    streams = new StreamRoutes(pods, around.runtime(), around.streams());
    server =
        new KubeletServer(
            List.of(new InetSocketAddress(config.nodeIp(), config.port())),
            around.identity(),
            pods,
            new KubeletServer.Routes(
                new NodeAccess(client, config.nodeName(), clock),
                new LogRoute(pods, paths, clock),
                streams,
                new StatsRoutes(
                    config,
                    new StatsRoutes.Sources(
                        around.runtime(),
                        pods::pods,
                        pods.probeCounts(),
                        drivers.figures(),
                        facts.memoryBytes()),
                    clock),
                disks,
                new Recycler(config.rootDir(), around.mounts())));
  }

  /**
   * Starts a kubelet.
   *
   * @throws IOException if the container runtime does not respond, a directory is unusable or the
   *     port is in use
   */
  public static Kubelet start(KubeletConfig config, Surroundings around) throws IOException {
    return new Kubelet(config, around).start(config);
  }

  /**
   * Like {@link #start}, but first waits briefly for the API server while already serving /healthz.
   */
  static Kubelet startAfterServer(KubeletConfig config, Surroundings around)
      throws IOException, InterruptedException {
    Kubelet kubelet = new Kubelet(config, around);
    around.client().awaitServer();
    return kubelet.start(config);
  }

  private Kubelet start(KubeletConfig config) {
    evictor.start();
    node.start();
    own.start(node::seen);
    lease.start();
    serviceInformer.start();
    drivers.start();
    pods.start();
    statics.ifPresent(StaticPods::start);
    mirrors.start();
    logs.start();
    images.start();
    sources.start();
    LOG.info("node={} event=started port={}", config.nodeName(), config.port());
    return this;
  }

  private List<Pod> workingPods() {
    return pods.pods();
  }

  private Optional<StatusFacts.Waiting> refusal(Pod pod) {
    return shutdown.and(evictor).refusal(pod);
  }

  private NodeStrain strain() {
    return new NodeStrain(evictor.pressures(), shutdown.closing());
  }

  private Optional<Node> registered() {
    return node.node();
  }

  /**
   * Watches the node's pods. Runs the checkpointed pods if the API server is unreachable at
   * startup.
   */
  private void followPods() {
    try {
      // Sync Services first: containers get environment variables for them.
      boolean there = serviceInformer.awaitSync(SERVER_PATIENCE);
      podInformer.start();
      if (!there || !podInformer.awaitSync(SERVER_PATIENCE)) {
        List<Pod> before = told.pods();
        LOG.warn("event=apiserver-unreachable knownPods={}", before.size());
        before.forEach(pods::put);
      }
      while (!podInformer.awaitSync(Duration.ofMinutes(1))) {
        LOG.warn("event=waiting-for-pods");
      }
      Set<String> now = new LinkedHashSet<>();
      podInformer.store().list().forEach(pod -> now.add(pod.getMetadata().getUid()));
      podInformer
          .store()
          .unreadable()
          .forEach(pod -> now.add(pod.metadata().getMetadata().getUid()));
      told.pods().stream()
          .map(pod -> pod.getMetadata().getUid())
          .filter(uid -> !now.contains(uid))
          .forEach(podSource::forget);
      pods.sourcesComplete();
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the addresses that the kubelet server listens on. */
  public List<InetSocketAddress> addresses() {
    return server.addresses();
  }

  /**
   * Handles a termination signal. If the host is shutting down and graceful node shutdown is
   * configured, stops the pods and waits for them. Otherwise the pods keep running.
   */
  public void shutDown(MachineEnd machine) {
    shutdown.run(machine);
  }

  @Override
  public void close() {
    server.close();
    streams.close();
    sources.interrupt();
    podInformer.close();
    serviceInformer.close();
    node.close();
    own.close();
    lease.close();
    logs.close();
    images.close();
    evictor.close();
    statics.ifPresent(StaticPods::close);
    mirrors.close();
    pods.close();
    drivers.close();
    statuses.close();
    events.close();
  }

  private static ImagePulls.Credentials credentials(
      KubeletConfig config, PullSecrets secrets, InstantSource clock) throws IOException {
    Optional<CredentialPrograms.Place> programs = config.settings().credentialPrograms();
    return programs.isEmpty()
        ? secrets
        : secrets.and(CredentialPrograms.open(programs.get(), clock));
  }

  private static void limitPods(Cgroups cgroups, String cgroup, NodeFacts facts) {
    try {
      cgroups.make(cgroup, facts.pods());
    } catch (IOException busy) {
      // Pods that are already running may exceed the limit.
      LOG.warn("cgroup={} event=pods-not-limited error={}", cgroup, busy.toString());
    }
  }

  private static VersionResponse awaitEngine(CriRuntime runtime, InstantSource clock)
      throws IOException {
    var deadline = clock.instant().plus(ENGINE_PATIENCE);
    while (true) {
      try {
        return runtime.version();
      } catch (CriException notYet) {
        if (clock.instant().isAfter(deadline)) {
          throw new IOException(
              "the container runtime is not responding ("
                  + notYet.getMessage()
                  + "): check that it is running and that --container-runtime-endpoint is its"
                  + " socket",
              notYet);
        }
      }
      try {
        Thread.sleep(ENGINE_POLL);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while waiting for the container runtime", interrupted);
      }
    }
  }

  /** Reclaims node resources for the eviction manager. */
  private final class Relief implements Evictor.Relief {
    @Override
    public void removeUnused() {
      pods.removeEnded();
      images.removeUnused();
    }

    @Override
    public void end(Pod pod, EarlyEnd end) {
      new ApiPodEvents(events).warning(pod, null, end.why().reason(), end.why().message());
      pods.end(pod.getMetadata().getUid(), end);
    }
  }
}
