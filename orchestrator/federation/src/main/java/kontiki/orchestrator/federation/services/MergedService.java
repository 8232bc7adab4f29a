package kontiki.orchestrator.federation.services;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.ServiceReport;
import kontiki.orchestrator.federation.api.StatusCondition;

/** All exports of one Service, oldest first. The oldest wins a conflict, as in KEP-1645. Pure. */
record MergedService(List<ExportedService> exports) {
  /** The reason of the Conflict condition for each field of an export. */
  private static final List<Map.Entry<String, String>> CONFLICT_REASONS =
      List.of(
          Map.entry("headless", "TypeConflict"),
          Map.entry("ports", "PortConflict"),
          Map.entry("ipFamilies", "IPFamilyConflict"),
          Map.entry("sessionAffinity", "SessionAffinityConflict"),
          Map.entry("sessionAffinityConfig", "SessionAffinityConfigConflict"),
          Map.entry("internalTrafficPolicy", "InternalTrafficPolicyConflict"),
          Map.entry("trafficDistribution", "TrafficDistributionConflict"),
          Map.entry("labels", "LabelsConflict"),
          Map.entry("annotations", "AnnotationsConflict"));

  /** Groups the exports by Service, and skips those with an invalid name. */
  static Map<ServiceName, MergedService> merge(Collection<ServiceReport> reports) {
    return reports.stream()
        .flatMap(
            report -> report.exports().stream().map(entry -> new ExportedService(report, entry)))
        .filter(export -> export.service().isValid())
        .sorted(
            Comparator.comparing((ExportedService export) -> export.json().stringOrEmpty("created"))
                .thenComparing(ExportedService::cluster))
        .collect(
            Collectors.groupingBy(
                ExportedService::service,
                Collectors.collectingAndThen(Collectors.toList(), MergedService::new)));
  }

  ExportedService oldest() {
    return exports.getFirst();
  }

  /** Returns the union of the ports, without those that conflict with an older export's. */
  List<JsonObject> ports() {
    List<JsonObject> union = new ArrayList<>();
    Set<String> names = new HashSet<>();
    Set<String> numbers = new HashSet<>();
    for (ExportedService export : exports) {
      for (JsonObject port : export.ports()) {
        String name = port.stringOrEmpty("name");
        // An unnamed port must be a Service's only port.
        boolean fits = union.isEmpty() || !(name.isEmpty() || names.contains(""));
        if (fits && !names.contains(name) && numbers.add(key(port, "protocol", "port"))) {
          names.add(name);
          union.add(port);
        }
      }
    }
    return union;
  }

  /** Returns the names of an export's ports that are in the union. */
  Set<String> portNamesOf(ExportedService export) {
    Set<String> union =
        ports().stream()
            .map(port -> key(port, "name", "protocol", "port"))
            .collect(Collectors.toSet());
    return export.ports().stream()
        .filter(port -> union.contains(key(port, "name", "protocol", "port")))
        .map(port -> port.stringOrEmpty("name"))
        .collect(Collectors.toSet());
  }

  private static String key(JsonObject port, String... fields) {
    return Stream.of(fields)
        .map(field -> Json.writeText(port.get(field)))
        .collect(Collectors.joining(","));
  }

  StatusCondition conflict() {
    for (Map.Entry<String, String> field : CONFLICT_REASONS) {
      List<String> clusters =
          exports.stream()
              .filter(export -> differs(export, field.getKey()))
              .map(ExportedService::cluster)
              .toList();
      if (!clusters.isEmpty()) {
        return StatusCondition.of(
            "Conflict",
            true,
            field.getValue(),
            "\"%s\" in %s differs from the oldest export, in %s, which takes precedence"
                .formatted(field.getKey(), String.join(", ", clusters), oldest().cluster()));
      }
    }
    return StatusCondition.of("Conflict", false, "NoConflicts", "");
  }

  private boolean differs(ExportedService export, String field) {
    return field.equals("ports")
        ? !Set.copyOf(export.ports()).equals(Set.copyOf(oldest().ports()))
        : !Json.equal(export.json().get(field), oldest().json().get(field));
  }
}
