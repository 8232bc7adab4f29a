package kontiki.node.host.supervise;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.JoinedStore;
import kontiki.node.host.cluster.KubeletFolder;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.NodePlace;
import kontiki.node.host.cluster.Processes;
import kontiki.node.host.cluster.SecretKeys;
import kontiki.node.host.cluster.Site;
import kontiki.node.host.machine.Cgroups;
import kontiki.node.host.machine.Engine;
import kontiki.node.kubelet.image.ImageArchive;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/**
 * Defines a cluster's processes, the components in each, and all their flags in one place. Has no
 * side effects, and reads only the location of this executable and the keys and settings on disk.
 */
public final class Topology {

  public static final String SUPERVISOR = "supervisor";
  public static final String API_SERVER = "apiserver";

  /**
   * How long revision history is kept for inspecting and undoing changes. It takes about 10 MB per
   * hour.
   */
  private static final String HISTORY = "6h";

  /** Lists the upstream name servers for names outside the cluster. */
  private static final Path RESOLVER = Path.of("/etc/resolv.conf");

  private static final String LOOPBACK = "127.0.0.1";
  private static final String CONTROL_PLANE = "control-plane";
  private static final String NODE = "/node";

  /** A component, with the JVM options that it uses when it has its own process. */
  private record Role(String name, JvmOptions options, Arguments arguments, Probe probe) {}

  private final ClusterSpec spec;
  private final Layout layout;
  private final PkiDirectory pki;
  private final Site site;
  private final Kubeconfigs kubeconfigs;

  public Topology(ClusterSpec spec, PkiDirectory pki) {
    this.spec = spec;
    this.layout = spec.layout();
    this.pki = pki;
    this.site = spec.site();
    this.kubeconfigs = new Kubeconfigs(pki, site);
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
    spec.places().forEach(place -> addNode(place, processes));
    return processes;
  }

  private void addControlPlane(List<ProcessSpec> processes) {
    List<Role> stores = spec.memberNumbers().map(this::store).toList();
    List<Role> control = new ArrayList<>(List.of(apiServer(), controllers(), scheduler()));
    if (isShared() && stores.size() == 1 && spec.joined().isEmpty()) {
      control.addFirst(stores.getFirst());
    } else {
      // With several members, each gets its own process so that the cluster survives losing one. A
      // joined member is separate too, so it keeps running when the local API server switches to
      // it.
      stores.forEach(store -> processes.add(alone(store)));
    }
    if (isShared()) {
      processes.add(together(CONTROL_PLANE, control, JvmOptions.CONTROL_PLANE));
    } else {
      control.forEach(role -> processes.add(alone(role)));
    }
  }

  private boolean isShared() {
    return spec.processes() == Processes.SHARED;
  }

  private void addNode(NodePlace place, List<ProcessSpec> processes) {
    processes.add(engine(place.name()));
    List<Role> roles = new ArrayList<>(List.of(kubelet(place), proxy(place)));
    boolean hasGateway = spec.waysIn().gateway() && place.equals(spec.places().getFirst());
    if (hasGateway) {
      roles.add(gateway(place));
    }
    if (isShared()) {
      JvmOptions options = hasGateway ? JvmOptions.NODE_WITH_GATEWAY : JvmOptions.NODE;
      processes.add(together(place.name() + NODE, roles, options));
    } else {
      roles.forEach(role -> processes.add(alone(role)));
    }
  }

  public static String storeName(int member) {
    return "store-" + Addresses.memberName(member);
  }

  public static String engineName(int node) {
    return engineName(Addresses.nodeName(node));
  }

  public static String engineName(String node) {
    return node + "/containerd";
  }

