package kontiki.orchestrator.api.custom;

import java.util.function.Consumer;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.defaults.Defaults;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The schema of a built-in or custom resource, used for decoding, defaulting, merging and storing
 * its objects. Immutable and thread-safe.
 */
public sealed interface ObjectSchema {
  /** Returns the schema, or throws IllegalArgumentException if a built-in resource has none. */
  static ObjectSchema of(ResourceType type) {
    CustomVersion custom = type.custom();
    return custom == null ? new Builtin(BuiltinSchemas.of(type)) : new Custom(custom);
  }

  /**
   * Returns the schema of a request body: the resource itself, or the kind that a subresource
   * takes, such as Scale.
   *
   * @param subresource the subresource name, or empty for the main resource
   */
  static ObjectSchema of(ResourceType type, String subresource) {
    Subresource target = type.subresource(subresource);
    if (target == null || target.kind().equals(type.kind())) {
      return of(type);
    }
    String home = BuiltinSchemas.home(target.group()) + "/" + target.version();
    return new Builtin(BuiltinSchemas.struct(home, target.kind()));
  }

  /**
   * Returns the object in canonical form. The argument is not modified.
   *
   * @param unknownField receives the path of each dropped field
   * @throws kontiki.orchestrator.api.schema.TypeMismatchException if a value has the wrong type
   */
  JsonObject read(JsonObject object, Consumer<String> unknownField);

  /** Returns a canonical object with defaults applied. The argument may be modified. */
  JsonObject complete(JsonObject object);

  /** Returns the type used for merging and field ownership. */
  StructType shape();

  /** The schema of a built-in kind. */
  record Builtin(StructType shape) implements ObjectSchema {
    @Override
    public JsonObject read(JsonObject object, Consumer<String> unknownField) {
      return TypedReader.read(shape, object, unknownField);
    }

    @Override
    public JsonObject complete(JsonObject object) {
      return Defaults.apply(shape, object);
    }
  }

  /** The schema of a kind defined by a CustomResourceDefinition. */
  record Custom(CustomVersion version) implements ObjectSchema {
    @Override
    public JsonObject read(JsonObject object, Consumer<String> unknownField) {
      return version.read(object, unknownField);
    }

    @Override
    public JsonObject complete(JsonObject object) {
      return version.complete(object);
    }

    @Override
    public StructType shape() {
      return version.shape();
    }
  }
}
