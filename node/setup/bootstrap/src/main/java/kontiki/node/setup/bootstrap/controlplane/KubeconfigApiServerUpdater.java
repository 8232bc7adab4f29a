package kontiki.node.setup.bootstrap.controlplane;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.base.time.MonotonicClock;
import kontiki.node.setup.host.network.ApiServerRedirect;
import kontiki.node.setup.spec.CertificatePlanner;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.EtcdJoinState;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.node.setup.supervisor.PlannedRestartMarker;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the cluster's API servers on every host, and writes them into the kubeconfigs of the local
 * components, which reload them. On a control plane it also redirects local requests while the
 * local API server is down, and switches that API server to the local etcd member once the member
 * is a voter. All work runs on the thread that calls {@link #run}.
 */
public final class KubeconfigApiServerUpdater {
  private static final Logger LOG = LoggerFactory.getLogger(KubeconfigApiServerUpdater.class);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** The list rarely changes, and clients fail over from a dead server by themselves. */
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(15);

  private static final ApiRequest LIVEZ =
      ApiRequest.get("/livez").withTimeout(Duration.ofSeconds(3));

  private static final ApiRequest READYZ =
      ApiRequest.get("/readyz").withTimeout(Duration.ofSeconds(3));

  private static final int OK = 200;

  /** A node may list EndpointSlices, but may not get one by name. */
  private static final String ENDPOINT_SLICES_PATH =
      "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
          + "?labelSelector=kubernetes.io%2Fservice-name%3Dkubernetes";

  private final ClusterDataDirLayout layout;
  private final PkiDirectory pki;
  private final InstantSource clock;
  private final InstantSource monotonic;
  private final Consumer<ClusterSpec> onSpecChange;
  private final ApiServerRedirect redirect;
  private ClusterSpec spec;
  private Instant nextRefresh = Instant.EPOCH;

  /** The API server that serves this host during a planned restart of the local one. */
  private Optional<String> standbyHost = Optional.empty();

  /** Calls {@code onSpecChange} when local components need to restart with different flags. */
  public KubeconfigApiServerUpdater(
      ClusterSpec spec, PkiDirectory pki, InstantSource clock, Consumer<ClusterSpec> onSpecChange) {
    this.spec = spec;
    this.layout = spec.layout();
    this.pki = pki;
    this.clock = clock;
    this.monotonic = MonotonicClock.of(clock);
    this.onSpecChange = onSpecChange;
    this.redirect = new ApiServerRedirect(spec.network().address(), spec.network().serverPort());
  }

  /** Runs until its thread is interrupted. */
  public void run() {
    try {
      KubeConfig config = KubeconfigGenerator.hostKubeconfig(spec);
      run(config, config.withServers(List.of("https://127.0.0.1:" + spec.network().serverPort())));
    } catch (IOException | IllegalArgumentException e) {
      LOG.error("cannot monitor the API servers: reason={}", e.getMessage());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(KubeConfig clusterConfig, KubeConfig localConfig)
      throws IOException, InterruptedException {
    try (ApiClient api = ApiClient.connect(clusterConfig, "kontiki");
        ApiClient local = ApiClient.connect(localConfig, "kontiki")) {
      while (true) {
        step(api, local);
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  private void step(ApiClient api, ApiClient local) {
    try {
      if (spec.hasControlPlane()) {
        updateRedirect(api, local);
        switchToLocalMember();
      }
      if (!monotonic.instant().isBefore(nextRefresh)) {
        nextRefresh = monotonic.instant().plus(REFRESH_INTERVAL);
        refresh(api);
      }
    } catch (IOException
        | UncheckedIOException
        | ApiException
        | PkiException
        | TreeSyntaxException failed) {
      // The next step retries, and the components that need the server log their own errors.
      LOG.debug("cannot refresh the API servers: reason={}", failed.getMessage());
    }
  }

  /** Redirects local requests to the client's failover server while the local one is not ready. */
  private void updateRedirect(ApiClient api, ApiClient local) throws IOException {
    if (SavedApiServerAddresses.read(spec).size() < 2) {
      redirect.redirectTo(Optional.empty());
      return;
    }
    if (!PlannedRestartMarker.isAnnounced(layout)) {
      standbyHost = Optional.empty();
    } else if (standbyHost.isEmpty()) {
      // Redirect before the local server stops, so that no request fails.
      standbyHost = findOtherReadyServer();
    }
    if (standbyHost.isPresent()) {
      redirect.redirectTo(standbyHost);
      return;
    }
    // Check directly: the client takes seconds to fail back, and the other server may die before
    // then.
    if (isReady(local)) {
      redirect.redirectTo(Optional.empty());
      return;
    }
    boolean responded = responds(api);
    if (!responded) {
      // The first request to a server that has just died fails. The next one goes to another
      // server.
      responded = responds(api);
    }
    if (!responded) {
      return;
    }
    String host = SavedApiServerAddresses.host(URI.create(api.server()).getAuthority());
    redirect.redirectTo(host.startsWith("127.") ? Optional.empty() : Optional.of(host));
  }

  /** Returns the host of another API server that is ready. */
  private Optional<String> findOtherReadyServer() throws IOException {
    KubeConfig admin = new KubeconfigGenerator(pki, spec.network()).admin();
    for (String server : SavedApiServerAddresses.read(spec)) {
      if (server.equals(spec.network().server())) {
        continue;
      }
      try (ApiClient item = ApiClient.connect(admin.withServers(List.of("https://" + server)))) {
        if (isReady(item)) {
          return Optional.of(SavedApiServerAddresses.host(server));
        }
      }
    }
    return Optional.empty();
  }

  private static boolean isReady(ApiClient server) {
    try (ApiTransport.Answer response = server.raw(READYZ)) {
      return response.status() == OK;
    } catch (ApiException unreachable) {
      LOG.debug("not ready: reason={}", unreachable.getMessage());
      return false;
    }
  }

  private static boolean responds(ApiClient api) {
    try (ApiTransport.Answer alive = api.raw(LIVEZ)) {
      return alive.status() > 0;
    } catch (ApiException unreachable) {
      LOG.debug("no response: reason={}", unreachable.getMessage());
      return false;
    }
  }

  private void switchToLocalMember() throws IOException {
    Optional<EtcdJoinState> store = spec.joined().filter(item -> item.voterEndpoint().isPresent());
    if (store.isEmpty()) {
      return;
    }
    String local = EtcdMembership.peerUrl(spec.network().address());
    boolean isVoter =
        EtcdMembership.listMembers(List.of(EtcdMembership.clientUrl("127.0.0.1")), pki).stream()
            .anyMatch(
                item -> EtcdMembership.isVoter(item) && item.getPeerURLsList().contains(local));
    if (isVoter) {
      LOG.info("the local etcd member is now a voter: switching the API server to it");
      spec =
          ClusterSpec.read(layout.spec())
              .orElse(spec)
              .withJoined(new EtcdJoinState(store.get().initialCluster(), Optional.empty()));
      spec.write(layout.spec());
      spec.write(ClusterDataDirLayout.ACTIVE_SPEC);
      onSpecChange.accept(spec);
    }
  }

  /** Returns each live API server's host and port from the endpoints of the kubernetes Service. */
  public static List<String> liveServers(ApiClient api) {
    return Json.parseObject(api.get(ENDPOINT_SLICES_PATH)).objects("items").stream()
        .flatMap(slice ->
            slice.objects("ports").stream()
                .limit(1)
                .flatMap(port ->
                    slice.objects("endpoints").stream()
                        .flatMap(item -> item.strings("addresses").stream())
                        .map(address -> IpAddresses.withPort(address, port.integer("port", 0)))))
        .toList();
  }

  private void refresh(ApiClient api) throws IOException {
    if (spec.hasControlPlane() && new EncryptionKeySync(api, pki).adoptIfNewer()) {
      LOG.info("adopted Secret encryption keys changed by another control plane");
    }
    List<String> servers = liveServers(api);
    if (!servers.isEmpty() && SavedApiServerAddresses.write(layout, servers)) {
      LOG.info("API servers: {}", String.join(", ", servers));
      if (spec.hasControlPlane()) {
        // SANs may have been added since the start.
        CertificatePlanner.issue(ClusterSpec.read(layout.spec()).orElse(spec), clock);
      }
      new KubeconfigGenerator(pki, spec.network()).write(spec);
    }
  }
}
