package kontiki.orchestrator.api.apply;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which manager owns which fields of an object, in {@code metadata.managedFields} (KEP-555).
 * An instance handles one object on one thread.
 */
public final class ManagedFields {
  /** The maximum number of separate Update entries. Older entries are merged. */
  public static final int MAX_UPDATERS = 10;

  private static final List<String> OPERATIONS = List.of("Apply", "Update");
  private static final String ANCIENT_MANAGER = "ancient-changes";
  private static final String[][] UNOWNED_PATHS = {
    {"apiVersion"},
    {"kind"},
    {"metadata"},
    {"metadata", "name"},
    {"metadata", "namespace"},
    {"metadata", "creationTimestamp"},
    {"metadata", "selfLink"},
    {"metadata", "uid"},
    {"metadata", "clusterName"},
    {"metadata", "generation"},
    {"metadata", "managedFields"},
    {"metadata", "resourceVersion"}
  };
  private static final FieldSet UNOWNED = unowned();
  private static final FieldSet MANAGED_FIELDS_PATH = new FieldSet();

  /** A status write cannot change the spec, so it never owns it, regardless of what was stored. */
  private static final FieldSet SPEC = new FieldSet();

  static {
    SPEC.insert(List.of("f:spec"));
    MANAGED_FIELDS_PATH.insert(List.of("f:metadata", "f:managedFields"));
  }

  /** A manager and the fields it owns. */
  static final class Entry {
    final FieldManager manager;
    FieldSet fields;
    @Nullable String time;

    Entry(FieldManager manager, FieldSet fields, @Nullable String time) {
      this.manager = manager;
      this.fields =
          manager.subresource().equals("status") ? fields.recursiveDifference(SPEC) : fields;
      this.time = time;
    }
  }

  private final List<Entry> entries = new ArrayList<>();

  private ManagedFields() {}

  private static FieldSet unowned() {
    FieldSet set = new FieldSet();
    for (String[] path : UNOWNED_PATHS) {
      set.insert(Arrays.stream(path).map(name -> "f:" + name).toList());
    }
    return set;
  }

  /**
   * Updates the managedFields of an object that is about to be written by any operation other than
   * apply. An existing object without entries stays without them until its first apply.
   *
   * @param before the stored object, or null on create
   * @param after the object to be stored, in canonical form; its managedFields are set in place
   * @param manager the writer; it owns fields in its own API version, which must be one of {@code
   *     versions}
   */
  public static void track(
      Versions versions,
      @Nullable JsonObject before,
      JsonObject after,
      FieldManager manager,
      Instant now) {
    JsonArray requested = after.listAt("metadata", "managedFields");
    boolean reset =
        requested != null && requested.size() == 1 && new JsonObject().equals(requested.getFirst());
    ManagedFields owners = new ManagedFields();
    boolean mayReplace = manager.subresource().isEmpty();
    if (!(mayReplace && (reset || owners.read(requested))) && before != null) {
      owners.read(before.listAt("metadata", "managedFields"));
    }
    if (before == null || !owners.isEmpty()) {
      owners.recordUpdate(manager, new VersionedFieldDiffs(versions, before, after), now);
    }
    owners.write(after);
  }

  /** Gives the manager the fields that it added or modified. */
  void recordUpdate(FieldManager manager, VersionedFieldDiffs comparisons, Instant now) {
    FieldDiff comparison = comparisons.forVersion(manager.apiVersion()).orElseThrow();
    removeFromOtherManagers(manager, comparisons);
    FieldSet changed = stripUnowned(comparison.modified.union(comparison.added));
    set(manager, fieldsOf(manager).difference(comparison.removed).union(changed));
    if (!changed.isEmpty()) {
      setTime(manager, now);
    }
  }

  /** Returns whether an object's managedFields, if it has any, can be parsed. */
  public static boolean isWellFormed(JsonObject object) {
    JsonArray list = object.listAt("metadata", "managedFields");
    return list == null || list.isEmpty() || new ManagedFields().read(list);
  }

  static FieldSet stripUnowned(FieldSet fields) {
    return withoutManagedFields(fields.difference(UNOWNED));
  }

  private static FieldSet withoutManagedFields(FieldSet fields) {
    return fields.recursiveDifference(MANAGED_FIELDS_PATH);
  }

  static ManagedFields of(JsonObject object) {
    ManagedFields owners = new ManagedFields();
    owners.read(object.listAt("metadata", "managedFields"));
    return owners;
  }

  /** Loads the entries. Returns false if there are none or if one is malformed. */
  private boolean read(@Nullable JsonArray list) {
    if (list == null || list.isEmpty()) {
      return false;
    }
    List<Entry> parsed = new ArrayList<>();
    try {
      for (JsonObject entry : list.objects()) {
        if (!isComplete(entry)) {
          return false;
        }
        JsonObject fields = entry.object("fieldsV1");
        parsed.add(
            new Entry(
                new FieldManager(
                    entry.string("manager", ""),
                    entry.string("operation", "").equals("Apply"),
                    entry.string("apiVersion", ""),
                    entry.string("subresource", "")),
                fields == null ? new FieldSet() : FieldSet.of(fields),
                entry.string("time")));
      }
    } catch (IllegalArgumentException malformed) {
      return false;
    }
    entries.addAll(parsed);
    return true;
  }

