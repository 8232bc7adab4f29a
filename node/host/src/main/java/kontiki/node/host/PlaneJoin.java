package kontiki.node.host;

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
import kontiki.node.host.bringup.Timeline;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.cluster.ApiServers;
import kontiki.node.host.cluster.CertificateNames;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.JoinedStore;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.Site;
import kontiki.node.host.cluster.WaysIn;
import kontiki.node.host.join.ClusterSettings;
import kontiki.node.host.join.Introduction;
import kontiki.node.host.plane.Departure;
import kontiki.node.host.plane.SealedAuthorities;
import kontiki.node.host.plane.ServerWatch;
import kontiki.node.host.plane.StoreMembers;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.node.host.teardown.Trees;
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
final class PlaneJoin {
  private final Start start;
  private final Timeline timeline;

  PlaneJoin(Start start, Timeline timeline) {
    this.start = start;
    this.timeline = timeline;
  }

  /**
   * Performs the join.
   *
   * @param node this host's spec as a worker; its {@code server} is an API server that has
   *     responded
   * @param newcomer a client that uses the bootstrap token
   * @param key decrypts the certificates that another control plane has uploaded
   * @return the updated spec
   */
  ClusterSpec run(ClusterSpec node, ClusterSettings settings, ApiClient newcomer, String key)
      throws IOException, InterruptedException {
    String reached = node.site().server();
    ClusterSpec planned = planned(node, settings);
    Map<String, byte[]> files = SealedAuthorities.open(handedOn(newcomer), key);
    if (start.report(planned.site().problems()) || !start.isPossible(planned, false)) {
      throw new IOException("this host cannot be a control plane yet; nothing was changed");
    }
    Layout layout = node.layout();
    Files.createDirectories(layout.root());
    node.write(layout.spec());
    Path fresh = layout.pki().resolveSibling("pki.new");
    Trees.delete(fresh);
    SealedAuthorities.write(files, PkiDirectory.empty(fresh));
    ApiServers.write(layout, List.of(reached));
    PkiDirectory pki = certify(planned, fresh);
    KubeConfig admin =
        new Kubeconfigs(pki, planned.site()).admin().withServers(List.of("https://" + reached));
    try (ApiClient api = ApiClient.connect(admin)) {
      checkName(api, node.site());
      List<String> servers = ServerWatch.living(api);
      ApiServers.write(layout, servers);
      List<String> stores =
          servers.stream().map(ApiServers::host).map(StoreMembers::clientUrl).toList();
      // All API servers use the same port, because the kubernetes Service has one target port.
      ClusterSpec entering = planned(node, settings, portOf(servers.getFirst()));
      try (StoreMembers members = StoreMembers.connect(stores, pki)) {
        return enter(entering, members, fresh, api);
      }
    }
  }

  /**
   * Creates the certificates in a staging directory. If externally issued certificates are still
   * missing, the host keeps those it had.
   */
  private static PkiDirectory certify(ClusterSpec planned, Path fresh) throws IOException {
    Layout layout = planned.layout();
    if (Files.isDirectory(layout.pki())) {
      SealedAuthorities.addBrought(PkiDirectory.open(layout.pki()), PkiDirectory.open(fresh));
    }
    try {
      return PkiDirectory.create(fresh, CertificateNames.plan(planned), InstantSource.system());
    } catch (PkiException lacking) {
      for (Path made : List.of(fresh, layout.servers(), layout.spec())) {
        Trees.delete(made);
      }
      throw lacking;
    }
  }

  private static String portOf(String server) {
    return server.substring(server.lastIndexOf(':') + 1);
  }

  /**
   * Returns this host's spec as a control plane, as far as it is known before the other API servers
   * are listed.
   */
  static ClusterSpec planned(ClusterSpec node, ClusterSettings settings) {
    String port =
        settings.endpoint().isEmpty()
            ? portOf(node.site().server())
            : String.valueOf(Addresses.API_PORT);
    return planned(node, settings, port);
  }

  private static ClusterSpec planned(ClusterSpec node, ClusterSettings settings, String port) {
    Site site = node.site();
    return new ClusterSpec(
        node.id(),
        node.machine(),
        node.dataDirectory(),
        1,
        1,
        node.processes(),
        Optional.empty(),
        new Site(
            site.node(),
            site.address(),
            IpAddresses.withPort(site.address(), Long.parseLong(port)),
            List.of(),
            site.podRange(),
            site.serviceRange(),
            site.domain(),
            settings.endpoint(),
            site.second()),
        new WaysIn(false, settings.balancerPool()),
        Optional.empty(),
        node.proxyMode(),
        false,
        node.arguments());
  }

  private static Map<String, String> handedOn(ApiClient newcomer) throws IOException {
    try {
      return newcomer
          .resource(Secret.class)
          .inNamespace("kube-system")
          .get(Introduction.CERTIFICATES)
          .getData();
    } catch (ApiException refused) {
      if (refused.isNotFound() || refused.isForbidden()) {
        throw new IOException(
            "the uploaded control-plane certificates are missing or expired (they last 2 hours): "
                + SealedAuthorities.NEW_KEY,
            refused);
      }
      throw refused;
    }
  }

  /**
   * Rejects a node name that is in use, because two hosts with one name would run each other's
   * pods.
   */
  private static void checkName(ApiClient api, Site site) throws IOException {
    String name = site.node();
    Optional<Node> other = api.resource(Node.class).find(name);
    if (other.filter(one -> Departure.livesElsewhere(one, site.address())).isPresent()) {
      throw new IOException(
          "a node named "
              + name
              + " already exists: choose another name with --node-name, or run 'kubectl delete node"
              + " "
              + name
              + "' if it was this host");
    }
  }

  private ClusterSpec enter(ClusterSpec planned, StoreMembers members, Path fresh, ApiClient api)
      throws IOException, InterruptedException {
    Layout layout = planned.layout();
    Site site = planned.site();
    String peer = StoreMembers.peerUrl(site.address());
    String all = members.admit(site.node(), peer);
    ClusterSpec joined = planned.withJoined(new JoinedStore(all, members.onlyVoter()));
    Trees.delete(layout.pki());
    Files.move(fresh, layout.pki(), StandardCopyOption.ATOMIC_MOVE);
    joined.write(layout.spec());
    timeline.step("added this host to etcd; certificates are in " + layout.pki());

    CompletableFuture<Boolean> vote = new CompletableFuture<>();
    Thread voting =
        Thread.ofVirtual()
            .start(() -> {
              try {
                vote.complete(members.settle(peer));
              } catch (IOException | InterruptedException | RuntimeException failed) {
                vote.completeExceptionally(failed);
              }
            });
    try {
      start.run(joined);
      timeline.step(
          vote.join()
              ? "this etcd member is now a voter"
              : "this etcd member is a learner, and becomes a voter when a third control plane"
                    + " joins");
    } catch (CompletionException failed) {
      throw new IOException(String.valueOf(failed.getCause()), failed);
    } finally {
      voting.interrupt();
    }
    Node unused =
        api.resource(Node.class)
            .mergePatch(
                site.node(), Map.of("metadata", Map.of("labels", Map.of(InitCommand.ROLE, ""))));
    return joined;
  }
}
