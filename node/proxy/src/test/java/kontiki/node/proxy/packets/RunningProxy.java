package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kontiki.node.proxy.NetworkCondition;
import kontiki.node.proxy.NodeProxy;
import kontiki.node.proxy.ProxyMode;
import kontiki.node.proxy.network.OtherPlugins;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.network.PodNetworkPlan.Own;
import kontiki.node.proxy.network.TunnelKeys;
import kontiki.node.proxy.program.Surroundings;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServiceProxy;
import kontiki.orchestrator.client.ApiClient;

/**
 * Runs the proxy on the test network's node as the proxy command does, but without DNS, and records
 * the commands that it runs.
 */
final class RunningProxy implements AutoCloseable {
  private static final CountDownLatch NEVER = new CountDownLatch(1);
  private static final String NOTING = "echo \"$*\" >>\"$0\"; exec \"$@\"";

  final NodeProxy proxy;
  final long begunNanos;
  private final Path notes;
  private final FutureTask<Void> running;
  private final Thread thread;
  private final BlockingQueue<Long> appliedNanos = new LinkedBlockingQueue<>();

  RunningProxy(Lab lab, ApiClient api, Path folder) throws InterruptedException {
    this(lab, api, folder, ProxyMode.NFTABLES);
  }

  RunningProxy(Lab lab, ApiClient api, Path folder, ProxyMode mode) throws InterruptedException {
    notes = folder.resolve("programs");
    Surroundings node = new Surroundings(lab.nodeCommand("sh", "-c", NOTING, notes.toString()));
    ServiceProxy rules =
        new Timed(
            mode.proxy(node, List.of(ServiceContract.RANGES), new NamespaceSockets(lab.node)),
            appliedNanos);
    PodNetwork network =
        new PodNetwork(node, folder.resolve("cni"), folder.resolve("ipam"), TunnelKeys.NONE);
    proxy =
        new NodeProxy(
            api,
            new Own("n1", Lab.NODE_ADDRESS, List.of("10.244.0.0/16")),
            Optional.empty(),
            new NodeProxy.Executors(
                node,
                List.of(ServiceContract.RANGES),
                mode,
                rules,
                network,
                Optional.of(
                    new OtherPlugins(
                        folder.resolve("net.d"), folder.resolve("bin"), folder.resolve("cni-bin"))),
                Optional.empty(),
                new NetworkCondition(
                    call -> call.accept(api.resource(Node.class)), InstantSource.system())));
    proxy.awaitSync();
    begunNanos = System.nanoTime();
    running =
        new FutureTask<>(() -> {
          proxy.run();
          return null;
        });
    thread = Thread.ofPlatform().daemon().start(running);
  }

  private record Timed(ServiceProxy real, BlockingQueue<Long> appliedNanos)
      implements ServiceProxy {
    @Override
    public void apply(List<ServicePlan> services) throws IOException {
      real.apply(services);
      appliedNanos.add(System.nanoTime());
    }

    @Override
    public boolean showClients(boolean needed) {
      return real.showClients(needed);
    }

    @Override
    public Optional<String> check(List<ServicePlan> services) throws IOException {
      return real.check(services);
    }

    @Override
    public void verify() throws IOException {
      real.verify();
    }

    @Override
    public void remove() throws IOException {
      real.remove();
    }
  }

  /** Waits until rules are applied after the given time, and returns the delay. */
  long millisUntilRules(long sinceNanos) throws InterruptedException {
    long took;
    do {
      took = appliedNanos.take() - sinceNanos;
    } while (took < 0);
    return TimeUnit.NANOSECONDS.toMillis(took);
  }

  List<String> programs() throws IOException {
    return Files.readAllLines(notes);
  }

  void await(Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      assertThat(Duration.ofNanos(System.nanoTime() - start))
          .as("waiting, while the proxy says %s", proxy.behind())
          .isLessThan(Duration.ofMinutes(1));
      boolean unused = NEVER.await(20, TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public void close() {
    running.cancel(true);
    assertThatCode(thread::join).doesNotThrowAnyException();
    proxy.close();
  }
}