  private static boolean isComplete(JsonObject entry) {
    return OPERATIONS.contains(entry.string("operation", ""))
        && !entry.string("apiVersion", "").isEmpty()
        && entry.string("fieldsType", "").equals("FieldsV1");
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  FieldSet fieldsOf(FieldManager manager) {
    Entry entry = find(manager);
    return entry == null ? new FieldSet() : entry.fields;
  }

  /** Returns the API version of the manager's entry, or its current version if it has no entry. */
  String versionOf(FieldManager manager) {
    Entry entry = find(manager);
    return entry == null ? manager.apiVersion() : entry.manager.apiVersion();
  }

  private @Nullable Entry find(FieldManager manager) {
    for (Entry entry : entries) {
      if (entry.manager.isSameManager(manager)) {
        return entry;
      }
    }
    return null;
  }

  /** Returns the fields owned by any manager, grouped by API version. */
  Map<String, FieldSet> fieldsByVersion() {
    Map<String, FieldSet> all = new LinkedHashMap<>();
    for (Entry entry : entries) {
      all.merge(entry.manager.apiVersion(), entry.fields, FieldSet::union);
    }
    return all;
  }

  /**
   * Returns the changed fields that other managers own, grouped by manager.
   *
   * @param applied the applier's fields; a field that it set to null or to an empty value also
   *     counts as changed
   */
  List<Entry> conflicts(FieldManager manager, FieldSet applied, VersionedFieldDiffs comparisons) {
    List<Entry> conflicts = new ArrayList<>();
    for (Entry entry : entries) {
      FieldDiff comparison = comparisons.forVersion(entry.manager.apiVersion()).orElse(null);
      if (comparison != null && !entry.manager.isSameManager(manager)) {
        FieldSet changed =
            comparison
                .modified
                .union(comparison.added)
                .union(comparison.cleared.intersection(applied));
        FieldSet common = entry.fields.intersection(changed);
        if (!common.isEmpty()) {
          conflicts.add(new Entry(entry.manager, common, entry.time));
        }
      }
    }
    return conflicts;
  }

  /**
   * Removes the changed and deleted fields from all other managers. A manager whose API version no
   * longer exists loses all its fields.
   */
  void removeFromOtherManagers(FieldManager manager, VersionedFieldDiffs comparisons) {
    for (Entry entry : entries) {
      if (!entry.manager.isSameManager(manager)) {
        entry.fields = remainingFields(entry, comparisons);
      }
    }
    entries.removeIf(entry -> entry.fields.isEmpty() && !entry.manager.isSameManager(manager));
  }

  private static FieldSet remainingFields(Entry entry, VersionedFieldDiffs comparisons) {
    FieldDiff comparison;
    try {
      comparison = comparisons.forVersion(entry.manager.apiVersion()).orElse(null);
    } catch (Versions.UnconvertibleException unknown) {
      // The diff cannot be computed in this version, so the manager keeps its fields.
      return entry.fields;
    }
    return comparison == null
        ? new FieldSet()
        : entry
            .fields
            .difference(comparison.modified)
            .difference(comparison.added)
            .difference(comparison.removed);
  }

  /** Sets the fields that a manager owns. A manager without fields has no entry. */
  void set(FieldManager manager, FieldSet fields) {
    Entry entry = find(manager);
    entries.remove(entry);
    if (!fields.isEmpty()) {
      entries.add(new Entry(manager, fields, entry == null ? null : entry.time));
    }
  }

  /** Records when a manager last changed the object. Kubernetes records no time for scaling. */
  void setTime(FieldManager manager, Instant now) {
    Entry entry = find(manager);
    if (entry != null && !manager.subresource().equals("scale")) {
      entry.time = Timestamps.seconds(now);
    }
  }

  /** Writes the entries to the object's metadata. */
  void write(JsonObject object) {
    capUpdaters();
    entries.sort(
        Comparator.<Entry, Boolean>comparing(entry -> !entry.manager.apply())
            .thenComparing(entry -> entry.time == null ? "" : entry.time)
            .thenComparing(entry -> entry.manager.name())
            .thenComparing(entry -> entry.manager.apiVersion())
            .thenComparing(entry -> entry.manager.subresource()));
    JsonArray list = new JsonArray(entries.size());
    for (Entry entry : entries) {
      list.append(serialize(entry));
    }
    JsonObject metadata = object.ensureObject("metadata");
    if (list.isEmpty()) {
      metadata.remove("managedFields");
    } else {
      metadata.put("managedFields", list);
    }
  }

  private static JsonObject serialize(Entry entry) {
    JsonObject tree =
        new JsonObject()
            .put("manager", entry.manager.name())
            .put("operation", entry.manager.apply() ? "Apply" : "Update")
            .put("apiVersion", entry.manager.apiVersion());
    if (entry.time != null) {
      tree.append("time", entry.time);
    }
    tree.append("fieldsType", "FieldsV1");
    tree.append("fieldsV1", entry.fields.toTree());
    if (!entry.manager.subresource().isEmpty()) {
      tree.append("subresource", entry.manager.subresource());
    }
    return tree;
  }

  /** Merges the oldest Update entries into one entry per API version. */
  private void capUpdaters() {
    List<Entry> updaters = new ArrayList<>();
    for (Entry entry : entries) {
      if (!entry.manager.apply() && entry.manager.subresource().isEmpty()) {
        updaters.add(entry);
      }
    }
    updaters.sort(Comparator.comparing(entry -> entry.time == null ? "" : entry.time));
    for (int i = 0; i < updaters.size() - MAX_UPDATERS; i++) {
      Entry old = updaters.get(i);
      FieldManager ancient =
          FieldManager.update(ANCIENT_MANAGER, old.manager.apiVersion(), old.manager.subresource());
      if (old.manager.isSameManager(ancient)) {
        continue;
      }
      entries.remove(old);
      Entry merged = find(ancient);
      if (merged == null) {
        entries.add(new Entry(ancient, old.fields, old.time));
      } else {
        merged.fields = merged.fields.union(old.fields);
        merged.time = old.time;
      }
    }
  }
}
