package kontiki.orchestrator.api.apply;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Server-side apply (KEP-555). Merges a manager's configuration into an object, prunes fields that
 * the manager applied earlier and that no manager still owns, and rejects changes to fields that
 * other managers own. Pure: no argument is modified.
 */
public final class ServerSideApply {
  private ServerSideApply() {}

  /** The result of an apply. */
  public sealed interface Outcome {}

  /** The apply succeeded. Holds the object to store, including its managedFields. */
  public record Applied(JsonObject object) implements Outcome {}

  /** The apply would change fields that other managers own, so nothing was applied. */
  public record Conflicts(List<Conflict> conflicts) implements Outcome {
    public Conflicts {
      conflicts = List.copyOf(conflicts);
    }

    /** Returns the conflicts that do not concern the given fields. */
    public Conflicts without(Set<String> fields) {
      return new Conflicts(
          conflicts.stream().filter(conflict -> !fields.contains(conflict.field())).toList());
    }

    /** Returns the message of the response, which has status 409 and reason Conflict. */
    public String message() {
      if (conflicts.size() == 1) {
        Conflict one = conflicts.getFirst();
        return "Apply failed with 1 conflict: " + one.message() + ": " + one.field();
      }
      StringBuilder text =
          new StringBuilder("Apply failed with %d conflicts: ".formatted(conflicts.size()));
      String manager = "";
      for (Conflict conflict : conflicts) {
        if (!conflict.manager().equals(manager)) {
          text.append(manager.isEmpty() ? "" : "\n");
          manager = conflict.manager();
          text.append("conflicts with ").append(manager).append(':');
        }
        text.append("\n- ").append(conflict.field());
      }
      return text.toString();
    }
  }

  /**
   * A conflict on one field that another manager owns.
   *
   * @param manager the quoted manager name, as shown in messages
   * @param field the path, such as {@code .spec.replicas}
   */
  public record Conflict(String manager, String field) {
    /** Returns the message of the status cause, whose reason is FieldManagerConflict. */
    public String message() {
      return "conflict with " + manager;
    }
  }

  /**
   * Applies a configuration.
   *
   * @param live the stored object in canonical form and in the manager's version, or null on create
   * @param config only the fields that the manager specified, without defaults or unknown fields
   * @param ignored paths that the request cannot change, such as {@code ["status"]}; they are
   *     dropped from the configuration
   * @param canonical converts the merged object to canonical form before it is compared
   * @param force whether to take ownership of conflicting fields
   */
  public static Outcome apply(
      Versions versions,
      @Nullable JsonObject live,
      JsonObject config,
      FieldManager manager,
      List<List<String>> ignored,
      UnaryOperator<JsonObject> canonical,
      boolean force,
      Instant now) {
    MergeSchema shape = versions.find(manager.apiVersion()).orElseThrow().shape();
    JsonObject desired = stripIgnored(config, ignored);
    ManagedFields owners = ManagedFields.of(live == null ? new JsonObject() : live);
    if (live != null && owners.isEmpty()) {
      owners.recordUpdate(
          FieldManager.update("before-first-apply", manager.apiVersion(), manager.subresource()),
          new VersionedFieldDiffs(versions, null, stripIgnored(live, ignored)),
          now);
    }
    FieldSet last = owners.fieldsOf(manager);
    String lastVersion = owners.versionOf(manager);
    FieldSet applied = FieldDiff.allFields(shape, desired);
    FieldSet fields = ManagedFields.stripUnowned(applied);
    JsonObject merged =
        StructuredMerge.merge(shape, live == null ? new JsonObject() : live, desired);
    // While pruning, the name still counts as owned, so that the metadata is not removed as a
    // whole.
    owners.set(manager, applied);
    if (!last.isEmpty()) {
      JsonObject pruned = prune(versions, merged, last, lastVersion, owners);
      merged = versions.find(manager.apiVersion()).orElseThrow().convert().apply(pruned);
    }
    owners.set(manager, fields);
    if (!merged.equals(live)) {
      owners.setTime(manager, now);
    }
    JsonObject after = canonical.apply(merged);
    VersionedFieldDiffs comparisons = new VersionedFieldDiffs(versions, live, after);
    if (!force) {
      List<Conflict> conflicts = conflicts(owners, manager, fields, comparisons);
      if (!conflicts.isEmpty()) {
        return new Conflicts(conflicts);
      }
    }
    owners.removeFromOtherManagers(manager, comparisons);
    owners.write(after);
    return new Applied(after);
  }

  /** Returns the conflicts with other managers, with each path in its owner's API version. */
  private static List<Conflict> conflicts(
      ManagedFields owners,
      FieldManager manager,
      FieldSet fields,
      VersionedFieldDiffs comparisons) {
    List<Conflict> conflicts = new ArrayList<>();
    for (ManagedFields.Entry entry : owners.conflicts(manager, fields, comparisons)) {
      boolean sameNames = entry.manager.apiVersion().equals(manager.apiVersion());
      (sameNames ? entry.fields.intersection(fields) : entry.fields)
          .forEachPath(path -> conflicts.add(new Conflict(entry.manager.displayName(), path)));
    }
    return conflicts;
  }

  /**
   * Removes the fields that the manager applied last time and that no manager now owns in any
   * version.
   *
   * @param version the API version of the previous apply; nothing is removed if it no longer exists
   */
  private static JsonObject prune(
      Versions versions, JsonObject merged, FieldSet last, String version, ManagedFields owners) {
    Map<String, FieldSet> owned = owners.fieldsByVersion();
    Versions.Version lastApplied = versions.find(version).orElse(null);
    if (lastApplied == null) {
      return merged;
    }
    JsonObject pruned =
        StructuredMerge.prune(
            lastApplied.shape(),
            lastApplied.convert().apply(merged),
            last,
            owned.getOrDefault(version, new FieldSet()));
    owned.remove(version);
    for (Map.Entry<String, FieldSet> each : owned.entrySet()) {
      Versions.Version other = versions.find(each.getKey()).orElse(null);
      if (other != null) {
        JsonObject full = other.convert().apply(merged);
        FieldSet remaining = FieldDiff.allFields(other.shape(), other.convert().apply(pruned));
        FieldSet removed = FieldDiff.allFields(other.shape(), full).difference(remaining);
        pruned =
            StructuredMerge.prune(other.shape(), full, removed, remaining.union(each.getValue()));
      }
    }
    return pruned;
  }

  /**
   * Returns the fields of a previously applied configuration (client-side or server-side) that
   * still have the same value in the live object.
   */
  public static Set<String> agreed(@Nullable StructType type, JsonObject live, JsonObject config) {
    MergeSchema shape = MergeSchema.of(type);
    FieldDiff comparison = FieldDiff.of(shape, live, config);
    Set<String> fields = new HashSet<>();
    FieldDiff.allFields(shape, config)
        .difference(comparison.modified)
        .difference(comparison.added)
        .forEachPath(fields::add);
    return fields;
  }

  /** Returns the configuration without the fields that the request cannot change. */
  private static JsonObject stripIgnored(JsonObject config, List<List<String>> ignored) {
    FieldSet paths = new FieldSet();
    paths.insert(List.of("f:metadata", "f:managedFields"));
    for (List<String> path : ignored) {
      paths.insert(path.stream().map(name -> "f:" + name).toList());
    }
    return StructuredMerge.dropPaths(config, paths);
  }
}
