package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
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

/** Runs the Debian package on a host that enforces Debian's SELinux policy. */
@Tag("long")
class SeLinuxTest {
  private static final String NODE = Host.DATA_DIR + "/nodes/kn1";

  private static final String POD =
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: app}
      spec:
        terminationGracePeriodSeconds: 1
        volumes:
        - {name: data, persistentVolumeClaim: {claimName: data}}
        - {name: image, image: {reference: kontiki/kubia}}
        - {name: host, hostPath: {path: /srv/host}}
        containers:
        - name: main
          image: kontiki/kubia
          command: [sh, -ec, 'echo run >>/data/runs; touch /new /dev/shm/new; cat /image/etc/group /etc/hosts /etc/resolv.conf /var/run/secrets/*/*/namespace; echo; wc -l /data/runs >/dev/stdout; sleep 9999']
          volumeMounts:
          - {name: data, mountPath: /data}
          - {name: image, mountPath: /image}
          - {name: host, mountPath: /host}
      """;

  private static final String PROJECT =
      """
      services:
        a: &service
          image: kontiki/kubia
          entrypoint: [sh, -c, 'sleep 9999']
          stop_grace_period: 1s
          volumes: ['data:/data', './shared:/shared:z']
        b: *service
        private: {<<: *service, volumes: ['./private:/data:Z']}
      volumes: {data: {}}
      """;

  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::withSeLinux);
  private GuestHost host;
  private Cluster cluster;

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES) // it may have to build the guest's kernel
  void confinedPodsWork() throws IOException {
    host = (GuestHost) testbed.addHost("laptop");
    host.install(Packages.debian());
    cluster = new Cluster(host);
    shell("getenforce").succeeds("^Enforcing$");
    preparePolicy();

    testbed.step("the quick start serves a page");
    shell(
            QuickStartTest.offlineStart()
                .replace("./kontiki", "kontiki")
                .replace("up --yes", "up --yes --isolated"))
        .succeeds("You've hit web-");

    testbed.step("a confined pod uses a PVC and an image volume");
    shell("mkdir /srv/host /srv/shop; echo text >/srv/host/note").succeeds();
    cluster.apply(POD);
    awaitRuns(1);
    cluster.kubectl("exec app -- cat /proc/self/attr/current").succeeds(":container_t:s0:c");

    testbed.step("doctor explains a denial, and its fix works");
    cluster.kubectl("exec app -- sh -c", "echo >>/host/note").fails("Permission denied");
    assertThat(host.kontiki("doctor").stdout())
        .containsPattern("warning +selinux .*denied sh .*the file note, whose type var_t")
        .contains("chcon -R -t container_file_t DIRECTORY");
    shell("chcon -R -t container_file_t /srv/host").succeeds();
    cluster.kubectl("exec app -- sh -c", "echo >>/host/note").succeeds();

    runComposeProject();

    testbed.step("the service starts the cluster after the host is relabeled");
    shell("kontiki down --keep-data --grace-period 1; restorecon -RF " + Host.DATA_DIR).succeeds();
    shell("touch /srv/outside; ln -s /srv/outside " + NODE + "/kubelet/log/link").succeeds();
    shell("systemctl start kontiki").succeeds();
    shell("stat -c %C /srv/outside").succeeds(":var_t:");
    awaitRuns(2);
    shell("kontiki down --yes --grace-period 1").succeeds("The cluster is removed");
  }

  private void preparePolicy() {
    testbed.step("up says what the policy lacks");
    String modules = " container crio docker kubernetes podman";
    shell("semodule -d" + modules).succeeds();
    host.kontiki("up --isolated").fails("no rules for containers: run 'apt-get install");
    shell("semodule -e" + modules).succeeds();
    String error = host.kontiki("up --isolated").fails("discard the output").stderr();
    shell(error.replaceFirst("(?s).*run as root: ([^\n]*).*", "$1")).succeeds();
  }

  private void runComposeProject() {
    testbed.step("Compose services share a volume and a z mount, but not a Z mount");
    host.write("/srv/shop/compose.yaml", PROJECT.replace("./private", "/etc"));
    host.kontiki("compose -f /srv/shop/compose.yaml up").fails("relabeling /etc would break");
    host.write("/srv/shop/compose.yaml", PROJECT);
    host.kontiki("compose -f /srv/shop/compose.yaml up").succeeds();
    inService("private", "echo secret >/data/file").succeeds();
    inService("a", "echo a | tee /data/file /shared/file").succeeds();
    assertThat(inService("b", "echo b >>/data/file; cat /data/file /shared/file").output())
        .isEqualTo("a\nb\na");
    shell("ln /srv/shop/private/file /srv/shop/shared/private").succeeds();
    inService("a", "cat /shared/private").fails("Permission denied");
    cluster.kubectl("delete namespace shop").succeeds();
  }

  private void awaitRuns(int count) {
    Poll.within(300, () -> cluster.kubectl("logs app").succeeds("^" + count + " /data/runs"));
    shell("stat -c %C " + NODE + "/kubelet/log/pods/default_app_*/main/*")
        .succeeds(":container_log_t:");
  }

  private Result inService(String name, String script) {
    return cluster.kubectl("exec -n shop job/" + name + " -- sh -ec", script);
  }

  /** Confined programs can write to a pipe, but not to the files that collect a guest's output. */
  private Result shell(String script) {
    return host.run(
        Duration.ofMinutes(15),
        "",
        List.of("bash", "-o", "pipefail", "-c", "bash -ec \"$0\" 2>&1 | cat", script));
  }
}
