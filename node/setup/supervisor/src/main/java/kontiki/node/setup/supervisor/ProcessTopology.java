package kontiki.node.setup.supervisor;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import kontiki.node.kubelet.image.ImageArchive;
import kontiki.node.setup.host.containerd.ContainerdSetup;
import kontiki.node.setup.host.containerd.StandardPaths;
import kontiki.node.setup.host.packages.SeLinuxPolicy;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.EtcdJoinState;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.KubeletConfigDirectory;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/**
 * Defines a cluster's processes, the components in each, and all their flags in one place. Has no
 * side effects, and reads only the location of this executable and the keys and settings on disk.
 */
public final class ProcessTopology {

  public static final String SUPERVISOR = "supervisor";
  public static final String API_SERVER = "apiserver";
  static final String CONTROL_PLANE = "control-plane";

  /** How long history is kept to inspect and undo changes. It takes about 10 MB per hour. */
  private static final String COMPACTION_INTERVAL = "6h";

  /** Lists the upstream name servers for names outside the cluster. */
  private static final Path HOST_RESOLV_CONF = Path.of("/etc/resolv.conf");

  private static final String LOOPBACK = "127.0.0.1";
  private static final String NODE_SUFFIX = "/node";

  private record ComponentConfig(String name, ComponentArgsBuilder arguments, HealthProbe probe) {}

  private final ClusterSpec spec;
  private final ClusterDataDirLayout layout;
  private final PkiDirectory pki;
  private final NetworkSpec network;
  private final KubeconfigGenerator kubeconfigs;

  public ProcessTopology(ClusterSpec spec, PkiDirectory pki) {
    this.spec = spec;
    this.layout = spec.layout();
    this.pki = pki;
    this.network = spec.network();
    this.kubeconfigs = new KubeconfigGenerator(pki, network);
  }

  /**
   * Returns all processes in display order. They start concurrently, and each waits for its own
   * dependencies.
   */
  public List<ProcessSpec> processes() {
    List<ProcessSpec> processes = new ArrayList<>();
    if (spec.hasControlPlane()) {
      addControlPlane(processes);
    }
    spec.localNodes().forEach(place -> addNode(place, processes));
    return processes;
  }

  private void addControlPlane(List<ProcessSpec> processes) {
    List<ComponentConfig> etcdMembers = spec.memberNumbers().map(this::etcdMember).toList();
    List<ComponentConfig> controlPlane =
        new ArrayList<>(List.of(apiServer(), controllers(), scheduler()));
    if (isEtcdShared(spec)) {
      controlPlane.addFirst(etcdMembers.getFirst());
    } else {
      // With several members, each gets its own process so that the cluster survives losing one. A
      // joined member is separate too, so it keeps running when the local API server switches to
      // it.
      etcdMembers.forEach(store -> processes.add(dedicatedProcess(store, JvmRole.ETCD)));
    }
    processes.addAll(processesFor(CONTROL_PLANE, controlPlane, JvmRole.CONTROL_PLANE));
  }

  /** Returns whether the host's etcd member runs in the process of the control plane. */
  public static boolean isEtcdShared(ClusterSpec spec) {
    return spec.processes() == ProcessMode.SHARED && spec.members() == 1 && spec.joined().isEmpty();
  }

  private void addNode(LocalNode place, List<ProcessSpec> processes) {
    processes.add(runtimeProcess(place.name()));
    List<ComponentConfig> components = new ArrayList<>(List.of(kubelet(place), proxy(place)));
    if (spec.ingress().gateway() && place.equals(spec.localNodes().getFirst())) {
      components.add(gateway(place));
    }
    processes.addAll(processesFor(place.name() + NODE_SUFFIX, components, JvmRole.NODE));
  }

  public static String etcdMemberName(int member) {
    return "store-" + ClusterNetworkDefaults.memberName(member);
  }