  private Role store(int number) {
    String member = Addresses.memberName(number);
    // Other hosts reach a member at its host's address. Local clients use loopback, so they do not
    // depend on that address.
    String host = site.isMachine() ? site.address() : LOOPBACK;
    String local = url(LOOPBACK, Addresses.clientPort(number));
    String client = url(host, Addresses.clientPort(number));
    String peer = url(host, Addresses.peerPort(number));
    String all =
        spec.joined()
            .map(JoinedStore::members)
            .orElseGet(() ->
                spec.memberNumbers()
                    .map(
                        one -> Addresses.memberName(one) + "=" + url(host, Addresses.peerPort(one)))
                    .collect(Collectors.joining(",")));
    Arguments arguments =
        new Arguments("etcd")
            .add("--name", spec.joined().isPresent() ? site.node() : member)
            .add("--data-dir", layout.store(member))
            .add("--listen-client-urls", client.equals(local) ? local : local + "," + client)
            .add("--advertise-client-urls", client)
            .add("--listen-peer-urls", peer)
            .add("--initial-advertise-peer-urls", peer)
            .add("--initial-cluster", all)
            .add("--initial-cluster-state", spec.joined().isPresent() ? "existing" : "new")
            .add("--initial-cluster-token", spec.id())
            .add("--cert-file", pki.certificate(CertificateSet.STORE_CLIENT, member))
            .add("--key-file", pki.key(CertificateSet.STORE_CLIENT, member))
            .add("--trusted-ca-file", pki.authority(CertificateSet.STORE_CLIENT))
            .flag("--client-cert-auth")
            .add("--peer-cert-file", pki.certificate(CertificateSet.STORE_PEER, member))
            .add("--peer-key-file", pki.key(CertificateSet.STORE_PEER, member))
            .add("--peer-trusted-ca-file", pki.authority(CertificateSet.STORE_PEER))
            .flag("--peer-client-cert-auth");
    Probe probe = new Probe.Https(kubeconfigs.storeProbe(local), "/health", "/livez");
    return new Role(storeName(number), JvmOptions.ETCD, arguments, probe);
  }

  private Role apiServer() {
    Arguments arguments =
        new Arguments("apiserver")
            .add(
                "--etcd-servers",
                spec.joined()
                    .flatMap(JoinedStore::through)
                    .orElseGet(() -> String.join(",", Addresses.storeEndpoints(spec.members()))))
            .add("--etcd-cafile", pki.authority(CertificateSet.STORE_CLIENT))
            .add("--etcd-certfile", pki.certificate(CertificateSet.STORE_CLIENT, "apiserver"))
            .add("--etcd-keyfile", pki.key(CertificateSet.STORE_CLIENT, "apiserver"))
            .add("--etcd-compaction-interval", HISTORY)
            .add("--bind-address", LOOPBACK + "," + String.join(",", site.addresses()))
            .add("--secure-port", site.serverPort())
            .add("--advertise-address", site.address())
            .add("--tls-cert-file", pki.certificate(CertificateSet.API_SERVER, "apiserver"))
            .add("--tls-private-key-file", pki.key(CertificateSet.API_SERVER, "apiserver"))
            .add("--client-ca-file", pki.authority(CertificateSet.API_SERVER))
            .add("--node-client-ca-file", pki.authority(CertificateSet.API_SERVER_NODE))
            .add("--service-account-key-file", pki.serviceAccountPublicKey())
            .add("--service-account-signing-key-file", pki.serviceAccountKey())
            .add("--service-account-issuer", "https://kubernetes.default.svc." + site.domain())
            .add("--service-cluster-ip-range", site.serviceRange())
            .add("--service-node-port-range", "30000-32767")
            .add(
                "--kubelet-client-certificate",
                pki.certificate(CertificateSet.API_SERVER_NODE, "apiserver"))
            .add("--kubelet-client-key", pki.key(CertificateSet.API_SERVER_NODE, "apiserver"))
            .add("--kubelet-certificate-authority", pki.authority(CertificateSet.API_SERVER_NODE))
            .add(
                "--proxy-client-cert-file",
                pki.certificate(CertificateSet.API_SERVER, "front-proxy"))
            .add("--proxy-client-key-file", pki.key(CertificateSet.API_SERVER, "front-proxy"))
            .add("--requestheader-client-ca-file", pki.authority(CertificateSet.API_SERVER))
            // The same CA signs other clients, which must not be able to act as a front proxy.
            .add("--requestheader-allowed-names", "front-proxy-client")
            .add("--enable-bootstrap-token-auth", site.isMachine());
    Path secrets = SecretKeys.in(pki.root());
    if (Files.exists(secrets)) {
      arguments
          .add("--encryption-provider-config", secrets)
          .flag("--encryption-provider-config-automatic-reload");
    }
    Probe probe = new Probe.Https(kubeconfigs.client("admin"), "/readyz", "/livez");
    return new Role(API_SERVER, JvmOptions.APISERVER, arguments, probe);
  }

