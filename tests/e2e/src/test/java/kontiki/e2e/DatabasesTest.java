package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.support.DebianImage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Data that a database has written survives whatever happens to its pods. */
@Tag("long")
class DatabasesTest {
  private static final DebianImage BLOG =
      new DebianImage(
          "docker.io/kontiki/blog:latest", "", List.of("postgresql-15", "php-cli", "php-pgsql"));
  private static final int PGBENCH_CLIENTS = 4;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;
  private Cluster cluster;
  private TestNamespace namespace;
  private int postCount;

  @Test
  @Timeout(value = 25, unit = TimeUnit.MINUTES)
  void aBlogKeepsItsPostsAndPictures() {
    host = testbed.addHost("alpha");
    cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", "--nodes=2");
    host.kontiki("image load", BLOG.archive()).succeeds();
    namespace = cluster.namespace("default");
    namespace.applyResource("databases/blog.yaml");
    awaitBlogAndPost();

    deletePods();
    drainNodes();
    restartCluster();
    clonePictures();
    scaleStatefulSet();
    killDatabaseUnderLoad();
    deleteVolumeInUse();
    cluster.down();
  }

  private void deletePods() {
    testbed.step("the data survives deleting the pods");
    namespace.kubectl("delete pod --all").succeeds();
    awaitBlogAndPost();
    namespace.kubectl("delete pod --all --force --grace-period=0").succeeds();
    awaitBlogAndPost();
  }

  private void drainNodes() {
    testbed.step("the data survives draining the nodes");
    namespace
        .kubectl("drain kn1 kn2 --ignore-daemonsets --delete-emptydir-data --timeout=120s")
        .succeeds();
    Poll.within(30, () -> namespace.kubectl("get pods").succeeds("db-0 +0/1 +Pending"));
    namespace.kubectl("uncordon kn1 kn2").succeeds();
    awaitBlogAndPost();
  }

  private void restartCluster() {
    testbed.step("the data survives restarting the nodes");
    host.kontiki("down --keep-data").succeeds();
    cluster.up(host.launcher(), "--isolated");
    awaitBlogAndPost();
    Poll.within(
        90,
        () ->
            namespace
                .ctl("claims")
                .succeeds("data-db-0 +Bound +1Gi( +[0-9.]+[KMGT]i){2} +standard +kn[12] +db-0"));
  }

  private void clonePictures() {
    testbed.step("a cloned PVC keeps its data after the source is deleted");
    clonePvc("pictures", "first");
    clonePvc("first", "second");
    String volume = volumeOf("first");
    namespace.kubectl("delete pod/first pvc/first").succeeds();
    Poll.within(60, () -> namespace.kubectl("get pv", volume).fails("not found"));
    namespace.exec("second", "cat /data/1.txt").succeeds("^post 1$");
    namespace.exec("second", "ls -ln /data/1.txt").succeeds(" 1000 +1000 ");
    namespace.exec("second", "sh -c", "echo other >/data/1.txt").succeeds();
    assertAllPostsShown();
    namespace.kubectl("delete pod/second pvc/second").succeeds();
  }

  private void clonePvc(String source, String clone) {
    namespace.apply(
        Documents.resource("databases/clone.yaml")
            .replace("SOURCE", source)
            .replace("CLONE", clone));
    namespace.awaitReadyPods(1, "app=" + clone);
  }

  private void scaleStatefulSet() {
    testbed.step("StatefulSet pods get their own volumes back after scaling down and up");
    namespace.applyResource("databases/statefulset.yaml");
    awaitStartsOnEachVolume(1);
    namespace.kubectl("scale statefulset three --replicas=0").succeeds();
    Poll.within(60, () -> assertThat(namespace.pods("app=three")).isEmpty());
    namespace.kubectl("get pvc data-three-0 data-three-1 data-three-2").succeeds();
    namespace.kubectl("scale statefulset three --replicas=3").succeeds();
    awaitStartsOnEachVolume(2);
    namespace
        .kubectl("delete statefulset/three pvc/data-three-0 pvc/data-three-1 pvc/data-three-2")
        .succeeds();
  }

  private void awaitStartsOnEachVolume(int count) {
    namespace.awaitReadyPods(3, "app=three");
    for (String pod : List.of("three-0", "three-1", "three-2")) {
      Poll.within(
          20,
          () ->
              assertThat(namespace.exec(pod, "cat /data/starts").output().lines())
                  .isEqualTo(Collections.nCopies(count, pod)));
    }
  }

