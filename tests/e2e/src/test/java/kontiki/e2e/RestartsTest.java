package kontiki.e2e;

import static kontiki.e2e.fixture.Host.DATA_DIR;
import static kontiki.e2e.fixture.TestNamespace.IMAGE;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.support.ApiClient;
import kontiki.e2e.support.Components;
import kontiki.e2e.support.Containerd;
import kontiki.e2e.support.IdentityProvider;
import kontiki.e2e.support.KeyPairFiles;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A cluster withstands wrong commands and certificates, new flags, and killed or hung processes.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RestartsTest {
  @RegisterExtension
  static final SharedCluster CLUSTER =
      SharedCluster.perClass("--nodes=2", "--members=3", "--gateway");

  private static final String PKI = DATA_DIR + "/pki";

  private TestNamespace namespace;
  private Host host;
  private Components components;

  @BeforeEach
  void connect(TestNamespace testNamespace) {
    namespace = testNamespace;
    host = namespace.host();
    components = new Components(host);
  }

  @Test
  @Order(1) // it compares the host's state, which the pods of other tests would change
  void commandsThatConflictWithTheRunningClusterChangeNothing() {
    List<String> before = Cluster.state(host);
    String conflict = "the cluster on this host is in " + DATA_DIR;
    host.kontiki("up --isolated --yes --data-dir /var/lib/other").fails(conflict);
    host.kontiki("down --yes --grace-period 0 --data-dir /var/lib/other").fails(conflict);
    host.kontiki("chaos run --target cluster --dir /var/lib/chaos").fails(conflict);
    host.kontiki("up --isolated --yes --members 1").fails("has --members");
    host.kontiki("up --isolated --apiserver-arg audit-path=audit.log")
        .fails("there is no flag --audit-path");
    Cluster.assertState(host, before);
  }

  /** The connection may close before the TLS alert arrives, so the requests are retried. */
  @Test
  void certificatesOfAnotherCaAreRejected() {
    var foreign =
        new KeyPairFiles(host, namespace.file("foreign")).selfSign("foreign", "DNS:foreign");
    Poll.within(
        20,
        () ->
            ApiClient.withCertificate(foreign)
                .kubectl("get nodes")
                .fails("unknown certificate authority"));
    Poll.within(20, () -> readDatastore(foreign).fails("unknown_ca"));
    var kubelet = new KeyPairFiles(host, PKI + "/apiserver-node/kn1-client");
    Poll.within(20, () -> readDatastore(kubelet).fails("unknown_ca"));
    Poll.within(
        10, () -> host.run("cat", DATA_DIR + "/log/store-m1.log").succeeds("CN=system:node:kn1"));
  }

  @Test
  void anExpiredCertificateIsReportedRejectedAndRenewed() {
    var admin = new KeyPairFiles(host, PKI + "/apiserver/admin");
    host.write("/var/lib/extensions", "extendedKeyUsage=clientAuth\nkeyUsage=digitalSignature\n");
    host.shell(
            """
            cd %s/apiserver
            openssl req -new -key admin.key -subj /O=system:masters/CN=kubernetes-admin |
              openssl x509 -req -CA ca.crt -CAkey ca.key -set_serial 7 -days -1 -extfile /var/lib/extensions -out admin.crt
            """
                .formatted(PKI))
        .succeeds();
    host.kontiki("pki verify").fails("admin.crt: expired on");
    Poll.within(20, () -> ApiClient.withCertificate(admin).kubectl("get nodes").fails("expired"));

    host.kontiki("up --isolated --yes").succeeds("expired certificates were renewed");
    host.kontiki("pki verify").succeeds("certificates and keys are valid");
    ApiClient.withCertificate(admin).kubectl("get nodes").succeeds("kn1 +Ready");
    namespace.kubectl("get nodes").succeeds("kn1 +Ready");
  }

  @Test
  void newFlagsEnableOidcAndAnAuditLog() throws GeneralSecurityException {
    var provider = new IdentityProvider(host);
    String policy = "/var/lib/audit.yaml";
    String log = "/var/lib/audit.log";
    host.write(
        policy,
        "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata, users: [%s]}]"
            .formatted(IdentityProvider.USER));
    String[] flags =
        Stream.of(
                "audit-policy-file=" + policy,
                "audit-log-path=" + log,
                "oidc-issuer-url=" + IdentityProvider.ISSUER,
                "oidc-client-id=kontiki",
                "oidc-username-claim=email",
                "oidc-ca-file=" + provider.caFile())
            .map(flag -> "--apiserver-arg=" + flag)
            .toArray(String[]::new);
    host.kontiki("up --isolated", flags).succeeds("is running with the new settings");

    var user = ApiClient.withToken(host, provider.idToken("kontiki"));
    Poll.within(30, () -> user.kubectl("auth whoami").succeeds("Username +user@example.org"));
    ApiClient.withToken(host, provider.idToken("other"))
        .kubectl("auth whoami")
        .fails("logged in|Unauthorized|credentials");
    user.kubectl("get secrets").fails("User \"user@example.org\" cannot list");
    Poll.within(10, () -> host.run("cat", log).succeeds("\"resource\":\"secrets\".*\"code\":403"));
  }

  @Test
  void theControlPlaneIsOneProcessAndSoIsEachNode() {
    Map<String, String> pids = Poll.value(60, () -> Cluster.componentPids(host));
    assertThat(
            Stream.of("store-m1", "store-m2", "store-m3", "apiserver", "kn1/kubelet", "kn2/kubelet")
                .map(pids::get))
        .doesNotContainNull()
        .doesNotHaveDuplicates();
    assertThat(pids)
        .containsEntry("controllers", pids.get("apiserver"))
        .containsEntry("scheduler", pids.get("apiserver"))
        .containsEntry("kn1/proxy", pids.get("kn1/kubelet"))
        .containsEntry("kn2/proxy", pids.get("kn2/kubelet"));
  }

  @Test
  void killedAndHungComponentsAreRestarted() {
    List.of("store-m1", "scheduler", "kn1/kubelet", "kn1/containerd")
        .forEach(components::killAndAwaitRestart);
    String hung = components.pid("kn2/proxy");
    host.run("kill", "-STOP", hung).succeeds();
    components.awaitRestart("kn2/proxy", hung);

    Poll.within(30, () -> namespace.kubectl("create deployment after --image", IMAGE).succeeds());
    namespace.awaitRollout("deployment/after");
  }

  /** containerd forgets the sandbox and leaves its socket, which {@code down} must remove. */
  @Test
  void aPodRestartsAfterItsShimIsKilled() {
    namespace.runPod("orphan", TestNamespace.onNode("kn1"));
    String sandbox =
        new Containerd(host, "kn1")
            .ctr(
                "containers ls -q",
                "labels.\"io.kubernetes.pod.name\"==orphan,labels.\"io.cri-containerd.kind\"==sandbox")
            .output();
    String shim =
        host.run("pgrep", "-f", "--", "-id " + sandbox + " -address " + DATA_DIR).output();
    host.run("kill", "-KILL", shim).succeeds();
    String status = "jsonpath={.status.containerStatuses[0]['restartCount', 'ready']}";
    Poll.within(90, () -> namespace.kubectl("get pod orphan -o", status).succeeds("^1 true$"));
  }

  @Test
  @Order(2) // it compares the processes of all pods
  void aNewSupervisorAdoptsTheProcessesOfAKilledOne() {
    namespace.runPod("running");
    Map<String, String> before = Cluster.componentPids(host);
    String pods = podProcesses();
    host.run("kill", "-KILL", before.remove("supervisor")).succeeds();
    Poll.within(
        20,
        () -> host.kontiki("status").fails("supervisor: not running: './kontiki up' restarts it"));

    host.kontiki("up --isolated --yes").succeeds();
    assertThat(Poll.value(30, () -> Cluster.componentPids(host))).containsAllEntriesOf(before);
    assertThat(podProcesses()).isNotEmpty().isEqualTo(pods);
    components.killAndAwaitRestart("kn1/proxy");
  }

  private String podProcesses() {
    return host.shell(
            "find /sys/fs/cgroup -path '*kontiki*' -name cgroup.procs -exec cat {} + | sort -un")
        .output();
  }

  private Result readDatastore(KeyPairFiles client) {
    return host.kontiki(
        "kv get a --endpoints https://127.0.0.1:2379",
        "--cacert=" + PKI + "/store-client/ca.crt",
        "--cert=" + client.certificate(),
        "--key=" + client.key());
  }
}
