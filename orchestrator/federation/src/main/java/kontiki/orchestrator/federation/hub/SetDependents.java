package kontiki.orchestrator.federation.hub;

import static kontiki.orchestrator.federation.api.FederationNames.memberNamespace;
import static kontiki.orchestrator.federation.api.ObjectFields.label;
import static kontiki.orchestrator.federation.api.ObjectFields.name;
import static kontiki.orchestrator.federation.api.ObjectFields.namespace;
import static kontiki.orchestrator.federation.api.ObjectFields.putLabel;
import static kontiki.orchestrator.federation.api.ObjectFields.uid;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.api.ManifestSet;
import kontiki.orchestrator.federation.api.Work;

/**
 * Creates and finds the objects that a ManifestSet owns: its Works and completed revisions. Pure.
 */
public final class SetDependents {
  private SetDependents() {}

  static JsonObject newObject(JsonObject set, ApiKind kind, String namespace, String name) {
    JsonObject object = kind.newObject(namespace, name);
    putLabel(object, FederationNames.SET_LABEL, name(set));
    JsonObject owner =
        JsonObject.of("apiVersion", set.get("apiVersion"), "kind", set.get("kind"))
            .put("name", name(set))
            .put("uid", uid(set))
            .put("controller", true);
    object.ensureObject("metadata").put("ownerReferences", JsonArray.of(owner));
    return object;
  }

  /** Returns the set's Works by cluster name. */
  public static Map<String, Work> works(JsonObject set, List<JsonObject> candidates) {
    Map<String, Work> works = new TreeMap<>();
    owned(set, candidates)
        .filter(work ->
            namespace(work).equals(memberNamespace(label(work, FederationNames.CLUSTER_LABEL))))
        .forEach(work -> works.put(label(work, FederationNames.CLUSTER_LABEL), new Work(work)));
    return works;
  }

  /** Returns the set's ControllerRevisions, newest first. */
  public static List<JsonObject> revisions(JsonObject set, List<JsonObject> candidates) {
    return owned(set, candidates)
        .sorted(Comparator.comparingLong(revision -> -revision.integer("revision", 0)))
        .toList();
  }

  public static ManifestSet content(JsonObject revision) {
    return new ManifestSet(revision.integer("revision", 0), revision.objectOrEmpty("data"));
  }

  private static Stream<JsonObject> owned(JsonObject set, List<JsonObject> candidates) {
    return candidates.stream()
        .filter(object ->
            object.objectOrEmpty("metadata").objects("ownerReferences").stream()
                .anyMatch(owner -> uid(set).equals(owner.string("uid"))));
  }
}
