package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.internal.JsonFields;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates the group, names, scope, versions and conversion settings of a CRD. Stateless. */
final class CrdSpecValidation {
  private CrdSpecValidation() {}

  static void crd(ValidatedObjectView crd, @Nullable JsonObject old) {
    ValidatedObjectView spec = crd.child("spec");
    ValidatedObjectView names = spec.child("names");
    String group = spec.string("group");
    String name = crd.child("metadata").string("name");
    if (!name.equals(names.string("plural") + "." + group)) {
      crd.invalid("metadata.name", name, "must be spec.names.plural+\".\"+spec.group");
    }
    if (spec.requireNonEmpty("group") && group.indexOf('.') < 0) {
      spec.invalid("group", group, "should be a domain with at least one dot");
    } else {
      spec.checkFormat("group", Names::dnsSubdomain);
    }
    spec.requireOneOf("scope", List.of("Cluster", "Namespaced"));
    versions(spec);
    for (String key : List.of("plural", "singular")) {
      names.addInvalid(key, names.string(key), Names.dns1035Label(names.string(key)));
    }
    names.requireNonEmpty("kind");
    WebhookValidation.conversion(spec.child("conversion"));
    if (old != null) {
      JsonObject before = JsonFields.objectOrEmpty(old, "spec");
      spec.checkImmutable("group", before);
      spec.checkImmutable("scope", before);
      names.checkImmutable("plural", JsonFields.objectOrEmpty(before, "names"));
      names.checkImmutable("kind", JsonFields.objectOrEmpty(before, "names"));
    }
  }

  private static void versions(ValidatedObjectView spec) {
    List<ValidatedObjectView> versions = spec.children("versions");
    ValidatedObjectView.checkUnique(versions, "name");
    if (versions.stream().filter(version -> version.bool("storage")).count() != 1) {
      spec.invalid("versions", "must have exactly one version marked as storage version");
    }
    for (ValidatedObjectView version : versions) {
      version.addInvalid(
          "name", version.string("name"), Names.dns1035Label(version.string("name")));
      if (!version.child("schema").has("openAPIV3Schema")) {
        version.required("schema.openAPIV3Schema", "schemas are required");
      }
    }
  }
}
