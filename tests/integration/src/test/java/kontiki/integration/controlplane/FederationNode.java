package kontiki.integration.controlplane;

import static kontiki.orchestrator.federation.api.ObjectFields.isTerminating;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.federation.api.ClusterClient;

/** A simulated node. It reports pods as ready, except that it cannot pull {@link #BAD_IMAGE}. */
final class FederationNode implements AutoCloseable {
  static final String BAD_IMAGE = "web:missing";

  private static final String NODE =
      """
      {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "node"}, "spec": {"podCIDR": "%s"},
       "status": {"capacity": {"pods": "100"}, "conditions": [{"type": "Ready", "status": "True"}]}}
      """;
  private static final String READY =
      """
      {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}
      """;
  private static final String PULL_FAILED =
      """
      {"status": {"containerStatuses": [{"name": "web", "state": {"waiting": {"reason": "ErrImagePull"}}}]}}
      """;

  /** While true, no pod becomes ready, which holds a rollout in this cluster. */
  volatile boolean paused;

  private final ClusterClient client;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  FederationNode(ClusterClient client, String podCidr) {
    this.client = client;
    client
        .connection()
        .send(
            "POST",
            ResourceDiscovery.NODES.path(""),
            CtlApiConnection.JSON,
            Json.parseObject(NODE.formatted(podCidr)));
    var _ = timer.scheduleWithFixedDelay(this::sync, 0, 300, TimeUnit.MILLISECONDS);
  }

  private void sync() {
    try {
      for (CtlFetchedObject pod :
          CtlFetchedObject.list(client.connection(), ResourceDiscovery.PODS, "", null)) {
        if (isTerminating(pod.json())) {
          client
              .connection()
              .send(
                  "DELETE",
                  pod.path(),
                  CtlApiConnection.JSON,
                  JsonObject.of("gracePeriodSeconds", 0L));
        } else if (!paused
            && pod.object("spec").has("nodeName")
            && !pod.condition("Ready").stringOrEmpty("status").equals("True")) {
          boolean bad = pod.object("spec").toString().contains(BAD_IMAGE);
          client.mergePatch(pod.path() + "/status", Json.parseObject(bad ? PULL_FAILED : READY));
        }
      }
    } catch (ApiException e) {
      System.err.println("The simulated node will retry: " + e);
    }
  }

  @Override
  public void close() {
    timer.close();
  }
}
