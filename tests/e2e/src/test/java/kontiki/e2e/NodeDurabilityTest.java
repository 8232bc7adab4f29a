package kontiki.e2e;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A guest loses power soon after it has unpacked an image or started a pod. Both must still run.
 */
@Tag("long")
class NodeDurabilityTest {
  private static final int TIMEOUT_SECONDS = 240;
  private static final String REGISTRY = "10.200.0.1:5000";
  private static final String CTR =
      "ctr --address " + Host.DATA_DIR + "/nodes/kn1/containerd.sock --namespace k8s.io ";

  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::new);

  private Host host;
  private Cluster cluster;

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES) // it may have to build the guest's kernel
  void imagesAndPodsSurviveAPowerCut() {
    host = testbed.addHost("laptop");
    cluster = new Cluster(host);
    String script = LocalCommands.resource("layered-image").toString();
    host.run(script, "pulled", "1").succeeds();
    host.run(script, "loaded", "10000").succeeds();
    start();

    testbed.step("after the import of the built-in images");
    cutPower();
    runPod("built-in", "kontiki/kubia");

    testbed.step("after a pull, and after the start of a pod");
    String pulled = REGISTRY + "/pulled:1";
    push(pulled);
    runPod("pulled", pulled);
    cluster
        .kubectl("apply -f " + host.share(LocalCommands.resource("durable-pod.yaml")))
        .succeeds();
    awaitFiles();
    deferResize();
    cutPower();
    awaitFiles();
    awaitDeferredResize(1);
    runPod("pulled-again", pulled);

    testbed.step("between two layers of a load");
    host.shell(
            """
            layers() { %ssnapshots list | grep -c Committed; }
            before=$(layers)
            systemd-run --setenv=JAVA_HOME %s image load /var/lib/loaded.tar
            while [ $(layers) = $before ]; do :; done
            pkill -STOP -x containerd
            """
                .formatted(CTR, host.launcher()))
        .succeeds();
    cutPower();
    host.kontiki("image load /var/lib/loaded.tar").succeeds();
    runPod("loaded", "loaded:1");
  }

  /** From now on, the guest writes only what is synced. */
  private void start() {
    host.shell("sync; echo 0 >/proc/sys/vm/dirty_writeback_centisecs").succeeds();
    host.shell("echo 90 | tee /proc/sys/vm/dirty_ratio /proc/sys/vm/dirty_background_ratio")
        .succeeds();
    cluster.up(host.launcher(), "--isolated", "--insecure-registry=http://" + REGISTRY);
  }

  private void cutPower() {
    host.powerOff();
    host.powerOn();
    start();
  }

  /** Starts a registry that has the image, and leaves no trace of it on the node. */
  private void push(String image) {
    host.write(
        "/run/registry.yaml",
        "{version: 0.1, storage: {inmemory: {}}, http: {addr: '%s'}}".formatted(REGISTRY));
    String registry = host.share(Path.of("/usr/bin/docker-registry"));
    host.run("systemd-run", registry, "serve", "/run/registry.yaml").succeeds();
    String elsewhere = CTR.replace("k8s.io", "push");
    host.shell(elsewhere + "images import --no-unpack /var/lib/pulled.tar").succeeds();
    String push = "images push --plain-http " + image + " docker.io/library/pulled:1";
    Poll.within(TIMEOUT_SECONDS, () -> host.shell(elsewhere + push).succeeds());
  }

  private void awaitFiles() {
    String read = "cat /files/*/text /etc/hosts";
    String expected =
        "(?s)from-claim.*from-config-map.*default.*from-empty-dir.*from-secret.*from-config-map"
            + ".*from-host-aliases";
    Poll.within(
        TIMEOUT_SECONDS, () -> cluster.kubectl("exec files -- sh -c", read).succeeds(expected));
    Poll.within(TIMEOUT_SECONDS, () -> cluster.kubectl("exec neighbor -- true").succeeds());
  }

  /** Afterwards only the node's disk has the pod's current resources. */
  private void deferResize() {
    String all = cluster.kubectl("get node kn1 -o jsonpath={.status.allocatable.cpu}").output();
    String patch =
        "spec: {containers: [{name: main, resources: {requests: {cpu: %s}}}]}".formatted(all);
    cluster.kubectl("patch pod files --subresource resize -p", patch).succeeds();
    awaitDeferredResize(0);
  }

  private void awaitDeferredResize(int restarts) {
    String fields =
        "jsonpath={.status.conditions[*].reason}"
            + " {range .status.containerStatuses[0]}{.allocatedResources.cpu} {.restartCount}{end}";
    Poll.within(
        TIMEOUT_SECONDS,
        () -> cluster.kubectl("get pod files -o", fields).succeeds("Deferred.* 10m " + restarts));
  }

  private void runPod(String name, String image) {
    cluster.kubectl("run %s --image=%s".formatted(name, image)).succeeds();
    // With empty files, a container is running for a moment too.
    Poll.within(
        TIMEOUT_SECONDS, () -> cluster.kubectl("exec " + name + " -- /bin/sleep 1").succeeds());
  }
}
