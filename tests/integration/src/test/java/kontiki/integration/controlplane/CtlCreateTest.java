package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The {@code kontiki ctl} verbs that create and delete objects, compared with kubectl. */
@ExtendWith(SharedControlPlaneExtension.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("long")
class CtlCreateTest {
  @TempDir Path directory;

  @Test
  void workloadsAndServicesMatchKubectl(TestControlPlane cluster) throws Exception {
    CtlKubectlComparison both = new CtlKubectlComparison(cluster, directory, "ctl-workloads");
    both.assertSameObject("create namespace shop");
    both.assertSameObject("create deployment web --image nginx");
    both.assertSameObject(
        "create deploy web --image reg:5000/a/b:1 -r 3 --port 80 -- sh -c echo~-n");
    both.assertSameObject("create deployment web --image a,b --image c@sha256:00 --port 80");
    both.assertSameObject("run one --image nginx");
    both.assertSameObject(
        "run one --image a --env A=b=c,d --env E= -l x=y,z=w --port 80 -- -n two");
    both.assertSameObject(
        "run one --image a -it --attach=false --restart Never --privileged --annotations a=b"
            + " --image-pull-policy Never --overrides {\"spec\":{\"nodeName\":\"n\"}} --command"
            + " -- sh");

    both.apply(
        """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: dns, labels: {team: net}}
        spec:
          replicas: 0
          selector: {matchLabels: {app: dns}}
          template:
            metadata: {labels: {app: dns}}
            spec:
              containers:
              - {name: a, image: a, ports: [{containerPort: 53, protocol: UDP}, {containerPort: 80}]}
        """);
    both.assertSameObject("expose deployment dns");
    both.assertSameObject("expose deployment dns --type NodePort --port 80");
    both.assertSameObject(
        "expose deploy/dns --port 53 --target-port dns --name x -l a=b --selector c=d");
    both.assertSameObject(
        "expose deploy/dns --port 1 --target-port 2 --protocol SCTP --cluster-ip None"
            + " --session-affinity ClientIP");
    both.ctl("expose deployment dns").ok().outputContains("service/dns exposed\n");
    both.assertSameObject("expose service dns --name again --port 80");
    both.ctl("create deployment bare --image a --replicas 0")
        .ok()
        .outputContains("deployment.apps/bare created");
    both.assertBothFail("expose deployment bare", "couldn't find port");
    both.assertBothFail("create deployment bare --image a", "already exists");
  }

  @Test
  void configMapsAndSecretsMatchKubectl(TestControlPlane cluster) throws Exception {
    CtlKubectlComparison both = new CtlKubectlComparison(cluster, directory, "ctl-data");
    Path files = Files.createDirectories(directory.resolve("files/skipped")).getParent();
    Path text = Files.writeString(files.resolve("a.txt"), "grüß\r\n");
    Files.write(files.resolve("b.bin"), new byte[] {0, -1, -2});
    Path env =
        Files.writeString(directory.resolve("env"), "\uFEFFA=1\r\n# no\r\n\r\n  B=\"x=y\" \r\n");
    both.assertSameObject(
        "create cm c --from-literal a=b,c=d --from-file " + files + ",own=" + text);
    both.assertSameObject("create configmap c --from-env-file " + env);
    both.assertSameObject("create secret generic s");
    both.assertSameObject(
        "create secret generic s --type a/b --from-literal a= --from-file " + files);
    both.assertSameObject(
        "create secret docker-registry s --docker-username u --docker-password p\"ß"
            + " --docker-email a@example.com");
    both.assertSameObject("create secret docker-registry s --from-file .dockerconfigjson=" + text);
    String tls = "create secret tls s --cert " + cluster.pki().caCertificate(CertificateSet.NODE);
    both.assertSameObject(tls + " --key " + cluster.pki().caKey(CertificateSet.NODE));
    both.assertBothFail(
        tls + " --key " + cluster.pki().caKey(CertificateSet.API_SERVER_NODE), "does not match");
    both.assertBothFail("create cm c --from-literal a/b=c", "not a valid key name");
    assertThat(both.ctl("create secret generic s --from-literal hunter2").fails().output())
        .contains("KEY=VALUE")
        .doesNotContain("hunter2");
  }

  @Test
  void dryRunsChangeNothing(TestControlPlane cluster) throws Exception {
    CtlKubectlComparison both = new CtlKubectlComparison(cluster, directory, "ctl-dry-run");
    Path nested = Files.createDirectories(directory.resolve("manifests/nested"));
    String manifest = both.ctl("create cm deep --dry-run=client -o yaml").ok().output();
    Files.writeString(nested.resolve("deep.yaml"), manifest);
    both.ctl("create deployment web --image a --replicas 0").ok();
    for (String mode : List.of(" --dry-run=client", " --dry-run=server")) {
      both.assertSameOutput("create configmap never" + mode);
      both.ctl("create" + mode + " secret generic never").ok().outputContains("dry run)");
      both.ctl("create -R" + mode + " configmap never")
          .fails()
          .outputContains("put the flags after");
      both.assertSameOutput("create -f " + nested + " -o name" + mode);
      both.assertSameOutput("apply -R -f " + nested.getParent() + mode);
      both.assertSameOutput("expose deployment web --port 80" + mode);
      both.ctl("scale deployment web --replicas 2 -o jsonpath={.spec.replicas}" + mode)
          .ok()
          .outputContains("2");
      both.ctl("delete deployment web" + mode)
          .ok()
          .outputContains("deployment.apps \"web\" deleted (");
    }
    assertThat(both.assertSameOutput("get services,configmaps,secrets -o name"))
        .doesNotContain("never", "deep", "web");
    assertThat(both.assertSameOutput("get deployment web -o jsonpath={.spec.replicas}"))
        .isEqualTo("0");
    both.ctl("apply -R -f " + nested.getParent()).ok().outputContains("configmap/deep created");
    both.ctl("apply -f " + nested + " --dry-run=server")
        .ok()
        .outputContains("unchanged (server dry run)");
  }

  @Test
  void forcedDeletionDoesNotWaitForTheKubelet(TestControlPlane cluster) throws Exception {
    CtlKubectlComparison both = new CtlKubectlComparison(cluster, directory, "ctl-force");
    both.ctl("wait --for=create serviceaccount/default").ok();
    both.ctl("run stuck --image a --overrides {\"spec\":{\"nodeName\":\"absent\"}}").ok();
    both.ctl("delete pod stuck --force --grace-period 0")
        .ok()
        .outputContains("pod \"stuck\" force deleted");
    both.assertBothFail("get pod stuck", "not found");
  }

  @Test
  void otherVerbsPointToKubectl(TestControlPlane cluster) throws Exception {
    CtlKubectlComparison both = new CtlKubectlComparison(cluster, directory, "ctl-verbs");
    for (String verb :
        List.of("diff", "set env", "config", "create job", "apply -k", "delete -k")) {
      assertThat(both.ctl(verb + " x").fails().output())
          .hasLineCount(1)
          .contains("use 'kubectl " + verb + "'");
    }
    both.ctl("why pod/absent").fails().outputContains("absent");
  }
}