  private ComponentConfig etcdMember(int number) {
    String member = ClusterNetworkDefaults.memberName(number);
    // Other hosts reach a member at its host's address. Local clients use loopback, so they do not
    // depend on that address.
    String host = network.isHostNode() ? network.address() : LOOPBACK;
    String local = spec.slot().clientUrl(LOOPBACK, number);
    String client = spec.slot().clientUrl(host, number);
    String peer = spec.slot().peerUrl(host, number);
    String initialCluster =
        spec.joined()
            .map(EtcdJoinState::initialCluster)
            .orElseGet(() -> spec.slot().initialCluster(host, spec.members()));
    ComponentArgsBuilder arguments =
        new ComponentArgsBuilder("etcd")
            .add("--name", spec.joined().isPresent() ? network.node() : member)
            .add("--data-dir", layout.store(member))
            .add("--listen-client-urls", client.equals(local) ? local : local + "," + client)
            .add("--advertise-client-urls", client)
            .add("--listen-peer-urls", peer)
            .add("--initial-advertise-peer-urls", peer)
            .add("--initial-cluster", initialCluster)
            .add("--initial-cluster-state", spec.joined().isPresent() ? "existing" : "new")
            .add("--initial-cluster-token", spec.id())
            .add("--cert-file", pki.certificate(CertificateSet.STORE_CLIENT, member))
            .add("--key-file", pki.key(CertificateSet.STORE_CLIENT, member))
            .add("--trusted-ca-file", pki.caCertificate(CertificateSet.STORE_CLIENT))
            .flag("--client-cert-auth")
            .add("--peer-cert-file", pki.certificate(CertificateSet.STORE_PEER, member))
            .add("--peer-key-file", pki.key(CertificateSet.STORE_PEER, member))
            .add("--peer-trusted-ca-file", pki.caCertificate(CertificateSet.STORE_PEER))
            .flag("--peer-client-cert-auth")
            // This CA signs only members, and a host may connect from any of its addresses.
            .flag("--peer-skip-client-san-verification");
    HealthProbe probe = new HealthProbe.Https(kubeconfigs.etcdProbe(local), "/health", "/livez");
    return new ComponentConfig(etcdMemberName(number), arguments, probe);
  }

  private ComponentConfig apiServer() {
    ComponentArgsBuilder arguments =
        new ComponentArgsBuilder("apiserver")
            .add("--etcd-servers", String.join(",", spec.etcdEndpoints()))
            .add("--etcd-cafile", pki.caCertificate(CertificateSet.STORE_CLIENT))
            .add("--etcd-certfile", pki.certificate(CertificateSet.STORE_CLIENT, "apiserver"))
            .add("--etcd-keyfile", pki.key(CertificateSet.STORE_CLIENT, "apiserver"))
            .add("--etcd-compaction-interval", COMPACTION_INTERVAL)
            .add("--event-archive-dir", layout.eventArchive())
            .add("--bind-address", LOOPBACK + "," + String.join(",", network.addresses()))
            .add("--secure-port", network.serverPort())
            .add("--advertise-address", network.address())
            .add("--tls-cert-file", pki.certificate(CertificateSet.API_SERVER, "apiserver"))
            .add("--tls-private-key-file", pki.key(CertificateSet.API_SERVER, "apiserver"))
            .add("--client-ca-file", pki.caCertificate(CertificateSet.API_SERVER))
            .add("--node-client-ca-file", pki.caCertificate(CertificateSet.API_SERVER_NODE))
            .add("--service-account-key-file", pki.serviceAccountPublicKey())
            .add("--service-account-signing-key-file", pki.serviceAccountKey())
            .add("--service-account-issuer", "https://kubernetes.default.svc." + network.domain())
            .add("--service-cluster-ip-range", network.serviceCidr())
            .add("--service-node-port-range", "30000-32767")
            .add(
                "--kubelet-client-certificate",
                pki.certificate(CertificateSet.API_SERVER_NODE, "apiserver"))
            .add("--kubelet-client-key", pki.key(CertificateSet.API_SERVER_NODE, "apiserver"))
            .add(
                "--kubelet-certificate-authority",
                pki.caCertificate(CertificateSet.API_SERVER_NODE))
            .add(
                "--proxy-client-cert-file",
                pki.certificate(CertificateSet.API_SERVER, "front-proxy"))
            .add("--proxy-client-key-file", pki.key(CertificateSet.API_SERVER, "front-proxy"))
            .add("--requestheader-client-ca-file", pki.caCertificate(CertificateSet.API_SERVER))
            // The same CA signs other clients, which must not be able to act as a front proxy.
            .add("--requestheader-allowed-names", "front-proxy-client")
            .add("--enable-bootstrap-token-auth", network.isHostNode());
    MetricsTargetFlags.addToApiServer(arguments, spec, pki);
    arguments.kubeadmKubeletClient(spec, pki);
    if (!network.isHostNode()) {
      arguments.add("--certificate-metrics-dir", pki.root());
    }
    Path secrets = SecretEncryptionKeys.path(pki.root());
    if (Files.exists(secrets)) {
      arguments
          .add("--encryption-provider-config", secrets)
          .flag("--encryption-provider-config-automatic-reload");
    }
    HealthProbe probe = new HealthProbe.Https(kubeconfigs.client("admin"), "/readyz", "/livez");
    return new ComponentConfig(API_SERVER, arguments, probe);
  }

