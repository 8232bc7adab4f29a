package kontiki.e2e.kubelet;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import kontiki.e2e.fixture.ApiProxy;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.JoinCommand;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;

/**
 * A cluster of two nodes with the same containerd configuration, of which one runs Kontiki's
 * kubelet and one Kubernetes'. Each has a namespace with its own name.
 */
public final class NodePair {
  private static final int START_SECONDS = 300;

  public final Host ours;
  public final Host upstream;
  final ApiProxy api;
  final PodHistory history;

  public NodePair(Testbed testbed) {
    this(testbed, "1.34", "featureGates: {ContainerRestartRules: true}");
  }

  /**
   * Starts the cluster. If the hosts have systemd, both nodes use it as their cgroup driver.
   *
   * @param version the minor version of Kubernetes' kubelet
   * @param settings more fields of its KubeletConfiguration
   */
  public NodePair(Testbed testbed, String version, String settings, String... initFlags) {
    ours = testbed.addHost("node-a");
    upstream = testbed.addHost("node-b");
    var cluster = new Cluster(ours, upstream);
    ours.run("mount", "--make-rshared", "/").succeeds();
    cluster.init(initFlags);
    boolean systemd = ours.exists("/run/systemd/system");
    if (systemd) {
      ours.write(
          Host.DATA_DIR + "/node-settings/containerd.conf.d/systemd.toml",
          "[plugins.\"io.containerd.grpc.v1.cri\".containerd.runtimes.runc.options]\n"
              + "SystemdCgroup = true\n");
      Poll.within(
          START_SECONDS, () -> assertThat(ours.exists("/sys/fs/cgroup/kontiki.slice")).isTrue());
    }
    api = new ApiProxy(testbed, ours);
    copyContainerdFiles();
    writeKubeletFiles(cluster.workerJoinCommand(), systemd, settings);
    String kubelet = LocalCommands.condaProgram("kubernetes-node=" + version, "kubelet");
    var _ =
        new DetachedCommand(
            upstream,
            "upstream-node",
            List.of(
                LocalCommands.resource("kubelet/upstream-node").toString(),
                upstream.name(),
                upstream.address(),
                upstream.share(Path.of(kubelet)),
                upstream.launcher()));
    for (Host node : nodes()) {
      api.send("POST", "namespaces", "{\"metadata\":{\"name\":\"" + node.name() + "\"}}").json();
      Poll.within(
          START_SECONDS,
          () -> {
            api.get("namespaces/" + node.name() + "/serviceaccounts/default").json();
            assertThat(api.get("nodes/" + node.name()).json().at("/status/conditions").toString())
                .contains("KubeletReady");
            awaitKubelet(node);
          });
    }
    history = testbed.closeAfterTest(new PodHistory(api));
  }

  List<Host> nodes() {
    return List.of(ours, upstream);
  }

  private void copyContainerdFiles() {
    String from = Host.DATA_DIR + "/nodes/" + ours.name();
    String to = Host.DATA_DIR + "/nodes/" + upstream.name();
    String archive =
        ours.shell("tar -cP %s/images %s/cni-bin | base64".formatted(Host.DATA_DIR, from)).output();
    upstream
        .run(
            Host.DEFAULT_TIMEOUT,
            archive,
            List.of(
                "sh", "-ec", "base64 -d | tar -xP; mv %s %s; mkdir %2$s/cni".formatted(from, to)))
        .succeeds();
    upstream.write(
        to + "/containerd.toml",
        ours.read(from + "/containerd.toml").replace(from, to).replaceAll("(?m)^.*tls_.*$", ""));
  }

  private void writeKubeletFiles(JoinCommand join, boolean systemd, String settings) {
    var kubelet = api.get("namespaces/kube-system/configmaps/kubelet-config").json().path("data");
    var kubeadm = api.get("namespaces/kube-system/configmaps/kubeadm-config").json().path("data");
    upstream.run("mkdir", "-p", "/var/lib/kubelet/conf.d").succeeds();
    if (kubelet.has("common")) {
      upstream.write("/var/lib/kubelet/conf.d/common.conf", kubelet.path("common").asString());
    }
    Map.of(
            "ca.crt",
            ours.read(Host.DATA_DIR + "/pki/apiserver/ca.crt"),
            "client-ca.crt",
            kubeadm.path("kubelet-client-ca.crt").asString(""),
            "config.yaml",
            kubelet.path("kubelet").asString(""),
            "bootstrap.conf",
            """
            {apiVersion: v1, kind: Config, current-context: c, contexts: [{name: c, context: {cluster: c, user: c}}],
             clusters: [{name: c, cluster: {server: 'https://%s', certificate-authority: /var/lib/kubelet/ca.crt}}],
             users: [{name: c, user: {token: %s}}]}
            """
                .formatted(join.server(), join.token()),
            "conf.d/test.conf",
            """
            apiVersion: kubelet.config.k8s.io/v1beta1
            kind: KubeletConfiguration
            containerRuntimeEndpoint: unix://%s/nodes/%s/containerd.sock
            cgroupDriver: %s
            volumePluginDir: /var/lib/kubelet/volume-plugins
            failSwapOn: false
            imageGCHighThresholdPercent: 100
            eventRecordQPS: 0
            evictionHard: {memory.available: 100Mi}
            %s
            """
                .formatted(
                    Host.DATA_DIR, upstream.name(), systemd ? "systemd" : "cgroupfs", settings))
        .forEach((name, content) -> upstream.write("/var/lib/kubelet/" + name, content));
  }

  /** Sends SIGKILL to "kubelet" or "containerd" on both nodes, and waits until it runs again. */
  void restart(String component) {
    ours.run("kill", "-9", Cluster.componentPids(ours).get(ours.name() + "/" + component))
        .succeeds();
    upstream.run("kill", "-9", upstream.read("/run/" + component + ".pid").strip()).succeeds();
    for (Host node : nodes()) {
      Poll.within(
          START_SECONDS,
          () -> {
            node.run(
                    "ctr",
                    "-a",
                    Host.DATA_DIR + "/nodes/" + node.name() + "/containerd.sock",
                    "version")
                .succeeds();
            awaitKubelet(node);
          });
    }
  }

  private void awaitKubelet(Host node) {
    api.get("nodes/" + node.name() + "/proxy/pods").json();
  }

  /** Runs node-tool, and returns its output. */
  static String tool(Host node, String... arguments) {
    List<String> command =
        List.of(LocalCommands.resource("kubelet/node-tool").toString(), node.name());
    return node.run(LocalCommands.concat(command, arguments)).succeeds().stdout();
  }
}
