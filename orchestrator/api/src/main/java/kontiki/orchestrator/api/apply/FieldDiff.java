package kontiki.orchestrator.api.apply;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** The field paths that were added, removed or modified between two objects. */
final class FieldDiff {
  /** Marks a missing value, which is distinct from null. */
  private static final Object ABSENT = new Object();

  final FieldSet added = new FieldSet();
  final FieldSet modified = new FieldSet();
  final FieldSet removed = new FieldSet();

  /** The removed paths that held a leaf value rather than nested fields. */
  final FieldSet cleared = new FieldSet();

  private final List<String> path = new ArrayList<>();

  private FieldDiff() {}

  static FieldDiff of(MergeSchema shape, JsonObject before, JsonObject after) {
    FieldDiff comparison = new FieldDiff();
    comparison.compareFields(shape, before, after);
    return comparison;
  }

  /** Returns the paths that a manager would own after applying the whole object. */
  static FieldSet allFields(MergeSchema shape, JsonObject object) {
    FieldDiff owned = new FieldDiff();
    owned.collectOwned(shape, object);
    return owned.added;
  }

  private void compare(MergeSchema shape, @Nullable Object before, @Nullable Object after) {
    if (Json.equal(before, after)) {
      return;
    }
    Object left = before == ABSENT ? null : before;
    Object right = after == ABSENT ? null : after;
    MergeSchema.Granularity form = shape.granularity(left, right);
    if (form != shape.granularity(right, left)) {
      form = MergeSchema.Granularity.LEAF;
    }
    if (form == MergeSchema.Granularity.LEAF || isEmpty(left) && isEmpty(right)) {
      if (before == ABSENT) {
        added.insert(path);
      } else if (after == ABSENT) {
        removed.insert(path);
        if (form == MergeSchema.Granularity.LEAF) {
          cleared.insert(path);
        }
      } else if (!Json.equal(left, right)) {
        modified.insert(path);
      }
      return;
    }
    if (form == MergeSchema.Granularity.FIELDS) {
      compareFields(
          shape,
          left instanceof JsonObject object ? object : new JsonObject(0),
          right instanceof JsonObject object ? object : new JsonObject(0));
    } else {
      compareItems(
          shape,
          left instanceof JsonArray array ? array : new JsonArray(0),
          right instanceof JsonArray array ? array : new JsonArray(0));
    }
    if (before == ABSENT) {
      added.insert(path);
    } else if (after == ABSENT) {
      removed.insert(path);
    }
  }

  private static boolean isEmpty(@Nullable Object value) {
    return value == null
        || value instanceof JsonObject object && object.isEmpty()
        || value instanceof JsonArray array && array.isEmpty();
  }

  private void compareFields(MergeSchema shape, JsonObject before, JsonObject after) {
    Set<String> keys = new LinkedHashSet<>(before.keys());
    keys.addAll(after.keys());
    for (String key : keys) {
      path.add("f:" + key);
      compare(
          shape.child(key),
          before.has(key) ? before.get(key) : ABSENT,
          after.has(key) ? after.get(key) : ABSENT);
      path.removeLast();
    }
  }

  private void compareItems(MergeSchema shape, JsonArray before, JsonArray after) {
    Map<String, List<Object>> left = shape.groupItems(before);
    Map<String, List<Object>> right = shape.groupItems(after);
    Set<String> steps = new LinkedHashSet<>(left.keySet());
    steps.addAll(right.keySet());
    for (String step : steps) {
      path.add(step);
      compareGroups(
          shape.item(), left.getOrDefault(step, List.of()), right.getOrDefault(step, List.of()));
      path.removeLast();
    }
  }

  /** Compares the items that have one key. Several items with the same key count as one leaf. */
  private void compareGroups(MergeSchema shape, List<Object> before, List<Object> after) {
    if (before.size() > 1 && after.size() > 1) {
      if (!before.equals(after)) {
        modified.insert(path);
      }
      return;
    }
    compare(
        shape,
        before.size() == 1 ? before.getFirst() : ABSENT,
        after.size() == 1 ? after.getFirst() : ABSENT);
    if (before.size() > 1) {
      removed.insert(path);
    } else if (after.size() > 1) {
      added.insert(path);
    }
  }

  private void collectOwned(MergeSchema shape, @Nullable Object value) {
    switch (shape.granularity(value, value)) {
      case LEAF -> added.insert(path);
      case FIELDS -> {
        if (value instanceof JsonObject object) {
          collectOwnedFields(shape, object);
        }
      }
      case SET, LIST -> {
        if (value instanceof JsonArray items) {
          for (Object item : items) {
            path.add(shape.pathElement(item));
            collectOwned(shape.item(), item);
            added.insert(path);
            path.removeLast();
          }
        }
      }
    }
  }

  private void collectOwnedFields(MergeSchema shape, JsonObject object) {
    for (int i = 0; i < object.size(); i++) {
      String key = object.keyAt(i);
      Object value = object.valueAt(i);
      path.add("f:" + key);
      collectOwned(shape.child(key), value);
      if (value == null
          || value instanceof JsonObject inner && inner.isEmpty()
          || !shape.declaresField(key)
              && !(value instanceof JsonObject)
              && shape.struct() == null) {
        added.insert(path);
      }
      path.removeLast();
    }
  }
}
