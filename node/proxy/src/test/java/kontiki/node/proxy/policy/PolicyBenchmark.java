package kontiki.node.proxy.policy;

import com.sun.management.ThreadMXBean;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.List;
import java.util.Map;
import kontiki.base.process.CommandRunner;
import kontiki.orchestrator.objects.network.PolicyPod;

/**
 * Measures one NetworkPolicy with many peers and ports: the planning in the JVM, and nft loading
 * the result into a new network namespace. Needs root and GNU time. The arguments are the numbers
 * of peers and ports, by default 1000 and 200.
 */
public final class PolicyBenchmark {
  private static final double MIB = 1 << 20;

  private PolicyBenchmark() {}

  public static void main(String[] arguments) throws IOException {
    int peers = arguments.length == 2 ? Integer.parseInt(arguments[0]) : 1000;
    int ports = arguments.length == 2 ? Integer.parseInt(arguments[1]) : 200;
    NetworkPolicy policy =
        NetworkPolicyFixtures.policy("x/p", NetworkPolicyFixtures.rule(peers, ports));
    System.out.printf("%d peers, %d ports%n", peers, ports);
    measure("first planning", policy);
    String script = measure("second planning", policy);
    CommandRunner.Result nft =
        CommandRunner.tryRun(
            script,
            List.of("unshare", "--net", "time", "-f", "%e s, peak RSS %M KiB", "nft", "-f", "-"));
    if (!nft.isSuccess()) {
      throw new IOException(nft.firstError());
    }
    System.out.printf(
        "nft: %d lines, %d bytes, %s%n", script.lines().count(), script.length(), nft.lastLine());
  }

  private static String plan(NetworkPolicy policy) {
    List<PolicyPod> pods = List.of(new PolicyPod("x", Map.of(), "n1", "10.244.1.2", List.of()));
    return PolicyTableBuilder.of(
            List.of(policy),
            pods,
            Map.of(),
            "n1",
            "10.244.1.0/24",
            PolicyTableBuilder.FilterHook.FORWARD)
        .replacement();
  }

  private static String measure(String title, NetworkPolicy policy) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    List<MemoryPoolMXBean> heap =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();
    ManagementFactory.getMemoryMXBean().gc();
    heap.forEach(MemoryPoolMXBean::resetPeakUsage);
    long allocated = threads.getCurrentThreadAllocatedBytes();
    long cpu = threads.getCurrentThreadCpuTime();
    long start = System.nanoTime();
    String script = plan(policy);
    System.out.printf(
        "%s: %.0f ms (CPU %.0f ms), allocated %.1f MiB, peak heap %.1f MiB%n",
        title,
        (System.nanoTime() - start) / 1e6,
        (threads.getCurrentThreadCpuTime() - cpu) / 1e6,
        (threads.getCurrentThreadAllocatedBytes() - allocated) / MIB,
        heap.stream().mapToLong(pool -> pool.getPeakUsage().getUsed()).sum() / MIB);
    return script;
  }
}
