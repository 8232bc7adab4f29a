package kontiki.orchestrator.federation.hub;

import static kontiki.orchestrator.federation.api.ObjectFields.name;

import java.util.List;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.api.ObjectFields;
import kontiki.orchestrator.federation.api.StatusCondition;

/** Computes the conditions of a ClusterProfile. Pure. */
public final class ProfileConditions {
  public static final String HEALTHY = "ControlPlaneHealthy";
  public static final String UNIQUE_CIDRS = "PodCIDRsUnique";
  private static final int MAX_CIDRS = 128;

  private ProfileConditions() {}

  /** Returns the valid pod CIDRs that a member reported. */
  public static List<String> podCidrs(JsonObject profile) {
    return profile.objectOrEmpty("status").objects("properties").stream()
        .filter(property -> FederationNames.POD_CIDRS_PROPERTY.equals(property.string("name")))
        .flatMap(property -> Stream.of(property.stringOrEmpty("value").split(",", -1)))
        .limit(MAX_CIDRS)
        .filter(IpAddresses::isCidr)
        .toList();
  }

  static StatusCondition healthy(MemberCluster member) {
    return member.reachable()
        ? StatusCondition.of(HEALTHY, true, "Heartbeat", "")
        : new StatusCondition(
            HEALTHY,
            "Unknown",
            "NoHeartbeat",
            "the agent is down, or cannot reach the hub or its own API server");
  }

  static StatusCondition uniqueCidrs(JsonObject profile, List<JsonObject> profiles) {
    List<String> own = podCidrs(profile);
    if (own.isEmpty()) {
      return new StatusCondition(UNIQUE_CIDRS, "Unknown", "NotReported", "");
    }
    List<String> overlapping =
        profiles.stream()
            .filter(other -> !name(other).equals(name(profile)))
            .filter(other -> podCidrs(other).stream().anyMatch(cidr -> overlaps(cidr, own)))
            .map(ObjectFields::name)
            .toList();
    return overlapping.isEmpty()
        ? StatusCondition.of(UNIQUE_CIDRS, true, "NoOverlap", "")
        : StatusCondition.of(
            UNIQUE_CIDRS,
            false,
            "Overlap",
            "pod CIDRs overlap with " + String.join(", ", overlapping));
  }

  static boolean overlaps(String cidr, List<String> others) {
    return others.stream()
        .anyMatch(other -> IpAddresses.isWithin(cidr, other) || IpAddresses.isWithin(other, cidr));
  }
}
