package kontiki.e2e;

import static kontiki.e2e.fixture.TestNamespace.IMAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.support.Manual;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the manual's commands for operating a cluster, with no kubectl on their PATH. NODE is kn2,
 * and the test's namespace is both the default one and "shop". Only the checks use kubectl.
 */
@Tag("cluster")
class ManualProceduresTest {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.perJvm();

  /** A page, a part of a command on it, and what that command must print. */
  private static final String INSPECTIONS =
      """
      troubleshooting.md | ctl describe pod NAME    | Phase: +Running
      problems.md        | ctl problems deploy/web  | (?i)no problems
      problems.md        | accepted-problems=       | web annotated
      problems.md        | events --for pod         | Started
      reach.md           | reach deployment/web     | (?i)reachable
      pod-facts.md       | get --raw /podfacts      | 8080
      timeline.md        | timeline deployment      | Deployment/web
      backups.md         | label deployment         | web labeled
      monitoring.md      | targets?job=kubelet      | kn2
      monitoring.md      | kn1/metrics/cadvisor     | container_cpu_usage_seconds_total
      monitoring.md      | readyz?verbose           | readyz check passed
      monitoring.md      | control-plane/members    | (?i)leader
      monitoring.md      | control-plane/certificates | apiserver
      metrics.md         | top pods --history       | ^web-
      metrics.md         | top nodes --history      | ^kn1
      tracing.md         | proxy/configz            | kubeletconfig
      certificates.md    | CAS:.metadata            | ^NODE +CAS
      """;

  private TestNamespace namespace;

  @BeforeEach
  void prepareShell(TestNamespace given) {
    namespace = given;
    namespace
        .host()
        .shell(
            """
            mkdir -p %s/bin; cd %1$s
            ln -s %s $(type -P locale readlink sed sh tar uname) bin
            cp ~/.kube/config .
            """
                .formatted(namespace.file("work"), namespace.host().launcher()))
        .succeeds();
    namespace
        .host()
        .kubectl(
            "config set-context --current --namespace",
            namespace.name(),
            "--kubeconfig",
            namespace.file("work/config"))
        .succeeds();
    run("! type kubectl").succeeds();
  }

  @Test
  void aDrainWaitsForTheBudgetAndKeepsDaemonSetsAndLocalVolumes() {
    // The drain would refuse the pods that earlier tests left.
    Poll.within(120, () -> namespace.kubectl("get pods -A").lacks("^test-"));
    try {
      namespace.ctl("cordon kn1").succeeds();
      namespace.applyResource("workloads/drained.yaml");
      namespace.awaitReadyPods(5, "app");
      namespace.ctl("uncordon kn1").succeeds();
      namespace.exec("db-0", "sh -c", "echo kept >/data/note").succeeds();
      List<String> agents = uids("app=agent");
      List<String> servers = uids("app=web");

      var drain =
          new DetachedCommand(
              namespace.host(), "drain", shell(Manual.command("multi-node.md", "ctl drain NODE")));
      drain.awaitOutput(60, "waiting to evict pod .*/web-.*disruption budget");
      assertThat(uids("app=web")).isEqualTo(servers);
      run("kontiki ctl patch pdb web -p '{\"spec\":{\"minAvailable\":1}}'").succeeds();
      drain.awaitExit(120).succeeds("pod/db-0 evicted", "node/kn2 drained");

      assertThat(namespace.pods("app=web"))
          .noneMatch(pod -> "kn2".equals(pod.getSpec().getNodeName()));
      assertThat(uids("app=agent")).isEqualTo(agents);
      Poll.within(30, () -> namespace.kubectl("get pod db-0").succeeds("Pending"));

      run(Manual.command("multi-node.md", "ctl uncordon NODE")).succeeds("node/kn2 uncordoned");
      namespace.awaitReadyPods(1, "app=db");
      namespace.exec("db-0", "cat /data/note").succeeds("^kept$");
    } finally {
      namespace.kubectl("uncordon kn1 kn2").succeeds();
    }
  }

