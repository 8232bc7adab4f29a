package kontiki.orchestrator.federation.api;

import static kontiki.orchestrator.federation.api.FederationNames.NAMESPACE;
import static kontiki.orchestrator.federation.api.ObjectFields.name;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;

/**
 * A read-only view of one member's exported Services. The member writes them to the status, which
 * readers must validate. The hub writes the member's accepted CIDRs and its state to the spec.
 */
public record ServiceReport(JsonObject json) {
  /** The Lease of the member's Services controller, in the member's namespace on the hub. */
  public static final String LEASE = "services";

  public static ServiceReport of(String cluster, JsonObject spec, JsonObject status) {
    return new ServiceReport(
        ApiKind.SERVICE_REPORT
            .newObject(NAMESPACE, cluster)
            .put("spec", spec)
            .put("status", status));
  }

  public static ServiceReport empty(String cluster) {
    return of(cluster, new JsonObject(), new JsonObject());
  }

  public String cluster() {
    return name(json);
  }

  public JsonObject spec() {
    return json.objectOrEmpty("spec");
  }

  public JsonObject status() {
    return json.objectOrEmpty("status");
  }

  /** Returns the accepted CIDRs, which overlap with no other report's. */
  public List<String> podCidrs() {
    return spec().strings("podCIDRs").stream().filter(IpAddresses::isCidr).toList();
  }

  /** Returns the members because of which the hub refused this member's CIDRs. */
  public List<String> overlapsWith() {
    return spec().strings("overlapsWith");
  }

  /** Returns whether the member's Lease has expired. */
  public boolean isStale() {
    return spec().bool("stale");
  }

  /** Increases with each change of the exports. It is 0 until the member first reports. */
  public long sequence() {
    return status().integer("sequence", 0);
  }

  public List<JsonObject> exports() {
    return status().objects("exports");
  }

  /** Returns the next version of this report. */
  public ServiceReport withExports(List<JsonObject> exports, long minSequence) {
    return of(
        cluster(),
        spec(),
        JsonObject.of(
            "sequence",
            Math.max(sequence() + 1, minSequence),
            "exports",
            JsonArray.copyOf(exports)));
  }

  /**
   * Returns what a member keeps when the hub has another version of this report. An older version,
   * as on a restored hub, changes nothing.
   */
  public ServiceReport updatedBy(ServiceReport received) {
    if (received.sequence() == 0 || received.sequence() < sequence()) {
      return this;
    }
    if (!received.podCidrs().isEmpty() || received.exports().isEmpty()) {
      return of(cluster(), received.spec(), received.status());
    }
    return received.overlapsWith().isEmpty() ? this : of(cluster(), received.spec(), status());
  }
}
