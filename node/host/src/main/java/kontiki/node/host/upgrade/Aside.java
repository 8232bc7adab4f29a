package kontiki.node.host.upgrade;

import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.machine.Detour;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.node.host.supervise.PlannedRestart;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.Resource;
import kontiki.pki.ca.PkiDirectory;

/**
 * Drains this host's API server for a restart. Requests from the host itself, and from pods to the
 * {@code kubernetes} Service, go to other API servers. The restarted server adds itself back to the
 * Service. Not thread-safe.
 */
final class Aside implements AutoCloseable {
  /** The supervisor checks once per second, and then has to find a ready server. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final Duration INTERVAL = Duration.ofMillis(200);

  /** The time for all nodes to update their rules and for in-flight requests to finish. */
  private static final Duration SETTLING = Duration.ofSeconds(1);

  /**
   * A running API server adds its endpoint back every 15 s, so the removal may have to be repeated.
   */
  private static final int TRIES = 10;

  private final PlannedRestart announced;

  private Aside(PlannedRestart announced) {
    this.announced = announced;
  }

  /**
   * Starts the drain.
   *
   * @param others the URLs of the other API servers
   * @throws IOException if none of them can take over
   */
  static Aside step(ClusterSpec spec, PkiDirectory pki, List<String> others)
      throws IOException, InterruptedException {
    Aside aside = new Aside(PlannedRestart.announce(spec.layout()));
    try {
      long end = System.nanoTime() + PATIENCE.toNanos();
      while (!Detour.isLaid() && System.nanoTime() < end) {
        Thread.sleep(INTERVAL);
      }
      if (!Detour.isLaid()) {
        throw new IOException(
            "no other API server is ready to take over ("
                + String.join(", ", others)
                + "): check '"
                + Called.NAME
                + " status' there; the local control plane was not restarted");
      }
      KubeConfig admin = new Kubeconfigs(pki, spec.site()).admin().withServers(others);
      try (ApiClient api = ApiClient.connect(admin)) {
        leaveService(
            api.resource(EndpointSlice.class).inNamespace("default"), spec.site().address());
      }
      return aside;
    } catch (IOException | InterruptedException | RuntimeException failed) {
      aside.close();
      throw failed;
    }
  }

  private static void leaveService(Resource<EndpointSlice> slices, String own)
      throws InterruptedException {
    for (int i = 0; i < TRIES && isListed(slices, own); i++) {
      Thread.sleep(SETTLING);
    }
  }

  /**
   * Removes the address from the EndpointSlice if other endpoints remain. Returns whether it
   * attempted a removal.
   */
  private static boolean isListed(Resource<EndpointSlice> slices, String own) {
    EndpointSlice slice = slices.get("kubernetes");
    List<Endpoint> others =
        slice.getEndpoints().stream().filter(one -> !one.getAddresses().contains(own)).toList();
    if (others.isEmpty() || others.size() == slice.getEndpoints().size()) {
      return false;
    }
    slice.setEndpoints(others);
    try {
      EndpointSlice unused = slices.update(slice);
    } catch (ApiException changed) {
      if (!changed.isConflict()) {
        throw changed;
      }
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    announced.close();
  }
}
