package kontiki.e2e.kubeadm;

import static kontiki.e2e.fixture.LocalCommands.concat;
import static kontiki.e2e.fixture.LocalCommands.words;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;

/**
 * A cluster of a control plane node and a worker, whose certificates, manifests and objects kubeadm
 * writes. There are no images of Kubernetes, so the commands in the manifests run as processes, and
 * so does kube-proxy.
 */
public final class KubeadmCluster {
  /** The administrator's copy of kubeadm's kubeconfig, which must work throughout a migration. */
  static final String KUBECONFIG = "/var/lib/user.conf";

  private static final String INIT =
      """
      cat >/var/lib/encryption.yaml <<YAML
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources:
      - resources: [secrets]
        providers: [{aesgcm: {keys: [{name: first, secret: "$(head -c 32 /dev/urandom | base64)"}]}}]
      YAML
      sed -i "s/KUBEADM_VERSION/$(kubeadm version -o short | cut -d - -f 1)/" /var/lib/kubeadm.yaml
      for phase in 'certs all' 'kubeconfig all' 'control-plane all' 'etcd local'; do
        kubeadm init phase $phase --config /var/lib/kubeadm.yaml
      done
      cd /etc/kubernetes
      cp admin.conf $KUBECONFIG
      mv manifests/* manifests.stopped
      """;
  private static final String CNI_CONFIGURATION =
      """
      {"cniVersion": "0.4.0", "name": "pods", "type": "bridge", "isDefaultGateway": true,
       "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "POD_CIDR"}}
      """;
  private static final String RUNNING_CONTAINERS =
      """
      ctr -n k8s.io tasks ls | awk '$3 == "RUNNING" { print $1, $2 }' |
        grep -Ff <(ctr -n k8s.io containers ls -q 'labels."io.kubernetes.pod.namespace"==default')
      """;

  private final KubeadmHost controlPlane;
  private final Map<Host, KubeadmHost> nodes;

  /** Starts the cluster. Both nodes get the image archive. */
  public KubeadmCluster(Host first, Host worker, Path image) {
    controlPlane = new KubeadmHost(first);
    nodes = Map.of(first, controlPlane, worker, new KubeadmHost(worker));
    first.write("/var/lib/kubeadm.yaml", Documents.resource("kubeadm/kubeadm.yaml"));
    shell(INIT).succeeds();
    startControlPlane();
    kubeadm("init phase upload-config kubeadm");
    kubeadm("init phase bootstrap-token");
    addNode(first, worker, image);
    addNode(worker, first, image);
  }

  /** Runs a script on the control plane node, with kubeadm, kubectl and Helm. */
  public Result shell(String script) {
    return controlPlane.shell(script);
  }

  /** Runs kubectl with kubeadm's kubeconfig, against either Kubernetes or Kontiki. */
  public Result kubectl(String line, String... more) {
    Host host = controlPlane.host();
    return host.run(
        concat(concat(host.kubectlCommand(), "--kubeconfig", KUBECONFIG), words(line, more)));
  }

  private String kubeadm(String line) {
    return shell("kubeadm " + line + " --config /var/lib/kubeadm.yaml").output();
  }

  public Result etcdctl(String line) {
    String flags = "--cert apiserver-etcd-client.crt --key apiserver-etcd-client.key ";
    return shell("cd /etc/kubernetes/pki; etcdctl --cacert etcd/ca.crt " + flags + line);
  }

  public void startControlPlane() {
    shell("cd /etc/kubernetes; mv manifests.stopped/* manifests").succeeds();
    // Debian's etcd is older than kubeadm's, and lacks two of its flags.
    String flags =
        "sed -En '/feature-gates|watch-progress/d; s/^    - (--.*)/\\1/p'"
            + " /etc/kubernetes/manifests/";
    for (String name : words("etcd kube-apiserver kube-controller-manager kube-scheduler")) {
      controlPlane.start(name, "$(" + flags + name + ".yaml)");
    }
    Poll.within(120, () -> kubectl("get --raw /readyz").succeeds());
  }

  /** Stops components of the control plane as the manual says, by moving their manifests away. */
  public void stop(String... components) {
    for (String name : components) {
      shell("cd /etc/kubernetes; mv manifests/" + name + ".yaml manifests.stopped").succeeds();
      controlPlane.stop(name);
    }
  }

  private void addNode(Host host, Host other, Path image) {
    for (String file : List.of("containerd.toml", "kubelet.yaml")) {
      host.write("/var/lib/" + file, Documents.resource("kubeadm/" + file));
    }
    String user = "kubeconfig user --client-name system:";
    host.write("/var/lib/ca.crt", controlPlane.host().read("/etc/kubernetes/pki/ca.crt"));
    host.write(
        "/var/lib/kubelet.conf", kubeadm(user + "node:" + host.name() + " --org system:nodes"));
    host.write("/var/lib/proxy.conf", kubeadm(user + "kube-proxy"));
    nodes
        .get(host)
        .start("containerd", "-c /var/lib/containerd.toml")
        .await(60, () -> host.shell("ctr -n k8s.io images import " + image).succeeds());
    startAgents(host);
    String cidr =
        Poll.value(90, () -> kubectl("get node -o yaml", host.name()).extract(" podCIDR: (.*)"));
    host.write("/etc/cni/net.d/10-bridge.conf", CNI_CONFIGURATION.replace("POD_CIDR", cidr));
    host.shell("ip route add 10.244.0.0/16 via " + other.address()).succeeds();
    kubectl("wait --for=condition=Ready --timeout=90s node", host.name()).succeeds();
  }

  /** Starts the kubelet and kube-proxy. */
  public void startAgents(Host host) {
    KubeadmHost node = nodes.get(host);
    node.start(
        "kubelet",
        "--config /var/lib/kubelet.yaml --kubeconfig /var/lib/kubelet.conf --node-ip "
            + host.address());
    // The conntrack limit is kernel-wide, so kube-proxy must not set it.
    node.start(
        "kube-proxy",
        "--kubeconfig /var/lib/proxy.conf --cluster-cidr 10.244.0.0/16 --conntrack-max-per-core 0");
  }

  public void stopAgents(Host host) {
    nodes.get(host).stop("kubelet");
    nodes.get(host).stop("kube-proxy");
  }

  /** Drains the node, and leaves its host as after {@code kubeadm reset} and a reboot. */
  public void removeNode(Host host) {
    kubectl("drain --ignore-daemonsets --timeout=280s", host.name()).succeeds();
    stopAgents(host);
    KubeadmHost node = nodes.get(host);
    node.shell("kubeadm reset phase cleanup-node").succeeds();
    node.stop("containerd");
    node.shell(
            "kube-proxy --cleanup; rm /etc/cni/net.d/*; ip link del cni0; ip route del"
                + " 10.244.0.0/16")
        .succeeds();
  }

  /** Returns the IDs and PIDs of the running containers and sandboxes of the default namespace. */
  public List<String> containers() {
    return nodes.keySet().stream()
        .flatMap(host -> host.shell(RUNNING_CONTAINERS).output().lines())
        .sorted()
        .toList();
  }
}
