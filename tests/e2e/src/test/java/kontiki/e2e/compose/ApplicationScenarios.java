package kontiki.e2e.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import org.junit.jupiter.api.Test;

/** Starts and updates projects. */
public abstract class ApplicationScenarios {
  private static final String UP = "up --wait-timeout 120";

  private final Host host;
  private final Cluster cluster;
  private final Path image;

  protected ApplicationScenarios(ComposeCluster shared) {
    host = shared.host();
    cluster = shared.cluster();
    image = shared.imageArchive();
  }

  @Test
  void theGuestbookStartsInOrderAndKeepsItsData() {
    Project guestbook = Project.fromResources(host, "guestbook");
    guestbook.compose("up --strict").succeeds();
    Poll.within(20, () -> host.curl(guestbook.url()).succeeds());
    host.run("curl", "-fsS", "-m5", "-d", "name=Ada", guestbook.url()).succeeds("^guests: Ada$");
    guestbook.compose("logs --tail 10 proxy").succeeds("POST / HTTP");

    // Only the services on the same network reach the database.
    connectToDatabaseFrom("app").succeeds();
    connectToDatabaseFrom("proxy").fails("no response");

    guestbook.compose("down").succeeds("db-data is kept");
    guestbook.compose("up --bind-mounts copy").succeeds();
    Poll.within(20, () -> host.curl(guestbook.url()).succeeds("^guests: Ada$"));
    guestbook.compose("down --volumes").succeeds("db-data deleted");
  }

  private Result connectToDatabaseFrom(String service) {
    String probe = "/usr/lib/postgresql/15/bin/pg_isready -h db";
    return cluster.namespace("guestbook").exec("deployment/" + service, probe);
  }

  @Test
  void aNewBuildReplacesThePodAndALoopbackPortStaysPrivate() {
    // The Dockerfile starts from this image. The driver vfs works on any file system.
    host.shell(
            "STORAGE_DRIVER=vfs skopeo copy -q oci-archive:%s containers-storage:localhost/compose-test"
                .formatted(image))
        .succeeds();
    Project counter = Project.fromResources(host, "counter").withVariable("STORAGE_DRIVER", "vfs");
    counter.compose("up --builder buildah").succeeds();
    Poll.within(20, () -> host.curl(counter.url() + "/cgi-bin/count").succeeds("^\\d+ visits$"));
    cluster.kubectl("exec -n counter job/web -- stat -c %u /www/cgi-bin/count").succeeds("^1000$");

    counter.withVariable("UNIT", "hits").compose("up --builder buildah").succeeds();
    Poll.within(20, () -> host.curl(counter.url() + "/cgi-bin/count").succeeds("^[2-9] hits$"));

    counter.compose("ps").succeeds("redis +1/1 +127.0.0.1:6379->6379/tcp");
    Poll.within(20, () -> host.curl(counterPodUrl("web") + ":8080/cgi-bin/count").succeeds());
    host.run("curl", "-sS", "--connect-timeout", "2", counterPodUrl("redis") + ":6379/")
        .fails("Failed to connect|Connection timed out");
    counter.compose("down --volumes").succeeds();
  }

  private String counterPodUrl(String service) {
    var pods = cluster.namespace("counter").pods("compose.kontiki.io/service=" + service);
    return "http://" + pods.getFirst().getStatus().getPodIP();
  }

  @Test
  void volumesThatOneServiceMountsTogetherStayOnOneNode() {
    Project linked =
        Project.named(host, "linked")
            .withServices(
                """
                a: {<<: *kubia, volumes: ["a:/a"]}, b: {<<: *kubia, volumes: ["b:/b"]},
                  c: {<<: *kubia, volumes: ["c:/c"]}, d: {<<: *kubia, volumes: ["d:/d"]},
                  backup: {<<: *kubia, volumes: ["a:/a", "b:/b", "c:/c", "d:/d"],
                    depends_on: [a, b, c, d]}\
                """);
    linked.compose(UP + " a b c").succeeds();
    linked.compose("down").succeeds();

    // The last volume is created while no pod runs, and while the node of the others is cordoned.
    String node = cluster.kubectl("get pvc -n linked a -o yaml").extract("/selected-node: (.*)");
    cluster.kubectl("cordon", node).succeeds();
    Result whileCordoned = linked.compose("up --wait-timeout 3 d");
    cluster.kubectl("uncordon", node).succeeds();
    assertThat(whileCordoned.exitCode()).as("%s", whileCordoned).isNotZero();

    linked.compose(UP).succeeds();
    linked.compose("down --volumes").succeeds();
  }

  @Test
  void volumesOnTwoNodesAreRefusedBeforeAServiceChanges() {
    Project split = Project.named(host, "split");
    String services =
        """
        a: {<<: *kubia, volumes: ["a:/a"],
            deploy: {placement: {constraints: [node.hostname == kn1]}}},
          b: {<<: *kubia, volumes: ["b:/b"],
            deploy: {placement: {constraints: [node.hostname == kn2]}}}\
        """;
    split.withServices(services).compose(UP).succeeds();

    split
        .withServices(services + ", backup: {<<: *kubia, volumes: ['a:/a', 'b:/b']}")
        .compose("up")
        .fails("on different nodes");
    assertThat(deploymentGenerations("split")).isEqualTo("1 1");
    split.compose("down --volumes").succeeds();
  }

  @Test
  void aPodThatTheKubeletRejectsFailsUpAndIsNotCreatedAgain() {
    Project rejected = Project.named(host, "rejected");
    Project unsafe = rejected.withServices("vpn: {<<: *kubia, sysctls: [kernel.msgmax=9000]}");
    unsafe.compose(UP).fails("forbidden sysctl.*scaled to zero");

    rejected.withServices("vpn: *kubia").compose(UP).succeeds();
    unsafe.compose(UP).fails("forbidden sysctl.*rolling back");
    Poll.within(60, () -> rejected.compose("ps").succeeds("vpn +1/1 .* ready"));
    rejected.compose("down").succeeds();
  }

  @Test
  void aFullQuotaPreventsOnlyTheImageCheck() {
    Project quota = Project.named(host, "quota");
    Project pulling = quota.withServices("web: {<<: *kubia, pull_policy: always}");
    pulling.compose(UP).succeeds();
    pulling.compose("up --strict --pull always").succeeds();
    cluster.kubectl("create quota -n quota full --hard=pods=1").succeeds();
    Poll.within(30, () -> cluster.kubectl("get quota -n quota").succeeds("pods: 1/1"));

    pulling.compose("up").succeeds("cannot check whether .* exceeded quota");
    pulling.compose("up --pull always").fails("cannot pull .* exceeded quota");
    assertThat(deploymentGenerations("quota")).isEqualTo("1");
    quota.compose("down").succeeds();
  }

  private String deploymentGenerations(String namespace) {
    return cluster
        .kubectl("get deployments -o jsonpath={.items[*].metadata.generation} -n", namespace)
        .output();
  }
}
