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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneRemover;
import kontiki.node.setup.bootstrap.controlplane.EtcdMembership;
import kontiki.node.setup.bootstrap.controlplane.KubeconfigApiServerUpdater;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.ClusterStarter;
import kontiki.node.setup.cli.HostCommand;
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
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;

/**
 * Joins this host to a cluster as an additional control plane. Steps that can fail locally run
 * first: the etcd member is added only when the host is prepared, and counts toward quorum only
 * once it has caught up. A host that fails before then is not part of the cluster and can join
 * again.
 */
final class ControlPlaneJoin {
  private final HostCommand command;
  private final ClusterStarter starter;
  private final StepPrinter printer;

  ControlPlaneJoin(HostCommand command, ClusterStarter starter, StepPrinter printer) {
    this.command = command;
    this.starter = starter;
    this.printer = printer;
  }

  /**
   * Performs the join.
   *
   * @param node this host's spec as a worker; its {@code server} is an API server that has
   *     responded
   * @param bootstrapClient a client that uses the bootstrap token
   * @param key decrypts the certificates that another control plane has uploaded
   * @return the updated spec
   */
  ClusterSpec run(
      ClusterSpec node, KubeadmConfigMap settings, ApiClient bootstrapClient, String key)
      throws IOException, InterruptedException {
    String server = node.network().server();
    ClusterSpec planned = planned(node, settings);
    Map<String, byte[]> files =
        ControlPlaneCertBundle.decrypt(downloadCertificates(bootstrapClient), key);
    if (command.reportProblems(planned.network().problems())
        || !starter.runPreflight(planned, false)) {
      throw new IOException("this host cannot be a control plane yet; nothing was changed");
    }
    ClusterDataDirLayout layout = node.layout();
    Files.createDirectories(layout.root());
    node.write(layout.spec());
    Path stagingPki = layout.pki().resolveSibling("pki.new");
    DirectoryTrees.delete(stagingPki);
    ControlPlaneCertBundle.write(files, PkiDirectory.empty(stagingPki));
    SavedApiServerAddresses.write(layout, List.of(server));
    PkiDirectory pki = createCertificates(planned, stagingPki);
    KubeConfig admin =
        new KubeconfigGenerator(pki, planned.network())
            .admin()
            .withServers(List.of("https://" + server));
    try (ApiClient api = ApiClient.connect(admin)) {
      checkNodeName(api, node.network());
      List<String> servers = KubeconfigApiServerUpdater.liveServers(api);
      SavedApiServerAddresses.write(layout, servers);
      List<String> etcdEndpoints =
          servers.stream()
              .map(SavedApiServerAddresses::host)
              .map(EtcdMembership::clientUrl)
              .toList();
      // All API servers use the same port, because the kubernetes Service has one target port.
      ClusterSpec joining = planned(node, settings, portOf(servers.getFirst()));
      try (EtcdMembership members = EtcdMembership.connect(etcdEndpoints, pki)) {
        return joinEtcd(joining, members, stagingPki, api);
      }
    }
  }

  /**
   * Creates the certificates in a staging directory. If externally issued certificates are still
   * missing, the host keeps those it had.
   */
  private static PkiDirectory createCertificates(ClusterSpec planned, Path stagingPki)
      throws IOException {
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
        new ExternalTrafficSettings(false, settings.balancerPool()),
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
          "a node named "
              + name
              + " already exists: choose another name with --node-name, or run 'kubectl delete node"
              + " "
              + name
              + "' if it was this host");
    }
  }

  private ClusterSpec joinEtcd(
      ClusterSpec planned, EtcdMembership members, Path stagingPki, ApiClient api)
      throws IOException, InterruptedException {
    ClusterDataDirLayout layout = planned.layout();
    NetworkSpec network = planned.network();
    String peer = EtcdMembership.peerUrl(network.address());
    String initialCluster = members.addLearner(network.node(), peer);
    ClusterSpec joined =
        planned.withJoined(new EtcdJoinState(initialCluster, members.soleVoterUrl()));
    DirectoryTrees.delete(layout.pki());
    Files.move(stagingPki, layout.pki(), StandardCopyOption.ATOMIC_MOVE);
    joined.write(layout.spec());
    printer.step("added this host to etcd; certificates are in " + layout.pki());

    CompletableFuture<Boolean> promotion = new CompletableFuture<>();
    Thread promoter =
        Thread.ofVirtual()
            .start(() -> {
              try {
                promotion.complete(members.promoteWhenReady(peer));
              } catch (IOException | InterruptedException | RuntimeException failed) {
                promotion.completeExceptionally(failed);
              }
            });
    try {
      starter.run(joined);
      printer.step(
          promotion.join()
              ? "this etcd member is now a voter"
              : "this etcd member is a learner, and becomes a voter when a third control plane"
                  + " joins");
    } catch (CompletionException failed) {
      throw new IOException(String.valueOf(failed.getCause()), failed);
    } finally {
      promoter.interrupt();
    }
    InitFinalizer.markControlPlane(api, network.node());
    return joined;
  }
}
