package kontiki.node.setup.cli.join;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.base.cli.Step;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneRemover;
import kontiki.node.setup.bootstrap.controlplane.EtcdMembership;
import kontiki.node.setup.bootstrap.controlplane.KubeconfigApiServerUpdater;
import kontiki.node.setup.bootstrap.join.VersionSkew;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.init.InitFinalizer;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.CertificatePlanner;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.EtcdJoinState;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.KubeadmConfigMap;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.NodeJoinResourceWriter;
import kontiki.node.setup.spec.ProgressMarker;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;

/**
 * The steps that only a control plane needs to join. Those that can fail locally run first: the
 * etcd member is added when the host is prepared, and counts toward quorum only once it has caught
 * up.
 */
record ControlPlaneJoin(StepPrinter printer) {
  /**
   * Downloads the CAs, and returns the step that installs them and writes a control plane's spec.
   *
   * @param node this host's spec as a worker; its {@code server} is an API server that has
   *     responded
   * @param bootstrapClient a client that uses the bootstrap token
   * @param key decrypts the certificates that another control plane has uploaded
   */
  Step createCertificates(
      ClusterSpec node, KubeadmConfigMap settings, ApiClient bootstrapClient, String key)
      throws IOException {
    Map<String, byte[]> files =
        ControlPlaneCertBundle.decrypt(downloadCertificates(bootstrapClient), key);
    return new Step(
        "install-cas",
        "Save the cluster's CAs and keys in %s, and issue this host's certificates."
            .formatted(node.layout().pki()),
        () -> install(node, settings, files));
  }

  private static void install(
      ClusterSpec node, KubeadmConfigMap settings, Map<String, byte[]> files) throws IOException {
    String server = node.network().server();
    ClusterSpec planned = planned(node, settings);
    ClusterDataDirLayout layout = node.layout();
    Path stagingPki = layout.pki().resolveSibling("pki.new");
    DirectoryTrees.delete(stagingPki);
    ControlPlaneCertBundle.write(files, PkiDirectory.empty(stagingPki));
    SavedApiServerAddresses.write(layout, List.of(server));
    PkiDirectory pki = issue(planned, stagingPki);
    KubeConfig admin =
        new KubeconfigGenerator(pki, planned.network())
            .admin()
            .withServers(List.of("https://" + server));
    try (ApiClient api = ApiClient.connect(admin)) {
      checkNodeName(api, node.network());
      List<String> servers = KubeconfigApiServerUpdater.liveServers(api);
      SavedApiServerAddresses.write(layout, servers);
      // All API servers use the same port, because the kubernetes Service has one target port.
      ClusterSpec joining = planned(node, settings, portOf(servers.getFirst()));
      DirectoryTrees.delete(layout.pki());
      Files.move(stagingPki, layout.pki(), StandardCopyOption.ATOMIC_MOVE);
      // From here on, a reset removes the member, which the next step adds.
      String self = node.network().node() + "=" + peerUrl(node);
      joining.withJoined(new EtcdJoinState(self, Optional.empty())).write(layout.spec());
    }
  }

  /**
   * Creates the certificates in a staging directory. If externally issued certificates are still
   * missing, the host keeps those it had.
   */
  private static PkiDirectory issue(ClusterSpec planned, Path stagingPki) throws IOException {
    ClusterDataDirLayout layout = planned.layout();
    if (Files.isDirectory(layout.pki())) {
      ControlPlaneCertBundle.addImported(
          PkiDirectory.open(layout.pki()), PkiDirectory.open(stagingPki));
    }
    try {
      return PkiDirectory.create(
          stagingPki, CertificatePlanner.plan(planned), InstantSource.system());
    } catch (PkiException failure) {
      for (Path created : List.of(stagingPki, layout.servers(), layout.spec())) {
        DirectoryTrees.delete(created);
      }
      ProgressMarker.SETUP.clear(layout);
      ProgressMarker.JOIN.clear(layout);
      throw failure;
    }
  }

  private static String portOf(String server) {
    return server.substring(server.lastIndexOf(':') + 1);
  }

  /**
   * Returns this host's spec as a control plane, as far as it is known before the other API servers
   * are listed.
   */
  static ClusterSpec planned(ClusterSpec node, KubeadmConfigMap settings) {
    String port =
        settings.endpoint().isEmpty()
            ? portOf(node.network().server())
            : String.valueOf(ClusterNetworkDefaults.API_PORT);
    return planned(node, settings, port);
  }

  private static ClusterSpec planned(ClusterSpec node, KubeadmConfigMap settings, String port) {
    NetworkSpec network = node.network();
    return new ClusterSpec(
        node.id(),
        node.machineId(),
        node.dataDirectory(),
        1,
        1,
        node.processes(),
        Optional.empty(),
        new NetworkSpec(
            network.node(),
            network.address(),
            IpAddresses.withPort(network.address(), Long.parseLong(port)),
            settings.extraSans(),
            network.podCidr(),
            network.serviceCidr(),
            network.domain(),
            settings.endpoint(),
            network.secondaryAddress()),
        new ExternalTrafficSettings(
            node.arguments().hasSharedGatewayAddress(), settings.balancerPool()),
        Optional.empty(),
        node.proxyMode(),
        false,
        node.arguments());
  }

