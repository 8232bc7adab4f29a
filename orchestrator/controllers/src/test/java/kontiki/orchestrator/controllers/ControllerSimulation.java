package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.controllers.autoscaling.AutoscalerOptions;
import kontiki.orchestrator.controllers.certificates.CsrSigningOptions;
import kontiki.orchestrator.controllers.loadbalancer.LoadBalancerAddressPool;
import kontiki.orchestrator.controllers.nodeipam.PodCidrSet;
import kontiki.orchestrator.controllers.nodelifecycle.NodeEvictionOptions;
import kontiki.orchestrator.controllers.podgc.PodGcController;
import kontiki.orchestrator.controllers.serviceaccount.LegacyTokenCleaner;
import kontiki.orchestrator.controllers.serviceaccount.LegacyTokenSigner;
import kontiki.orchestrator.controllers.serviceaccount.RootCaBundle;

/**
 * Runs all controllers against an in-memory API server, on one thread and one fake clock. Each step
 * runs a random informer, work loop or node.
 */
final class ControllerSimulation {
  /** A throwaway service account signing key. */
  private static final String KEY = key();

  /** The informers and work loops of one controller manager process. */
  private record ControllerProcess(
      List<Informer<?>> metadataInformers, List<WorkLoop<?>> loops, ControllerSet set) {
    List<Informer<?>> informers() {
      return Stream.concat(set.views().all().stream(), metadataInformers.stream()).toList();
    }
  }

  final SteppingClock clock = new SteppingClock();
  final RandomGenerator random;
  final MemoryApi api;
  final FakeScalingApi scaling;
  final ApiClient client;
  final SimulatedNodes nodes;
  final List<String> events = new ArrayList<>();
  final RootCaBundle rootCertificates = new RootCaBundle("CA");
  final Set<String> controllerNames = new TreeSet<>();
  private final CsrSigningOptions signing;
  private final Optional<LoadBalancerAddressPool> loadBalancerPool;
  private ControllerProcess process;
  private ControllerProcess standby;
  private BooleanSupplier invariant = () -> true;
  private boolean faulty;
  private boolean rejectPods;
  private Predicate<String> forbiddenPaths = _ -> false;
  private int requestsPerFault = 13;

  ControllerSimulation(long seed) {
    this(seed, CsrSigningOptions.NONE);
  }

  ControllerSimulation(long number, CsrSigningOptions signing) {
    this(number, signing, Optional.empty());
  }

  /** Creates a simulation that also runs the load balancer controller with this pool. */
  ControllerSimulation(long number, LoadBalancerAddressPool loadBalancerPool) {
    this(number, CsrSigningOptions.NONE, Optional.of(loadBalancerPool));
  }

  private ControllerSimulation(
      long number, CsrSigningOptions signing, Optional<LoadBalancerAddressPool> loadBalancerPool) {
    // The tests must pass for every seed. Set simulation.shift to try other seeds.
    long seed = number + Long.getLong("simulation.shift", 0);
    System.out.println("simulation seed=" + seed);
    random = new Random(seed);
    api = new MemoryApi(clock, random);
    scaling = new FakeScalingApi(api);
    client = new ApiClient(scaling);
    nodes = new SimulatedNodes(client, clock, random);
    this.signing = signing;
    this.loadBalancerPool = loadBalancerPool;
    process = start();
    standby = process;
    client.resource(Namespace.class).create(namespace("default"));
  }

  private ControllerProcess start() {
    List<Informer<?>> informers = new ArrayList<>();
    List<WorkLoop<?>> loops = new ArrayList<>();
    ControllerSharedInformers cluster =
        new ControllerSharedInformers(new InformerSet(client, clock, random));
    ControllerContext context =
        new ControllerContext(
            client,
            cluster,
            component -> new RecordingEvents(),
            clock,
            random,
            ControllerApiCallBatch.SEQUENTIAL);
    ControllerOptions options =
        new ControllerOptions(
            new ControllerOptions.Credentials(
                rootCertificates,
                Optional.of(LegacyTokenSigner.ofPem(KEY)),
                signing,
                LegacyTokenCleaner.DEFAULT_PERIOD),
            new ControllerOptions.Network(
                PodCidrSet.parseAll(
                    "10.244.0.0/16,fd00:10:244::/56", family -> family == IpFamily.IPV4 ? 24 : 64),
                Optional.of("10.96.0.10"),
                "cluster.local",
                loadBalancerPool),
            Optional.of("standard"),
            Duration.ofSeconds(40),
            new NodeEvictionOptions(),
            new AutoscalerOptions(),
            1,
            PodGcController.DEFAULT_THRESHOLD);
    ControllerSet set =
        new ControllerSet(
            context,
            options,
            informers::add,
            account -> new ApiClient(new RoleCheckingTransport(scaling, account)));
    set.controllers().forEach(controller -> controllerNames.add(controller.name()));
    set.controllers().forEach(controller -> loops.addAll(controller.loops()));
    return new ControllerProcess(informers, loops, set);
  }

