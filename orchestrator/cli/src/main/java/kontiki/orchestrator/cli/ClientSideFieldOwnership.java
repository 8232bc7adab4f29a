package kontiki.orchestrator.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.api.apply.LastAppliedAnnotation;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Transfers the fields that a client-side apply owns to another field manager, whose next apply can
 * then change or remove them. Pure.
 */
final class ClientSideFieldOwnership {
  /** The field manager of ctl's client-side apply. */
  static final String MANAGER = "kontiki-client-side-apply";

  /** Up to release 1.1, ctl applied on the server as "kontiki". */
  private static final Set<String> APPLIERS =
      Set.of("Apply kontiki", "Update " + MANAGER, "Update kubectl-client-side-apply");

  private ClientSideFieldOwnership() {}

  /** Returns a merge patch for this version of the object, or empty if there are no such fields. */
  static Optional<JsonObject> transferPatch(JsonObject live, String manager) {
    JsonObject metadata = live.ensureObject("metadata");
    List<JsonObject> entries = metadata.objects("managedFields");
    if (entries.stream()
        .noneMatch(entry -> isApplier(entry) && !owner(entry).equals("Apply " + manager))) {
      return Optional.empty();
    }
    List<JsonObject> kept = new ArrayList<>();
    JsonObject fields = new JsonObject();
    for (JsonObject entry : entries) {
      if (isApplier(entry) || owner(entry).equals("Apply " + manager)) {
        addAll(fields, entry.ensureObject("fieldsV1"));
      } else {
        kept.add(entry);
      }
    }
    kept.add(
        JsonObject.of(
                "manager", manager, "operation", "Apply", "apiVersion", live.get("apiVersion"))
            .put("fieldsType", "FieldsV1")
            .put("fieldsV1", fields));
    return Optional.of(
        JsonObject.of(
            "metadata",
            JsonObject.of(
                "managedFields", kept, "resourceVersion", metadata.get("resourceVersion"))));
  }

  /** Client-side apply can run under any manager's name, but always writes its annotation. */
  private static boolean isApplier(JsonObject entry) {
    return APPLIERS.contains(owner(entry))
        || entry.at("fieldsV1", "f:metadata", "f:annotations", "f:" + LastAppliedAnnotation.KEY)
            != null;
  }

  private static String owner(JsonObject entry) {
    return entry.has("subresource")
        ? ""
        : entry.string("operation", "") + " " + entry.string("manager", "");
  }

  /** Unites two FieldsV1 sets, in which an empty object or the key "." marks a member. */
  private static void addAll(JsonObject into, JsonObject from) {
    for (String key : from.keys()) {
      JsonObject added = from.ensureObject(key);
      JsonObject present = into.object(key);
      if (present == null) {
        into.put(key, added.deepCopy());
      } else {
        if (present.isEmpty() != added.isEmpty()) {
          present.put(".", new JsonObject());
        }
        addAll(present, added);
      }
    }
  }
}
