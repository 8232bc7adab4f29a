package kontiki.orchestrator.apiserver;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the oldest and newest kubectl on the PATH against an API server on a real etcd. Skipped if
 * either is missing. No controllers run, so only the API server's own behavior is checked.
 */
@Tag("long")
class KubectlTest {
  @TempDir static Path directory;

  private static EtcdProcess etcd;
  private static TestApiServer server;
  private static Path admin;
  private static Path node;

  @BeforeAll
  static void start() throws IOException {
    Optional<Path> installed = EtcdProcess.installed();
    Assumptions.assumeTrue(
        installed.isPresent(), "skipped: no etcd on the PATH (package etcd-server)");
    PkiDirectory pki = EtcdProcess.createPki(directory);
    etcd = EtcdProcess.start(installed.get(), directory.resolve("etcd"), pki);
    server = TestApiServer.start(directory, pki, etcd.connect(pki));
    admin = server.kubeconfig(CertificateSet.API_SERVER, "admin");
    node = server.kubeconfig(CertificateSet.API_SERVER_NODE, "kn1-client");
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
    if (etcd != null) {
      etcd.close();
    }
  }

  static List<Path> kubectls() {
    return KubectlRunner.versions();
  }

  private static KubectlRunner session(Path kubectl, String what) throws Exception {
    String version = kubectl.getFileName().toString().replace("kubectl.", "").replace('.', '-');
    KubectlRunner session = new KubectlRunner(kubectl, admin, directory, what + "-" + version);
    session.run("create", "namespace", session.namespace()).ok();
    session.run("create", "serviceaccount", "default").ok();
    return session;
  }

  private static final String REPLICA_SET =
      """
      apiVersion: apps/v1
      kind: ReplicaSet
      metadata:
        name: kubia
      spec:
        replicas: 3
        selector:
          matchLabels: {app: kubia}
        template:
          metadata:
            labels: {app: kubia}
          spec:
            containers:
            - name: kubia
              image: kontiki/kubia
              ports: [{containerPort: 8080}]
      """;

  @ParameterizedTest
  @MethodSource("kubectls")
  void sampleSession(Path kubectl) throws Exception {
    KubectlRunner k = session(kubectl, "sample");
    k.runWithInput(REPLICA_SET, "create", "-f", "-")
        .ok()
        .outputContains("replicaset.apps/kubia created");
    k.runWithInput(REPLICA_SET, "create", "-f", "-").fails().outputContains("already exists");
    k.run("get", "rs", "-o", "wide").ok().outputContains("DESIRED", "CONTAINERS", "kontiki/kubia");
    k.run("get", "rs", "--show-labels").ok().outputContains("LABELS");
    k.run("get", "rs", "kubia", "-o", "yaml")
        .ok()
        .outputContains("resourceVersion:", "image: kontiki/kubia");
    k.run("get", "rs", "kubia", "-o", "jsonpath={.spec.template.spec.dnsPolicy}")
        .ok()
        .outputContains("ClusterFirst");
    k.run("describe", "rs", "kubia")
        .ok()
        .outputContains("Selector:     app=kubia", "0 current / 3 desired");
    k.run("scale", "rs", "kubia", "--replicas=5").ok().outputContains("scaled");
    k.run("get", "rs", "kubia", "-o", "jsonpath={.spec.replicas}").ok().outputContains("5");
    k.run("expose", "rs", "kubia", "--type=NodePort", "--port=80", "--target-port=8080")
        .ok()
        .outputContains("service/kubia exposed");
    k.run("get", "svc", "kubia", "-o", "jsonpath={.spec.clusterIP} {.spec.ports[0].nodePort}")
        .ok()
        .outputContains("10.96.", " 3");
    k.run("label", "rs", "kubia", "tier=back").ok().outputContains("labeled");
    k.run("annotate", "rs", "kubia", "note=hello").ok().outputContains("annotate");
    k.run("get", "rs", "-l", "tier=back", "-o", "name")
        .ok()
        .outputContains("replicaset.apps/kubia");
    k.run("get", "rs", "-l", "tier=front", "-o", "name").ok();
    k.run("delete", "svc", "kubia").ok().outputContains("deleted");
    k.run("delete", "rs", "kubia").ok().outputContains("deleted");
    k.run("get", "rs", "kubia")
        .fails()
        .outputContains("NotFound", "replicasets.apps \"kubia\" not found");
  }

