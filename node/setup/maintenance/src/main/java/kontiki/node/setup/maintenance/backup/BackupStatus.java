package kontiki.node.setup.maintenance.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;

/**
 * The ConfigMap with the results of backups, from which {@code status}, {@code ctl problems} and
 * the API server's metrics report. Times are in Unix time. Stateless.
 */
public record BackupStatus(ClusterApi api) {
  private static final String NAME = "kontiki-backups";
  private static final String COLLECTION = SystemObjects.CORE + "configmaps";
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
  private static final String NEXT_RUN = "next-run";
  private static final String OVERDUE_AT = "overdue-at";

  private static final String SUSPENDED = "suspended";
  private static final String CHECK_ERROR = "check-error";
  private static final String CHECK_SHARE = "check-share";
  private static final String DISCARDED = "discarded-volumes";

  /** How long after its scheduled start a backup that has not finished is overdue. */
  private static final Duration GRACE_PERIOD = Duration.ofHours(2);

  /**
   * What the next backup depends on.
   *
   * @param isSuspended see {@link BackupSuspension}
   * @param discarded the handles of the deleted volumes whose last copies may expire
   * @param checkShare the share of the stored data to check next
   * @param isDamaged whether the last check has failed
   */
  public record State(
      boolean isSuspended, Set<String> discarded, int checkShare, boolean isDamaged) {}

  public State state() {
    JsonObject data = data();
    String share = data.string(CHECK_SHARE, "");
    String discarded = data.string(DISCARDED, "");
    return new State(
        data.has(SUSPENDED),
        discarded.isEmpty() ? Set.of() : Set.copyOf(List.of(discarded.split(" ", -1))),
        share.matches("\\d{1,2}") ? Math.min(Integer.parseInt(share), Restic.SHARES) : 1,
        data.has(CHECK_ERROR));
  }

  public JsonObject data() {
    return api.find(COLLECTION, NAME).orElseGet(JsonObject::new).objectOrEmpty("data");
  }

  /** Reads the data from the API server's cache, which needs no quorum, and does not retry. */
  public static JsonObject readCached(ApiClient api) {
    String path = COLLECTION + "?resourceVersion=0&fieldSelector=metadata.name%3D" + NAME;
    byte[] list = api.sendOnce(ApiRequest.get(path).withTimeout(READ_TIMEOUT));
    List<JsonObject> found = Json.parseObject(list).objects("items");
    return found.isEmpty() ? new JsonObject() : found.getFirst().objectOrEmpty("data");
  }

  /** Records the result of a full backup, which has succeeded if it has no error. */
  public void recordResult(Instant time, Optional<String> error) {
    if (error.isPresent()) {
      write(
          JsonObject.of(
              "last-failure", seconds(time), "last-error", ErrorText.oneLine(error.get())));
      return;
    }
    JsonObject patch = JsonObject.of("last-success", seconds(time)).put("last-error", null);
    String failure = data().string("last-failure", "");
    if (failure.matches("\\d{1,12}") && Long.parseLong(failure) > time.getEpochSecond()) {
      // The clock was set back.
      patch.put("last-failure", null);
    }
    write(patch);
  }

  /** A backup file has no volumes, so it counts only in a cluster that takes no full backups. */
  public void recordFileResult(BackupSettings settings, Instant time, Optional<String> error) {
    if (settings.destination() == null) {
      recordResult(time, error);
    }
  }

  /** Records a check of the stored data. A share that fails is checked until it passes. */
  public void recordCheck(Instant time, int share, List<String> errors) {
    write(
        errors.isEmpty()
            ? JsonObject.of(
                    "last-check", seconds(time), CHECK_SHARE, "" + (share % Restic.SHARES + 1))
                .put(CHECK_ERROR, null)
            : JsonObject.of(CHECK_SHARE, "" + share, CHECK_ERROR, errors.getFirst()));
  }

  /** Also forgets the discarded volumes, which may have returned since the backup's snapshot. */
  void suspend(String restoredBackup) {
    write(JsonObject.of(SUSPENDED, restoredBackup).put(DISCARDED, null));
  }

  /** Lets the last copies of deleted volumes expire. */
  public void discard(Set<String> handles) {
    writeDiscarded(Stream.concat(state().discarded().stream(), handles.stream()));
  }

  void forgetDiscardedExcept(Set<String> stored, Set<String> discarded) {
    if (!stored.containsAll(discarded)) {
      writeDiscarded(discarded.stream().filter(stored::contains));
    }
  }

  private void writeDiscarded(Stream<String> handles) {
    String text = handles.distinct().sorted().collect(Collectors.joining(" "));
    write(new JsonObject().put(DISCARDED, text.isEmpty() ? null : text));
  }

  /**
   * Ends a suspension, and starts the schedule.
   *
   * @param isNewDestination whether to forget what is known about the stored data
   */
  public void resume(BackupSettings settings, Instant now, boolean isNewDestination) {
    // In the other order, an overdue backup could start in between.
    schedule(settings, now);
    JsonObject patch = new JsonObject().put(SUSPENDED, null);
    if (isNewDestination) {
      List.of(CHECK_ERROR, CHECK_SHARE, DISCARDED, "last-check")
          .forEach(key -> patch.put(key, null));
    }
    write(patch);
  }

  /** Records the result of a host's local snapshot, which has succeeded if it has no error. */
  public void recordSnapshot(String host, Optional<String> error) {
    String key = "snapshot-error." + host.substring(0, Math.min(host.length(), 200));
    if (error.isPresent() || data().has(key)) {
      write(new JsonObject().put(key, error.map(ErrorText::oneLine).orElse(null)));
    }
  }

  /** Starts the schedule of new settings. */
  public void schedule(BackupSettings settings, Instant now) {
    Optional<Instant> next = settings.nextBackup(now);
    write(overdueAfter(next).put(NEXT_RUN, next.map(BackupStatus::seconds).orElse(null)));
  }

  /** Records that a full backup was stored, so the next one is not overdue yet. */
  public void recordStored(BackupSettings settings, Instant now) {
    write(overdueAfter(settings.nextBackup(now)));
  }

  /** Records the result of a restored backup, which holds the status from before it ended. */
  public void recordRestored(BackupSettings settings, Manifest backup) {
    Instant taken = BackupIds.time(backup.id());
    recordStored(settings, taken);
    recordResult(taken, backup.failures().stream().findFirst());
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
    JsonObject status = api.find(COLLECTION, NAME).orElseGet(JsonObject::new);
    if (status.at("data", SUSPENDED) != null) {
      return false;
    }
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
    api.apply(COLLECTION, SystemObjects.object("v1", "ConfigMap", NAME));
    api.merge(COLLECTION + "/" + NAME, JsonObject.of("data", data));
  }

  private static String seconds(Instant time) {
    return Long.toString(time.getEpochSecond());
  }
}
