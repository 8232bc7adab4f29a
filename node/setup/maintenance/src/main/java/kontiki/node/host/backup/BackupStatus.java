package kontiki.node.host.backup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;

/**
 * The ConfigMap with the results of backups, from which {@code status}, {@code ctl problems} and
 * the API server's metrics report. Times are in Unix time. Stateless.
 */
public record BackupStatus(ApiClient api) {
  private static final String NAME = "kontiki-backups";
  private static final String COLLECTION = SystemObjects.CORE + "configmaps";
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
  private static final String NEXT_RUN = "next-run";
  private static final String OVERDUE_AT = "overdue-at";

  /** How long after its scheduled start a backup that has not finished is overdue. */
  private static final Duration GRACE_PERIOD = Duration.ofHours(2);

  /** Reads the API server's cache, which needs no quorum, and does not retry. */
  public JsonObject read() throws IOException {
    String path = COLLECTION + "?resourceVersion=0&fieldSelector=metadata.name%3D" + NAME;
    try (ApiTransport.Answer response = api.raw(ApiRequest.get(path).withTimeout(READ_TIMEOUT))) {
      byte[] body = response.body().readAllBytes();
      if (response.status() != 200) {
        throw ApiClient.exceptionFor(response.status(), body);
      }
      List<JsonObject> found = Json.parseObject(body).objects("items");
      return found.isEmpty() ? new JsonObject() : found.getFirst().objectOrEmpty("data");
    }
  }

  public void recordSuccess(Instant time) {
    write(JsonObject.of("last-success", seconds(time)).put("last-error", null));
  }

  public void recordFailure(Instant time, String error) {
    write(
        JsonObject.of(
            "last-failure", seconds(time), "last-error", MonitoredProcess.oneLine(error)));
  }

  /** Records the result of a host's local snapshot. An empty error means success. */
  public void recordSnapshot(String host, String error) {
    String key = "snapshot-error." + host.substring(0, Math.min(host.length(), 200));
    JsonObject status = SystemObjects.find(api, COLLECTION, NAME).orElseGet(JsonObject::new);
    if (!error.isEmpty() || status.at("data", key) != null) {
      write(new JsonObject().put(key, error.isEmpty() ? null : MonitoredProcess.oneLine(error)));
    }
  }

  /** Starts the schedule of new settings. */
  public void schedule(BackupSettings settings, Instant now) {
    Optional<Instant> next = settings.nextBackup(now);
    write(overdueAfter(next).put(NEXT_RUN, next.map(BackupStatus::seconds).orElse(null)));
  }

  /** Records that a whole backup was stored, so the next one is not overdue yet. */
  public void recordStored(BackupSettings settings, Instant now) {
    write(overdueAfter(settings.nextBackup(now)));
  }

  /** Records the result of a restored backup, which holds the status from before it ended. */
  public void recordRestored(Manifest backup) throws IOException {
    Instant taken = BackupIds.time(backup.id());
    recordStored(BackupSettings.read(api), taken);
    if (backup.failures().isEmpty()) {
      recordSuccess(taken);
    } else {
      recordFailure(taken, backup.failures().getFirst());
    }
  }

  private static JsonObject overdueAfter(Optional<Instant> due) {
    return new JsonObject()
        .put(OVERDUE_AT, due.map(time -> seconds(time.plus(GRACE_PERIOD))).orElse(null));
  }

  /** Returns true on exactly one control plane each time that a scheduled backup is due. */
  public boolean claimScheduledRun(BackupSettings settings, Instant now) {
    Optional<Instant> next = settings.nextBackup(now);
    if (next.isEmpty()) {
      return false;
    }
    JsonObject status = SystemObjects.find(api, COLLECTION, NAME).orElseGet(JsonObject::new);
    String due = status.stringOrEmpty("data", NEXT_RUN);
    // A run that is further away was planned before the clock was set back.
    // The margin is for control planes whose clocks differ.
    Instant latest = settings.nextBackup(now.plus(GRACE_PERIOD)).orElse(Instant.MAX);
    if (!due.matches("\\d{1,12}") || Long.parseLong(due) > latest.getEpochSecond()) {
      schedule(settings, now);
      return false;
    }
    JsonObject patch = JsonObject.of("data", JsonObject.of(NEXT_RUN, seconds(next.get())));
    return Long.parseLong(due) <= now.getEpochSecond()
        && SystemObjects.mergeIfUnchanged(api, COLLECTION, status, patch);
  }

  private void write(JsonObject data) {
    SystemObjects.apply(api, COLLECTION, SystemObjects.object("v1", "ConfigMap", NAME));
    SystemObjects.merge(api, COLLECTION + "/" + NAME, JsonObject.of("data", data));
  }

  private static String seconds(Instant time) {
    return Long.toString(time.getEpochSecond());
  }
}
