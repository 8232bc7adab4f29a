package kontiki.orchestrator.scheduler;

import static kontiki.orchestrator.scheduler.SchedulerFixtures.read;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.objects.device.ResourceClaims;
import kontiki.orchestrator.scheduler.profile.SchedulerConfiguration;

/**
 * A scheduler with an in-memory API server, the nodes a and b, and the DeviceClass gpu. It runs
 * only when stepped.
 */
final class DeviceCluster implements Events {
  final SteppingClock clock = new SteppingClock();
  final List<String> events = new ArrayList<>();
  final Random random;
  final MemoryApi api;
  final ApiClient client;
  final Resource<Pod> pods;
  final Resource<ResourceClaim> claims;

  /** Writes that timed out for the scheduler, and have not reached the server yet. */
  final List<ApiRequest> delayed = new ArrayList<>();

  Predicate<ApiRequest> isDelayed = _ -> false;

  /** How much time passes whenever the scheduler reads the clock. */
  Duration tick = Duration.ZERO;

  SchedulerConfiguration settings = SchedulerConfiguration.defaults("default-scheduler");
  SchedulerInformers view;
  private final List<Runnable> tasks = new ArrayList<>();
  private Scheduler scheduler;

  DeviceCluster(long seed) {
    random = new Random(seed);
    api = new MemoryApi(clock, random);
    client = new ApiClient(api);
    pods = client.resource(Pod.class).inNamespace("default");
    claims = client.resource(ResourceClaim.class).inNamespace("default");
    List.of("a", "b")
        .forEach(name ->
            client
                .resource(Node.class)
                .create(SchedulerFixtures.node(name, "'name':'" + name + "'", "")));
    deviceClass("gpu", "");
    restart();
  }

  /** Kills the scheduler, and starts another. */
  void restart() {
    tasks.clear();
    InstantSource ticking =
        () -> {
          clock.advance(tick);
          return clock.instant();
        };
    ApiClient own = new ApiClient(new DelayingTransport());
    view = new SchedulerInformers(new InformerSet(own, clock, random), clock, settings);
    scheduler = new Scheduler(own, view, settings, this, tasks::add, ticking, random);
    pollInformers();
  }

  private final class DelayingTransport implements ApiTransport {
    @Override
    public Answer send(ApiRequest request) throws IOException {
      if (isDelayed.test(request)) {
        delayed.add(request);
        throw new IOException("timed out");
      }
      return api.send(request);
    }

    @Override
    public String server() {
      return api.server();
    }

    @Override
    public void close() {}
  }

  void deviceClass(String name, String spec) {
    client
        .resource(DeviceClass.class)
        .create(
            read(
                "{'metadata':{'name':'%s'},'spec':{%s}}".formatted(name, spec), DeviceClass.class));
  }

  /** Publishes a node's devices, named d0, d1 and so on, with the given fields. */
  void devices(String node, String... fields) {
    String devices =
        IntStream.range(0, fields.length)
            .mapToObj(
                i -> "{'name':'d" + i + "'" + (fields[i].isEmpty() ? "" : ",") + fields[i] + "}")
            .collect(Collectors.joining(","));
    slice(node, 1, 1, "'devices':[" + devices + "]");
  }

  void slice(String node, int generation, int count, String fields) {
    client
        .resource(ResourceSlice.class)
        .create(
            read(
                "{'metadata':{'generateName':'s'},'spec':{'driver':'a.io','nodeName':'%1$s','pool':{'name':'%1$s','generation':%2$d,'resourceSliceCount':%3$d},%4$s}}"
                    .formatted(node, generation, count, fields),
                ResourceSlice.class));
  }

  /** Returns the requests of a claim: one for the class gpu, with more fields. */
  static String request(String fields) {
    return "'requests':[{'name':'r','exactly':{'deviceClassName':'gpu'"
        + (fields.isEmpty() ? "" : ",")
        + fields
        + "}}]";
  }

  /** Returns a selector field. The expression uses ` for quotes. */
  static String selector(String expression) {
    return "'selectors':[{'cel':{'expression':'" + expression.replace("`", "\\'") + "'}}]";
  }

  /** Creates a claim and a pod of the same name. */
  void podWithClaim(String name, String devices) {
    claims.create(
        read(
            "{'metadata':{'name':'%s'},'spec':{'devices':{%s}}}".formatted(name, devices),
            ResourceClaim.class));
    pod(name, name);
  }

  void pod(String name, String claim) {
    pods.create(
        SchedulerFixtures.pod(
            name, "", "'resourceClaims':[{'name':'c','resourceClaimName':'" + claim + "'}]"));
  }

  String nodeOf(String pod) {
    return Pods.nodeName(pods.get(pod));
  }

  List<String> devicesOf(String claim) {
    return ResourceClaims.devices(claims.get(claim)).stream()
        .map(each -> each.getPool() + "/" + each.getDevice())
        .toList();
  }

  /** Runs one random step. */
  void act() throws InterruptedException {
    List<Informer<?>> informers = view.informers().all();
    switch (random.nextInt(6)) {
      case 0 -> scheduler.step();
      case 1 -> clock.advance(Duration.ofMillis(random.nextInt(2000)));
      case 2 -> {
        if (!tasks.isEmpty()) {
          tasks.remove(random.nextInt(tasks.size())).run();
        }
      }
      // The last informers are those of pods and devices.
      default -> informers.reversed().get(random.nextInt(5)).poll();
    }
  }

  void pollInformers() {
    for (Informer<?> informer : view.informers().all()) {
      while (informer.poll()) {}
    }
  }

  /** Makes one scheduling attempt, and sends its requests. */
  boolean step() throws InterruptedException {
    pollInformers();
    boolean stepped = scheduler.step();
    while (!tasks.isEmpty()) {
      tasks.removeFirst().run();
    }
    return stepped;
  }

  /** Runs for 40 simulated seconds. */
  void settle() throws InterruptedException {
    for (int i = 0; i < 40; i++) {
      while (step()) {}
      clock.advance(Duration.ofSeconds(1));
    }
  }

  @Override
  public void normal(HasMetadata about, String reason, String message) {
    events.add(reason + ": " + message);
  }

  @Override
  public void warning(HasMetadata about, String reason, String message) {
    normal(about, reason, message);
  }
}
