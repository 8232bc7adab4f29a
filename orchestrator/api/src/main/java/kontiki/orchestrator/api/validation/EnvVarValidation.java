package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Quantity;

/** Validates a container's environment variables and downward API references. Stateless. */
final class EnvVarValidation {
  /** Pod fields that can be exposed as environment variables. */
  private static final List<String> ENV_VAR_FIELDS =
      List.of(
          "metadata.name",
          "metadata.namespace",
          "metadata.uid",
          "spec.nodeName",
          "spec.serviceAccountName",
          "status.hostIP",
          "status.hostIPs",
          "status.podIP",
          "status.podIPs");

  /** Pod fields that can be exposed as files in a downward API volume. */
  static final List<String> DOWNWARD_API_VOLUME_FIELDS =
      List.of(
          "metadata.annotations",
          "metadata.labels",
          "metadata.name",
          "metadata.namespace",
          "metadata.uid");

  /** All field paths that the API server recognizes, even if a context does not support them. */
  private static final Set<String> KNOWN_FIELDS =
      Set.of(
          "metadata.annotations",
          "metadata.labels",
          "metadata.name",
          "metadata.namespace",
          "metadata.uid",
          "spec.nodeName",
          "spec.restartPolicy",
          "spec.serviceAccountName",
          "spec.schedulerName",
          "status.phase",
          "status.hostIP",
          "status.hostIPs",
          "status.podIP",
          "status.podIPs");

  private static final List<String> RESOURCES =
      List.of(
          "limits.cpu",
          "limits.ephemeral-storage",
          "limits.memory",
          "requests.cpu",
          "requests.ephemeral-storage",
          "requests.memory");
  private static final List<String> DIVISORS =
      List.of("1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei");
  private static final Map<String, String> BYTE_RESOURCE_LABELS =
      Map.of("memory", "memory", "ephemeral-storage", "local ephemeral storage");

  private EnvVarValidation() {}

  static void check(ValidatedObjectView container) {
    for (ValidatedObjectView variable : container.children("env")) {
      variable.requireFormat("name", Names::relaxedEnvVarName);
      if (variable.has("valueFrom")) {
        source(variable.child("valueFrom"), !variable.string("value").isEmpty());
      }
    }
    for (ValidatedObjectView from : container.children("envFrom")) {
      from.checkFormat("prefix", Names::relaxedEnvVarName);
      int sources = 0;
      for (String kind : List.of("configMapRef", "secretRef")) {
        if (from.has(kind)) {
          sources++;
          from.child(kind).requireFormat("name", Names::dnsSubdomain);
        }
      }
      if (sources == 0) {
        container.invalid("envFrom", "", "must specify one of: `configMapRef` or `secretRef`");
      } else if (sources > 1) {
        container.invalid("envFrom", "", "may not have more than one field specified at a time");
      }
    }
  }

  private static void source(ValidatedObjectView source, boolean hasValue) {
    int sources = 0;
    if (source.has("fieldRef")) {
      sources++;
      field(source.child("fieldRef"), ENV_VAR_FIELDS);
    }
    if (source.has("resourceFieldRef")) {
      sources++;
      resource(source.child("resourceFieldRef"), false);
    }
    for (String kind : List.of("configMapKeyRef", "secretKeyRef")) {
      if (source.has(kind)) {
        sources++;
        ValidatedObjectView key = source.child(kind);
        key.addInvalid("name", key.string("name"), Names.dnsSubdomain(key.string("name")));
        key.requireFormat("key", Names::configMapKey);
      }
    }
    if (source.has("fileKeyRef")) {
      sources++;
      ValidatedObjectView file = source.child("fileKeyRef");
      file.requireFormat("key", Names::relaxedEnvVarName);
      file.requireFormat("volumeName", Names::dnsLabel);
      if (file.requireNonEmpty("path")) {
        VolumeValidation.noBackstep(file, "path");
      }
    }
    if (sources == 0) {
      source.invalid(
          "",
          "",
          "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef`"
              + " or `fileKeyRef`");
    } else if (hasValue) {
      source.invalid("", "", "may not be specified when `value` is not empty");
    } else if (sources > 1) {
      source.invalid("", "", "may not have more than one field specified at a time");
    }
  }

  /** Validates a {@code fieldRef}, which may select a single label or annotation. */
  static void field(ValidatedObjectView reference, List<String> supported) {
    if (!reference.requireNonEmpty("apiVersion") || !reference.requireNonEmpty("fieldPath")) {
      return;
    }
    String path = reference.string("fieldPath");
    if (!reference.string("apiVersion").equals("v1")) {
      reference.invalid(
          "fieldPath",
          path,
          "error converting fieldPath: unsupported pod version: " + reference.string("apiVersion"));
      return;
    }
    int subscript = path.endsWith("']") ? path.indexOf("['") : -1;
    String field = subscript < 0 ? path : path.substring(0, subscript);
    if (subscript < 0) {
      if (!KNOWN_FIELDS.contains(field)) {
        reference.invalid(
            "fieldPath", path, "error converting fieldPath: field label not supported: " + path);
      } else if (!supported.contains(path)) {
        reference.unsupported("fieldPath", path, supported);
      }
      return;
    }
    String key = path.substring(subscript + 2, path.length() - 2);
    switch (field) {
      case "metadata.annotations" -> {
        String lower = key.toLowerCase(Locale.ROOT);
        reference.addInvalid("", lower, Names.qualifiedName(lower));
      }
      case "metadata.labels" -> reference.addInvalid("", key, Names.qualifiedName(key));
      default ->
          reference.invalid(
              "fieldPath",
              path,
              "error converting fieldPath: field label does not support subscript: " + path);
    }
  }

  /**
   * Validates a {@code resourceFieldRef}.
   *
   * @param requireContainerName whether {@code containerName} is required
   */
  static void resource(ValidatedObjectView reference, boolean requireContainerName) {
    String resource = reference.string("resource");
    boolean isHugePages =
        resource.startsWith("limits.hugepages-") || resource.startsWith("requests.hugepages-");
    if ((!requireContainerName || reference.requireNonEmpty("containerName"))
        && reference.requireNonEmpty("resource")
        && !RESOURCES.contains(resource)
        && !isHugePages) {
      reference.unsupported("resource", resource, RESOURCES);
    }
    String divisor = reference.string("divisor");
    if (divisor.isEmpty() || Quantity.parse(divisor).isZero()) {
      return;
    }
    String resourceName = resource.substring(resource.indexOf('.') + 1);
    if (resourceName.equals("cpu") && !divisor.equals("1") && !divisor.equals("1m")) {
      reference.invalid(
          "divisor",
          resource,
          "only divisor's values 1m and 1 are supported with the cpu resource");
    } else if ((BYTE_RESOURCE_LABELS.containsKey(resourceName) || isHugePages)
        && !DIVISORS.contains(divisor)) {
      reference.invalid(
          "divisor",
          resource,
          "only divisor's values %s are supported with the %s resource"
              .formatted(
                  String.join(", ", DIVISORS),
                  BYTE_RESOURCE_LABELS.getOrDefault(resourceName, "hugepages")));
    }
  }
}