  private Role controllers() {
    Arguments arguments =
        new Arguments("controllers")
            .add("--kubeconfig", layout.kubeconfig("controllers"))
            .add("--root-ca-file", pki.authority(CertificateSet.API_SERVER))
            .add("--service-account-private-key-file", pki.serviceAccountKey())
            .add("--cluster-cidr", site.podRange())
            .add("--cluster-dns", site.dnsAddress())
            .add("--node-disk-class", "standard")
            .signing("kube-apiserver-client", CertificateSet.API_SERVER, pki)
            .signing("kubelet-client", CertificateSet.API_SERVER_NODE, pki)
            .signing("kubelet-serving", CertificateSet.API_SERVER_NODE, pki)
            .signing("node-to-node", CertificateSet.NODE, pki)
            .election(spec)
            .health(LOOPBACK, Addresses.CONTROLLERS_PORT, PkiDirectory.HEALTH, pki);
    if (!site.isMachine()) {
      // A change in load takes two periods to show fully, which is too slow for interactive use
      // with the default.
      arguments.add("--horizontal-pod-autoscaler-sync-period", "10s");
    }
    if (!spec.waysIn().balancerPool().isEmpty()) {
      arguments.add("--load-balancer-pool", spec.waysIn().balancerPool());
    }
    Probe probe = health(LOOPBACK, Addresses.CONTROLLERS_PORT);
    return new Role("controllers", JvmOptions.CONTROLLERS, arguments, probe);
  }

  private Role scheduler() {
    Arguments arguments =
        new Arguments("scheduler")
            .add("--kubeconfig", layout.kubeconfig("scheduler"))
            .election(spec)
            .health(LOOPBACK, Addresses.SCHEDULER_PORT, PkiDirectory.HEALTH, pki);
    Probe probe = health(LOOPBACK, Addresses.SCHEDULER_PORT);
    return new Role("scheduler", JvmOptions.SCHEDULER, arguments, probe);
  }

  private static String url(String address, int port) {
    return "https://" + IpAddresses.withPort(address, port);
  }

  private Probe health(String address, int port) {
    return new Probe.Https(kubeconfigs.healthProbe(url(address, port)), "/readyz", "/livez");
  }

  private ProcessSpec engine(String node) {
    String name = engineName(node);
    SortedMap<String, String> settings = Engine.environment(layout, node);
    SortedMap<String, String> environment =
        Launcher.withSettings(Launcher.mark(spec, name), settings);
    environment.putAll(settings);
    return new ProcessSpec(
        name,
        namespace(name),
        List.of("containerd", "-c", layout.node(node).resolve("containerd.toml").toString()),
        environment,
        layout.log(name),
        List.of(new Component(name, new Probe.Engine(layout.engineSocket(node)))));
  }

  /** Returns the node whose namespaces a process enters, or empty if it runs in the host's. */
  private Optional<String> namespace(String process) {
    int slash = process.indexOf('/');
    return slash < 0 || site.isMachine()
        ? Optional.empty()
        : Optional.of(process.substring(0, slash));
  }

  private Role kubelet(NodePlace place) {
    String node = place.name();
    Arguments arguments =
        new Arguments("kubelet")
            .add("--kubeconfig", layout.kubeconfig(node + "-kubelet"))
            .add("--node-name", node)
            .add("--node-ip", String.join(",", spec.addresses(place)))
            .add("--container-runtime-endpoint", "unix://" + layout.engineSocket(node))
            .add("--root-dir", layout.node(node).resolve("kubelet"))
            .add("--port", Addresses.KUBELET_PORT)
            .add("--tls-cert-file", pki.certificate(CertificateSet.API_SERVER_NODE, node))
            .add("--tls-private-key-file", pki.key(CertificateSet.API_SERVER_NODE, node))
            .add("--client-ca-file", pki.authority(CertificateSet.API_SERVER_NODE))
            .add("--container-runtime-ca-file", layout.engineCertificate(node))
            .add("--cluster-dns", site.dnsAddress())
            .add("--cluster-domain", site.domain())
            .add("--pod-infra-container-image", ImageArchive.PAUSE)
            .add("--cgroup-root", "/" + Cgroups.ROOT + "/" + node);
    new KubeletFolder(spec, node).flags().forEach(arguments::flag);
    String server = url(place.address(), Addresses.KUBELET_PORT);
    String access =
        spec.hasControlPlane()
            ? kubeconfigs.kubeletProbe(server)
            : kubeconfigs.ownProbe(server, node);
    Probe probe = new Probe.Https(access, "/healthz", "/healthz");
    return new Role(node + "/kubelet", JvmOptions.KUBELET, arguments, probe);
  }

