package kontiki.node.host.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The {@code kontiki ctl} verbs that create and delete objects, compared with kubectl. */
@ExtendWith(SharedHouse.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class CtlCreateTest {
  @TempDir Path folder;

  @Test
  void workloadsAndServicesAreThoseOfKubectl(SmallHouse house) throws Exception {
    CtlAndKubectl both = new CtlAndKubectl(house, folder, "ctl-workloads");
    both.sameObject("create namespace shop");
    both.sameObject("create deployment web --image nginx");
    both.sameObject("create deploy web --image reg:5000/a/b:1 -r 3 --port 80 -- sh -c echo~-n");
    both.sameObject("create deployment web --image a,b --image c@sha256:00 --port 80");
    both.sameObject("run one --image nginx");
    both.sameObject("run one --image a --env A=b=c,d --env E= -l x=y,z=w --port 80 -- -n two");
    both.sameObject(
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
    both.sameObject("expose deployment dns");
    both.sameObject("expose deployment dns --type NodePort --port 80");
    both.sameObject("expose deploy/dns --port 53 --target-port dns --name x -l a=b --selector c=d");
    both.sameObject(
        "expose deploy/dns --port 1 --target-port 2 --protocol SCTP --cluster-ip None"
            + " --session-affinity ClientIP");
    both.ctl("expose deployment dns").ok().outputContains("service/dns exposed\n");
    both.sameObject("expose service dns --name again --port 80");
    both.ctl("create deployment bare --image a --replicas 0")
        .ok()
        .outputContains("deployment.apps/bare created");
    both.bothFail("expose deployment bare", "couldn't find port");
    both.bothFail("create deployment bare --image a", "already exists");
  }

  @Test
  void configMapsAndSecretsAreThoseOfKubectl(SmallHouse house) throws Exception {
    CtlAndKubectl both = new CtlAndKubectl(house, folder, "ctl-data");
    Path files = Files.createDirectories(folder.resolve("files/skipped")).getParent();
    Path text = Files.writeString(files.resolve("a.txt"), "grüß\r\n");
    Files.write(files.resolve("b.bin"), new byte[] {0, -1, -2});
    Path env =
        Files.writeString(folder.resolve("env"), "\uFEFFA=1\r\n# no\r\n\r\n  B=\"x=y\" \r\n");
    both.sameObject("create cm c --from-literal a=b,c=d --from-file " + files + ",own=" + text);
    both.sameObject("create configmap c --from-env-file " + env);
    both.sameObject("create secret generic s");
    both.sameObject("create secret generic s --type a/b --from-literal a= --from-file " + files);
    both.sameObject(
        "create secret docker-registry s --docker-username u --docker-password p\"ß"
            + " --docker-email a@example.com");
    both.sameObject("create secret docker-registry s --from-file .dockerconfigjson=" + text);
    String tls = "create secret tls s --cert " + house.pki().authority(CertificateSet.NODE);
    both.sameObject(tls + " --key " + house.pki().authorityKey(CertificateSet.NODE));
    both.bothFail(
        tls + " --key " + house.pki().authorityKey(CertificateSet.API_SERVER_NODE),
        "does not match");
    both.bothFail("create cm c --from-literal a/b=c", "not a valid key name");
    assertThat(both.ctl("create secret generic s --from-literal hunter2").fails().output())
        .contains("KEY=VALUE")
        .doesNotContain("hunter2");
  }

  @Test
  void dryRunsChangeNothing(SmallHouse house) throws Exception {
    CtlAndKubectl both = new CtlAndKubectl(house, folder, "ctl-dry-run");
    Path nested = Files.createDirectories(folder.resolve("manifests/nested"));
    String manifest = both.ctl("create cm deep --dry-run=client -o yaml").ok().output();
    Files.writeString(nested.resolve("deep.yaml"), manifest);
    both.ctl("create deployment web --image a --replicas 0").ok();
    for (String mode : List.of(" --dry-run=client", " --dry-run=server")) {
      both.same("create configmap never" + mode);
      both.ctl("create" + mode + " secret generic never").ok().outputContains("dry run)");
      both.ctl("create -R" + mode + " configmap never")
          .fails()
          .outputContains("put the flags after");
      both.same("create -f " + nested + " -o name" + mode);
      both.same("apply -R -f " + nested.getParent() + mode);
      both.same("expose deployment web --port 80" + mode);
      both.ctl("scale deployment web --replicas 2 -o jsonpath={.spec.replicas}" + mode)
          .ok()
          .outputContains("2");
      both.ctl("delete deployment web" + mode)
          .ok()
          .outputContains("deployment.apps \"web\" deleted (");
    }
    assertThat(both.same("get services,configmaps,secrets -o name"))
        .doesNotContain("never", "deep", "web");
    assertThat(both.same("get deployment web -o jsonpath={.spec.replicas}")).isEqualTo("0");
    both.ctl("apply -R -f " + nested.getParent()).ok().outputContains("configmap/deep created");
    both.ctl("apply -f " + nested + " --dry-run=server")
        .ok()
        .outputContains("unchanged (server dry run)");
  }

  @Test
  void forcedDeletionDoesNotWaitForTheKubelet(SmallHouse house) throws Exception {
    CtlAndKubectl both = new CtlAndKubectl(house, folder, "ctl-force");
    both.ctl("wait --for=create serviceaccount/default").ok();
    both.ctl("run stuck --image a --overrides {\"spec\":{\"nodeName\":\"absent\"}}").ok();
    both.ctl("delete pod stuck --force --grace-period 0")
        .ok()
        .outputContains("pod \"stuck\" force deleted");
    both.bothFail("get pod stuck", "not found");
  }

  @Test
  void otherVerbsPointToKubectl(SmallHouse house) throws Exception {
    CtlAndKubectl both = new CtlAndKubectl(house, folder, "ctl-verbs");
    for (String verb : List.of("edit", "cp", "config", "create job", "apply -k", "delete -k")) {
      assertThat(both.ctl(verb + " x").fails().output())
          .hasLineCount(1)
          .contains("use 'kubectl " + verb + "'");
    }
    both.ctl("why pod/absent").fails().outputContains("absent");
  }
}