  private ComponentConfig controllers() {
    ComponentArgsBuilder arguments =
        new ComponentArgsBuilder("controllers")
            .add("--kubeconfig", layout.kubeconfig("controllers"))
            .add("--root-ca-file", pki.caCertificate(CertificateSet.API_SERVER))
            .add("--service-account-private-key-file", pki.serviceAccountKey())
            .add("--cluster-cidr", network.podCidr())
            .add("--cluster-dns", network.dnsAddress())
            .add("--cluster-domain", network.domain())
            .add("--node-disk-class", "standard")
            .csrSigner("kube-apiserver-client", CertificateSet.API_SERVER, pki)
            .csrSigner("kubelet-client", CertificateSet.API_SERVER_NODE, pki)
            .csrSigner("kubelet-serving", CertificateSet.API_SERVER_NODE, pki)
            .csrSigner("node-to-node", CertificateSet.NODE, pki)
            .leaderElection(spec)
            .healthEndpoint(LOOPBACK, spec.slot().controllersPort(), PkiDirectory.HEALTH, pki);
    if (!network.isHostNode()) {
      // A change in load takes two periods to show fully, which is too slow for interactive use
      // with the default.
      arguments.add("--horizontal-pod-autoscaler-sync-period", "10s");
    }
    if (!spec.ingress().loadBalancerPool().isEmpty()) {
      arguments.add("--load-balancer-pool", spec.ingress().loadBalancerPool());
    }
    MetricsTargetFlags.addDelegation(arguments, spec, "controllers");
    HealthProbe probe = healthProbe(LOOPBACK, spec.slot().controllersPort());
    return new ComponentConfig("controllers", arguments, probe);
  }

  private ComponentConfig scheduler() {
    ComponentArgsBuilder arguments =
        new ComponentArgsBuilder("scheduler")
            .add("--kubeconfig", layout.kubeconfig("scheduler"))
            .leaderElection(spec)
            .healthEndpoint(LOOPBACK, spec.slot().schedulerPort(), PkiDirectory.HEALTH, pki);
    MetricsTargetFlags.addDelegation(arguments, spec, "scheduler");
    HealthProbe probe = healthProbe(LOOPBACK, spec.slot().schedulerPort());
    return new ComponentConfig("scheduler", arguments, probe);
  }

  private static String url(String address, int port) {
    return "https://" + IpAddresses.withPort(address, port);
  }

  private HealthProbe healthProbe(String address, int port) {
    return new HealthProbe.Https(kubeconfigs.healthProbe(url(address, port)), "/readyz", "/livez");
  }

