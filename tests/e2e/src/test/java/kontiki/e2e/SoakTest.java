package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Creates and deletes a namespace with workloads for MINUTES minutes, with faults. What the host
 * uses must level off, and rounds without a fault must log no warning.
 */
@Tag("long")
class SoakTest {
  private static final Duration LENGTH =
      Duration.ofMinutes(Long.parseLong(System.getenv().getOrDefault("MINUTES", "120")));
  private static final int ROUNDS_PER_FAULT = 6;

  /** A fixed rate, because what is kept for a time grows with the rate. */
  private static final int SECONDS_PER_ROUND = 20;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private final SoakSamples samples = new SoakSamples();
  private final Set<String> seenWarnings = new HashSet<>();
  private Host host;
  private Cluster cluster;

  @Test
  @Timeout(value = 25, unit = TimeUnit.HOURS)
  void usageLevelsOff() throws IOException, InterruptedException {
    host = testbed.addHost("soak");
    cluster = new Cluster(host);
    // What is kept for hours or days by default must start to expire during the test.
    String age = LENGTH.dividedBy(24).toSeconds() + "s";
    cluster.init(
        "--etcd-arg=snapshot-count=1000",
        "--etcd-arg=snapshot-catchup-entries=500",
        "--apiserver-arg=etcd-compaction-interval=" + age,
        "--apiserver-arg=event-archive-max-age=1h",
        "--kubelet-arg=container-log-archive-max-age=" + age,
        "--kubelet-arg=deleted-volume-max-age=" + age);
    List<String> warnings = new ArrayList<>();
    Instant end = Instant.now().plus(LENGTH);
    Semaphore dueRounds = new Semaphore(0);
    var _ =
        testbed
            .closeAfterTest(Executors.newSingleThreadScheduledExecutor())
            .scheduleAtFixedRate(dueRounds::release, 0, SECONDS_PER_ROUND, TimeUnit.SECONDS);
    for (int round = 0; Instant.now().isBefore(end) || round < ROUNDS_PER_FAULT; round++) {
      dueRounds.acquire();
      testbed.step("round " + round);
      String namespace = "soak-" + round;
      cluster.apply(Documents.resource("soak.yaml").replace("NAMESPACE", namespace));
      int roundsSinceFault = round % ROUNDS_PER_FAULT;
      if (roundsSinceFault == 0) {
        injectFault(round / ROUNDS_PER_FAULT);
      } else if (roundsSinceFault == 2) {
        host.kontiki("backup create --snapshot").succeeds();
      }
      useAndDelete(namespace, roundsSinceFault == 0);
      sample();
      List<String> logged = newWarnings();
      if (roundsSinceFault > 1) {
        warnings.addAll(logged);
      }
    }
    Assertions.assertAll(
        () -> assertThat(samples.growing()).as("see target/e2e/soak.svg").isEmpty(),
        () -> assertThat(warnings).isEmpty());
    cluster.reset(host);
  }

  /** JVMs are killed only at first, because a restart would hide a leak. */
  private void injectFault(int number) {
    Map<String, String> pids = Cluster.componentPids(host);
    if (number == 0) {
      host.run("kill", "-KILL", pids.get("apiserver"), pids.get("soak/kubelet")).succeeds();
    } else if (number % 2 == 0) {
      host.run("kill", "-KILL", pids.get("soak/containerd")).succeeds();
    } else {
      host.run("kill", "-STOP", pids.get("apiserver")).succeeds();
      cluster.kubectl("get --raw /readyz --request-timeout=5s").fails("(?i)timeout|deadline");
      host.run("kill", "-CONT", pids.get("apiserver")).succeeds();
    }
  }

  private void useAndDelete(String namespace, boolean hadFault) {
    await("wait --for=condition=Complete job/fetch --timeout=30s", namespace, "condition met");
    if (!hadFault) { // containerd loses the output of a container that exits while it is down.
      await("logs job/fetch", namespace, "You've hit web-");
    }
    await("exec deployment/web -- hostname", namespace, "web-");
    await("rollout restart deployment/web", namespace, "restarted");
    await("rollout status deployment/web --timeout=30s", namespace, "successfully");
    Poll.within(
        300,
        () ->
            cluster
                .kubectl("delete namespace --ignore-not-found --timeout=30s", namespace)
                .succeeds());
  }

  private void await(String command, String namespace, String output) {
    Poll.within(
        300, () -> cluster.kubectl("--namespace " + namespace + " " + command).succeeds(output));
  }

  private void sample() throws IOException {
    Map<String, String> names = new TreeMap<>();
    new TreeMap<>(Cluster.componentPids(host))
        .forEach((name, pid) -> names.putIfAbsent(pid, name.replace("soak/", "")));
    List<String> command =
        new ArrayList<>(
            List.of(
                LocalCommands.resource("soak-sample").toString(),
                System.getProperty("java.home") + "/bin/jcmd"));
    names.forEach((pid, name) -> command.add(name + "=" + pid));
    // The script fails, and adds nothing, if a file disappears while it counts.
    Poll.within(
        120,
        () ->
            host.run(command)
                .output()
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(pair -> samples.add(pair[0], Long.parseLong(pair[1]))));
    for (var target : Documents.json(cluster.kubectl("get --raw /metrics/targets").output())) {
      String path = target.at("/labels/__metrics_path__").asString();
      if (!path.endsWith("/slis")) {
        samples.add(
            path.replace("/metrics/targets", "series"),
            cluster
                .kubectl("get --raw", path)
                .output()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .count());
      }
    }
    samples.write(LocalCommands.ROOT.resolve("target/e2e"));
  }

  /** Leaves out slow requests: a busy host causes them, as do the full GCs of the samples. */
  private List<String> newWarnings() {
    return host.shell("awk '$2 == \"WARN\" || $2 == \"ERROR\"' /var/lib/kontiki/log/*.log")
        .output()
        .lines()
        .filter(line -> !line.contains("request took too long"))
        .filter(seenWarnings::add)
        .toList();
  }
}