  @ParameterizedTest
  @MethodSource("kubectls")
  void applyAndPatches(Path kubectl) throws Exception {
    KubectlRunner k = session(kubectl, "apply");
    k.runWithInput(REPLICA_SET, "apply", "-f", "-").ok().outputContains("kubia created");
    k.runWithInput(REPLICA_SET, "apply", "-f", "-").ok().outputContains("kubia unchanged");
    k.runWithInput(REPLICA_SET.replace("replicas: 3", "replicas: 2"), "apply", "-f", "-")
        .ok()
        .outputContains("kubia configured");
    k.run("patch", "rs", "kubia", "-p", "{\"spec\":{\"replicas\":4}}")
        .ok()
        .outputContains("patched");
    k.run("patch", "rs", "kubia", "--type=merge", "-p", "{\"spec\":{\"replicas\":6}}").ok();
    k.run(
            "patch",
            "rs",
            "kubia",
            "--type=json",
            "-p",
            "[{\"op\":\"test\",\"path\":\"/spec/replicas\",\"value\":6},"
                + "{\"op\":\"replace\",\"path\":\"/spec/replicas\",\"value\":7}]")
        .ok();
    k.run("get", "rs", "kubia", "-o", "jsonpath={.spec.replicas}{.metadata.generation}")
        .ok()
        .outputContains("75");
    String stored = k.run("get", "rs", "kubia", "-o", "yaml").ok().output();
    k.runWithInput(stored.replace("replicas: 7", "replicas: 8"), "replace", "-f", "-").ok();
    k.runWithInput(stored.replace("replicas: 7", "replicas: 9"), "replace", "-f", "-")
        .fails()
        .outputContains("Conflict", "the object has been modified");
    k.run("patch", "rs", "kubia", "-p", "{\"spec\":{\"selector\":{\"matchLabels\":{\"a\":\"b\"}}}}")
        .fails()
        .outputContains("field is immutable");
    k.run("create", "deployment", "web", "--image=kontiki/kubia", "--replicas=2")
        .ok()
        .outputContains("deployment.apps/web created");
    k.run("set", "image", "deployment/web", "kubia=kontiki/kubia:v2")
        .ok()
        .outputContains("image updated");
    k.run("create", "configmap", "c", "--from-literal=a=b", "--dry-run=server").ok();
    k.run("get", "configmap", "c").fails().outputContains("not found");
  }

  @ParameterizedTest
  @MethodSource("kubectls")
  void serverSideApply(Path kubectl) throws Exception {
    KubectlRunner k = session(kubectl, "ssa");
    k.runWithInput(REPLICA_SET, "apply", "--server-side", "-f", "-")
        .ok()
        .outputContains("serverside-applied");
    k.runWithInput(REPLICA_SET, "apply", "--server-side", "-f", "-")
        .ok()
        .outputContains("serverside-applied");
    k.run("get", "rs", "kubia", "--show-managed-fields", "-o", "yaml")
        .ok()
        .outputContains("manager: kubectl", "operation: Apply", "f:replicas");
    String other = REPLICA_SET.replace("replicas: 3", "replicas: 4");
    k.runWithInput(other, "apply", "--server-side", "--field-manager=other", "-f", "-")
        .fails()
        .outputContains("conflict with \"kubectl\"", ".spec.replicas");
    k.runWithInput(
            other,
            "apply",
            "--server-side",
            "--field-manager=other",
            "--force-conflicts",
            "-f",
            "-")
        .ok();
    k.run("get", "rs", "kubia", "-o", "jsonpath={.spec.replicas}").ok().outputContains("4");
  }

  @ParameterizedTest
  @MethodSource("kubectls")
  void explainsErrors(Path kubectl) throws Exception {
    KubectlRunner k = session(kubectl, "mistakes");
    k.runWithInput(REPLICA_SET.replace("replicas: 3", "replica: 3"), "create", "-f", "-")
        .fails()
        .outputContains("unknown field \"spec.replica\"");
    k.runWithInput("kind: [", "create", "-f", "-").fails().outputContains("error");
    k.runWithInput(
            REPLICA_SET.replace("{app: kubia}\n  template", "{app: other}\n  template"),
            "create",
            "-f",
            "-")
        .fails()
        .outputContains("`selector` does not match template `labels`");
    k.runWithInput(
            REPLICA_SET.replace("name: kubia\nspec", "name: Kubia_1\nspec"), "create", "-f", "-")
        .fails()
        .outputContains("RFC 1123 subdomain");
    k.run("get", "nonsense").fails().outputContains("the server doesn't have a resource type");
  }

