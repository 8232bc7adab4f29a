package kontiki.e2e;

import static kontiki.e2e.fixture.LocalCommands.concat;
import static kontiki.e2e.fixture.LocalCommands.words;
import static kontiki.e2e.fixture.TestNamespace.IMAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.support.Containerd;
import kontiki.e2e.support.KeyPairFiles;
import kontiki.e2e.support.Registry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Image archives, registry settings and containerd drop-ins take effect on a running cluster. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ImagesTest {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.perClass("--nodes=2");

  private static final String PLAIN = "10.200.0.1:5000";
  private static final String PRIVATE = "10.200.0.1:5443";
  private static final String MIRRORED = "/library/mirrored:1";
  private static final String DROP_INS = Host.DATA_DIR + "/node-settings/kn2/containerd.conf.d";

  private TestNamespace namespace;
  private Host host;
  private Containerd kn1;

  @BeforeEach
  void connect(TestNamespace testNamespace) {
    namespace = testNamespace;
    host = namespace.host();
    kn1 = new Containerd(host, "kn1");
  }

  @Test
  @Order(1) // it compares containerd's snapshots, which the pods of other tests would change
  void badArchivesAreRejectedAndLeaveNothingBehind() {
    String good = archive("good.tar", "text");
    host.kontiki("image load", good).succeeds();
    List<String> before = imageState();
    String truncated = namespace.file("short.tar");
    host.shell("head -c 100000 " + good + " >" + truncated).succeeds();

    host.kontiki("image load", truncated).fails("short.tar: the archive is truncated");
    host.kontiki("image load", archive("foreign.tar", "new", "s390x"))
        .fails("the image is for linux/s390x");
    host.kontiki("image load --name kontiki.invalid/pause:1", good).fails("pause:1 is reserved");
    host.kontiki("image load", good, "").fails("ARCHIVE must not be empty");
    // This one passes every check, and fails while containerd unpacks it.
    host.kontiki("image load", archive("altered.tar", "new", "", "altered"))
        .fails("containerd on kn1: .*wrong diff id");
    assertThat(imageState()).isEqualTo(before);
    host.kontiki("image rm local/app").succeeds();
  }

  @Test
  void aLoadedImageReplacesItsEarlierVersionRunsWithoutAPullAndIsRemoved() {
    host.kontiki("image load", archive("first.tar", "first"))
        .succeeds("^Loaded docker.io/local/app:latest");
    host.shell(
            "gzip <%s | %s image load -"
                .formatted(archive("second.tar", "second"), host.launcher()))
        .succeeds();
    startPod("loaded", "local/app", "kn2");
    Poll.within(60, () -> namespace.kubectl("logs loaded").succeeds("^second"));
    host.kontiki("image ls")
        .lacks("<none>")
        .succeeds("^docker.io/local/app:latest .* loaded +kn1,kn2$");

    host.kontiki("image rm local/app").fails("in use by pod " + namespace.name() + "/loaded");
    host.kontiki("image rm --force local/app", " ").fails("' ' is not a valid image name");
    host.kontiki("image rm --force local/app local/app:latest")
        .succeeds("Removed local/app from kn1, kn2");
    host.kontiki("image ls").lacks("local/app|<none>");
  }

  @Test
  @Order(Integer.MAX_VALUE) // containerd restarts after its last step
  void aDropInAddsARuntimeWhileContainersKeepRunningAndABrokenOneChangesNothing() {
    var kn2 = new Containerd(host, "kn2");
    String config = kn2.file("containerd.toml");
    namespace.runPod("running", TestNamespace.onNode("kn2"));
    host.run("mkdir", "-p", DROP_INS).succeeds();
    host.write(
        DROP_INS + "/other.toml",
        """
        [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.other]
        runtime_type = 'io.containerd.runc.v2'
        options = {Root = '%s'}
        """
            .formatted(kn2.file("containerd/runc")));
    namespace.apply(
        "apiVersion: node.k8s.io/v1\nkind: RuntimeClass\nmetadata: {name: other}\nhandler: other");
    Poll.within(30, () -> assertThat(host.read(config)).contains("runtimes.other"));
    namespace.runPod(
        "other", "--overrides={\"spec\":{\"nodeName\":\"kn2\",\"runtimeClassName\":\"other\"}}");
    ContainerStatus status =
        namespace.get(Pod.class, "running").getStatus().getContainerStatuses().getFirst();
    assertThat(status.getReady()).isTrue();
    assertThat(status.getRestartCount()).isZero();
    namespace.exec("running", "hostname").succeeds("^running$");
    namespace.kubectl("delete pod/other runtimeclass/other").succeeds();

    String before = host.read(config);
    host.write(
        DROP_INS + "/broken.toml",
        "[plugins.\"io.containerd.grpc.v1.cri\".containerd]\ndefault_runtime_name = \"absent\"\n");
    Poll.within(30, () -> host.kontiki("registry show").succeeds("warning: .*broken.toml.*absent"));
    assertThat(host.read(config)).isEqualTo(before);
    host.run("rm", "-r", DROP_INS).succeeds();
    Poll.within(30, () -> assertThat(host.read(config)).doesNotContain("runtimes.other"));
  }

  @Test
  void thePauseImageIsImportedAgainAfterItsRemoval() {
    kn1.ctr("images rm kontiki.invalid/pause:1 docker.io/kontiki/pause:1").succeeds();
    Poll.within(60, () -> kn1.ctr("images ls -q").succeeds("kontiki.invalid/pause:1"));
    namespace.runPod("after", TestNamespace.onNode("kn1"));
  }

  @Test
  void anImageIsPulledFromTheNodesLoopbackAndItsImportedOriginalStillNeedsNoPull() {
    String[] onNode = {"nsenter", "--net=/run/netns/kn1"};
    String image = "127.0.0.1:5000/kubia:v1";
    var registry = Registry.startPlain(host, "127.0.0.1:5000", onNode);
    pushSampleImage(image, onNode);
    assertPulls("registered", image, "kn1");
    namespace.awaitReadyPods(1, "run=registered");
    namespace.runPod("imported", TestNamespace.onNode("kn1"));
    registry.stop();
  }

  @Test
  void pullsFollowTheRegistrySettings() {
    var right = new KeyPairFiles(host, namespace.file("right")).selfSign("right", "IP:10.200.0.1");
    var wrong = new KeyPairFiles(host, namespace.file("wrong")).selfSign("wrong", "IP:10.200.0.1");
    Registry.startPlain(host, PLAIN);
    Registry.startPrivate(PRIVATE, right);
    pushSampleImage(PLAIN + MIRRORED);

    useMirrorAndInsecureRegistry(wrong);
    trustPrivateCa(right);
    useCredentialsAndProxy();
    removeSettings();
    loadOverPulledImage();
  }

  private void useMirrorAndInsecureRegistry(KeyPairFiles wrongCa) {
    host.kontiki("registry set --registry-mirror http://localhost:5000")
        .fails("loopback.*10.200.0.1");
    host.kontiki(
            "registry set",
            "--registry-mirror=http://" + PLAIN,
            "--insecure-registry=" + PLAIN,
            "--registry-ca=" + PRIVATE + "=" + wrongCa.certificate())
        .succeeds();
    assertPulls("by-insecure", PLAIN + MIRRORED, "kn1");
    assertPulls("by-mirror", "mirrored:1", "kn2");
  }

  private void trustPrivateCa(KeyPairFiles ca) {
    assertPullFails("wrong-ca", "x509: certificate signed by unknown authority");
    host.kontiki("registry set --registry-ca", PRIVATE + "=" + ca.certificate())
        .succeeds("CN=right");
    assertPullFails("no-login", "401 Unauthorized|no basic auth credentials");
  }

  /** The plain registry is also the proxy, because it serves requests with a full URL. */
  private void useCredentialsAndProxy() {
    List<String> environment =
        words(
            "env NO_PROXY= no_proxy=",
            "HTTP_PROXY=http://user:proxy-secret@" + PLAIN,
            "HTTPS_PROXY=http://" + PLAIN,
            host.launcher());
    List<String> set =
        words(
            "registry set --proxy --insecure-registry http://behind-proxy.invalid"
                + " --registry-credentials",
            PRIVATE + "=-");
    Result shown =
        host.run(Host.DEFAULT_TIMEOUT, Registry.LOGIN + "\n", concat(environment, set))
            .succeeds("credentials +" + PRIVATE);
    assertPulls("by-proxy", "behind-proxy.invalid" + MIRRORED, "kn1");
    assertPulls("by-login", PRIVATE + MIRRORED, "kn2");

    String secrets = "w0rd|proxy-secret";
    assertThat(shown.stdout() + shown.stderr()).doesNotContainPattern(secrets);
    host.shell("cd " + Host.DATA_DIR + "; cat log/* run/state.json").lacks(secrets);
  }

  private void removeSettings() {
    host.kontiki(
            "registry remove --proxy --insecure-registry=behind-proxy.invalid",
            "--registry-mirror=http://" + PLAIN,
            "--insecure-registry=" + PLAIN,
            "--registry-ca=" + PRIVATE,
            "--registry-credentials=" + PRIVATE)
        .succeeds("^No registry settings");
    host.shell("find " + Host.DATA_DIR + "/nodes/kn?/certs.d -mindepth 1").lacks(".");
  }

  /** The same image was pulled under this name, and now no registry is configured. */
  private void loadOverPulledImage() {
    host.kontiki("image load --name mirrored:1", Host.DATA_DIR + "/images/kubia.tar").succeeds();
    startPod("over-pulled", "mirrored:1", "kn2");
    awaitEvent("over-pulled", "already present");
    namespace.kubectl("delete pods --all").succeeds();
    host.kontiki(
            "image rm mirrored:1",
            PLAIN + MIRRORED,
            PRIVATE + MIRRORED,
            "behind-proxy.invalid" + MIRRORED)
        .succeeds("^Removed .*mirrored:1");
  }

  /** Writes an archive of local/app. The script text-image describes the arguments. */
  private String archive(String name, String... arguments) {
    String file = namespace.file(name);
    host.run(
            concat(
                List.of(LocalCommands.resource("images/text-image").toString(), file), arguments))
        .succeeds();
    return file;
  }

  private List<String> imageState() {
    return List.of(
        host.kontiki("image ls").output(),
        kn1.ctr("content ls -q").output(),
        kn1.ctr("snapshots ls").output(),
        kn1.ctr("leases ls").output());
  }

  private void pushSampleImage(String name, String... prefix) {
    kn1.ctr("images tag --force docker.io/" + IMAGE + ":latest", name).succeeds();
    List<String> withoutProxy = concat(List.of(prefix), "env", "no_proxy=*", "NO_PROXY=*");
    host.run(concat(withoutProxy, kn1.ctrCommand("images push --plain-http", name))).succeeds();
    kn1.ctr("images rm", name).succeeds();
  }

  /** The pod pulls its image, unless that was loaded. */
  private void startPod(String name, String image, String node) {
    namespace
        .kubectl(
            "run --image-pull-policy=Always", name, "--image=" + image, TestNamespace.onNode(node))
        .succeeds();
  }

  private void assertPulls(String pod, String image, String node) {
    startPod(pod, image, node);
    awaitEvent(pod, "Successfully pulled");
  }

  private void assertPullFails(String pod, String reason) {
    startPod(pod, PRIVATE + MIRRORED, "kn2");
    awaitEvent(pod, reason);
    namespace.kubectl("delete pod --wait=false", pod).succeeds();
  }

  private void awaitEvent(String pod, String pattern) {
    Poll.within(
        60,
        () ->
            namespace
                .kubectl("get events --field-selector", "involvedObject.name=" + pod)
                .succeeds(pattern));
  }
}
