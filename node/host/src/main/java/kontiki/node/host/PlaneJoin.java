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
 * Makes a machine a further control plane. What can fail by itself comes first: the store is told
 * only when the machine is prepared, and depends on the new member only when that has caught up. A
 * machine that stops before that is none of the cluster's, and may join anew.
 */
final class PlaneJoin {
  private final Start start;
  private final Timeline timeline;

  PlaneJoin(Start start, Timeline timeline) {
    this.start = start;
    this.timeline = timeline;
  }

  /**
   * Does it.
   *
   * @param node the machine as a node; its {@code server} is one that has answered
   * @param newcomer the cluster, with a token
   * @param key opens what another control plane has handed on
   * @return the machine as it is now
   */
  ClusterSpec run(ClusterSpec node, ClusterSettings settings, ApiClient newcomer, String key)
      throws IOException, InterruptedException {
    String reached = node.site().server();
    ClusterSpec planned = planned(node, settings);
    Map<String, byte[]> files = SealedAuthorities.open(handedOn(newcomer), key);
    if (start.report(planned.site().problems()) || !start.isPossible(planned, false)) {
      throw new IOException("this machine cannot be a control plane yet; nothing was changed");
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
      // One for all: the service kubernetes leads to the same port everywhere.
      ClusterSpec entering = planned(node, settings, portOf(servers.getFirst()));
      try (StoreMembers members = StoreMembers.connect(stores, pki)) {
        return enter(entering, members, fresh, api);
      }
    }
  }

  /** Where certificates are still to be brought, the machine is left with those that it had. */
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

  /** What the machine is to be, as far as it can know before it has asked the other servers. */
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
            "no control plane has let others in within the last two hours: "
                + SealedAuthorities.NEW_KEY,
            refused);
      }
      throw refused;
    }
  }

  /** Two machines of one name would take each other's pods. */
  private static void checkName(ApiClient api, Site site) throws IOException {
    String name = site.node();
    Optional<Node> other = api.resource(Node.class).find(name);
    if (other.filter(one -> Departure.livesElsewhere(one, site.address())).isPresent()) {
      throw new IOException(
          "a node "
              + name
              + " lives in this cluster: choose another name with --node-name, or 'kubectl delete"
              + " node "
              + name
              + "' if it was this machine");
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
    timeline.step("the store expects this machine; certificates are in " + layout.pki());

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
              ? "the store has one vote more"
              : "the store's member here follows, and gets a vote with the third control plane");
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
