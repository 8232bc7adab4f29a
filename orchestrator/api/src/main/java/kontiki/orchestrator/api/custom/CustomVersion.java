package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.table.TableLayout;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.FieldError.Type;
import org.jspecify.annotations.Nullable;

/**
 * One version of a CustomResourceDefinition. Instances with the same definition and converter are
 * equal. Immutable and thread-safe.
 */
public final class CustomVersion {
  /** The JSON paths of a custom resource's scale subresource. */
  public record ScalePaths(JsonPath spec, JsonPath status, @Nullable JsonPath selector) {}

  /** Schema errors that cause CEL rules to be skipped, as their results would be unreliable. */
  private static final Set<Type> BLOCKING_ERRORS =
      Set.of(Type.NOT_SUPPORTED, Type.REQUIRED, Type.TOO_LONG, Type.TOO_MANY, Type.TYPE_INVALID);

  private static final String RULES_SKIPPED_MESSAGE =
      "some validation rules were not checked because the object was invalid; correct the existing"
          + " errors to complete validation";

  private final JsonObject definition;
  private final VersionConverter converter;
  private final StructuralSchema schema;
  private final @Nullable ValidationRuleTree rules;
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
   * @throws IllegalArgumentException if one of its JSON paths is malformed
   */
  public CustomVersion(String kind, JsonObject definition, VersionConverter converter) {
    this.definition = definition;
    this.converter = converter;
    JsonObject root = definition.objectAt("schema", "openAPIV3Schema");
    this.schema = StructuralSchema.of(root == null ? new JsonObject() : root);
    this.rules = ValidationRuleTree.of(schema.source());
    this.shape = CrdMergeTypeBuilder.of(kind, schema);
    this.table = CrdPrinterColumns.of(definition.objects("additionalPrinterColumns"));
    for (JsonObject field : definition.objects("selectableFields")) {
      JsonPath path = JsonPath.parse(field.string("jsonPath", ""));
      selectable.put(path.toString().substring(1), path);
    }
    JsonObject paths = definition.objectAt("subresources", "scale");
    this.scale = paths == null ? null : scale(paths);
  }

  private static ScalePaths scale(JsonObject paths) {
    String selector = paths.string("labelSelectorPath", "");
    return new ScalePaths(
        JsonPath.parse(paths.string("specReplicasPath", "")),
        JsonPath.parse(paths.string("statusReplicasPath", "")),
        selector.isEmpty() ? null : JsonPath.parse(selector));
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
    return customWarning.isEmpty() ? apiVersion + " " + kind + " is deprecated" : customWarning;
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
    List<FieldError> errors = CustomResourceSchemaValidator.validate(schema, object, old);
    if (rules == null) {
      return errors;
    }
    List<FieldError> all = new ArrayList<>(errors);
    if (errors.stream().anyMatch(error -> BLOCKING_ERRORS.contains(error.type()))) {
      all.add(FieldError.invalid("<nil>", null, RULES_SKIPPED_MESSAGE));
    } else {
      all.addAll(CelRuleValidator.validate(rules, object, old));
    }
    return all;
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

  @Override
  public String toString() {
    return definition.toString();
  }
}
