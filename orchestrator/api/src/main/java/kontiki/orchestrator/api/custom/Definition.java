package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.catalog.VersionOrder;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * The resources that a CustomResourceDefinition defines. Pure.
 *
 * @param stored the storage version, whether or not it is served
 * @param served the versions that clients can use
 */
public record Definition(ResourceType stored, List<ResourceType> served) {
  /** The finalizer that blocks deletion of a CRD until all its custom resources are deleted. */
  public static final String CLEANUP_FINALIZER = "customresourcecleanup.apiextensions.k8s.io";

  private static final List<String> VERBS =
      List.of("delete", "deletecollection", "get", "list", "patch", "create", "update", "watch");

  /** A terminating CRD allows all verbs but create, so that finalizers can still be removed. */
  private static final List<String> TERMINATING_VERBS =
      VERBS.stream().filter(verb -> !verb.equals("create")).toList();

  private static final List<String> SUBRESOURCE_VERBS = List.of("get", "patch", "update");

  public Definition {
    served = List.copyOf(served);
  }

  /**
   * Parses a CRD.
   *
   * @param definition the CRD, which must not be modified afterwards
   * @param names the accepted names, under which its objects are served
   * @param converter converts objects between its versions
   * @throws IllegalArgumentException if it has no storage version
   */
  public static Definition of(JsonObject definition, JsonObject names, VersionConverter converter) {
    ResourceType stored = null;
    List<ResourceType> served = new ArrayList<>();
    for (JsonObject version : versions(definition)) {
      ResourceType type = type(definition, names, version, converter);
      if (version.bool("storage")) {
        stored = type;
      }
      if (version.bool("served")) {
        served.add(type);
      }
    }
    if (stored == null) {
      throw new IllegalArgumentException("no version is marked as the storage version");
    }
    return new Definition(stored, served);
  }

  /** Returns whether clients see the same objects through this CRD as through the other one. */
  public boolean servesSameObjectsAs(Definition other) {
    return stored.groupResource().equals(other.stored.groupResource())
        && stored.apiVersion().equals(other.stored.apiVersion())
        && stored.kind().equals(other.stored.kind())
        && stored.namespaced() == other.stored.namespaced()
        && schemas().equals(other.schemas());
  }

  private Map<String, CustomVersion> schemas() {
    Map<String, CustomVersion> schemas = new HashMap<>();
    for (ResourceType type : Stream.concat(served.stream(), Stream.of(stored)).toList()) {
      CustomVersion version = type.custom();
      if (version != null) {
        schemas.put(type.version(), version);
      }
    }
    return schemas;
  }

  static List<JsonObject> versions(JsonObject definition) {
    return definition.objectOrEmpty("spec").objects("versions");
  }

  /** Returns the name of the storage version, or null if none is marked. */
  public static @Nullable String storageVersion(JsonObject definition) {
    for (JsonObject version : versions(definition)) {
      if (version.bool("storage")) {
        return version.string("name", "");
      }
    }
    return null;
  }

  private static ResourceType type(
      JsonObject definition, JsonObject names, JsonObject version, VersionConverter converter) {
    String group = definition.stringOrEmpty("spec", "group");
    String name = version.string("name", "");
    String kind = names.string("kind", "");
    boolean terminating = definition.at("metadata", "deletionTimestamp") != null;
    return new ResourceType(
        group,
        name,
        kind,
        names.string("plural", ""),
        names.string("singular", ""),
        names.strings("shortNames"),
        definition.stringOrEmpty("spec", "scope").equals("Namespaced"),
        terminating ? TERMINATING_VERBS : VERBS,
        names.strings("categories"),
        subresources(group, name, kind, version),
        new CustomVersion(kind, version, converter, successor(definition, name)));
  }

  /** Returns the newest apiVersion after a version that is served and not deprecated, or empty. */
  private static String successor(JsonObject definition, String version) {
    return versions(definition).stream()
        .filter(each -> each.bool("served") && !each.bool("deprecated"))
        .map(each -> each.string("name", ""))
        .filter(name -> VersionOrder.NEWEST_FIRST.compare(name, version) < 0)
        .min(VersionOrder.NEWEST_FIRST)
        .map(name -> definition.stringOrEmpty("spec", "group") + "/" + name)
        .orElse("");
  }

  private static List<Subresource> subresources(
      String group, String version, String kind, JsonObject definition) {
    List<Subresource> result = new ArrayList<>();
    if (definition.objectAt("subresources", "status") != null) {
      result.add(new Subresource("status", group, version, kind, SUBRESOURCE_VERBS));
    }
    if (definition.objectAt("subresources", "scale") != null) {
      result.add(new Subresource("scale", "autoscaling", "v1", "Scale", SUBRESOURCE_VERBS));
    }
    return result;
  }
}
