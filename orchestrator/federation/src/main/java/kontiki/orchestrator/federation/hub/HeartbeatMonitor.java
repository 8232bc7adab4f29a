package kontiki.orchestrator.federation.hub;

import static kontiki.orchestrator.federation.api.FederationNames.memberNamespace;
import static kontiki.orchestrator.federation.api.ObjectFields.name;
import static kontiki.orchestrator.federation.api.ObjectFields.namespace;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Tracks the members' Leases with the hub's own clock. A Lease from a backup is no evidence that a
 * member is up, and the hub's downtime does not count towards failover. Not thread-safe.
 */
final class HeartbeatMonitor {
  private record Observation(String renewTime, Instant time, boolean renewed) {}

  private Map<String, Observation> observations = Map.of();

  List<MemberCluster> observe(List<JsonObject> profiles, List<JsonObject> leases, Instant now) {
    Map<String, JsonObject> specs = new HashMap<>();
    leases.forEach(lease -> specs.put(namespace(lease), lease.objectOrEmpty("spec")));
    Map<String, Observation> next = new HashMap<>();
    List<MemberCluster> members = new ArrayList<>();
    for (JsonObject profile : profiles) {
      JsonObject lease = specs.getOrDefault(memberNamespace(name(profile)), new JsonObject());
      String renewTime = lease.stringOrEmpty("renewTime");
      Observation last = observations.get(name(profile));
      if (last == null || !last.renewTime().equals(renewTime)) {
        last = new Observation(renewTime, now, last != null);
      }
      next.put(name(profile), last);
      Duration age = Duration.between(last.time(), now);
      boolean reachable =
          last.renewed() && age.toSeconds() < lease.integer("leaseDurationSeconds", 0);
      members.add(
          new MemberCluster(
              name(profile), profile.objectOrEmpty("metadata", "labels"), reachable, age));
    }
    observations = next;
    return members;
  }
}
