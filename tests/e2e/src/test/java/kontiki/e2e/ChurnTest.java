package kontiki.e2e;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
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
 * Puts the changes of DAYS days through a control plane with simulated nodes, without pauses. No
 * name is used twice. The heap and the native memory of the control plane must level off.
 */
@Tag("long")
class ChurnTest {
  private static final int DAYS = Integer.parseInt(System.getenv().getOrDefault("DAYS", "30"));
  private static final int NAMESPACES_PER_DAY = 10;
  private static final int ROLLOUTS_PER_DAY = 2;
  private static final Path RESULTS = LocalCommands.ROOT.resolve("target/e2e/churn");
  private static final Pattern HISTOGRAM_ROW = Pattern.compile("\\d+: +\\d+ +(\\d+) +(\\S+)");
  private static final Pattern NATIVE_ROW =
      Pattern.compile("(?m)^- +(.+) \\(reserved=\\d+KB, committed=(\\d+)KB");

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private final SoakSamples memory = new SoakSamples();
  private Host host;
  private Cluster cluster;

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void memoryLevelsOff() throws IOException {
    host = testbed.addHost("churn");
    cluster = new Cluster(host);
    // What is kept for a time, or for a number of changes, must start to expire in the first days.
    cluster.init(
        "--pod-network-cidr=100.0.0.0/9",
        "--jvm-options=control-plane=-XX:NativeMemoryTracking=summary",
        "--etcd-arg=snapshot-count=10000",
        "--apiserver-arg=etcd-compaction-interval=20s");
    String simulate = "simulate --yes --nodes 50 --pods 500 --lose 1 --silence 3600 --kubeconfig";
    new DetachedCommand(
            host,
            "simulate",
            LocalCommands.concat(
                List.of(host.launcher()),
                LocalCommands.words(simulate, Host.DATA_DIR + "/admin.kubeconfig")))
        .awaitOutput(300, "pods running +after");
    // The simulation keeps its nodes only while it waits for a lost one.
    cluster.kubectl("cordon simulated-00000").succeeds();
    String pid = Cluster.componentPids(host).get("apiserver");
    for (int day = 1; day <= DAYS; day++) {
      testbed.step("day " + day);
      runDay("day-" + day);
      sample(pid, day);
    }
    Assertions.assertAll(
        () -> assertThat(memory.growing()).as("see %s", RESULTS).isEmpty(),
        () -> assertThat(Cluster.componentPids(host)).containsEntry("apiserver", pid));
  }

  /** Creates and deletes 1,000 pods, and an object of most other kinds in each namespace. */
  private void runDay(String day) {
    cluster.apply(Documents.resource("churn-cluster.yaml").replace("DAY", day));
    send(
        "create",
        IntStream.range(0, NAMESPACES_PER_DAY)
            .mapToObj(i -> Documents.resource("churn.yaml").replace("NAME", day + "-" + i))
            .collect(joining("---\n"))
            .replace("DAY", day));
    cluster.apply(
        "apiVersion: %1$s.example.com/v1\nkind: Thing\nmetadata: {name: %1$s}".formatted(day));
    awaitRollouts();
    for (int rollout = 0; rollout < ROLLOUTS_PER_DAY; rollout++) {
      send("replace", deployments().replace("kontiki.invalid/", "kontiki.invalid/next/"));
      awaitRollouts();
    }
    String name = day + "-0";
    String token = cluster.kubectl("create token --namespace", name, name).output();
    String server = cluster.kubectl("config view -o jsonpath={..server}").output();
    host.run("curl", "-fsSk", "--oauth2-bearer", token, server + "/api/v1/namespaces/" + name)
        .succeeds();
    cluster
        .kubectl(
            "delete"
                + " namespaces,nodes,crds,validatingadmissionpolicies,validatingadmissionpolicybindings",
            "--selector=day=" + day)
        .succeeds();
  }

  private void send(String verb, String objects) {
    host.run(Host.DEFAULT_TIMEOUT, objects, cluster.kubectlCommand(verb + " --validate=false -f -"))
        .succeeds();
  }

  private String deployments() {
    return cluster
        .kubectl("get deployments -A -l churn -o json")
        .output()
        .replaceAll("\"resourceVersion\": \"\\d+\",", "");
  }

  private void awaitRollouts() {
    Poll.within(
        300,
        () ->
            assertThat(Documents.json(deployments()).get("items"))
                .hasSize(NAMESPACES_PER_DAY)
                .allSatisfy(deployment -> {
                  var status = deployment.get("status");
                  assertThat(status.get("observedGeneration"))
                      .isEqualTo(deployment.at("/metadata/generation"));
                  assertThat(List.of("replicas", "updatedReplicas", "readyReplicas"))
                      .allMatch(field -> deployment.at("/spec/replicas").equals(status.get(field)));
                }));
  }

  private void sample(String pid, int day) throws IOException {
    String histogram = jcmd(pid, "GC.class_histogram");
    long heapBytes =
        HISTOGRAM_ROW
            .matcher(histogram)
            .results()
            .filter(row -> !row.group(2).contains("Filler"))
            .mapToLong(row -> Long.parseLong(row.group(1)))
            .sum();
    memory.add("heap-after-gc-MiB", heapBytes >> 20);
    NATIVE_ROW
        .matcher(jcmd(pid, "VM.native_memory"))
        .results()
        .filter(row -> row.group(1).matches("Java Heap|Class|Thread|Code|Other|Metaspace"))
        .forEach(row -> memory.add("jvm-MiB/" + row.group(1), Long.parseLong(row.group(2)) >> 10));
    jcmd(pid, "System.trim_native_heap");
    // This includes what the JVM does not track, such as the memory of RocksDB and BoringSSL.
    String anonymous = "/^RssAnon/ { print int($2 / 1024) }";
    memory.add(
        "anonymous-rss-MiB",
        Long.parseLong(host.run("awk", anonymous, "/proc/" + pid + "/status").output()));
    memory.add("metric-lines", cluster.kubectl("get --raw /metrics").output().lines().count());
    memory.write(RESULTS);
    Files.writeString(RESULTS.resolve("histogram-" + day + ".txt"), histogram);
  }

  private String jcmd(String pid, String command) {
    String jcmd = System.getProperty("java.home") + "/bin/jcmd";
    return host.run(jcmd, "-J-XX:TieredStopAtLevel=1", pid, command).output();
  }
}
