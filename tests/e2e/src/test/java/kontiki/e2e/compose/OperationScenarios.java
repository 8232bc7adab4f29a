package kontiki.e2e.compose;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * Operates the projects blog and wiki behind the reverse proxy of the project edge. Each command
 * line is also valid for Docker Compose.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
public abstract class OperationScenarios {
  private static final String PSQL = "app psql -v ON_ERROR_STOP=1";
  private static final String TENANT_FILE =
      """
      services:
        shop: {image: kontiki/kubia, restart: always, stop_grace_period: 1s, networks: [web]}
      networks: {web: {external: true}}
      """;

  private final Host host;
  private final Cluster cluster;
  private final Project blog;
  private final Project wiki;
  private final Project edge;

  protected OperationScenarios(ComposeCluster shared) {
    host = shared.host();
    cluster = shared.cluster();
    blog = Project.fromResources(host, "blog");
    wiki = Project.fromResources(host, "wiki");
    edge = Project.fromResources(host, "edge");
  }

  @BeforeAll
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void migrateTheDatabaseAndStartTheProjects() {
    Result migration =
        blog.withInput("create table posts (title text); insert into posts values ('first')\n")
            .compose("run --rm " + PSQL);
    assertThat(migration.succeeds().stdout()).isEqualTo("CREATE TABLE\nINSERT 0 1\n");
    assertThat(blog.compose("ps --services").output()).isEqualTo("db");

    for (Project project : List.of(blog, wiki, edge)) {
      project.compose("up -d").succeeds();
    }
    awaitBlog();
  }

  @AfterAll
  void removeTheProjects() {
    edge.compose("down").succeeds();
    blog.compose("down --volumes").succeeds();
  }

  @Test
  void aFailedMigrationReturnsItsExitCodeAndLeavesNothing() {
    Result migration = blog.withInput("create table posts ()\n").compose("run --rm -T " + PSQL);
    assertThat(migration.exitCode()).as("%s", migration).isEqualTo(3);
    assertThat(migration.stderr()).contains("already exists");
    assertThat(objectsOfRun()).isEmpty();
  }

  @Test
  void theProxyServesBothProjectsButDoesNotReachTheDatabase() {
    awaitBlog();
    Poll.within(30, () -> throughProxy("/wiki/").succeeds("hit app-"));
    edge.compose("exec -T proxy /usr/lib/postgresql/15/bin/pg_isready -h db.blog")
        .fails("no response");
  }

  @Test
  void aTenantNeitherReachesASharedNetworkNorTakesANameOnIt() {
    Project tenant =
        Project.named(host, "tenant")
            .withFile(TENANT_FILE)
            .withVariable("KUBECONFIG", createTenant());
    tenant.compose("up -d").succeeds("cannot join the external network web");
    edge.compose("up -d").succeeds();

    tenant.compose("exec -T shop wget -qO- http://shop:8080/").succeeds("hit shop-");
    tenant
        .compose(
            "exec -T shop sh -c", "timeout 3 wget -qO- http://app.wiki:8080/ || echo unreachable")
        .succeeds("^unreachable$");
    edge.compose("exec -T proxy timeout 9 wget -qO- http://shop:8080/").fails("bad address");
    tenant.compose("down").succeeds();
  }

  /** Returns the kubeconfig of a user who may edit only the namespace tenant. */
  private String createTenant() {
    cluster.kubectl("create namespace tenant").succeeds();
    cluster.kubectl("create serviceaccount -n tenant user").succeeds();
    cluster
        .kubectl(
            "create rolebinding -n tenant user --clusterrole edit --serviceaccount tenant:user")
        .succeeds();
    String token = cluster.kubectl("create token -n tenant user").output();
    String file = "/var/lib/tenant.kubeconfig";
    host.write(file, cluster.kubectl("config view --minify --flatten").output());
    cluster
        .kubectl("config set-credentials tenant --token", token, "--kubeconfig", file)
        .succeeds();
    cluster.kubectl("config set-context --current --user tenant --kubeconfig", file).succeeds();
    return file;
  }

