package kontiki.orchestrator.controllers.pod;

import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import kontiki.orchestrator.api.defaults.Defaults;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;

/** Converts pod templates to the form in which Kubernetes serializes them. Pure. */
public final class CanonicalTemplates {
  private static final StructType POD_TEMPLATE = BuiltinSchemas.struct("core/v1", "PodTemplate");

  private CanonicalTemplates() {}

  /** Returns the template with exactly the fields that Go's JSON encoder writes. */
  public static JsonObject of(PodTemplateSpec template) {
    return asPodTemplate(template).ensureObject("template");
  }

  /**
   * Returns whether two templates describe the same pods. They may differ in defaults, which an API
   * server of another version may not have set, and in how empty values are written.
   *
   * @throws kontiki.orchestrator.api.schema.TypeMismatchException if a template is malformed
   */
  public static boolean equivalent(PodTemplateSpec one, PodTemplateSpec other) {
    return one.equals(other) || Json.equal(withDefaults(one), withDefaults(other));
  }

  private static JsonObject withDefaults(PodTemplateSpec template) {
    return Defaults.apply(POD_TEMPLATE, asPodTemplate(template));
  }

  private static JsonObject asPodTemplate(PodTemplateSpec template) {
    JsonObject tree = Json.parseObject(kontiki.orchestrator.client.Json.write(template));
    return TypedReader.read(POD_TEMPLATE, JsonObject.of("template", tree));
  }
}
