package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.table.TableLayout;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.value.Sha256;
import org.jspecify.annotations.Nullable;

/**
 * One version of a CustomResourceDefinition. Instances with the same definition and converter are
 * equal. Immutable and thread-safe.
 */
public final class CustomVersion {
  /** The JSON paths of a custom resource's scale subresource. */
  public record ScalePaths(JsonPath spec, JsonPath status, @Nullable JsonPath selector) {}

  private static final Set<String> STANDARD_FINALIZERS =
      Set.of("kubernetes", "orphan", "foregroundDeletion");

  private final JsonObject definition;
  private final String digest;
  private final VersionConverter converter;
  private final StructuralSchema schema;
  private final CustomResourceValidator validator;
  private final String successor;
  private final StructType shape;
  private final TableLayout table;
  private final Map<String, JsonPath> selectable = new LinkedHashMap<>();
  private final @Nullable ScalePaths scale;

  /** Creates a version with the conversion strategy None, which changes only the apiVersion. */
  public CustomVersion(String kind, JsonObject definition) {
    this(kind, definition, VersionConverter.NONE);
  }

  /**
   * @param definition an entry of the CRD's {@code spec.versions}, which must not be modified
   *     afterwards
   * @param converter converts objects between the CRD's versions
   */
  public CustomVersion(String kind, JsonObject definition, VersionConverter converter) {
    this(kind, definition, converter, "");
  }

  /**
   * @param successor the apiVersion to recommend if this version is deprecated, or empty
   */
  CustomVersion(String kind, JsonObject definition, VersionConverter converter, String successor) {
    this.successor = successor;
    this.definition = definition;
    this.digest = Sha256.hex(definition.toString());
    this.converter = converter;
    this.schema = StructuralSchema.of(definition.objectOrEmpty("schema", "openAPIV3Schema"));

    this.shape = CrdMergeTypeBuilder.of(kind, schema);
    this.table = CrdPrinterColumns.of(definition.objects("additionalPrinterColumns"));
    for (JsonObject field : definition.objects("selectableFields")) {
      JsonPath path = JsonPath.ofFields(field.string("jsonPath", ""));
      selectable.put(path.toString().replaceFirst("^.", ""), path);
    }
    JsonObject paths = definition.objectAt("subresources", "scale");
    this.scale = paths == null ? null : scale(paths);
    this.validator = new CustomResourceValidator(schema, scale);
  }

  private static ScalePaths scale(JsonObject paths) {
    String selector = paths.string("labelSelectorPath", "");
    return new ScalePaths(
        JsonPath.ofFields(paths.string("specReplicasPath", "")),
        JsonPath.ofFields(paths.string("statusReplicasPath", "")),
        selector.isEmpty() ? null : JsonPath.ofFields(selector));
  }

  /** Returns the converter between the CRD's versions. */
  public VersionConverter converter() {
    return converter;
  }

  /** Returns whether this is the storage version. */
  public boolean stored() {
    return definition.bool("storage");
  }

  public StructuralSchema schema() {
    return schema;
  }

  /** Returns the type that server-side apply uses to merge objects. */
  public StructType shape() {
    return shape;
  }

  /** Returns the printer columns, which default to name and age. */
  public TableLayout table() {
    return table;
  }

  /** Returns the fields for field selectors, such as {@code spec.color}, with their paths. */
  public Map<String, JsonPath> selectableFields() {
    return selectable;
  }

  /** Returns the paths of the scale subresource, or null if it is not enabled. */
  public @Nullable ScalePaths scale() {
    return scale;
  }

  /** Returns the warning for clients that use this version, or null if it is not deprecated. */
  public @Nullable String deprecationWarning(String apiVersion, String kind) {
    if (!definition.bool("deprecated")) {
      return null;
    }
    String customWarning = definition.string("deprecationWarning", "");
    String advice = successor.isEmpty() ? "" : "; use " + successor + " " + kind;
    return customWarning.isEmpty()
        ? apiVersion + " " + kind + " is deprecated" + advice
        : customWarning;
  }

  /**
   * Returns a copy of the object with unknown fields pruned and metadata in canonical form.
   *
   * @param object the object, which is not modified
   * @param unknownField receives the path of each pruned field
   * @throws kontiki.orchestrator.api.schema.TypeMismatchException if the metadata is malformed
   */
  public JsonObject read(JsonObject object, Consumer<String> unknownField) {
    JsonObject pruned = object.deepCopy();
    List<String> unknown = new ArrayList<>();
    CustomResourceNormalizer.prune(schema, pruned, unknown::add);
    unknown.reversed().forEach(unknownField);
    return pruned;
  }

  /** Applies the schema's defaults to the object in place and returns it. */
  public JsonObject complete(JsonObject object) {
    CustomResourceNormalizer.fillDefaults(schema, object);
    return object;
  }

  /**
   * Validates an object against the schema and then, if it is well-formed, against the CEL rules.
   *
   * @param old the previous object, or null on create
   */
  public List<FieldError> validate(JsonObject object, @Nullable JsonObject old) {
    return validate(object, old, warning -> {});
  }

  /**
   * Like {@link #validate(JsonObject, JsonObject)}.
   *
   * @param warning receives a message for each unchanged value that fails a CEL rule
   */
  public List<FieldError> validate(
      JsonObject object, @Nullable JsonObject old, Consumer<String> warning) {
    return validator.validate(object, old, warning);
  }

  /**
   * Returns a warning for each finalizer that a write adds and whose name has no domain and path.
   *
   * @param old the previous object, or null on create
   */
  public List<String> warnings(JsonObject object, @Nullable JsonObject old) {
    Set<String> added = new TreeSet<>(object.objectOrEmpty("metadata").strings("finalizers"));
    if (old != null) {
      old.objectOrEmpty("metadata").strings("finalizers").forEach(added::remove);
    }
    return added.stream()
        .filter(name -> !name.contains("/") && !STANDARD_FINALIZERS.contains(name))
        .map(name ->
            String.format(
                "metadata.finalizers: %s: prefer a domain-qualified finalizer name%s to avoid"
                    + " accidental conflicts with other finalizer writers",
                Json.writeText(name), name.contains(".") ? " including a path (/)" : ""))
        .toList();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CustomVersion version
        && version.definition.equals(definition)
        && version.converter.equals(converter);
  }

  @Override
  public int hashCode() {
    return definition.hashCode();
  }

  /** Returns a hash of the definition, from which the hashes of OpenAPI documents are made. */
  @Override
  public String toString() {
    return digest;
  }
}
