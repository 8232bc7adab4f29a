package kontiki.node.host;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import kontiki.node.host.bringup.Clusters;
import kontiki.node.host.bringup.MachineLock;
import kontiki.node.host.bringup.Timeline;
import kontiki.node.host.cluster.ApiServers;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.KubeletFolder;
import kontiki.node.host.cluster.Processes;
import kontiki.node.host.cluster.Site;
import kontiki.node.host.configuration.KubeadmFile;
import kontiki.node.host.join.CertificateOrder;
import kontiki.node.host.join.ClusterSettings;
import kontiki.node.host.join.Discovery;
import kontiki.node.host.join.JoinTarget;
import kontiki.node.host.join.KubeletConfigMap;
import kontiki.node.host.join.SharedArguments;
import kontiki.node.host.machine.MachineAddress;
import kontiki.node.host.machine.Preflight;
import kontiki.node.host.plane.SealedAuthorities;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.KeyPin;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kontiki join}: joins this host to a cluster whose control plane runs elsewhere. */
@Command(
    name = "join",
    subcommands = StepCommand.class,
    mixinStandardHelpOptions = true,
    description = {
      "Join this host to a cluster that was created with '" + Called.IN_HELP + " init'.",
      "Requires root. Running it again changes nothing and needs no address or token."
    },
    footer = {
      "",
      "Example, as printed by 'kontiki token create --print-join-command' on the control plane:",
      "  sudo " + Called.IN_HELP + " join 10.0.0.5:6443 --token abcdef.0123456789abcdef \\",
      "    --discovery-token-ca-cert-hash sha256:...",
      "Add --control-plane --certificate-key ... to join as an additional control plane.",
      "",
      "'sudo " + Called.IN_HELP + " reset' undoes it."
    })