  /** Starts a standby process whose caches are up to date. */
  void startStandby() {
    boolean was = faulty;
    faults(false);
    standby = start();
    while (!standby.informers().stream().allMatch(Informer::hasSynced)) {
      List.copyOf(standby.informers()).forEach(Informer::poll);
    }
    faults(was);
  }

  /** Fails over to the standby process, whose caches may be stale. */
  void takeOver() {
    process = standby;
  }

  ControllerSet controllers() {
    return process.set();
  }

  private static String key() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      byte[] der = generator.generateKeyPair().getPrivate().getEncoded();
      return "-----BEGIN PRIVATE KEY-----\n"
          + Base64.getMimeEncoder().encodeToString(der)
          + "\n-----END PRIVATE KEY-----\n";
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  static Namespace namespace(String name) {
    return new NamespaceBuilder().withNewMetadata().withName(name).endMetadata().build();
  }

  /** Sets the invariant that is checked after each step. */
  void invariant(BooleanSupplier check) {
    this.invariant = check;
  }

  void addNode(String name) {
    nodes.add(name);
  }

  /** Advances the clock while the nodes send heartbeats. */
  void advance(Duration time) {
    clock.advance(time);
    withoutFaults(nodes::sendHeartbeats);
  }

  private boolean withoutFaults(BooleanSupplier act) {
    boolean was = faulty;
    faults(false);
    try {
      return act.getAsBoolean();
    } finally {
      faults(was);
    }
  }

  <T extends HasMetadata> Resource<T> in(Class<T> type) {
    return client.resource(type).inNamespace("default");
  }

  /** Creates an object in the default namespace, from JSON with single quotes. */
  <T extends HasMetadata> void create(Class<T> type, String json) {
    T object = read(type, json);
    object.getMetadata().setNamespace("default");
    in(type).create(object);
  }

  static <T> T read(Class<T> type, String json) {
    return Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  Resource<Pod> pods() {
    return client.resource(Pod.class).inNamespace("default");
  }

  List<Pod> activePods() {
    return pods().listAll(ListOptions.ALL).items().stream().filter(Pods::isActive).toList();
  }

  /** Sets whether the API server rejects new pods. */
  void rejectPods(boolean on) {
    this.rejectPods = on;
  }

  /** Makes the API server forbid requests to these paths. */
  void forbid(Predicate<String> paths) {
    this.forbiddenPaths = paths;
  }

  /** Makes one in this many requests fail while faults are enabled. */
  void requestsPerFault(int count) {
    this.requestsPerFault = count;
  }

  /** Enables or disables random failures of requests and watches. */
  void faults(boolean on) {
    this.faulty = on;
    api.faults((method, path) -> {
      if (rejectPods && method.equals("POST") && path.endsWith("/pods")) {
        return MemoryApi.Fault.SERVER_ERROR;
      }
      if (forbiddenPaths.test(path)) {
        return MemoryApi.Fault.FORBIDDEN;
      }
      int dice = on ? random.nextInt(3 * requestsPerFault + 1) : 99;
      return dice < 4 ? MemoryApi.Fault.values()[dice] : MemoryApi.Fault.NONE;
    });
  }

  /** Runs this many steps in random order. */
  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      step();
      check(i);
    }
  }

  private void check(int step) {
    boolean was = faulty;
    faults(false);
    if (!invariant.getAsBoolean()) {
      throw new AssertionError("the invariant is broken after step " + step + "; " + events);
    }
    faults(was);
  }

  private void step() {
    int dice = random.nextInt(100);
    if (dice < 2) {
      advance(Duration.ofMillis(random.nextInt(2000)));
    } else if (dice < 4 && faulty) {
      injectFault();
    } else if (dice < 45) {
      process.informers().get(random.nextInt(process.informers().size())).poll();
    } else if (dice < 80) {
      work(process.loops().get(random.nextInt(process.loops().size())));
    } else {
      withoutFaults(nodes::act);
    }
  }

  private void injectFault() {
    switch (random.nextInt(3)) {
      case 0 -> api.breakWatches();
      case 1 -> api.endWatches();
      default -> api.compact();
    }
  }

  private boolean work(WorkLoop<?> loop) {
    try {
      return loop.step();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Runs without faults until nothing is left to do and the goal holds. */
  void settle(BooleanSupplier goal) {
    faults(false);
    for (int round = 0; round < 60; round++) {
      boolean busy = true;
      for (int i = 0; i < 200 && busy; i++) {
        busy = false;
        for (Informer<?> informer : List.copyOf(process.informers())) {
          busy |= informer.poll();
        }
        for (WorkLoop<?> loop : process.loops()) {
          busy |= work(loop);
        }
        busy |= withoutFaults(nodes::act);
        check(i);
      }
      if (!busy && goal.getAsBoolean()) {
        return;
      }
      advance(Duration.ofSeconds(1));
    }
    throw new AssertionError(
        "not settled; pods: "
            + activePods().stream().map(p -> p.getMetadata().getName()).toList()
            + "; events: "
            + events);
  }

  private final class RecordingEvents implements Events {
    @Override
    public void normal(HasMetadata about, String reason, String message) {
      events.add(reason + ": " + message);
    }

    @Override
    public void warning(HasMetadata about, String reason, String message) {
      events.add(reason + ": " + message);
    }
  }
}
