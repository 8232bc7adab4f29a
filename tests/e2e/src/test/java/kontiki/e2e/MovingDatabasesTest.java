package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.support.DebianImage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * PostgreSQL moves between hosts. {@code ROUNDS} is the number of moves under load, and {@code
 * SCALE} the size of pgbench's tables, of which 340 are 5 GB.
 */
@Tag("long")
class MovingDatabasesTest {
  private static final int ROUNDS = Integer.parseInt(System.getenv().getOrDefault("ROUNDS", "2"));
  private static final int SCALE = Integer.parseInt(System.getenv().getOrDefault("SCALE", "10"));
  private static final Duration TIMEOUT = Duration.ofMinutes(30);
  private static final DebianImage POSTGRES =
      new DebianImage("docker.io/local/postgres:latest", "", List.of("postgresql-15"));

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host alpha;
  private Cluster cluster;
  private TestNamespace namespace;

  private List<Host> start(String... workers) {
    alpha = testbed.addHost("alpha");
    List<Host> others = Stream.of(workers).map(testbed::addHost).toList();
    cluster = new Cluster(alpha, others.toArray(Host[]::new));
    cluster.init();
    alpha.kontiki("image load", POSTGRES.archive()).succeeds();
    for (Host host : others) {
      cluster.join(host, cluster.workerJoinCommand());
      host.kontiki("image load", POSTGRES.archive()).succeeds();
    }
    namespace = cluster.namespace("default");
    namespace.applyResource("storage/databases.yaml");
    return others;
  }

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void aBusyDatabaseLosesNothing() {
    start("beta");
    namespace.awaitReadyPods(1, "app=db");
    inDatabase("db-0", "pgbench --initialize --quiet --init-steps=dtgvp --scale=" + SCALE);
    inDatabase("db-0", "psql -c", "create table rows (number int primary key)");
    testbed.step("its size is " + inDatabase("db-0", "du -sh /data/base/base"));
    namespace.applyResource("storage/database-client.yaml");
    for (int round = 1; round <= ROUNDS; round++) {
      int before = awaitMoreRows(0);
      String output = patiently(namespace.ctlCommand("move pvc/data-db-0"));
      assertThat(output).contains("moved to node");
      awaitMoreRows(committed().size());
      testbed.step("move %d: down for %.1f s%n%s".formatted(round, longestGap(before), output));
      // Ten old copies of a large database would fill the disk.
      Poll.within(60, () -> namespace.ctl("claims --yes --purge data-db-0").succeeds("purged"));
    }
    namespace.exec("client", "touch /tmp/stop").succeeds();
    Poll.within(60, () -> namespace.kubectl("get pod client").succeeds("Completed"));

    testbed.step("every committed row is there, and the database is intact");
    assertThat(Set.copyOf(inDatabase("db-0", "psql -Atc", "table rows").lines().toList()))
        .containsAll(committed().stream().map(Commit::row).toList());
    inDatabase("db-0", "pg_amcheck --install-missing postgres");
    assertThat(inDatabase("db-0", "psql -Atc", WholeBackupTest.BALANCES_AGREE)).isEqualTo("1");
  }

  private record Commit(double seconds, String row) {}

  private List<Commit> committed() {
    return namespace
        .kubectl("logs client")
        .output()
        .lines()
        .filter(line -> line.matches("[0-9.]+ [0-9]+"))
        .map(line -> line.split(" ", -1))
        .map(words -> new Commit(Double.parseDouble(words[0]), words[1]))
        .toList();
  }

  private int awaitMoreRows(int count) {
    Poll.within(120, () -> assertThat(committed().size()).isGreaterThan(count + 3));
    return committed().size();
  }

  private double longestGap(int since) {
    List<Commit> all = committed();
    return IntStream.range(since, all.size())
        .mapToDouble(i -> all.get(i).seconds() - all.get(i - 1).seconds())
        .max()
        .orElseThrow();
  }

  /** Follows "Remove a node" in the manual. */
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aHostWithDatabasesIsRemoved() {
    Host beta = start("beta", "gamma").getFirst();
    namespace.kubectl("scale statefulset db --replicas 5").succeeds();
    namespace
        .kubectl("create poddisruptionbudget db --selector app=db --max-unavailable 1")
        .succeeds();
    List<Pod> pods = Poll.value(300, () -> namespace.awaitReadyPods(5, "app=db"));
    assertThat(pods).anyMatch(pod -> pod.getSpec().getNodeName().equals("beta"));
    List<String> names = pods.stream().map(pod -> pod.getMetadata().getName()).toList();
    names.forEach(
        name -> inDatabase(name, "psql -c", "create table own as select '" + name + "' as name"));
    alpha.shell("mkdir -p /var/lib/saved; echo a-passphrase >/var/lib/saved/phrase").succeeds();
    alpha
        .kontiki("backup create /var/lib/saved/before --passphrase-file /var/lib/saved/phrase")
        .succeeds();

    testbed.step("a move to a cordoned node changes nothing");
    namespace.ctl("cordon gamma").succeeds();
    String onBeta =
        pods.stream()
            .filter(pod -> pod.getSpec().getNodeName().equals("beta"))
            .findFirst()
            .orElseThrow()
            .getMetadata()
            .getName();
    namespace.ctl("move --to gamma pvc/data-" + onBeta).fails("gamma: it is cordoned");
    namespace.ctl("uncordon gamma").succeeds();

    testbed.step("the drain takes the volumes along");
    String drain = "drain beta --ignore-daemonsets --delete-emptydir-data --move-volumes";
    testbed.step(patiently(namespace.ctlCommand(drain)));
    assertEachHasItsData(names);

    testbed.step("a restore of an earlier datastore follows the volumes");
    alpha.kontiki("down --keep-data").succeeds();
    alpha
        .kontiki(
            "backup restore /var/lib/saved/before --passphrase-file /var/lib/saved/phrase --yes")
        .succeeds("data-" + onBeta + " stays on node .*, to which it has moved");
    Poll.within(300, () -> assertEachHasItsData(names));

    testbed.step("the host is removed");
    patiently(namespace.ctlCommand(drain));
    assertThat(cluster.reset(beta).output()).doesNotContain("PVC default/");
    namespace.ctl("delete node beta").succeeds();
    assertEachHasItsData(names);
  }

  private void assertEachHasItsData(List<String> names) {
    assertThat(namespace.pods("app=db"))
        .noneMatch(pod -> "beta".equals(pod.getSpec().getNodeName()));
    names.forEach(name -> assertThat(inDatabase(name, "psql -Atc", "table own")).isEqualTo(name));
  }

  private String inDatabase(String pod, String line, String... more) {
    return patiently(namespace.kubectlCommand("exec " + pod + " -- " + line, more));
  }

  private String patiently(List<String> command) {
    return alpha.run(TIMEOUT, "", command).output();
  }
}