  private ProcessSpec runtimeProcess(String node) {
    String name = ContainerdSetup.componentName(node);
    SortedMap<String, String> settings = ContainerdSetup.environment(layout, node);
    SortedMap<String, String> environment =
        ComponentLauncher.withSettingsHash(
            ComponentLauncher.identityVariables(spec, name), settings);
    environment.putAll(settings);
    return new ProcessSpec(
        name,
        namespace(name),
        SeLinuxPolicy.runtimeCommand(
            "containerd", "-c", layout.node(node).resolve("containerd.toml").toString()),
        environment,
        layout.log(name),
        List.of(
            new SupervisedComponent(name, new HealthProbe.CriStatus(layout.runtimeSocket(node)))));
  }

  /** Returns the node whose namespaces a process enters, or empty if it runs in the host's. */
  private Optional<String> namespace(String process) {
    int slash = process.indexOf('/');
    return slash < 0 || network.isHostNode()
        ? Optional.empty()
        : Optional.of(process.substring(0, slash));
  }

  private ComponentConfig kubelet(LocalNode place) {
    String node = place.name();
    ComponentArgsBuilder arguments =
        new ComponentArgsBuilder("kubelet")
            .add("--kubeconfig", layout.kubeconfig(node + "-kubelet"))
            .add("--node-name", node)
            .add("--node-ip", String.join(",", spec.addresses(place)))
            .add("--container-runtime-endpoint", "unix://" + layout.runtimeSocket(node))
            .add("--root-dir", layout.kubeletDirectory(node))
            .add("--port", ClusterNetworkDefaults.KUBELET_PORT)
            .add("--tls-cert-file", pki.certificate(CertificateSet.API_SERVER_NODE, node))
            .add("--tls-private-key-file", pki.key(CertificateSet.API_SERVER_NODE, node))
            .add("--client-ca-file", pki.caCertificate(CertificateSet.API_SERVER_NODE))
            .add("--container-runtime-ca-file", layout.runtimeCertificate(node))
            .add("--cluster-dns", network.dnsAddress())
            .add("--cluster-domain", network.domain())
            .add("--pod-infra-container-image", ImageArchive.PAUSE)
            .add("--datastore-dirs", layout.stores())
            .add("--other-log-dirs", layout.logs() + "," + layout.eventArchive())
            .add("--cgroup-root", "/" + spec.slot().cgroup() + "/" + node);
    if (!network.isHostNode()) {
      arguments.add("--host-gateway-ip", network.address());
    }
    new KubeletConfigDirectory(spec, node).flags().forEach(arguments::flag);
    String server = url(place.address(), ClusterNetworkDefaults.KUBELET_PORT);
    String probeKubeconfig =
        spec.hasControlPlane()
            ? kubeconfigs.kubeletProbe(server)
            : kubeconfigs.selfProbe(server, node);
    HealthProbe probe = new HealthProbe.Https(probeKubeconfig, "/healthz", "/healthz");
    return new ComponentConfig(node + "/kubelet", arguments, probe);
  }

