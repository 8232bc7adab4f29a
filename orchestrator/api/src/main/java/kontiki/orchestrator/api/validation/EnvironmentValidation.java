package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Quantity;

/** Validates a container's environment variables and downward API references. Stateless. */
final class EnvironmentValidation {
  /** Pod fields that can be exposed as environment variables. */
  private static final List<String> VARIABLE_FIELDS =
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
  static final List<String> FILE_FIELDS =
      List.of(
          "metadata.annotations",
          "metadata.labels",
          "metadata.name",
          "metadata.namespace",
          "metadata.uid");

  /**
   * All field paths that the API server recognizes, whether or not they are supported in a given
   * context.
   */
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
  private static final Map<String, String> DIVIDED =
      Map.of("memory", "memory", "ephemeral-storage", "local ephemeral storage");

  private EnvironmentValidation() {}

  static void check(Part container) {
    for (Part variable : container.parts("env")) {
      variable.presentAndFormed("name", Names::relaxedEnvVarName);
      if (variable.has("valueFrom")) {
        source(variable.part("valueFrom"), !variable.text("value").isEmpty());
      }
    }
    for (Part from : container.parts("envFrom")) {
      from.formed("prefix", Names::relaxedEnvVarName);
      int sources = 0;
      for (String kind : List.of("configMapRef", "secretRef")) {
        if (from.has(kind)) {
          sources++;
          from.part(kind).presentAndFormed("name", Names::dnsSubdomain);
        }
      }
      if (sources == 0) {
        container.invalid("envFrom", "", "must specify one of: `configMapRef` or `secretRef`");
      } else if (sources > 1) {
        container.invalid("envFrom", "", "may not have more than one field specified at a time");
      }
    }
  }

  private static void source(Part source, boolean hasValue) {
    int sources = 0;
    if (source.has("fieldRef")) {
      sources++;
      field(source.part("fieldRef"), VARIABLE_FIELDS);
    }
    if (source.has("resourceFieldRef")) {
      sources++;
      resource(source.part("resourceFieldRef"), false);
    }
    for (String kind : List.of("configMapKeyRef", "secretKeyRef")) {
      if (source.has(kind)) {
        sources++;
        Part key = source.part(kind);
        key.named("name", key.text("name"), Names.dnsSubdomain(key.text("name")));
        key.presentAndFormed("key", Names::configMapKey);
      }
    }
    if (source.has("fileKeyRef")) {
      sources++;
      Part file = source.part("fileKeyRef");
      file.presentAndFormed("key", Names::relaxedEnvVarName);
      file.presentAndFormed("volumeName", Names::dnsLabel);
      if (file.present("path")) {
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
  static void field(Part reference, List<String> supported) {
    if (!reference.present("apiVersion") || !reference.present("fieldPath")) {
      return;
    }
    String path = reference.text("fieldPath");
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
        reference.named("", lower, Names.qualifiedName(lower));
      }
      case "metadata.labels" -> reference.named("", key, Names.qualifiedName(key));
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
   * @param named whether {@code containerName} is required
   */
  static void resource(Part reference, boolean named) {
    String resource = reference.text("resource");
    boolean pages =
        resource.startsWith("limits.hugepages-") || resource.startsWith("requests.hugepages-");
    if ((!named || reference.present("containerName"))
        && reference.present("resource")
        && !RESOURCES.contains(resource)
        && !pages) {
      reference.unsupported("resource", resource, RESOURCES);
    }
    String divisor = reference.text("divisor");
    if (divisor.isEmpty() || Quantity.parse(divisor).isZero()) {
      return;
    }
    String what = resource.substring(resource.indexOf('.') + 1);
    if (what.equals("cpu") && !divisor.equals("1") && !divisor.equals("1m")) {
      reference.invalid(
          "divisor",
          resource,
          "only divisor's values 1m and 1 are supported with the cpu resource");
    } else if ((DIVIDED.containsKey(what) || pages) && !DIVISORS.contains(divisor)) {
      reference.invalid(
          "divisor",
          resource,
          "only divisor's values "
              + String.join(", ", DIVISORS)
              + " are supported with the "
              + DIVIDED.getOrDefault(what, "hugepages")
              + " resource");
    }
  }
}