  private static Map<String, String> downloadCertificates(ApiClient bootstrapClient)
      throws IOException {
    try {
      return bootstrapClient
          .resource(Secret.class)
          .inNamespace("kube-system")
          .get(NodeJoinResourceWriter.CERTS_SECRET)
          .getData();
    } catch (ApiException failure) {
      if (failure.isNotFound() || failure.isForbidden()) {
        throw new IOException(
            "the uploaded control-plane certificates are missing or expired (they last 2 hours): "
                + ControlPlaneCertBundle.NEW_KEY_HINT,
            failure);
      }
      throw failure;
    }
  }

  /** Rejects a name in use, because two hosts with one name would run each other's pods. */
  private static void checkNodeName(ApiClient api, NetworkSpec network) throws IOException {
    String name = network.node();
    Optional<Node> other = api.resource(Node.class).find(name);
    if (other
        .filter(one -> ControlPlaneRemover.isReadyOnOtherHost(one, network.address()))
        .isPresent()) {
      throw new IOException(
          ("a node named %s already exists: choose another name with --node-name, or run"
                  + " 'kontiki ctl delete node %s' if it was this host")
              .formatted(name, name));
    }
  }

  /**
   * Throws if an unfinished join would continue with another release than the cluster's, because
   * either was upgraded since it began.
   */
  static void requireCanResume(ClusterSpec cluster) throws IOException {
    ClusterDataDirLayout layout = cluster.layout();
    if (cluster.joined().isEmpty() || !ProgressMarker.SETUP.isSet(layout)) {
      return;
    }
    KubeConfig admin =
        new KubeconfigGenerator(PkiDirectory.open(layout.pki()), cluster.network()).admin();
    VersionSkew skew = VersionSkew.query(admin, otherServers(cluster));
    // Once its member is added, the other control planes may need this host for their quorum.
    if (ProgressMarker.JOIN.isSet(layout) || !skew.responses().isEmpty()) {
      skew.requireCanJoin(true);
    }
  }

  /** Returns the step that follows {@link #createCertificates}. It replaces an earlier attempt. */
  Step addMember(ClusterDataDirLayout layout) {
    return new Step(
        "add-etcd-member",
        "Add this host to etcd as a learner, and promote an earlier learner.",
        () -> {
          ClusterSpec cluster = ClusterSpec.read(layout.spec()).orElseThrow();
          try (EtcdMembership members = connect(cluster)) {
            String initialCluster = members.addLearner(cluster.network().node(), peerUrl(cluster));
            cluster
                .withJoined(new EtcdJoinState(initialCluster, members.soleVoterUrl()))
                .write(layout.spec());
          }
          ProgressMarker.JOIN.clear(layout);
          printer.step("added this host to etcd; certificates are in " + layout.pki());
        });
  }

  /** Returns the last steps. The first runs during the start, which needs a voter. */
  List<Step> finish(ClusterSpec cluster) {
    return List.of(
        new Step(
                "promote-etcd-member",
                "Make this host's member a voter, unless etcd would then have two.",
                () -> promote(cluster))
            .inParallel(),
        new Step(
            "mark-control-plane",
            "Label this node as a control plane.",
            () -> {
              try (ApiClient api = ApiClient.connect(KubeconfigGenerator.hostKubeconfig(cluster))) {
                api.awaitServer();
                InitFinalizer.markControlPlane(api, cluster.network().node());
              }
              ProgressMarker.SETUP.clear(cluster.layout());
            }));
  }

  private void promote(ClusterSpec cluster) throws IOException, InterruptedException {
    try (EtcdMembership members = connect(cluster)) {
      printer.step(
          members.promoteWhenReady(peerUrl(cluster))
              ? "this etcd member is now a voter"
              : "this etcd member is a learner, and becomes a voter when a third control plane"
                  + " joins");
    }
  }

  private static String peerUrl(ClusterSpec cluster) {
    return EtcdMembership.peerUrl(cluster.network().address());
  }

  /** Connects to the members on the other control planes. */
  private static EtcdMembership connect(ClusterSpec cluster)
      throws IOException, InterruptedException {
    List<String> endpoints =
        otherServers(cluster).stream()
            .map(SavedApiServerAddresses::host)
            .map(EtcdMembership::clientUrl)
            .toList();
    return EtcdMembership.connect(endpoints, PkiDirectory.open(cluster.layout().pki()));
  }

  private static List<String> otherServers(ClusterSpec cluster) throws IOException {
    return SavedApiServerAddresses.read(cluster).stream()
        .filter(server -> !server.equals(cluster.network().server()))
        .toList();
  }
}
