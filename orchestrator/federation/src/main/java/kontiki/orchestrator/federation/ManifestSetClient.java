package kontiki.orchestrator.federation;

import static kontiki.orchestrator.federation.api.FederationNames.NAMESPACE;
import static kontiki.orchestrator.federation.api.ObjectFields.generation;
import static kontiki.orchestrator.federation.api.ObjectFields.name;
import static kontiki.orchestrator.federation.api.ObjectFields.resourceVersion;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.api.ManifestId;
import kontiki.orchestrator.federation.api.ManifestSet;
import kontiki.orchestrator.federation.hub.MemberRegistry;
import kontiki.orchestrator.federation.hub.SetDependents;

/** The commands' access to the ManifestSets of a hub. */
final class ManifestSetClient {
  private final ClusterClient hub;

  ManifestSetClient(ClusterClient hub) throws IOException {
    this.hub = hub;
    if (hub.connection().find("/apis/" + ApiKind.MANIFEST_SET.resource().apiVersion()).isEmpty()) {
      throw new IOException(
          "this cluster is not a hub; check --context, or run 'kontiki federation hub'");
    }
  }

  List<JsonObject> profiles() {
    return new MemberRegistry(hub).profiles();
  }

  JsonObject get(String name) {
    return hub.connection().get(ApiKind.MANIFEST_SET.path("", FederationNames.checkName(name)));
  }

  /** Returns the revisions whose rollout completed, newest first. */
  List<ManifestSet> revisions(JsonObject set) {
    return SetDependents.revisions(
            set, hub.list(ApiKind.CONTROLLER_REVISION, NAMESPACE, selector(set)))
        .stream()
        .map(SetDependents::content)
        .toList();
  }

  /** Combines one ManifestSet and any other objects into the set to store. */
  JsonObject assemble(List<JsonObject> documents) throws IOException {
    List<JsonObject> sets = documents.stream().filter(ManifestSetClient::isSet).toList();
    if (sets.size() != 1) {
      throw new IOException(
          "the files must contain exactly one ManifestSet (%s), but contain %d"
              .formatted(ApiKind.MANIFEST_SET.resource().apiVersion(), sets.size()));
    }
    JsonObject set = sets.getFirst();
    JsonArray manifests = set.ensureObject("spec").ensureList("manifests");
    documents.stream().filter(document -> !isSet(document)).forEach(manifests::add);
    if (ManifestSet.of(set).isEmpty()) {
      throw new IOException(
          "there are no manifests; add them with -f, or delete all objects of the set with 'kontiki"
              + " federation delete'");
    }
    ManifestSet.of(set).validate();
    String name = FederationNames.checkName(name(set));
    JsonObject next =
        withSpec(
            hub.find(ApiKind.MANIFEST_SET, "", name)
                .orElse(ApiKind.MANIFEST_SET.newObject("", name)),
            set.objectOrEmpty("spec"));
    for (String field : List.of("labels", "annotations")) {
      set.objectOrEmpty("metadata", field)
          .forEach(next.ensureObject("metadata").ensureObject(field)::put);
    }
    return next.put("spec", write(next, hub::dryRun).get("spec"));
  }

  /** Returns a copy of the set with another spec, but the same overwrite sequence. */
  static JsonObject withSpec(JsonObject set, JsonObject spec) {
    JsonObject next = spec.deepCopy();
    next.remove(ManifestSet.OVERWRITE_SEQUENCE);
    Long sequence = set.integerAt("spec", ManifestSet.OVERWRITE_SEQUENCE);
    return set.deepCopy()
        .put("spec", sequence == null ? next : next.put(ManifestSet.OVERWRITE_SEQUENCE, sequence));
  }

  ClusterDiff diff(JsonObject set) {
    Map<String, JsonObject> labels = new TreeMap<>();
    profiles().stream()
        .filter(MemberRegistry::hasJoined)
        .forEach(profile -> labels.put(name(profile), profile.objectOrEmpty("metadata", "labels")));
    return new ClusterDiff(
        ManifestSet.of(set),
        labels,
        SetDependents.works(set, hub.list(ApiKind.WORK, "", selector(set))));
  }

  JsonObject save(JsonObject set) {
    return write(set, hub::save);
  }

  /** Retries conflicts with status updates, but not with another user's change to the spec. */
  private JsonObject write(JsonObject set, BiFunction<ApiKind, JsonObject, JsonObject> request) {
    for (int attempt = 1; ; attempt++) {
      try {
        return request.apply(ApiKind.MANIFEST_SET, set);
      } catch (ApiException e) {
        if (!e.isConflict() || attempt == ApiClient.MAX_TRIES) {
          throw e;
        }
        JsonObject current = get(name(set));
        if (generation(current) != generation(set)) {
          throw e;
        }
        set.ensureObject("metadata").put("resourceVersion", resourceVersion(current));
      }
    }
  }

  private static boolean isSet(JsonObject document) {
    return ManifestId.of(document).is(ApiKind.MANIFEST_SET);
  }

  private static String selector(JsonObject set) {
    return FederationNames.SET_LABEL + "=" + name(set);
  }
}