  private ComponentConfig proxy(LocalNode place) {
    String node = place.name();
    String address = place.address();
    ComponentArgsBuilder arguments =
        new ComponentArgsBuilder("proxy")
            .add("--kubeconfig", layout.kubeconfig(node + "-proxy"))
            .add("--node-name", node)
            .add("--node-ip", address)
            .add("--proxy-mode", spec.proxyMode().flagValue())
            .add("--cluster-cidr", network.podCidr())
            .add("--service-cluster-ip-range", network.serviceCidr())
            .add("--cni-conf-dir", layout.cniConfiguration(node))
            .add("--cni-data-dir", layout.cniData(node))
            .add("--cni-bin-dir", ContainerdSetup.cniBinDirectory(layout, node))
            .add("--cni-root", StandardPaths.cniRoot(spec, node))
            .add("--node-kubeconfig", layout.kubeconfig(node + "-kubelet"))
            .add("--node-cert-file", pki.certificate(CertificateSet.NODE, node))
            .add("--node-key-file", pki.key(CertificateSet.NODE, node))
            .add("--node-ca-file", pki.caCertificate(CertificateSet.NODE))
            .add("--cluster-dns", network.dnsAddress())
            .add("--cluster-domain", network.domain())
            .add(
                "--upstream-dns",
                network.isHostNode() ? HOST_RESOLV_CONF : layout.nodeResolvConf());
    if (!network.isHostNode()) {
      arguments.flag("--relay-loopback-ports");
    }
    // A node that joined with an older release has no node-to-node certificate, and uses its
    // serving certificate.
    boolean hasNodeCertificate = Files.exists(pki.certificate(CertificateSet.NODE, node));
    CertificateSet set = hasNodeCertificate ? CertificateSet.NODE : CertificateSet.API_SERVER_NODE;
    arguments.healthEndpoint(address, ClusterNetworkDefaults.PROXY_PORT, set, node, pki);
    String server = url(address, ClusterNetworkDefaults.PROXY_PORT);
    String probeKubeconfig =
        spec.hasControlPlane()
            ? kubeconfigs.healthProbe(server)
            : hasNodeCertificate
                ? kubeconfigs.peerProbe(server, node)
                : kubeconfigs.selfProbe(server, node);
    HealthProbe probe = new HealthProbe.Https(probeKubeconfig, "/readyz", "/livez");
    return new ComponentConfig(node + "/proxy", arguments, probe);
  }

  /** The gateway listens on the node's ports, so by default it publishes the node's addresses. */
  private ComponentConfig gateway(LocalNode place) {
    ComponentArgsBuilder arguments =
        new ComponentArgsBuilder("gateway")
            .add("--kubeconfig", layout.kubeconfig("gateway"))
            .add("--listen-address", network.families().contains(IpFamily.IPV6) ? "::" : "0.0.0.0")
            .add("--cluster-domain", network.domain())
            .add("--cluster-cidr", network.podCidr() + "," + network.serviceCidr())
            .healthEndpoint(
                place.address(), ClusterNetworkDefaults.GATEWAY_PORT, place.name(), pki);
    if (!spec.arguments().hasSharedGatewayAddress()) {
      spec.addresses(place).forEach(address -> arguments.add("--publish-address", address));
    }
    if (!spec.ingress().loadBalancerPool().isEmpty()) {
      arguments.add("--node", place.name() + "=" + place.address());
    }
    HealthProbe probe = healthProbe(place.address(), ClusterNetworkDefaults.GATEWAY_PORT);
    return new ComponentConfig(place.name() + "/gateway", arguments, probe);
  }

  /** Returns a process that runs one component. */
  private ProcessSpec dedicatedProcess(ComponentConfig component, JvmRole role) {
    return process(
        component.name(), List.of(component), role, component.arguments().withOverrides(spec));
  }

  /** Returns one process with this name in shared mode, or else one per component. */
  private List<ProcessSpec> processesFor(
      String name, List<ComponentConfig> components, JvmRole role) {
    if (spec.processes() != ProcessMode.SHARED) {
      return components.stream().map(component -> dedicatedProcess(component, role)).toList();
    }
    List<String> args = new ArrayList<>(List.of(ComponentLauncher.TOGETHER));
    for (ComponentConfig component : components) {
      if (args.size() > 1) {
        args.add(ComponentLauncher.SEPARATOR);
      }
      args.addAll(component.arguments().withOverrides(spec));
    }
    return List.of(process(name, components, role, args));
  }

  private ProcessSpec process(
      String name, List<ComponentConfig> components, JvmRole role, List<String> arguments) {
    return new ProcessSpec(
        name,
        namespace(name),
        ComponentLauncher.command(role.options(spec), arguments),
        ComponentLauncher.withSettingsHash(
            ComponentLauncher.environment(spec, name, role), arguments + role.options(spec)),
        layout.log(name),
        components.stream()
            .map(component -> new SupervisedComponent(component.name(), component.probe()))
            .toList());
  }
}
