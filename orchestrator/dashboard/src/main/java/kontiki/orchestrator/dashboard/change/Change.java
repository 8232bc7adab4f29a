package kontiki.orchestrator.dashboard.change;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.history.FieldManagers;
import kontiki.orchestrator.dashboard.cluster.Ref;
import org.jspecify.annotations.Nullable;

/**
 * One write to an object.
 *
 * @param type created, changed or deleted
 * @param manager the field manager; empty if it is unknown
 * @param undoRevision the revision just before the write, if restoring it undoes the write
 */
public record Change(
    Ref ref,
    String type,
    String revision,
    @Nullable String time,
    String manager,
    List<FieldChange> fields,
    @Nullable String undoRevision) {

  /**
   * Describes a write, or returns empty if it left the content as it was. A null version is an
   * absent object.
   */
  static Optional<Change> of(
      Ref ref,
      long revision,
      @Nullable JsonObject before,
      @Nullable JsonObject after,
      DiffFormat format) {
    List<FieldChange> fields = format.between(before, after);
    if (fields.isEmpty()) {
      return Optional.empty();
    }
    String current = Long.toString(revision);
    String previous = Long.toString(revision - 1);
    if (after == null) {
      return Optional.of(
          new Change(ref, "deleted", current, deletionTime(before), "", fields, previous));
    }
    if (before == null) {
      String manager =
          FieldManagers.writer(new JsonObject(), after)
              .map(one -> one.string("manager", ""))
              .orElse("");
      return Optional.of(
          new Change(
              ref,
              "created",
              current,
              after.stringAt("metadata", "creationTimestamp"),
              manager,
              fields,
              null));
    }
    // A write that only removes fields changes the entries of their former managers, not its own.
    JsonObject writer =
        FieldManagers.writer(before, after)
            .filter(entry -> !FieldManagers.onlyLostFields(before, entry))
            .orElseGet(JsonObject::new);
    String deleting = deletionTime(after);
    String time =
        deleting != null && deletionTime(before) == null ? deleting : writer.string("time");
    return Optional.of(
        new Change(
            ref,
            "changed",
            current,
            time,
            writer.string("manager", ""),
            fields,
            deleting == null ? previous : null));
  }

  /** Returns when the deletion was requested. Only graceful deletion and finalizers record that. */
  private static @Nullable String deletionTime(@Nullable JsonObject object) {
    JsonObject metadata = object == null ? null : object.object("metadata");
    if (metadata == null || !(metadata.get("deletionTimestamp") instanceof String deadline)) {
      return null;
    }
    return Instant.parse(deadline)
        .minusSeconds(metadata.integer("deletionGracePeriodSeconds", 0))
        .toString();
  }

  Change withTime(String estimate) {
    return new Change(ref, type, revision, estimate, manager, fields, undoRevision);
  }

  Change withoutUndo() {
    return new Change(ref, type, revision, time, manager, fields, null);
  }
}
