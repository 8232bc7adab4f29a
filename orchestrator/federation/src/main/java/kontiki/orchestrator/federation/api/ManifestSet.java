package kontiki.orchestrator.federation.api;

import static kontiki.orchestrator.federation.api.ObjectFields.generation;
import static kontiki.orchestrator.federation.api.ObjectFields.namespace;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.patch.JsonPatch;
import kontiki.orchestrator.api.patch.MergePatch;
import kontiki.orchestrator.api.patch.PatchException;
import kontiki.orchestrator.api.patch.StrategicMergePatch;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.yaml.Yaml;
import org.jspecify.annotations.Nullable;

/**
 * One revision of a ManifestSet. Pure. Methods throw InvalidSetException if the spec is invalid.
 *
 * @param revision the generation that had this spec
 */
public record ManifestSet(long revision, JsonObject spec) {
  public static final String OVERWRITE_SEQUENCE = "overwriteSequence";

  /** These limits leave room for a Work's status within the size limit of an object. */
  private static final int MAX_KIB = 900;

  private static final int MAX_MANIFESTS = 300;
  private static final Set<String> STATEFUL_KINDS = Set.of("StatefulSet", "PersistentVolumeClaim");

  private static final List<String> HOOK_ANNOTATIONS =
      List.of("helm.sh/hook", "argocd.argoproj.io/hook");

  /** A group of clusters in the rollout order. */
  public record Wave(int index, String name, long maxConcurrent) {}

  public static ManifestSet of(JsonObject object) {
    return new ManifestSet(generation(object), object.objectOrEmpty("spec"));
  }

  public boolean isEmpty() {
    return spec.objects("manifests").isEmpty();
  }

  public boolean selects(JsonObject labels) {
    return matches(spec, labels);
  }

  public boolean isStandby(JsonObject labels) {
    return !selects(labels)
        && selector(spec.objectAt("failover", "standbySelector")).matches(labels);
  }

  /** Returns whether a cluster is selected or a standby. */
  public boolean mayUse(JsonObject labels) {
    return selects(labels) || isStandby(labels);
  }

  public Duration failoverDelay() {
    return Duration.ofSeconds(spec.objectOrEmpty("failover").integer("afterSeconds", 300));
  }

  public Wave wave(JsonObject labels) {
    List<JsonObject> waves = spec.objects("waves");
    for (int i = 0; i < waves.size(); i++) {
      if (matches(waves.get(i), labels)) {
        return new Wave(
            i, waves.get(i).stringOrEmpty("name"), waves.get(i).integer("maxConcurrent", 1));
      }
    }
    return new Wave(waves.size(), "", 1);
  }

  /** Checks what does not depend on a cluster. */
  public void validate() {
    checkSize(spec);
    checkSelector(spec.objectOrEmpty("clusterSelector"));
    checkSelector(spec.objectOrEmpty("failover", "standbySelector"));
    for (String field : List.of("waves", "patches")) {
      spec.objects(field).forEach(item -> checkSelector(item.objectOrEmpty("clusterSelector")));
    }
    List<JsonObject> manifests = withNamespaces();
    checkManifests(manifests);
    manifests.forEach(ManifestSet::checkIsNoHook);
    for (JsonObject patch : spec.objects("patches")) {
      parse(patch);
      if (manifests.stream().noneMatch(manifest -> targets(patch, manifest))) {
        throw invalid(patch, "no manifest matches its target");
      }
    }
  }

  /** Returns the patched manifests for a cluster with these labels. */
  public List<JsonObject> render(JsonObject labels) {
    List<JsonObject> manifests = withNamespaces();
    for (JsonObject patch : spec.objects("patches")) {
      if (matches(patch, labels)) {
        manifests.replaceAll(
            manifest -> targets(patch, manifest) ? patched(manifest, patch) : manifest);
        checkSize(JsonArray.copyOf(manifests));
      }
    }
    checkManifests(manifests);
    return manifests;
  }

  /**
   * The scope of a custom kind is unknown here. The agent removes a namespace that is not needed.
   */
  private List<JsonObject> withNamespaces() {
    List<JsonObject> manifests = new ArrayList<>();
    for (JsonObject original : spec.objects("manifests")) {
      JsonObject manifest = original.deepCopy();
      ResourceType type =
          ResourceCatalog.builtin()
              .byKind(manifest.stringOrEmpty("apiVersion"), manifest.stringOrEmpty("kind"));
      if (type != null && !type.namespaced()) {
        manifest.ensureObject("metadata").remove("namespace");
      } else if (namespace(manifest).isEmpty()) {
        manifest.ensureObject("metadata").put("namespace", spec.string("namespace", "default"));
      }
      manifests.add(manifest);
    }
    return manifests;
  }

