package kontiki.orchestrator.federation.services;

import static kontiki.orchestrator.federation.api.ObjectFields.isTerminating;
import static kontiki.orchestrator.federation.api.ObjectFields.name;
import static kontiki.orchestrator.federation.api.ObjectFields.namespace;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.StatusCondition;

/**
 * A ServiceExport of this cluster.
 *
 * @param entry its entry for the ServiceReport, which is empty if the export is invalid
 */
record LocalExport(JsonObject object, StatusCondition valid, JsonObject entry) {
  /** A report must fit into a ConfigMap. */
  private static final int MAX_REPORT_KIB = 900;

  /** Reads all ServiceExports with their Services and endpoints. */
  static List<LocalExport> readAll(ClusterClient member, Predicate<String> isAllowedNamespace) {
    return limitSize(
        member.poll(ApiKind.SERVICE_EXPORT, "", "").stream()
            .filter(export -> !isTerminating(export))
            .map(export ->
                isAllowedNamespace.test(namespace(export))
                    ? read(member, export)
                    : invalid(
                        export,
                        "NamespaceNotAllowed",
                        "this cluster joined with --namespaces, which does not include this"
                            + " namespace"))
            .toList());
  }

  private static LocalExport read(ClusterClient member, JsonObject export) {
    Optional<JsonObject> service = member.find(ApiKind.SERVICE, namespace(export), name(export));
    if (service.isEmpty()) {
      return invalid(export, "NoService", "this namespace has no Service with the export's name");
    }
    if (service.get().stringOrEmpty("spec", "type").equals("ExternalName")) {
      return invalid(export, "InvalidServiceType", "an ExternalName Service cannot be exported");
    }
    List<JsonObject> slices =
        member.list(
            ApiKind.ENDPOINT_SLICE,
            namespace(export),
            "kubernetes.io/service-name=" + name(export));
    return new LocalExport(
        export,
        StatusCondition.of("Valid", true, "Valid", ""),
        ExportedService.entry(export, service.get(), slices));
  }

  /** Refuses the largest exports until the rest fit into a report. */
  static List<LocalExport> limitSize(List<LocalExport> exports) {
    Map<Integer, List<LocalExport>> bySize =
        exports.stream()
            .collect(
                Collectors.groupingBy(
                    export -> Json.write(export.entry).length, TreeMap::new, Collectors.toList()));
    List<LocalExport> limited = new ArrayList<>();
    long bytes = 0;
    for (Map.Entry<Integer, List<LocalExport>> group : bySize.entrySet()) {
      for (LocalExport export : group.getValue()) {
        bytes += group.getKey();
        limited.add(
            bytes <= MAX_REPORT_KIB * 1024L
                ? export
                : invalid(
                    export.object,
                    "TooLarge",
                    "this cluster's exports exceed %d KiB; export fewer endpoints"
                        .formatted(MAX_REPORT_KIB)));
      }
    }
    return limited;
  }

  private static LocalExport invalid(JsonObject export, String reason, String message) {
    return new LocalExport(
        export, StatusCondition.of("Valid", false, reason, message), new JsonObject());
  }

  boolean isValid() {
    return !entry.isEmpty();
  }
}
