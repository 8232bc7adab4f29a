package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates the group, names, scope, versions and conversion settings of a CRD. Stateless. */
final class ExtensionValidation {
  private ExtensionValidation() {}

  static void definition(Part definition, @Nullable JsonObject old) {
    Part spec = definition.part("spec");
    Part names = spec.part("names");
    String group = spec.text("group");
    String name = definition.part("metadata").text("name");
    if (!name.equals(names.text("plural") + "." + group)) {
      definition.invalid("metadata.name", name, "must be spec.names.plural+\".\"+spec.group");
    }
    if (spec.present("group") && group.indexOf('.') < 0) {
      spec.invalid("group", group, "should be a domain with at least one dot");
    } else {
      spec.formed("group", Names::dnsSubdomain);
    }
    spec.chosen("scope", List.of("Cluster", "Namespaced"));
    versions(spec);
    for (String key : List.of("plural", "singular")) {
      names.named(key, names.text(key), Names.dns1035Label(names.text(key)));
    }
    names.present("kind");
    WebhookValidation.conversion(spec.part("conversion"));
    if (old != null) {
      JsonObject before = Validation.part(old, "spec");
      spec.same("group", before);
      spec.same("scope", before);
      names.same("plural", Validation.part(before, "names"));
      names.same("kind", Validation.part(before, "names"));
    }
  }

  private static void versions(Part spec) {
    List<Part> versions = spec.parts("versions");
    Part.distinct(versions, "name");
    if (versions.stream().filter(version -> version.flag("storage")).count() != 1) {
      spec.invalid(
          "versions",
          spec.value("versions"),
          "must have exactly one version marked as storage version");
    }
    for (Part version : versions) {
      version.named("name", version.text("name"), Names.dns1035Label(version.text("name")));
      if (!version.part("schema").has("openAPIV3Schema")) {
        version.required("schema.openAPIV3Schema", "schemas are required");
      }
    }
  }
}
