package kontiki.orchestrator.federation;

import static kontiki.orchestrator.federation.api.ObjectFields.generation;
import static kontiki.orchestrator.federation.api.ObjectFields.name;
import static kontiki.orchestrator.federation.api.ObjectFields.uid;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import kontiki.base.time.Poller;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.GoDurationConverter;
import picocli.CommandLine.Option;

/** Waits for a rollout and prints each cluster's progress. */
final class RolloutWaiter {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = GoDurationConverter.class,
      description = "How long to wait for the rollout; 0 does not wait (default: 15m).")
  private Duration timeout = Duration.ofMinutes(15);

  /** Returns whether it waited. Throws IOException if the rollout does not complete. */
  boolean await(ManifestSetClient sets, JsonObject saved, PrintWriter out)
      throws IOException, InterruptedException {
    String title = "revision " + generation(saved) + " of " + name(saved);
    out.println("Rolling out " + title);
    if (timeout.isZero()) {
      return false;
    }
    Map<String, String> printed = new HashMap<>();
    String reason = "the hub has not processed it; check that 'kontiki federation hub' is running";
    for (var poller = new Poller(timeout, POLL_INTERVAL); !poller.isExpired(); poller.pause()) {
      JsonObject set = sets.get(name(saved));
      if (generation(set) != generation(saved) || !uid(set).equals(uid(saved))) {
        throw new IOException(title + " was replaced by revision " + generation(set));
      }
      JsonObject status = set.objectOrEmpty("status");
      if (status.integer("observedGeneration", 0) != generation(set)) {
        continue;
      }
      for (JsonObject cluster : status.objects("clusters")) {
        String message = cluster.stringOrEmpty("message");
        String line =
            "  "
                + cluster.stringOrEmpty("name")
                + ": "
                + cluster.stringOrEmpty("state")
                + (message.isEmpty() ? "" : ": " + message);
        if (!line.equals(printed.put(cluster.stringOrEmpty("name"), line))) {
          out.println(line);
        }
      }
      reason = status.stringOrEmpty("message");
      if (status.stringOrEmpty("phase").equals("Complete")) {
        out.println("Completed " + title);
        return true;
      }
      if (status.stringOrEmpty("phase").equals("Stopped")) {
        throw new IOException(
            "the rollout stopped: %s. It continues when that is fixed. To go back, run 'kontiki federation undo %s', which also deletes the objects that were added since"
                .formatted(reason, name(saved)));
      }
    }
    throw new IOException("timed out, but the rollout of " + title + " continues: " + reason);
  }
}