public final class JoinCommand implements Callable<Integer> {
  /** The arguments that a first join needs, from the command line or a configuration file. */
  static final List<String> NEEDED =
      List.of("HOST:PORT", "--token", "--discovery-token-ca-cert-hash");

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      arity = "0..1",
      paramLabel = "HOST:PORT",
      description = "The address of the cluster's API server.")
  private @Nullable String endpoint;

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description = "A bootstrap token created on the control plane.")
  private @Nullable String token;

  @Option(
      names = "--discovery-token-ca-cert-hash",
      paramLabel = "sha256:HASH",
      description = "The hash of the cluster CA's public key, used to verify the API server.")
  private List<String> pins = List.of();

  @Option(
      names = "--node-name",
      paramLabel = "NAME",
      description = "The node name (default: the host name).")
  private @Nullable String node;

  @Option(
      names = "--control-plane",
      description = "Join as a control plane, with an etcd member and an API server.")
  private boolean controlPlane;

  @Option(
      names = "--certificate-key",
      paramLabel = "KEY",
      description = "The key for --control-plane, as printed by 'init phase upload-certs'.")
  private @Nullable String certificateKey;

  @Option(
      names = "--apiserver-advertise-address",
      paramLabel = "ADDRESS",
      description =
          "The address at which other nodes reach this host (default: that of the route to the"
              + " cluster).")
  private @Nullable String address;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The data directory (default: /var/lib/kontiki).")
  private @Nullable Path dataDirectory;

  @Option(
      names = Configured.FLAG,
      paramLabel = "FILE",
      description = "A kubeadm JoinConfiguration file. Flags override it.")
  private @Nullable Path config;

  @Option(
      names = KubeadmFile.KUBELET_FLAG,
      hidden = true,
      description = "The KubeletConfiguration from --config.")
  private String kubelet = "";

  @Mixin private NodeIpFlag nodeIp = new NodeIpFlag();
  @Mixin private ProxyModeFlag proxyMode = new ProxyModeFlag();
  @Mixin private ComponentFlags components = new ComponentFlags();
  @Mixin private RegistryFlags registries = new RegistryFlags();
  @Mixin private Steps steps = new Steps();

  @Option(names = "--yes", description = "Install missing packages without asking.")
  private boolean yes;

  public JoinCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (config != null) {
      return Configured.run(
          spec, config, Objects.requireNonNull(ConfigCommand.READ.get(spec.name())));
    }
    proxyMode.check();
    registries.check();
    if (controlPlane && wants(Step.CERTS) && !wants(Step.START)) {
      throw wrong(
          "a control plane gets its certificates while it joins etcd: run all phases of 'join'");
    }
    Timeline timeline = new Timeline(out());
    Start start =
        new Start(spec, timeline, yes)
            .checking(wants(Step.PREFLIGHT))
            .withService(wants(Step.ENABLE));
    Path folder = Clusters.folder(dataDirectory);
    if (start.report(Preflight.basics(folder))) {
      return Main.FAILED;
    }
    try (MachineLock lock = MachineLock.take()) {
      assert lock != null;
      Clusters.checkFolder(folder);
      Clusters.checkOnlyHere(folder);
      Optional<ClusterSpec> known = Clusters.in(folder);
      if (known.isPresent()) {
        checkSame(known.get());
      }
      return known.isPresent() && Clusters.hasJoined(known.get())
          ? goOn(components.choose(proxyMode.choose(known.get())), start)
          : join(folder, start, timeline);
    }
  }

  private boolean wants(Step step) {
    return steps.wanted().contains(step);
  }

  private void checkSame(ClusterSpec known) throws IOException {
    boolean hasBegun = known.hasControlPlane() && known.joined().isEmpty();
    boolean isOther =
        hasBegun
            || (controlPlane && !known.hasControlPlane())
            || (node != null && !node.equals(known.site().node()));
    if (isOther && (hasBegun || Clusters.hasJoined(known))) {
      throw new IOException(
          "this host is already "
              + (known.site().isMachine() ? "node " + known.site().node() + " of" : "used by")
              + " the cluster in "
              + known.dataDirectory()
              + ": run '"
              + Called.NAME
              + " "
              + known.ending()
              + "' first");
    }
  }

  private int goOn(ClusterSpec known, Start start) throws IOException, InterruptedException {
    boolean hasNewRegistries = registries.save(known);
    boolean runs = wants(Step.START) && start.isUnneeded(known, hasNewRegistries);
    if (!runs && !start.isPossible(known, true)) {
      return Main.FAILED;
    }
    boolean starts = wants(Step.START) && !runs;
    if (starts) {
      start.run(known);
    }
    return finish(known, start, starts);
  }

  private int finish(ClusterSpec cluster, Start start, boolean hasStarted) throws IOException {
    if (hasStarted) {
      farewell(cluster);
    } else if (wants(Step.ENABLE)) {
      start.atBoot(cluster);
    }
    return 0;
  }

  private int join(Path folder, Start start, Timeline timeline)
      throws IOException, InterruptedException {
    if (!wants(Step.PREFLIGHT) && !wants(Step.CERTS)) {
      throw new IOException("this host has not joined yet: run 'join phase certs' first");
    }
    BootstrapToken secret = checkArguments();
    String server = Objects.requireNonNull(endpoint);
    List<String> named = new ArrayList<>(nodeIp.named(address));
    named.add(
        MachineAddress.towards(IpAddresses.text(InetAddress.getByName(ApiServers.host(server)))));
    String name = node == null ? MachineAddress.hostName() : node;
    JoinTarget target = new Discovery(server, secret, pins).find();
    timeline.step("found the cluster at " + server + "; verified the token and the CA");
    try (ApiClient api = ApiClient.connect(target.asNewcomer(secret, server))) {
      ClusterSettings settings = ClusterSettings.read(api);
      Site site = site(name, named, URI.create(api.server()).getAuthority(), settings);
      if (start.report(site.problems())) {
        return Main.FAILED;
      }
      ClusterSpec machine =
          proxyMode
              .choose(worker(folder, site))
              .withArguments(SharedArguments.read(api, controlPlane));
      ClusterSpec planned =
          components.choose(controlPlane ? PlaneJoin.planned(machine, settings) : machine);
      ClusterSpec cluster = machine.withArguments(planned.arguments());
      if (!wants(Step.CERTS)) {
        return start.isPossible(planned, false) ? 0 : Main.FAILED;
      }
      registries.save(cluster);
      new KubeletFolder(cluster, name)
          .takeOver(kubelet.isEmpty() ? KubeletConfigMap.shared(api) : kubelet);
      if (controlPlane) {
        String key = Objects.requireNonNull(certificateKey);
        ClusterSpec joined = new PlaneJoin(start, timeline).run(cluster, settings, api, key);
        return finish(joined, start, true);
      }
      if (!start.isPossible(cluster, false)) {
        return Main.FAILED;
      }
      Files.createDirectories(folder);
      cluster.write(cluster.layout().spec());
      order(cluster, target, settings, api, timeline);
      if (wants(Step.START)) {
        start.run(cluster);
      }
      return finish(cluster, start, wants(Step.START));
    }
  }

  private static Site site(String name, List<String> named, String server, ClusterSettings settings)
      throws IOException {
    List<String> own = MachineAddress.ofFamilies(IpFamily.ofAll(settings.serviceRange()), named);
    return new Site(
        name,
        own.getFirst(),
        server,
        List.of(),
        settings.podRange(),
        settings.serviceRange(),
        settings.domain(),
        "",
        Site.second(own));
  }

  private static ClusterSpec worker(Path folder, Site site) throws IOException {
    String id = UUID.randomUUID().toString();
    return new ClusterSpec(
        id, ClusterSpec.thisMachine(), folder, 0, 1, Processes.SHARED, Optional.empty(), site);
  }

  private BootstrapToken checkArguments() {
    if (endpoint == null || token == null || pins.isEmpty()) {
      throw wrong(
          String.join(", ", NEEDED)
              + " are required: '"
              + Called.NAME
              + " token create --print-join-command' on the control plane prints the full command");
    }
    checkValues();
    if (controlPlane != (certificateKey != null)) {
      throw wrong(
          "--control-plane and --certificate-key must be used together: "
              + SealedAuthorities.NEW_KEY);
    }
    return BootstrapToken.parse(token);
  }

  /** Validates the format of the arguments that are present. */
  void checkValues() {
    if (endpoint != null && !endpoint.matches(ApiServers.HOST + ":[0-9]{1,5}")) {
      throw wrong("'" + endpoint + "' is not HOST:PORT, such as 10.0.0.5:6443 or [fd00::5]:6443");
    }
    UploadCertsCommand.check(spec, certificateKey);
    for (String pin : pins) {
      if (!KeyPin.isOne(pin)) {
        throw wrong(
            "'" + pin + "' is not a valid hash: expected sha256: and 64 hexadecimal digits");
      }
    }
    try {
      Optional<BootstrapToken> unused = Optional.ofNullable(token).map(BootstrapToken::parse);
    } catch (IllegalArgumentException other) {
      throw wrong("--token: " + other.getMessage());
    }
  }

  private ParameterException wrong(String what) {
    return new ParameterException(spec.commandLine(), what);
  }

  /**
   * Requests the node's client certificate with the bootstrap token, then its other certificates
   * with the client certificate.
   */
  private static void order(
      ClusterSpec cluster,
      JoinTarget target,
      ClusterSettings settings,
      ApiClient newcomer,
      Timeline timeline)
      throws IOException, InterruptedException {
    Site site = cluster.site();
    PkiDirectory pki = PkiDirectory.empty(cluster.layout().pki());
    pki.trust(CertificateSet.API_SERVER, target.authority());
    pki.trust(CertificateSet.API_SERVER_NODE, settings.kubeletClients());
    CertificateOrder order = new CertificateOrder(pki, site.node(), timeline::step);
    order.orderClient(newcomer);
    new Kubeconfigs(pki, site).write(cluster);
    Path own = cluster.layout().kubeconfig(site.node() + "-kubelet");
    try (ApiClient api = ApiClient.connect(KubeConfig.load(own))) {
      order.orderServing(api, site.addresses());
      if (!settings.nodes().isEmpty()) {
        pki.trust(CertificateSet.NODE, settings.nodes());
        order.orderBetweenNodes(api, site.addresses());
      }
    }
    timeline.step("certificates are in " + pki.root());
  }

  private void farewell(ClusterSpec cluster) {
    out()
        .println(
            "This host is node "
                + cluster.site().node()
                + (cluster.hasControlPlane()
                    ? " and a control plane of the cluster. '"
                        + Called.NAME
                        + " status' shows how many failures etcd tolerates."
                    : " of the cluster at "
                        + cluster.site().server()
                        + ". Run 'kubectl get nodes' on the control plane to see it."));
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
