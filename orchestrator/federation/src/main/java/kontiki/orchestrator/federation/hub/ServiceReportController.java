package kontiki.orchestrator.federation.hub;

import static kontiki.orchestrator.federation.api.FederationNames.NAMESPACE;
import static kontiki.orchestrator.federation.api.FederationNames.memberNamespace;
import static kontiki.orchestrator.federation.api.ObjectFields.name;
import static kontiki.orchestrator.federation.api.ObjectFields.putLabel;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.api.ServiceReport;

/**
 * Creates a ServiceReport for each member and maintains its spec. Of two members with overlapping
 * pod CIDRs, the first to report keeps them, so a new member cannot disrupt the others. Not
 * thread-safe.
 */
final class ServiceReportController {
  private static final String LEASE_LABEL = FederationNames.GROUP + "/services";

  /** After the hub starts, members have this long to send their first heartbeat. */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(40);

  private final HeartbeatMonitor heartbeats = new HeartbeatMonitor();

  /** Creates the objects that a member may update but not create. */
  static void register(ClusterClient hub, String cluster) {
    JsonObject lease = ApiKind.LEASE.newObject(memberNamespace(cluster), ServiceReport.LEASE);
    putLabel(lease, LEASE_LABEL, cluster);
    hub.apply(ApiKind.LEASE, lease);
    if (hub.find(ApiKind.SERVICE_REPORT, NAMESPACE, cluster).isEmpty()) {
      hub.save(ApiKind.SERVICE_REPORT, ServiceReport.empty(cluster).json());
    }
  }

  /**
   * Withdraws a removed member's exports. The report stays, because a missing one has no effect.
   */
  static void withdraw(ClusterClient hub, String cluster, Instant now) {
    hub.find(ApiKind.SERVICE_REPORT, NAMESPACE, cluster)
        .map(ServiceReport::new)
        .ifPresent(report -> {
          if (report.sequence() == 0) {
            hub.delete(ApiKind.SERVICE_REPORT, report.json());
          } else {
            hub.updateStatus(
                ApiKind.SERVICE_REPORT,
                report.json(),
                report.withExports(List.of(), now.toEpochMilli()).status());
          }
        });
  }

  /** Returns the reports whose spec has changed, for the caller to save. */
  List<JsonObject> changedReports(ClusterClient hub, List<JsonObject> profiles, Instant now) {
    List<ServiceReport> reports =
        hub.poll(ApiKind.SERVICE_REPORT, NAMESPACE, "").stream()
            .map(ServiceReport::new)
            .filter(report -> report.sequence() != 0)
            .toList();
    if (reports.isEmpty()) {
      return List.of();
    }
    Map<String, List<String>> claimed = new HashMap<>();
    profiles.forEach(profile -> claimed.put(name(profile), ProfileConditions.podCidrs(profile)));
    return plan(
        reports,
        claimed,
        heartbeats.observe(profiles, hub.list(ApiKind.LEASE, "", LEASE_LABEL), now));
  }

  static List<JsonObject> plan(
      List<ServiceReport> reports, Map<String, List<String>> claimed, List<MemberCluster> members) {
    Map<String, List<String>> accepted = new TreeMap<>();
    reports.forEach(report -> accepted.put(report.cluster(), report.podCidrs()));
    List<JsonObject> changed = new ArrayList<>();
    for (ServiceReport report : reports) {
      List<String> cidrs = claimed.getOrDefault(report.cluster(), List.of());
      accepted.remove(report.cluster());
      List<String> overlapping =
          accepted.entrySet().stream()
              .filter(other ->
                  cidrs.stream()
                      .anyMatch(cidr -> ProfileConditions.overlaps(cidr, other.getValue())))
              .map(Map.Entry::getKey)
              .toList();
      List<String> own = overlapping.isEmpty() ? cidrs : List.of();
      accepted.put(report.cluster(), own);
      JsonObject spec =
          JsonObject.of(
              "podCIDRs",
              JsonArray.copyOf(own),
              "overlapsWith",
              JsonArray.copyOf(overlapping),
              "stale",
              isStale(report, members));
      if (!Json.equal(spec, report.spec())) {
        changed.add(report.json().deepCopy().put("spec", spec));
      }
    }
    return changed;
  }

  private static boolean isStale(ServiceReport report, List<MemberCluster> members) {
    return members.stream()
        .filter(member -> member.name().equals(report.cluster()))
        .allMatch(member ->
            !member.reachable()
                && (report.isStale() || member.sinceHeartbeat().compareTo(GRACE_PERIOD) > 0));
  }
}
