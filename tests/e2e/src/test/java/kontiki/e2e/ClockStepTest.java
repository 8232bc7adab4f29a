package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.GuestClock;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Packages;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A guest runs the Debian package while its clock is set forward and back, also while it is off.
 */
@Tag("long")
class ClockStepTest {
  private static final int TIMEOUT_SECONDS = 240;
  private static final String PKI = Host.DATA_DIR + "/pki/";

  private static final String WORKLOADS =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: web}
      spec:
        terminationGracePeriodSeconds: 1
        volumes: [{name: round, configMap: {name: round}}]
        containers:
        - name: main
          image: kontiki/kubia
          imagePullPolicy: Never
          volumeMounts: [{name: round, mountPath: /round}]
      ---
      apiVersion: batch/v1
      kind: CronJob
      metadata: {name: daily}
      spec:
        schedule: '@daily'
        jobTemplate:
          spec:
            template:
              spec:
                restartPolicy: Never
                containers: [{name: main, image: kontiki/kubia, imagePullPolicy: Never, command: ['true']}]
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: scratch}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 16Mi}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: deleted}
      spec:
        restartPolicy: Never
        volumes: [{name: data, persistentVolumeClaim: {claimName: scratch}}]
        containers:
        - name: main
          image: kontiki/kubia
          imagePullPolicy: Never
          command: [sh, -c, 'echo archived-line | tee /data/file']
          volumeMounts: [{name: data, mountPath: /data}]
      """;

  private static final String JOB =
      """
      apiVersion: batch/v1
      kind: Job
      metadata: {name: round-%d}
      spec:
        ttlSecondsAfterFinished: 86400
        template:
          spec:
            restartPolicy: Never
            containers: [{name: main, image: kontiki/kubia, imagePullPolicy: Never, command: ['true']}]
      """;

  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::new);

  private GuestHost host;
  private GuestClock clock;
  private Cluster cluster;
  private int round;
  private Map<String, String> components;

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void theClusterFollowsItsClock() {
    host = (GuestHost) testbed.addHost("alpha");
    clock = new GuestClock(host);
    Instant created = clock.now();
    start();
    checkExpiry();

    stepWhileRunning("back by an hour", Duration.ofHours(-1));
    String certificate = host.read(PKI + "apiserver/apiserver.crt");
    stepWhileRunning("to day 250, when renewal is due", Duration.ofDays(241));
    assertThat(host.read(PKI + "apiserver/apiserver.crt")).isNotEqualTo(certificate);
    assertSchedulesRan();
    stepWhileRunning("to day 730, past the expiry of all certificates", Duration.ofDays(480));

    reboot("off for 13 months", Duration.ofDays(396));
    assertSchedulesRan();
    requestAs("alice").succeeds();
    requestAs("revoked").fails("curl: ");
    eventually(
        () -> host.run("grep", "-r", "CN=revoked was revoked", Host.DATA_DIR + "/log").succeeds());

    stepWhileRunning("back by 400 days, to before the certificates", Duration.ofDays(-400));
    eventually(() ->
        cluster
            .kubectl("get events --field-selector reason=ClockSetBack")
            .succeeds("recreate the CronJob"));
    reboot("back by 100 days while off", Duration.ofDays(-100));

    checkClockBeforeCas(created);
  }

  private void start() {
    testbed.step("init");
    host.install(Packages.debian());
    cluster = new Cluster(host);
    cluster.init();
    cluster.kubectl("create configmap round").succeeds();
    eventually(() -> cluster.kubectl("get serviceaccount default").succeeds());
    create(WORKLOADS);
    for (String user : List.of("alice", "revoked")) {
      host.kontiki("pki issue apiserver " + user + " --life 1500d --out /root").succeeds();
    }
    host.kontiki("pki revoke apiserver/revoked").succeeds();
    host.kontiki("backup configure --snapshot-keep 2").succeeds();
    assertWorks();
  }

  private void checkExpiry() {
    String token = cluster.kubectl("create token default").output();
    requestWith(token).succeeds();
    eventually(() -> cluster.kubectl("get pod deleted").succeeds("Completed"));
    cluster.kubectl("delete pod/deleted pvc/scratch").succeeds();
    cluster.kubectl("delete events --field-selector involvedObject.name=deleted").succeeds();
    eventually(() -> ctl("claims --deleted").succeeds("scratch"));
    cluster.kubectl("get secrets,jobs -A").succeeds("bootstrap-token", "round-1");

    stepWhileRunning("to day 2: tokens, Jobs and deleted volumes expire", Duration.ofDays(2));
    requestWith(token).fails("401");
    eventually(() ->
        assertThat(cluster.kubectl("get secrets,jobs -A").output())
            .doesNotContain("bootstrap-token", "round-1"));
    eventually(() -> assertThat(ctl("claims --deleted").output()).doesNotContain("scratch"));
    String logs = "logs -A --since 1000h --grep archived-line";
    String events = "events --for pod/deleted";
    ctl(logs).succeeds("archived-line");
    ctl(events).succeeds("Scheduled");
    assertSchedulesRan();

    stepWhileRunning("to day 9: archived logs and events expire", Duration.ofDays(7));
    eventually(() -> assertThat(ctl(logs).output()).doesNotContain("archived-line"));
    assertThat(ctl(events).output()).doesNotContain("Scheduled");
  }

  /** The clock may be the one that is wrong, so the administrator decides, as in the manual. */
  private void checkClockBeforeCas(Instant created) {
    testbed.step("back to before the CAs");
    clock.step(Duration.between(clock.now(), created).minusDays(30));
    assertThat(host.kontiki("status").stdout())
        .contains("CA is not valid before", "correct this host's clock");
    cluster.kubectl("get nodes").fails("not yet valid");

    host.kontiki("pki renew --all").succeeds();
    host.kontiki("pki revoke apiserver/alice").succeeds(); // or the rotation would wait for her
    for (String set :
        List.of("store-peer", "store-client", "node", "apiserver-node", "apiserver")) {
      host.kontiki("pki rotate", set).succeeds();
    }
    reboot("the CAs are replaced", Duration.ZERO);
  }

  private void stepWhileRunning(String description, Duration by) {
    testbed.step(description);
    Map<String, String> before = components;
    String container = containerId();
    cluster.kubectl("delete events -A --field-selector reason=NodeNotReady").succeeds();
    clock.step(by);
    assertWorks();
    assertThat(containerId()).isEqualTo(container);
    assertThat(components).isEqualTo(before);
    assertThat(
            cluster
                .kubectl(
                    "get events -A --field-selector reason=NodeNotReady,source=node-controller -o"
                        + " name")
                .output())
        .isEmpty();
  }

  private void reboot(String description, Duration downtime) {
    testbed.step(description);
    Instant expected = clock.now().plus(downtime);
    clock.rebootAfter(downtime);
    host.shell("until systemctl is-active kontiki; do sleep 3; done").succeeds();
    assertThat(clock.now()).isBetween(expected, expected.plus(Duration.ofMinutes(15)));
    assertWorks();
  }

  /** Needs every component, the administrator's kubeconfig, and the kubelet's periodic work. */
  private void assertWorks() {
    round++;
    eventually(() ->
        cluster
            .kubectl("patch configmap round -p", "{\"data\":{\"n\":\"" + round + "\"}}")
            .succeeds());
    create(JOB.formatted(round));
    eventually(
        () -> cluster.kubectl("wait --for=condition=Complete job/round-" + round).succeeds());
    eventually(() ->
        cluster
            .kubectl(
                "exec web -- timeout 40 sh -c",
                "until grep -qx " + round + " /round/n; do sleep 1; done")
            .succeeds());
    eventually(() ->
        requestWith(
                cluster
                    .kubectl("exec web -- cat /var/run/secrets/kubernetes.io/serviceaccount/token")
                    .output())
            .succeeds());
    cluster
        .kubectl("exec web -- nslookup kubernetes.default.svc.cluster.local")
        .succeeds("10.96.0.1$");
    eventually(() -> host.kontiki("pki verify").succeeds());
    eventually(() -> components = Cluster.componentPids(host));
    testbed.step("the cluster works at " + clock.now());
  }

  private void assertSchedulesRan() {
    Instant yesterday = clock.now().minus(Duration.ofDays(1));
    eventually(() ->
        assertThat(
                cluster
                    .kubectl("get cronjob daily -o jsonpath={.status.lastSuccessfulTime}")
                    .output())
            .isGreaterThan(yesterday.toString()));
    String snapshots = "find " + Host.DATA_DIR + "/backups/snapshots -name '*.snapshot'";
    eventually(() -> {
      host.shell(snapshots + " -mtime -1").succeeds("snapshot");
      assertThat(host.shell(snapshots).output().lines()).hasSizeLessThanOrEqualTo(2);
    });
  }

  /** Skips validation, because the OpenAPI documents take long in a guest. */
  private void create(String yaml) {
    host.run(Host.DEFAULT_TIMEOUT, yaml, cluster.kubectlCommand("create --validate=false -f -"))
        .succeeds();
  }

  private String containerId() {
    return cluster
        .kubectl("get pod web -o jsonpath={.status.containerStatuses[0].containerID}")
        .succeeds("containerd://")
        .output();
  }

  private Result ctl(String line) {
    return host.kontiki("ctl " + line, "--kubeconfig", Host.DATA_DIR + "/admin.kubeconfig");
  }

  private Result requestWith(String token) {
    return request("--oauth2-bearer " + token);
  }

  private Result requestAs(String user) {
    return request("--cert /root/%1$s.crt --key /root/%1$s.key".formatted(user));
  }

  private Result request(String credentials) {
    return host.shell(
        "curl -fsS -m 30 --cacert %sapiserver/ca.crt %s https://%s:6443/api"
            .formatted(PKI, credentials, host.address()));
  }

  private static void eventually(Runnable assertions) {
    Poll.within(TIMEOUT_SECONDS, assertions);
  }
}
