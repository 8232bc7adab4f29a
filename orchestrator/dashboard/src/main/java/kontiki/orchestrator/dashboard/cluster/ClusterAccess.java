package kontiki.orchestrator.dashboard.cluster;

import java.time.Duration;
import java.time.InstantSource;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.KubeConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The dashboard's connection to one cluster, with the rights of its caller. Thread-safe. */
public final class ClusterAccess implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterAccess.class);

  private final KubeConfig config;
  private final CtlApiConnection api;
  private final ServedResources resources;
  private final Permissions permissions;
  private final boolean readOnly;
  private final InstantSource clock;
  private final ExpiringCache<String, String> version;

  /** The namespace is the one in which the page starts. */
  public ClusterAccess(KubeConfig config, String namespace, boolean readOnly, InstantSource clock) {
    this.config = config;
    // Polling would print the same deprecation warnings again and again.
    this.api =
        new CtlApiConnection(config, namespace, text -> LOG.debug("API warning text={}", text));
    this.resources = new ServedResources(api, clock);
    this.permissions = new Permissions(api, clock);
    this.readOnly = readOnly;
    this.clock = clock;
    this.version = new ExpiringCache<>(clock, Duration.ofMinutes(1), 1);
  }

  public KubeConfig config() {
    return config;
  }

  /** Use {@link #resources}, not the connection's own discovery, which is never refreshed. */
  public CtlApiConnection api() {
    return api;
  }

  public ServedResources resources() {
    return resources;
  }

  public Permissions permissions() {
    return permissions;
  }

  public boolean readOnly() {
    return readOnly;
  }

  public InstantSource clock() {
    return clock;
  }

  /** Returns the server's gitVersion. */
  public String version() {
    return version.get("", () -> api.get("/version").string("gitVersion", ""));
  }

  /** Returns whether the server is Kontiki, which keeps the history of objects. */
  public boolean isKontiki() {
    return version().contains("kontiki");
  }

  @Override
  public void close() {
    api.close();
  }
}
