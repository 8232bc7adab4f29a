package kontiki.orchestrator.federation.agent;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.PeriodicController;
import org.jspecify.annotations.Nullable;

/** Runs a member's agent. All of its state is in the member cluster, so it can run on any host. */
public final class AgentController implements PeriodicController {
  private final ClusterClient member;
  private final Duration interval;
  private final InstantSource clock;
  private volatile @Nullable HubSession session;

  public AgentController(KubeConfig config, Duration interval, InstantSource clock) {
    this.member = new ClusterClient(config);
    this.interval = interval;
    this.clock = clock;
  }

  @Override
  public void sync() throws IOException {
    // Because of this read, there is no heartbeat while the member's API server is down.
    AgentConfig config =
        AgentConfig.load(member)
            .orElseThrow(() ->
                new IOException(
                    "this cluster has not joined a hub; run 'kontiki federation join'"));
    HubSession current = session;
    if (current == null || !current.config().equals(config)) {
      closeSession();
      current = new HubSession(member, config, interval, clock);
      session = current;
    }
    try {
      current.sync();
    } catch (ApiException e) {
      if (e.code() == 401 || e.isForbidden()) {
        throw new IOException(
            "the hub rejects this agent, so join with a new token: " + e.getMessage(), e);
      }
      throw e;
    }
  }

  private void closeSession() {
    HubSession current = session;
    session = null;
    if (current != null) {
      current.close();
    }
  }

  @Override
  public void close() {
    closeSession();
    member.close();
  }
}