  @Test
  void aBinaryDumpThroughExecRestoresTheDatabase() {
    redirected(">/var/lib/dump", blog.command("exec -T -u app db pg_dump -Fc postgres")).succeeds();
    blog.compose("exec -u app db psql -c", "drop table posts", "postgres").succeeds("DROP TABLE");
    redirected("</var/lib/dump", blog.command("exec -T -u app db pg_restore -d postgres"))
        .succeeds();
    throughProxy("/blog/").succeeds("^posts: first$");
  }

  private Result redirected(String redirection, List<String> command) {
    return host.run(
        LocalCommands.concat(List.of("sh", "-c", "\"$@\" " + redirection, "-"), command));
  }

  @Test
  void execAndRunWorkInATerminal() {
    String keyboard = "/var/lib/keyboard";
    host.run("mkfifo", keyboard).succeeds();
    String dialogue = "echo ready; read -r line; echo \"got $line $(tty)\"; exit 4";
    for (String verb : List.of("exec", "run --rm --entrypoint env")) {
      String line =
          wiki.command(verb + " app sh -c", dialogue).stream()
              .map(word -> "'" + word + "'")
              .collect(joining(" "));
      var terminal =
          new DetachedCommand(
              host,
              "terminal",
              "sh",
              "-c",
              "exec script -qefc \"$0\" /dev/null <>" + keyboard,
              line);
      terminal.awaitOutput(90, "^ready");
      host.write(keyboard, "typed\n");
      assertThat(terminal.awaitExit(60).fails("^got typed /dev/pts").exitCode()).isEqualTo(4);
    }
  }

  @Test
  void aSignalStopsAndDeletesTheContainerOfRun() {
    var run =
        new DetachedCommand(
            host,
            "run",
            wiki.command("run --rm --entrypoint env app sh -c", "echo ready; sleep 999"));
    run.awaitOutput(90, "^ready");
    wiki.compose("up -d --remove-orphans").succeeds();
    assertThat(objectsOfRun()).isNotEmpty();

    run.stop();
    assertThat(objectsOfRun()).isEmpty();
  }

  @Test
  void theDataSurvivesStopStartAndRestart() {
    blog.compose("stop").succeeds();
    blog.compose("ps").succeeds("db +0/0 +<none> +stopped");
    blog.compose("start").succeeds();
    blog.compose("restart db").succeeds();
    edge.compose("restart").succeeds();
    awaitBlog();
  }

  @Test
  void aGlobalServiceAndAJobStopAndStart() {
    Project kinds = Project.named(host, "kinds");
    Project withFile =
        kinds.withServices(
            """
            agent: {<<: *kubia, deploy: {mode: global}},
              once: {<<: *kubia, entrypoint: "true", deploy: {mode: replicated-job}}\
            """);
    withFile.compose("up -d").succeeds();
    String firstRun = withFile.compose("ps -aq once").succeeds(".").output();

    kinds.compose("stop").succeeds();
    assertThat(kinds.compose("ps -q").output()).isEmpty();
    kinds.compose("start").succeeds();
    kinds.compose("ps").succeeds("agent +2/2");
    Poll.within(
        30, () -> assertThat(kinds.compose("ps -aq once").output()).doesNotContain(firstRun));

    kinds.compose("stop").succeeds();
    withFile.compose("up -d").succeeds("agent +2/2");
    kinds.compose("down").succeeds();
  }

  @Test
  @Order(Integer.MAX_VALUE) // The other tests use the wiki.
  void downRemovesTheNamesAndTheAccessOfAProject() {
    String peers = "get services,networkpolicies -A -l compose.kontiki.io/peer";
    assertThat(cluster.kubectl(peers).output()).contains("wiki");
    wiki.compose("down").succeeds();
    assertThat(cluster.kubectl(peers).output()).doesNotContain("wiki");
    throughProxy("/blog/").succeeds("^posts: first$");
  }

  private void awaitBlog() {
    Poll.within(30, () -> throughProxy("/blog/").succeeds("^posts: first$"));
  }

  private Result throughProxy(String path) {
    return host.curl("http://" + edge.compose("port proxy 80").output() + path);
  }

  private List<String> objectsOfRun() {
    return cluster
        .kubectl("get jobs,pods,networkpolicies,secrets,services -A -o name")
        .output()
        .lines()
        .filter(name -> name.contains("-run-"))
        .toList();
  }
}