  private Role proxy(NodePlace place) {
    String node = place.name();
    String address = place.address();
    Arguments arguments =
        new Arguments("proxy")
            .add("--kubeconfig", layout.kubeconfig(node + "-proxy"))
            .add("--node-name", node)
            .add("--node-ip", address)
            .add("--proxy-mode", spec.proxyMode().flagValue())
            .add("--cluster-cidr", site.podRange())
            .add("--service-cluster-ip-range", site.serviceRange())
            .add("--cni-conf-dir", layout.cniConfiguration(node))
            .add("--cni-data-dir", layout.cniData(node))
            .add("--node-kubeconfig", layout.kubeconfig(node + "-kubelet"))
            .add("--node-cert-file", pki.certificate(CertificateSet.NODE, node))
            .add("--node-key-file", pki.key(CertificateSet.NODE, node))
            .add("--node-ca-file", pki.authority(CertificateSet.NODE))
            .add("--cluster-dns", site.dnsAddress())
            .add("--cluster-domain", site.domain())
            .add("--upstream-dns", site.isMachine() ? RESOLVER : layout.nodeResolvConf());
    if (site.isMachine()) {
      arguments.add("--cni-bin-dir", Engine.cniPrograms(layout, node));
    }
    // A node that joined with an older release has no node-to-node certificate, and uses its
    // serving certificate.
    boolean hasOwn = Files.exists(pki.certificate(CertificateSet.NODE, node));
    CertificateSet set = hasOwn ? CertificateSet.NODE : CertificateSet.API_SERVER_NODE;
    arguments.health(address, Addresses.PROXY_PORT, set, node, pki);
    String server = url(address, Addresses.PROXY_PORT);
    String access =
        spec.hasControlPlane()
            ? kubeconfigs.healthProbe(server)
            : hasOwn ? kubeconfigs.peerProbe(server, node) : kubeconfigs.ownProbe(server, node);
    Probe probe = new Probe.Https(access, "/readyz", "/livez");
    return new Role(node + "/proxy", JvmOptions.PROXY, arguments, probe);
  }

  /** The gateway listens on the node's ports, so it publishes the node's addresses. */
  private Role gateway(NodePlace place) {
    Arguments arguments =
        new Arguments("gateway")
            .add("--kubeconfig", layout.kubeconfig("gateway"))
            .add("--listen-address", site.families().contains(IpFamily.IPV6) ? "::" : "0.0.0.0")
            .add("--cluster-domain", site.domain())
            .add("--cluster-cidr", site.podRange() + "," + site.serviceRange())
            .health(place.address(), Addresses.GATEWAY_PORT, place.name(), pki);
    spec.addresses(place).forEach(address -> arguments.add("--publish-address", address));
    if (!spec.waysIn().balancerPool().isEmpty()) {
      arguments.add("--node", place.name() + "=" + place.address());
    }
    Probe probe = health(place.address(), Addresses.GATEWAY_PORT);
    return new Role(place.name() + "/gateway", JvmOptions.GATEWAY, arguments, probe);
  }

  /** Returns a process that runs one component. */
  private ProcessSpec alone(Role role) {
    return process(
        role.name(), List.of(role), role.options(), role.arguments().with(spec.arguments()));
  }

  /** Returns a process that runs several components. */
  private ProcessSpec together(String name, List<Role> roles, JvmOptions options) {
    List<String> words = new ArrayList<>(List.of(Launcher.TOGETHER));
    for (Role role : roles) {
      if (words.size() > 1) {
        words.add(Launcher.AND);
      }
      words.addAll(role.arguments().with(spec.arguments()));
    }
    return process(name, roles, options, words);
  }

  private ProcessSpec process(
      String name, List<Role> roles, JvmOptions options, List<String> arguments) {
    return new ProcessSpec(
        name,
        namespace(name),
        Launcher.command(options, layout, arguments),
        Launcher.withSettings(Launcher.environment(spec, name, options), arguments),
        layout.log(name),
        roles.stream().map(role -> new Component(role.name(), role.probe())).toList());
  }
}
