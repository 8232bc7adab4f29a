package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Decides which names a CRD is granted and records them in its status. If two CRDs in a group
 * request the same name, the one that already holds it wins, and otherwise the older one
 * (apiextensions-apiserver, pkg/controller/status). Every API server reaches the same result from
 * the same CRDs. Pure.
 *
 * @param accepted the names under which the objects are served; the plural may be missing
 * @param reason why a name was rejected, such as {@code PluralConflict}, or empty if none was
 * @param message the human-readable explanation
 * @param generation the CRD generation that this decision applies to
 */
public record DefinitionNames(JsonObject accepted, String reason, String message, long generation) {
  private static final String[] NAME_FIELDS = {"plural", "singular", "kind", "listKind"};

  /** Resolves the names of all CRDs. The result is keyed by CRD name. */
  public static Map<String, DefinitionNames> decide(Collection<JsonObject> definitions) {
    List<JsonObject> ordered = new ArrayList<>(definitions);
    ordered.sort(
        Comparator.<JsonObject, Boolean>comparing(each -> !isEstablished(each))
            .thenComparing(each -> each.stringOrEmpty("metadata", "creationTimestamp"))
            .thenComparing(DefinitionNames::name));
    Map<String, SortedSet<String>> taken = new LinkedHashMap<>();
    for (JsonObject definition : ordered) {
      taken
          .computeIfAbsent(definition.stringOrEmpty("spec", "group"), group -> new TreeSet<>())
          .addAll(
              nameClaims(definition.objectOrEmpty("status", "acceptedNames"), name(definition)));
    }
    Map<String, DefinitionNames> decided = new LinkedHashMap<>();
    for (JsonObject definition : ordered) {
      SortedSet<String> group =
          taken.computeIfAbsent(definition.stringOrEmpty("spec", "group"), _ -> new TreeSet<>());
      DefinitionNames names = decide(definition, group);
      group.addAll(nameClaims(names.accepted(), name(definition)));
      decided.put(name(definition), names);
    }
    return decided;
  }

  private static String name(JsonObject definition) {
    return definition.stringOrEmpty("metadata", "name");
  }

  /** Returns the claims on names: {@code resource/NAME=OWNER} and {@code kind/NAME=OWNER}. */
  private static List<String> nameClaims(JsonObject names, String owner) {
    List<String> nameClaims = new ArrayList<>();
    for (String key : NAME_FIELDS) {
      String name = names.string(key, "");
      if (!name.isEmpty()) {
        nameClaims.add(claimPrefix(key, name) + owner);
      }
    }
    for (String name : names.strings("shortNames")) {
      nameClaims.add(claimPrefix("shortNames", name) + owner);
    }
    return nameClaims;
  }

  private static String claimPrefix(String key, String name) {
    return (key.endsWith("ind") ? "kind/" : "resource/") + name + "=";
  }

  private static boolean isTaken(SortedSet<String> taken, String key, String name, String owner) {
    String claimPrefix = claimPrefix(key, name);
    return taken.subSet(claimPrefix, claimPrefix + Character.MAX_VALUE).stream()
        .anyMatch(each -> !each.equals(claimPrefix + owner));
  }

  private static long generation(JsonObject definition) {
    Long generation = definition.integerAt("metadata", "generation");
    return generation == null ? 0 : generation;
  }

  private static DefinitionNames decide(JsonObject definition, SortedSet<String> taken) {
    String owner = name(definition);
    long generation = generation(definition);
    JsonObject requested = definition.objectAt("spec", "names");
    JsonObject accepted = definition.objectOrEmpty("status", "acceptedNames").deepCopy();
    String reason = "";
    String message = "";
    if (requested == null) {
      return new DefinitionNames(accepted, reason, message, generation);
    }
    for (String key : NAME_FIELDS) {
      String name = requested.string(key, "");
      if (name.isEmpty() || !isTaken(taken, key, name, owner)) {
        accepted.put(key, name);
      } else {
        reason = key.substring(0, 1).toUpperCase(Locale.ROOT) + key.substring(1);
        message = Json.writeText(name) + " is already in use";
      }
    }
    List<String> conflicting =
        requested.strings("shortNames").stream()
            .filter(name -> isTaken(taken, "shortNames", name, owner))
            .toList();
    if (conflicting.isEmpty()) {
      accepted.put("shortNames", JsonArray.copyOf(requested.strings("shortNames")));
    } else {
      reason = "ShortNames";
      message = Json.writeText(conflicting.getFirst()) + " is already in use";
    }
    accepted.put("categories", JsonArray.copyOf(requested.strings("categories")));
    return new DefinitionNames(
        accepted, reason.isEmpty() ? "" : reason + "Conflict", message, generation);
  }

  private boolean isAccepted() {
    return reason.isEmpty();
  }

  /** Returns whether the CRD's objects are served, given these names. */
  public boolean serves(JsonObject definition) {
    return isAccepted() || isEstablished(definition);
  }

  private static boolean isEstablished(JsonObject definition) {
    return condition(definition, "Established").string("status", "").equals("True");
  }

  private static JsonObject condition(JsonObject definition, String type) {
    for (JsonObject condition : definition.objectOrEmpty("status").objects("conditions")) {
      if (condition.string("type", "").equals(type)) {
        return condition;
      }
    }
    return new JsonObject();
  }

  /**
   * Writes the accepted names, the NamesAccepted and Established conditions and the observed
   * generation to a CRD's status. Does nothing if the CRD has changed since the decision, because
   * the decision is then stale.
   *
   * @param now the formatted timestamp for conditions that change
   */
  public void record(JsonObject definition, String now) {
    if (generation(definition) != generation) {
      return;
    }
    boolean established = serves(definition);
    JsonObject status = definition.ensureObject("status");
    status.put("acceptedNames", accepted.deepCopy());
    if (generation != 0) {
      status.put("observedGeneration", generation);
    }
    if (isAccepted()) {
      set(definition, "NamesAccepted", true, "NoConflicts", "no conflicts found", now);
    } else {
      set(definition, "NamesAccepted", false, reason, message, now);
    }
    if (established) {
      String detail = "the initial names have been accepted";
      set(definition, "Established", true, "InitialNamesAccepted", detail, now);
    } else {
      set(definition, "Established", false, "NotAccepted", "not all names are accepted", now);
    }
  }

  /** Sets a condition. Its lastTransitionTime is updated only if its status changes. */
  public static void set(
      JsonObject definition,
      String type,
      boolean isTrue,
      String reason,
      String message,
      String now) {
    JsonObject condition = condition(definition, type);
    if (condition.isEmpty()) {
      condition.put("type", type);
      definition.ensureObject("status").ensureList("conditions").append(condition);
    }
    String status = isTrue ? "True" : "False";
    if (!condition.string("status", "").equals(status)) {
      condition.put("status", status).put("lastTransitionTime", now);
    }
    condition.put("reason", reason).put("message", message);
  }
}
