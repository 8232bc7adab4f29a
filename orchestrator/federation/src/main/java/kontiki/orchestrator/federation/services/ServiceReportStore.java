package kontiki.orchestrator.federation.services;

import static kontiki.orchestrator.federation.api.FederationNames.NAMESPACE;
import static kontiki.orchestrator.federation.api.ObjectFields.label;
import static kontiki.orchestrator.federation.api.ObjectFields.putLabel;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.api.ServiceReport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last accepted ServiceReport of each cluster in a ConfigMap of the member. Imports are
 * computed from these, so they do not depend on the hub. Not thread-safe.
 */
final class ServiceReportStore {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceReportStore.class);
  private static final String LABEL = FederationNames.GROUP + "/service-report";

  private final ClusterClient member;
  private final Map<String, ServiceReport> reports = new HashMap<>();

  /** Reads the stored reports. */
  ServiceReportStore(ClusterClient member) {
    this.member = member;
    for (JsonObject map : member.poll(ApiKind.CONFIG_MAP, NAMESPACE, LABEL)) {
      reports.put(
          label(map, LABEL),
          new ServiceReport(Json.parseObject(map.stringOrEmpty("data", "report"))));
    }
  }

  Collection<ServiceReport> all() {
    return reports.values();
  }

  /** Stores this cluster's exports. The time orders its reports even if the cluster is rebuilt. */
  ServiceReport updateOwn(String cluster, List<JsonObject> exports, Instant now) {
    ServiceReport stored = find(cluster);
    if (stored.sequence() == 0 || !stored.exports().equals(exports)) {
      save(stored.withExports(exports, now.toEpochMilli()));
    }
    return find(cluster);
  }

  /** Stores a report from the hub, unless it is outdated. */
  void receive(ServiceReport received, String ownCluster) {
    ServiceReport stored = find(received.cluster());
    if (received.cluster().equals(ownCluster)) {
      // This cluster was removed or restored, and the others would ignore its older report.
      if (received.sequence() > stored.sequence()) {
        save(stored.withExports(stored.exports(), received.sequence() + 1));
      }
      return;
    }
    ServiceReport updated = stored.updatedBy(received);
    try {
      if (!updated.equals(stored)) {
        save(updated);
      }
    } catch (ApiException e) {
      LOG.warn("event=report-not-stored cluster={} error={}", received.cluster(), e.getMessage());
    }
  }

  private ServiceReport find(String cluster) {
    return reports.getOrDefault(cluster, ServiceReport.empty(cluster));
  }

  private void save(ServiceReport report) {
    JsonObject map = ApiKind.CONFIG_MAP.newObject(NAMESPACE, "services-" + report.cluster());
    putLabel(map, LABEL, report.cluster());
    member.apply(
        ApiKind.CONFIG_MAP,
        map.put("data", JsonObject.of("report", Json.writeText(report.json()))));
    reports.put(report.cluster(), report);
  }
}