  /** A hook is meant for one moment, such as deletion, but a manifest is applied at once. */
  private static void checkIsNoHook(JsonObject manifest) {
    for (String key : HOOK_ANNOTATIONS) {
      if (!ObjectFields.annotation(manifest, key).isEmpty()) {
        throw new InvalidSetException(
            "%s is a hook, and would be applied at once; leave it out with 'helm template --no-hooks', or remove its annotation %s to apply it like any other object"
                .formatted(ManifestId.of(manifest), key));
      }
    }
  }

  /** The API server drops a label without a value, and the selector would match more clusters. */
  private static void checkSelector(JsonObject selector) {
    selector
        .objectOrEmpty("matchLabels")
        .forEach((key, value) -> {
          if (value == null) {
            throw new InvalidSetException(
                "the label " + key + " in a selector has no value; give it one, or remove it");
          }
        });
  }

  private static void checkSize(Object tree) {
    if (Json.write(tree).length > MAX_KIB * 1024) {
      throw new InvalidSetException("the ManifestSet is larger than " + MAX_KIB + " KiB; split it");
    }
  }

  private void checkManifests(List<JsonObject> manifests) {
    if (manifests.size() > MAX_MANIFESTS) {
      throw new InvalidSetException(
          "the ManifestSet has more than " + MAX_MANIFESTS + " manifests; split it");
    }
    Set<ManifestId> seen = new HashSet<>();
    for (JsonObject manifest : manifests) {
      ManifestId id = ManifestId.of(manifest);
      if (manifest.stringOrEmpty("apiVersion").isBlank()
          || id.kind().isBlank()
          || id.name().isBlank()) {
        throw new InvalidSetException(
            "manifest "
                + (seen.size() + 1)
                + " needs apiVersion, kind and metadata.name"
                + (manifest.at("metadata", "generateName") == null
                    ? ""
                    : "; generateName is not supported"));
      }
      if (!seen.add(id)) {
        throw new InvalidSetException(id + " appears twice in the manifests");
      }
      if (id.is(ApiKind.SECRET) && !spec.bool("allowSecrets")) {
        throw new InvalidSetException(
            id
                + " would not be encrypted at rest on the hub; create it in each cluster, or set"
                + " spec.allowSecrets");
      }
      if (spec.has("failover") && STATEFUL_KINDS.contains(id.kind())) {
        throw new InvalidSetException(
            "failover does not move data; put " + id + " in a ManifestSet without failover");
      }
    }
  }

  private static boolean matches(JsonObject parent, JsonObject labels) {
    return selector(parent.object("clusterSelector")).matches(labels);
  }

  private static LabelSelector selector(@Nullable JsonObject selector) {
    try {
      return LabelSelector.of(selector);
    } catch (IllegalArgumentException invalid) {
      throw new InvalidSetException(String.valueOf(invalid.getMessage()));
    }
  }

  private static boolean targets(JsonObject patch, JsonObject manifest) {
    JsonObject target = patch.objectOrEmpty("target");
    ManifestId id = ManifestId.of(manifest);
    return id.kind().equals(target.string("kind"))
        && id.name().equals(target.string("name"))
        && id.namespace().equals(target.string("namespace", id.namespace()));
  }

  private static JsonObject patched(JsonObject manifest, JsonObject patch) {
    Object content = parse(patch);
    try {
      if (content instanceof JsonObject merge) {
        StructType type =
            BuiltinSchemas.forKind(
                manifest.stringOrEmpty("apiVersion"), manifest.stringOrEmpty("kind"));
        return type == null
            ? MergePatch.apply(manifest, merge)
            : StrategicMergePatch.apply(type, manifest, merge);
      }
      return JsonPatch.apply(manifest, content);
    } catch (PatchException e) {
      throw invalid(patch, e.getMessage());
    }
  }

  private static Object parse(JsonObject patch) {
    try {
      List<Object> documents =
          Yaml.parseAll(
              patch.stringOrEmpty("patch").getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST);
      if (documents.size() == 1
          && (documents.getFirst() instanceof JsonObject
              || documents.getFirst() instanceof JsonArray)) {
        return documents.getFirst();
      }
    } catch (TreeSyntaxException e) {
      throw invalid(patch, e.getMessage());
    }
    throw invalid(patch, "expected one object or one list of operations");
  }

  private static InvalidSetException invalid(JsonObject patch, @Nullable String reason) {
    return new InvalidSetException(
        "invalid patch for %s: %s"
            .formatted(ManifestId.ofIdentifier(patch.objectOrEmpty("target")), reason));
  }
}