  @ParameterizedTest
  @MethodSource("kubectls")
  void discoveryAndAuthorization(Path kubectl) throws Exception {
    KubectlRunner k = session(kubectl, "who");
    k.run("version").ok().outputContains("+kontiki");
    k.run("api-resources").ok().outputContains("deployments", "deploy", "apps/v1", "true");
    k.run("api-versions").ok().outputContains("rbac.authorization.k8s.io/v1");
    k.run("explain", "pod.spec.containers.image").ok().outputContains("image", "string");
    k.run("auth", "can-i", "create", "pods").ok().outputContains("yes");
    k.run("auth", "can-i", "list", "secrets", "--as=bob").fails().outputContains("no");
    k.run("create", "rolebinding", "bob", "--clusterrole=view", "--user=bob").ok();
    k.run("auth", "can-i", "list", "pods", "--as=bob").ok().outputContains("yes");
    k.run("auth", "can-i", "list", "secrets", "--as=bob").fails().outputContains("no");
    k.run("get", "secrets", "--as=bob")
        .fails()
        .outputContains("Forbidden", "User \"bob\" cannot list");
    k.run("create", "token", "default").ok().outputContains("ey");
    KubectlRunner kubelet = new KubectlRunner(kubectl, node, directory, "");
    kubelet.run("get", "pods", "-A", "--field-selector=spec.nodeName=kn1").ok();
    kubelet.run("get", "pods", "-A").fails().outputContains("Forbidden", "spec.nodeName");
    kubelet.run("get", "secrets", "-A").fails().outputContains("Forbidden");
    kubelet.run("delete", "node", "other").fails().outputContains("Forbidden");
  }

  @ParameterizedTest
  @MethodSource("kubectls")
  void podsAndDeletion(Path kubectl) throws Exception {
    KubectlRunner k = session(kubectl, "pods");
    k.run("run", "p", "--image=kontiki/kubia").ok().outputContains("pod/p created");
    k.run("get", "pod", "p", "-o", "wide").ok().outputContains("Pending", "<none>");
    k.run("get", "pod", "p", "-o", "jsonpath={.spec.volumes[0].projected.sources[*]}")
        .ok()
        .outputContains("serviceAccountToken", "kube-root-ca.crt");
    k.run("describe", "pod", "p").ok().outputContains("QoS Class:", "BestEffort");
    k.run("logs", "p").ok();
    k.run("patch", "pod", "p", "-p", "{\"spec\":{\"dnsPolicy\":\"Default\"}}")
        .fails()
        .outputContains("pod updates may not change fields");
    k.run("delete", "pod", "p").ok().outputContains("deleted");
    k.run("get", "pods").ok().outputContains("No resources found");
    k.run("delete", "namespace", k.namespace(), "--wait=false").ok();
    k.run("get", "namespace", k.namespace()).ok().outputContains("Terminating");
    k.run("create", "configmap", "late").fails().outputContains("because it is being terminated");
  }

  private static final String LIMITS =
      """
      apiVersion: v1
      kind: LimitRange
      metadata:
        name: limits
      spec:
        limits:
        - type: Container
          default: {cpu: 200m}
          max: {cpu: "1"}
      """;

  private static final String CRON_TABS =
      """
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata:
        name: crontabs.stable.example.com
      spec:
        group: stable.example.com
        scope: Namespaced
        names: {plural: crontabs, kind: CronTab, shortNames: [ct]}
        versions:
        - name: v1
          served: true
          storage: true
          schema:
            openAPIV3Schema:
              type: object
              properties:
                spec:
                  type: object
                  properties:
                    cronSpec: {type: string, description: When it runs.}
                    replicas: {type: integer, maximum: 10}
                status:
                  type: object
                  properties:
                    replicas: {type: integer}
          subresources:
            status: {}
            scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}
          additionalPrinterColumns:
          - {name: Spec, type: string, jsonPath: .spec.cronSpec}
      """;

  private static final String CRON_TAB =
      """
      apiVersion: stable.example.com/v1
      kind: CronTab
      metadata:
        name: mine
      spec:
        cronSpec: "* * * * */5"
        replicas: 2
      """;

  @ParameterizedTest
  @MethodSource("kubectls")
  void namespaceLimits(Path kubectl) throws Exception {
    KubectlRunner k = session(kubectl, "limits");
    k.runWithInput(LIMITS, "create", "-f", "-").ok();
    k.run("run", "p", "--image=kontiki/kubia").ok();
    k.run("get", "pod", "p", "-o", "jsonpath={.spec.containers[0].resources}{.metadata}")
        .ok()
        .outputContains(
            "\"requests\":{\"cpu\":\"200m\"}", "LimitRanger plugin set: cpu request for");
    String large = "{\"spec\":{\"containers\":[{\"name\":\"q\",\"image\":\"i\",\"resources\":";
    k.run("run", "q", "--image=i", "--overrides=" + large + "{\"limits\":{\"cpu\":\"2\"}}}]}}")
        .fails()
        .outputContains("maximum cpu usage per Container is 1, but limit is 2");
    k.run("create", "quota", "few", "--hard=count/configmaps=1,requests.cpu=500m").ok();
    String status =
        "{\"status\":{\"hard\":{\"count/configmaps\":\"1\",\"requests.cpu\":\"500m\"},"
            + "\"used\":{\"count/configmaps\":\"0\",\"requests.cpu\":\"200m\"}}}";
    k.run("patch", "quota", "few", "--subresource=status", "--type=merge", "-p", status).ok();
    k.run("create", "configmap", "one", "--dry-run=server").ok();
    k.run("create", "configmap", "one").ok();
    k.run("create", "configmap", "two")
        .fails()
        .outputContains(
            "exceeded quota: few, requested: count/configmaps=1, used: count/configmaps=1, limited:"
                + " count/configmaps=1");
    k.run("run", "r", "--image=i").ok();
    k.run("run", "s", "--image=i").fails().outputContains("requested: requests.cpu=200m, used:");
    k.run("describe", "quota", "few").ok().outputContains("requests.cpu      400m  500m");
  }

