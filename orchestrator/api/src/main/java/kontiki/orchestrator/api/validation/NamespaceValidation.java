package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates Namespaces. Stateless. */
final class NamespaceValidation {
  private NamespaceValidation() {}

  /** Only the finalize subresource changes the finalizers of an existing namespace. */
  static void namespace(ValidatedObjectView namespace, @Nullable JsonObject old) {
    if (old == null) {
      ValidatedObjectView spec = namespace.child("spec");
      spec.strings("finalizers").forEach(name -> finalizer(spec, "finalizers", name));
    }
  }

  static void finalizers(ValidatedObjectView namespace, @Nullable JsonObject old) {
    ValidatedObjectView spec = namespace.child("spec");
    List<String> finalizers = spec.strings("finalizers");
    for (int i = 0; i < finalizers.size(); i++) {
      finalizer(spec, "finalizers[" + i + "]", finalizers.get(i));
    }
  }

  private static void finalizer(ValidatedObjectView spec, String at, String name) {
    spec.addInvalid(at, name, Names.qualifiedName(name));
    spec.addInvalid(at, name, MetadataValidation.finalizerDomain(name));
  }

  static void status(ValidatedObjectView namespace, @Nullable JsonObject old) {
    String phase = namespace.child("status").string("phase");
    boolean isDeleted = namespace.child("metadata").has("deletionTimestamp");
    if (!isDeleted && !phase.equals("Active")) {
      namespace.invalid(
          "status.Phase", phase, "may only be 'Active' if `deletionTimestamp` is empty");
    } else if (isDeleted && !phase.equals("Terminating")) {
      namespace.invalid(
          "status.Phase", phase, "may only be 'Terminating' if `deletionTimestamp` is not empty");
    }
  }
}
