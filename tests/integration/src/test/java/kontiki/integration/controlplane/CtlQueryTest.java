package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.orchestrator.apiserver.KubectlRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Output formats, {@code wait} and {@code rollout} of {@code kontiki ctl}, compared with kubectl.
 */
@ExtendWith(SharedControlPlaneExtension.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("long")
class CtlQueryTest {
  private static final String SERVICES =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: a, labels: {app.kubernetes.io/name: shop, size: 1Gi}}
      spec:
        ports: [{name: x, port: 443}, {name: w, port: 80}, {name: z, port: 53, appProtocol: dns}]
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: bb, labels: {size: 900Mi}}
      spec: {ports: [{port: 90}], publishNotReadyAddresses: true}
      """;

  /** A workload whose pods are never scheduled. */
  private static final String WORKLOAD =
      """
      apiVersion: apps/v1
      kind: %s
      metadata: {name: web, annotations: {kubernetes.io/change-cause: %s}}
      spec:
        selector: {matchLabels: {app: %1$s}}
        template:
          metadata: {labels: {app: %1$s}}
          spec:
            schedulerName: none
            nodeSelector: {%2$s: absent}
            containers: [{name: a, image: %2$s}]
      """;

  @TempDir Path directory;

  @Test
  void outputFormatsMatchKubectl(TestControlPlane cluster) throws Exception {
    CtlKubectlComparison both = new CtlKubectlComparison(cluster, directory, "ctl-output");
    both.apply(SERVICES);
    Path template =
        Files.writeString(
            directory.resolve("template"),
            """
            {.kind} {$.items[*].metadata.name} {.items[0].spec.ports[0].nodePort}|{.nothing[3].x}|
            {.items[0].metadata.labels} {.items[0].spec.ports} {.items[-1].spec.ports[0].port}
            {.items[0].metadata.labels.app\\.kubernetes\\.io/name} {.items[0]['metadata']['name']}
            {.items[0].spec.ports[1:].port} {.items[0].spec.ports[:-1].name}
            {.items[0].spec.ports[::2].name} {.items[0].spec.ports[2,0].name}
            {.items[*]['kind', 'metadata.name']} {..targetPort} {.items[1].metadata.labels.*}
            {.items[*].spec.ports[?(@.port>80)].port} {.items[*].spec.ports[?(@.port <= 80)].port}
            {.items[*].spec.ports[?(@.name!="x")].port} {.items[*].spec.ports[?(@.name=='w')].port}
            {.items[*].spec.ports[?(@.appProtocol)].name}
            {.items[?(@.spec.publishNotReadyAddresses==true)].metadata.name}
            {range .items[*]}{.metadata.name}{"\\t}"}{range .spec.ports[*]}{@.port},{end}{'\\n'}{end}
            """);
    assertThat(both.assertSameOutput("get services -o jsonpath-file=" + template))
        .contains("a\t}443,80,53,");
    both.assertSameOutput("get service a -o jsonpath={.spec.ports[0].port}");
    both.assertBothFail(
        "get service a -o jsonpath={.spec.ports[3]}", "out of bounds: index 3, length 3");
    both.assertBothFail("get service a -o jsonpath={.spec", "unclosed action");
    both.assertSameOutput(
        "get svc -o custom-columns=NAME:metadata.name,PORTS:.spec.ports[*].port,NO:{.none}");
    both.assertSameOutput(
        "get svc --no-headers -o custom-columns=N:.metadata.name,P:.spec.ports[0].port");
    both.assertSameOutput("get svc --sort-by .spec.ports[0].port -o name");
    both.assertSameOutput("get svc --sort-by {.metadata.labels.size} -o name");
    assertThat(both.ctl("get svc a bb --sort-by .spec.ports[0].port").ok().output())
        .matches("NAME .*\nbb .*\na .*\n");
    // The response is copied to the standard output of the process, byte for byte.
    List<String> raw =
        List.of(
            "ctl", "--kubeconfig=" + cluster.adminKubeconfig(), "get", "--raw", "/readyz?verbose");
    try (ComponentProcess get = ComponentProcess.start(directory, "warn", raw)) {
      assertThat(get.awaitLines(1).getFirst()).startsWith("[+]");
    }
  }

  @Test
  void getReadsAllPages(TestControlPlane cluster) throws Exception {
    CtlKubectlComparison both = new CtlKubectlComparison(cluster, directory, "ctl-pages");
    both.apply(
        IntStream.rangeClosed(1000, 1500)
            .mapToObj(
                "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: m%d, labels: {a: b}}\n"
                    ::formatted)
            .collect(Collectors.joining("---\n")));
    assertThat(both.assertSameOutput("get configmaps -l a=b -o name").lines()).hasSize(501);
    both.ctl("get configmaps").ok().outputContains("m1000 ", "m1500 ");
  }

  @Test
  void waitReturnsOnChangeOrTimeout(TestControlPlane cluster) throws Exception {
    CtlKubectlComparison both = new CtlKubectlComparison(cluster, directory, "ctl-wait");
    FutureTask<KubectlRunner.Result> created =
        new FutureTask<>(() -> both.ctl("wait --for=create svc/bb"));
    Thread.startVirtualThread(created);
    both.apply(SERVICES);
    created.get().ok().outputContains("service/bb condition met");
    both.assertSameOutput("wait --for=jsonpath={.spec.ports[?(@.name==\"w\")].port}=80 svc/a");
    both.assertSameOutput("wait --for=jsonpath={.spec.clusterIP} svc --all --timeout 0");
    both.assertSameOutput("wait --for=delete svc/absent");
    both.assertBothFail(
        "wait --for=condition=Ready svc -l no=match", "no matching resources found");
    both.assertBothFail(
        "wait --for=delete svc/a --timeout 300ms",
        "timed out waiting for the condition on services/a");

    FutureTask<KubectlRunner.Result> changed =
        new FutureTask<>(() -> both.ctl("wait --for=jsonpath={.spec.ports[1].port}=91 svc/bb"));
    Thread.startVirtualThread(changed);
    both.apply(SERVICES.replace("{port: 90}", "{name: a, port: 90}, {name: b, port: 91}"));
    changed.get().ok();
  }

  @Test
  void rolloutsMatchKubectl(TestControlPlane cluster) throws Exception {
    CtlKubectlComparison both = new CtlKubectlComparison(cluster, directory, "ctl-rollout");
    for (String kind : List.of("Deployment", "StatefulSet", "DaemonSet")) {
      String web = " " + kind + "/web";
      both.apply(WORKLOAD.formatted(kind, "old"));
      both.ctl("wait --for=jsonpath={.status.observedGeneration}" + web).ok();
      both.ctl("rollout undo" + web).fails().outputContains("no rollout history");
      both.apply(WORKLOAD.formatted(kind, "new"));
      awaitObserved(both, web);
      both.assertSameOutput("rollout history" + web);
      both.assertBothFail(
          "rollout undo --to-revision 7" + web, "unable to find specified revision 7");
      both.ctl("rollout undo --to-revision 2" + web).ok().outputContains("skipped rollback");
      both.ctl("rollout undo" + web).ok().outputContains("/web rolled back");
      both.ctl("get -o jsonpath={..image}{..spec.nodeSelector}" + web)
          .outputContains("old{\"old\":\"absent\"}");
      both.ctl("rollout restart -o yaml" + web)
          .ok()
          .outputContains("kubectl.kubernetes.io/restartedAt");
    }
    awaitObserved(both, " daemonset/web");
    both.assertSameOutput("rollout status daemonset/web");
    awaitObserved(both, " statefulset/web");
    both.assertSameOutput("rollout status statefulset/web --watch=false");
    both.ctl("rollout status deploy/web --timeout 300ms")
        .fails()
        .outputContains("Waiting for", "timed out");
    both.assertSameOutput("wait --for=condition=available=false deployment/web");
    both.ctl("rollout pause deployment/web").ok().outputContains("deployment.apps/web paused");
    both.assertBothFail("rollout pause deployment/web", "is already paused");
    both.assertBothFail("rollout restart deployment/web", "paused");
    both.ctl("rollout resume deployment/web").ok().outputContains("deployment.apps/web resumed");
    both.ctl("scale deployment/web --replicas 0").ok();
    both.ctl("rollout status deployment/web --timeout 1m").ok();
    both.assertSameOutput("rollout status deployment/web");
    both.ctl("delete namespace ctl-rollout --wait=false").ok();
  }

  private static void awaitObserved(CtlKubectlComparison both, String object) {
    String seen;
    do {
      seen = both.ctl("rollout status --watch=false" + object).ok().output();
    } while (seen.contains("to be observed"));
  }
}
