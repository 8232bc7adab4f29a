package kontiki.node.proxy.packets;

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
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kontiki.node.proxy.NetworkConditionReporter;
import kontiki.node.proxy.NodeNetworkSyncer;
import kontiki.node.proxy.ProxyMode;
import kontiki.node.proxy.network.CniConfigFiles;
import kontiki.node.proxy.network.CniPluginDetector;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.network.PodNetworkPlan.LocalNode;
import kontiki.node.proxy.network.PodSourceFilter;
import kontiki.node.proxy.network.WireGuardKeys;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServiceProxyModeBackend;
import kontiki.orchestrator.client.ApiClient;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Runs the proxy on the test network's node as the proxy command does, but without DNS, and records
 * the commands that it runs.
 */
final class NodeProxyFixture implements AutoCloseable {
  private static final String RECORDING_SCRIPT = "echo \"$*\" >>\"$0\"; exec \"$@\"";

  final NodeNetworkSyncer proxy;
  final long startNanos;
  private final Path commandLog;
  private final FutureTask<Void> running;
  private final Thread thread;
  private final BlockingQueue<Long> appliedNanos = new LinkedBlockingQueue<>();

  NodeProxyFixture(NetworkLab lab, ApiClient api, Path directory) throws InterruptedException {
    this(lab, api, directory, ProxyMode.NFTABLES);
  }

  NodeProxyFixture(NetworkLab lab, ApiClient api, Path directory, ProxyMode mode)
      throws InterruptedException {
    commandLog = directory.resolve("programs");
    NetworkNamespaceCommandRunner node =
        new NetworkNamespaceCommandRunner(
            lab.nodeCommand("sh", "-c", RECORDING_SCRIPT, commandLog.toString()));
    ServiceProxyModeBackend rules =
        new TimedProxy(
            mode.proxy(
                node, List.of(ServiceProxyContract.RANGES), new NetnsSelectorProvider(lab.node)),
            appliedNanos);
    PodNetwork network =
        new PodNetwork(
            node,
            new CniConfigFiles(directory.resolve("cni"), directory.resolve("net.d")),
            directory.resolve("ipam"),
            WireGuardKeys.NONE);
    proxy =
        new NodeNetworkSyncer(
            api,
            new LocalNode("n1", NetworkLab.NODE_ADDRESS, List.of("10.244.0.0/16")),
            Optional.empty(),
            new NodeNetworkSyncer.Backends(
                node,
                List.of(ServiceProxyContract.RANGES),
                mode,
                rules,
                network,
                new PodSourceFilter(node, directory.resolve("results")),
                Optional.of(
                    new CniPluginDetector(
                        directory.resolve("net.d"),
                        directory.resolve("bin"),
                        directory.resolve("cni-bin"))),
                Optional.empty(),
                new NetworkConditionReporter(
                    call -> call.accept(api.resource(Node.class)), InstantSource.system())));
    proxy.awaitSync();
    startNanos = System.nanoTime();
    running =
        new FutureTask<>(() -> {
          proxy.run();
          return null;
        });
    thread = Thread.ofPlatform().daemon().start(running);
  }

  private record TimedProxy(ServiceProxyModeBackend delegate, BlockingQueue<Long> appliedNanos)
      implements ServiceProxyModeBackend {
    @Override
    public void apply(List<ServicePlan> services) throws IOException {
      delegate.apply(services);
      appliedNanos.add(System.nanoTime());
    }

    @Override
    public boolean preserveSourceIp(boolean needed) {
      return delegate.preserveSourceIp(needed);
    }

    @Override
    public void masqueradeEgress(boolean enabled) {
      delegate.masqueradeEgress(enabled);
    }

    @Override
    public Optional<String> check(List<ServicePlan> services) throws IOException {
      return delegate.check(services);
    }

    @Override
    public void verify() throws IOException {
      delegate.verify();
    }

    @Override
    public void remove() throws IOException {
      delegate.remove();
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

  List<String> commands() throws IOException {
    return Files.readAllLines(commandLog);
  }

  void await(Callable<Boolean> condition) throws Exception {
    try {
      Awaitility.await()
          .dontCatchUncaughtExceptions()
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(20))
          .atMost(Duration.ofMinutes(1))
          .until(condition);
    } catch (ConditionTimeoutException timeout) {
      throw new AssertionError("the proxy reports " + proxy.syncError(), timeout);
    }
  }

  @Override
  public void close() {
    running.cancel(true);
    assertThatCode(thread::join).doesNotThrowAnyException();
    proxy.close();
  }
}
