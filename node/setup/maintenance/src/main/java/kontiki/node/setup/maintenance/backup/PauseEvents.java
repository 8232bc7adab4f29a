package kontiki.node.setup.maintenance.backup;

import java.time.Duration;
import java.util.Locale;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.maintenance.backup.NodeTask.PodHooks;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.client.ApiException;

/** Records an event for each pod that a backup has paused. Stateless. */
final class PauseEvents {
  private PauseEvents() {}

  static String seconds(Duration pause) {
    return String.format(Locale.ROOT, "%.2f s", pause.toMillis() / 1000.0);
  }

  /** A backup is valid without the event, so an error is only a warning. */
  static void record(NodeContext context, PodHooks pod, Duration pause) {
    String namespace = BackupPlan.namespaceOf(pod.name());
    String name = pod.name().substring(namespace.length() + 1);
    String now = Timestamps.seconds(context.host().now());
    JsonObject object =
        JsonObject.of("apiVersion", "v1", "kind", "Pod", "namespace", namespace, "name", name)
            .put("uid", pod.uid());
    JsonObject event =
        JsonObject.of("apiVersion", "v1", "kind", "Event", "type", "Normal", "count", 1L)
            .put("metadata", JsonObject.of("generateName", name + "-"))
            .put("involvedObject", object)
            .put("reason", "PausedForBackup")
            .put(
                "message",
                "Paused for " + seconds(pause) + ", for a consistent copy of its volumes")
            .put("source", JsonObject.of("component", "kontiki-backup", "host", context.node()))
            .put("firstTimestamp", now)
            .put("lastTimestamp", now);
    try {
      var _ = context.api().create(ClusterApi.in(namespace, "events"), event);
    } catch (ApiException refused) {
      context
          .progress()
          .accept("warning: no event for pod " + pod.name() + ": " + ErrorText.of(refused));
    }
  }
}