  private void killDatabaseUnderLoad() {
    testbed.step("committed transactions survive killing the database under load");
    namespace.exec("db-0", "createdb -h /tmp -U postgres bench").succeeds();
    namespace.exec("db-0", "pgbench -h /tmp -U postgres -i -q bench").succeeds();
    namespace.applyResource("databases/pgbench.yaml");
    awaitTransactions(100);
    interruptPgbench(() -> namespace.kubectl("delete pod db-0").succeeds());
    interruptPgbench(
        () -> namespace.kubectl("delete pod db-0 --force --grace-period=0").succeeds());
    interruptPgbench(this::crashDatabase);
    interruptPgbench(() -> namespace.kubectl("delete pod db-0 --grace-period=1").succeeds());
    interruptPgbench(() -> namespace.kubectl("delete pod db-0").succeeds());
    namespace.exec("bench", "kill 1").succeeds();
    namespace
        .kubectl("wait --for=jsonpath={.status.phase}=Succeeded --timeout=60s pod/bench")
        .succeeds();

    long acknowledged = acknowledgedTransactions();
    long interrupted =
        namespace
            .kubectl("logs bench")
            .output()
            .lines()
            .filter(line -> line.contains("aborted;"))
            .count();
    long stored = Long.parseLong(query("select count(*) from pgbench_history").output());
    testbed.step(
        "%d acknowledged, %d stored, %d runs interrupted"
            .formatted(acknowledged, stored, interrupted));
    assertThat(interrupted).isGreaterThanOrEqualTo(3);
    // When a connection breaks, its last transaction may be committed without being acknowledged.
    assertThat(stored).isBetween(acknowledged, acknowledged + PGBENCH_CLIENTS * interrupted);
    String total = query("select sum(delta) from pgbench_history").output();
    assertThat(query("select sum(abalance) from pgbench_accounts").output()).isEqualTo(total);
    assertThat(query("select sum(tbalance) from pgbench_tellers").output()).isEqualTo(total);
    assertThat(query("select sum(bbalance) from pgbench_branches").output()).isEqualTo(total);
    namespace.kubectl("delete pod bench").succeeds();
    Poll.within(30, this::assertAllPostsShown);
  }

  private void interruptPgbench(Runnable fault) {
    long before = acknowledgedTransactions();
    // A fault between two runs of pgbench, or at the end of one, would interrupt nothing.
    String newClients =
        "select count(*) from pg_stat_activity where application_name = 'pgbench' and backend_start"
            + " > now() - interval '2 s'";
    Poll.within(60, () -> query(newClients).succeeds("^" + PGBENCH_CLIENTS + "$"));
    fault.run();
    namespace.awaitReadyPods(1, "app=db");
    awaitTransactions(before + 100);
  }

  /** PostgreSQL restarts and recovers when one of its processes dies. */
  private void crashDatabase() {
    String pid =
        query("select pid from pg_stat_activity where backend_type = 'checkpointer'").output();
    namespace.exec("db-0", "kill -9", pid).succeeds();
  }

  private void awaitTransactions(long count) {
    Poll.within(90, () -> assertThat(acknowledgedTransactions()).isGreaterThanOrEqualTo(count));
  }

  private long acknowledgedTransactions() {
    return Pattern.compile("actually processed: (\\d+)")
        .matcher(namespace.kubectl("logs bench").output())
        .results()
        .mapToLong(match -> Long.parseLong(match.group(1)))
        .sum();
  }

  private Result query(String sql) {
    return namespace.exec("db-0", "psql -h /tmp -U postgres -d bench -At -c", sql);
  }

  private void deleteVolumeInUse() {
    testbed.step("a deleted PV and its directory are removed once the PVC is deleted");
    String volume = volumeOf("pictures");
    String listDirectory = "ls -d " + Host.DATA_DIR + "/nodes/*/volumes/" + volume;
    namespace.kubectl("delete pv --wait=false", volume).succeeds();
    Poll.within(10, () -> namespace.kubectl("get pv", volume).succeeds("Terminating"));
    assertAllPostsShown();
    host.shell(listDirectory).succeeds();

    namespace.kubectl("delete deployment/web pvc/pictures").succeeds();
    Poll.within(60, () -> namespace.kubectl("get pv", volume).fails("not found"));
    host.shell(listDirectory).fails("No such file");
  }

  private String volumeOf(String pvc) {
    return namespace.get(PersistentVolumeClaim.class, pvc).getSpec().getVolumeName();
  }

  /** Waits until the blog shows all earlier posts, and adds one. */
  private void awaitBlogAndPost() {
    namespace.awaitReadyPods(1, "app=db");
    namespace.awaitReadyPods(1, "app=web");
    Poll.within(120, this::assertAllPostsShown);
    postCount++;
    host.run(
            "curl",
            "-fsS",
            "-m",
            "20",
            "-d",
            "title=post " + postCount,
            namespace.serviceUrl("web"))
        .succeeds();
    assertAllPostsShown();
  }

  private void assertAllPostsShown() {
    Stream<String> posts =
        IntStream.rangeClosed(1, postCount).mapToObj("post %1$d with post %1$d"::formatted);
    assertThat(host.run("curl", "-fsS", "-m", "10", namespace.serviceUrl("web")).output().lines())
        .isEqualTo(Stream.concat(posts, Stream.of("end")).toList());
  }
}
