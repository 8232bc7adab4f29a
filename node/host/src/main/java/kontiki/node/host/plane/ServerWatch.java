package kontiki.node.host.plane;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.node.host.cluster.ApiServers;
import kontiki.node.host.cluster.CertificateNames;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.JoinedStore;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.machine.Detour;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.node.host.supervise.PlannedRestart;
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
public final class ServerWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ServerWatch.class);

  private static final Duration STEP = Duration.ofSeconds(1);

  /** The list rarely changes, and clients fail over from a dead server by themselves. */
  private static final Duration LOOK = Duration.ofSeconds(15);

  private static final ApiRequest ALIVE =
      ApiRequest.get("/livez").withTimeout(Duration.ofSeconds(3));

  private static final ApiRequest READY =
      ApiRequest.get("/readyz").withTimeout(Duration.ofSeconds(3));

  private static final int OK = 200;

  /** A node may list EndpointSlices, but may not get one by name. */
  private static final String SLICES =
      "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
          + "?labelSelector=kubernetes.io%2Fservice-name%3Dkubernetes";

  private final Layout layout;
  private final PkiDirectory pki;
  private final InstantSource clock;
  private final Consumer<ClusterSpec> changed;
  private final Detour detour;
  private ClusterSpec spec;
  private Instant next = Instant.EPOCH;

  /** The API server that serves this host during a planned restart of the local one. */
  private Optional<String> substitute = Optional.empty();

  /**
   * Creates a monitor for this host.
   *
   * @param changed called when local components need to restart with different flags
   */
  public ServerWatch(
      ClusterSpec spec, PkiDirectory pki, InstantSource clock, Consumer<ClusterSpec> changed) {
    this.spec = spec;
    this.layout = spec.layout();
    this.pki = pki;
    this.clock = clock;
    this.changed = changed;
    this.detour = new Detour(spec.site().address(), spec.site().serverPort());
  }

  /** Runs until its thread is interrupted. */
  public void run() {
    try {
      KubeConfig config = KubeConfig.load(Kubeconfigs.ownOf(spec));
      run(config, config.withServers(List.of("https://127.0.0.1:" + spec.site().serverPort())));
    } catch (IOException | IllegalArgumentException unusable) {
      LOG.error("cannot monitor the API servers: reason={}", unusable.getMessage());
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(KubeConfig all, KubeConfig here) throws IOException, InterruptedException {
    try (ApiClient api = ApiClient.connect(all, "kontiki");
        ApiClient own = ApiClient.connect(here, "kontiki")) {
      while (true) {
        step(api, own);
        Thread.sleep(STEP);
      }
    }
  }

  private void step(ApiClient api, ApiClient own) {
    try {
      if (spec.hasControlPlane()) {
        leadAround(api, own);
        useOwnStore();
      }
      if (!clock.instant().isBefore(next)) {
        next = clock.instant().plus(LOOK);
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

  /**
   * Redirects local requests to the server that the client has failed over to, while the local one
   * is not ready.
   */
  private void leadAround(ApiClient api, ApiClient own) throws IOException {
    if (ApiServers.read(spec).size() < 2) {
      detour.lead(Optional.empty());
      return;
    }
    if (!PlannedRestart.isAnnounced(layout)) {
      substitute = Optional.empty();
    } else if (substitute.isEmpty()) {
      // Redirect before the local server stops, so that no request fails.
      substitute = readyElsewhere();
    }
    if (substitute.isPresent()) {
      detour.lead(substitute);
      return;
    }
    // Check directly: the client takes seconds to fail back, and the other server may die before
    // then.
    if (isReady(own)) {
      detour.lead(Optional.empty());
      return;
    }
    boolean isAnswered = answers(api);
    if (!isAnswered) {
      // The first request to a server that has just died fails. The next one goes to another
      // server.
      isAnswered = answers(api);
    }
    if (!isAnswered) {
      return;
    }
    String host = ApiServers.host(URI.create(api.server()).getAuthority());
    detour.lead(host.startsWith("127.") ? Optional.empty() : Optional.of(host));
  }

  /** Returns the host of another API server that is ready. */
  private Optional<String> readyElsewhere() throws IOException {
    KubeConfig admin = new Kubeconfigs(pki, spec.site()).admin();
    for (String server : ApiServers.read(spec)) {
      if (server.equals(spec.site().server())) {
        continue;
      }
      try (ApiClient one = ApiClient.connect(admin.withServers(List.of("https://" + server)))) {
        if (isReady(one)) {
          return Optional.of(ApiServers.host(server));
        }
      }
    }
    return Optional.empty();
  }

  private static boolean isReady(ApiClient server) {
    try (ApiTransport.Answer answer = server.raw(READY)) {
      return answer.status() == OK;
    } catch (ApiException silent) {
      LOG.debug("not ready: reason={}", silent.getMessage());
      return false;
    }
  }

  private static boolean answers(ApiClient api) {
    try (ApiTransport.Answer alive = api.raw(ALIVE)) {
      return alive.status() > 0;
    } catch (ApiException silent) {
      LOG.debug("no response: reason={}", silent.getMessage());
      return false;
    }
  }

  private void useOwnStore() throws IOException {
    Optional<JoinedStore> store = spec.joined().filter(one -> one.through().isPresent());
    if (store.isEmpty()) {
      return;
    }
    String own = StoreMembers.peerUrl(spec.site().address());
    boolean votes =
        StoreMembers.known(List.of(StoreMembers.clientUrl("127.0.0.1")), pki).stream()
            .anyMatch(one -> StoreMembers.votes(one) && one.getPeerURLsList().contains(own));
    if (votes) {
      LOG.info("the local etcd member is now a voter: switching the API server to it");
      spec =
          ClusterSpec.read(layout.spec())
              .orElse(spec)
              .withJoined(new JoinedStore(store.get().members(), Optional.empty()));
      spec.write(layout.spec());
      spec.write(Layout.POINTER);
      changed.accept(spec);
    }
  }

  /**
   * Returns the host and port of each live API server, from the endpoints of the {@code kubernetes}
   * Service.
   */
  public static List<String> living(ApiClient api) {
    return Json.parseObject(api.get(SLICES)).objects("items").stream()
        .flatMap(slice ->
            slice.objects("ports").stream()
                .limit(1)
                .flatMap(port ->
                    slice.objects("endpoints").stream()
                        .flatMap(one -> one.strings("addresses").stream())
                        .map(address -> IpAddresses.withPort(address, port.integer("port", 0)))))
        .toList();
  }

  private void refresh(ApiClient api) throws IOException {
    if (spec.hasControlPlane() && new SharedKeys(api, pki).follow()) {
      LOG.info("adopted Secret encryption keys changed by another control plane");
    }
    List<String> servers = living(api);
    if (!servers.isEmpty() && ApiServers.write(layout, servers)) {
      LOG.info("API servers: {}", String.join(", ", servers));
      if (spec.hasControlPlane()) {
        PkiDirectory.create(layout.pki(), CertificateNames.plan(spec), clock);
      }
      new Kubeconfigs(pki, spec.site()).write(spec);
    }
  }
}