  @ParameterizedTest
  @MethodSource("kubectls")
  void namespacePodSecurity(Path kubectl) throws Exception {
    KubectlRunner k = session(kubectl, "secure");
    String label = "pod-security.kubernetes.io/enforce=";
    k.run("run", "p", "--image=kontiki/kubia").ok();
    k.run("label", "namespace", k.namespace(), label + "strict")
        .fails()
        .outputContains("must be one of privileged, baseline, restricted");
    k.run("label", "namespace", k.namespace(), label + "restricted")
        .ok()
        .outputContains("existing pods in namespace", "p: allowPrivilegeEscalation != false");
    k.run("run", "q", "--image=kontiki/kubia")
        .fails()
        .outputContains(
            "violates PodSecurity \"restricted:latest\": allowPrivilegeEscalation != false"
                + " (container \"q\" must set securityContext.allowPrivilegeEscalation=false)");
    k.run("create", "deployment", "d", "--image=kontiki/kubia")
        .ok()
        .outputContains("Warning: would violate PodSecurity", "deployment.apps/d created");
  }

  @ParameterizedTest
  @MethodSource("kubectls")
  void customResources(Path kubectl) throws Exception {
    KubectlRunner k = session(kubectl, "custom");
    String name = "crd/crontabs.stable.example.com";
    k.runWithInput(CRON_TABS, "apply", "-f", "-").ok().outputContains("created");
    k.run("wait", "--for=condition=Established", "--timeout=30s", name).ok();
    k.runWithInput(CRON_TAB, "apply", "-f", "-")
        .ok()
        .outputContains("crontab.stable.example.com/mine created");
    k.runWithInput(CRON_TAB, "apply", "-f", "-").ok().outputContains("unchanged");
    k.runWithInput(CRON_TAB.replace("replicas: 2", "replicas: 3"), "apply", "-f", "-").ok();
    k.run("get", "ct").ok().outputContains("NAME", "SPEC", "mine", "* * * * */5");
    k.run("describe", "ct", "mine").ok().outputContains("Cron Spec:", "Replicas:");
    k.run("explain", "crontab.spec.cronSpec").ok().outputContains("When it runs.");
    k.run("scale", "ct", "mine", "--replicas=5").ok().outputContains("scaled");
    k.run("get", "ct", "mine", "-o", "jsonpath={.spec.replicas}").ok().outputContains("5");
    k.runWithInput(CRON_TAB.replace("replicas: 2", "replicas: 11"), "apply", "-f", "-")
        .fails()
        .outputContains("spec.replicas in body should be less than or equal to 10");
    k.runWithInput(CRON_TAB.replace("replicas: 2", "replica: 2"), "apply", "-f", "-")
        .fails()
        .outputContains("unknown field \"spec.replica\"");
    k.run("delete", name, "--timeout=30s").ok().outputContains("deleted");
    k.run("get", "ct").fails().outputContains("the server ");
  }

  /** Checks the validation of each kind beyond its schema, with Kubernetes' messages. */
  @ParameterizedTest
  @MethodSource("kubectls")
  void invalidObjects(Path kubectl) throws Exception {
    KubectlRunner k = session(kubectl, "invalid");
    k.run("create", "configmap", "c", "--from-literal=a=1").ok();
    k.run("patch", "configmap", "c", "-p", "{\"data\":{\"a b\":\"1\"}}")
        .fails()
        .outputContains("data[a b]: Invalid value: \"a b\": a valid config key must consist of");
    k.run("patch", "configmap", "c", "-p", "{\"immutable\":true}").ok();
    k.run("patch", "configmap", "c", "-p", "{\"data\":{\"a\":\"2\"}}")
        .fails()
        .outputContains("field is immutable when `immutable` is set");
    k.run("create", "ingress", "i", "--rule=exa_mple.com/*=s:80")
        .fails()
        .outputContains("spec.rules[0].host: Invalid value: \"exa_mple.com\"");
    k.run("create", "priorityclass", "system-mine", "--value=1")
        .fails()
        .outputContains(
            "priority class names with 'system-' prefix are reserved for system use only");
  }
}