  @Test
  void aSecretIsChanged() {
    run("kontiki ctl create secret generic db --from-literal password=old").succeeds();
    run(Manual.command("ctl.md", "create secret generic db")).succeeds("secret/db configured");
    namespace
        .kubectl("get secret db -o", "go-template={{.data.password | base64decode}}")
        .succeeds("^new$");
  }

  @Test
  void filesAreCopiedAndAPodIsResized() {
    namespace.apply(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: web, labels: {app: web}}
        spec:
          volumes: [{name: site, emptyDir: {}}]
          containers:
          - name: web
            image: %s
            volumeMounts: [{name: site, mountPath: /srv}, {name: site, mountPath: /tmp}]
            resources: {requests: {memory: 20Mi}, limits: {memory: 100Mi}}
        """
            .formatted(IMAGE));
    namespace.awaitReadyPods(1, "app=web");
    namespace.host().run("mkdir", namespace.file("work/site")).succeeds();
    namespace.host().write(namespace.file("work/site/index"), "hello");
    namespace.exec("web", "sh -c", "echo rows >/tmp/dump.sql").succeeds();

    run(Manual.codeBlock("ctl.md", "sh", "ctl cp").replaceAll("(db|web)-0", "web")).succeeds();
    assertThat(namespace.host().read(namespace.file("work/dump.sql"))).isEqualTo("rows\n");
    namespace.exec("web", "cat /srv/site/index").succeeds("^hello$");

    run(Manual.command("cgroups.md", "--subresource resize")).succeeds();
    Poll.within(
        30,
        () ->
            namespace
                .kubectl("get pod web -o jsonpath={.status.containerStatuses[0].resources.limits}")
                .succeeds("200Mi"));
  }

  @Test
  void accessIsGrantedAndPodsAreRestricted() {
    String canI = Manual.command("access-control.md", "auth can-i");
    run(canI).fails("^no$");
    run(Manual.command("access-control.md", "create rolebinding")).succeeds();
    Poll.within(30, () -> run(canI).succeeds("^yes$"));

    run(Manual.command("security.md", "ctl label namespace")).succeeds();
    Poll.within(
        30,
        () ->
            namespace
                .kubectl("run root --dry-run=server --image", IMAGE)
                .fails("violates PodSecurity \"restricted"));
  }

  @Test
  void anApplicationIsInspected() {
    run("""
    kontiki ctl create deployment web --image %s
    kontiki ctl expose deployment web --name db --port 5432 --target-port 8080
    kontiki ctl rollout status deployment/web
    """
            .formatted(IMAGE))
        .succeeds();
    String pod = namespace.pods("app=web").getFirst().getMetadata().getName();
    for (String row : INSPECTIONS.lines().toList()) {
      String[] cells = row.split(" *\\| *", 3);
      String command =
          Manual.command(cells[0], cells[1])
              .replaceAll("\\b(resize|standby|uploads)\\b", "web")
              .replaceAll("\\b(db-0|web-0|NAME)\\b", pod)
              .replace("NAMESPACE", namespace.name());
      Poll.within(60, () -> run(command).succeeds(cells[2]));
    }
  }

  private List<String> uids(String selector) {
    List<Pod> pods = namespace.pods(selector);
    assertThat(pods).allMatch(pod -> pod.getMetadata().getDeletionTimestamp() == null);
    return pods.stream().map(pod -> pod.getMetadata().getUid()).toList();
  }

  private Result run(String script) {
    return namespace.host().run(shell(script));
  }

  private List<String> shell(String script) {
    return List.of(
        "bash",
        "-euo",
        "pipefail",
        "-c",
        "cd $0; export PATH=$0/bin KUBECONFIG=$0/config\n"
            + script.replaceAll("NODE(?!:)", "kn2").replace("shop", namespace.name()),
        namespace.file("work"));
  }
}
