package kontiki.orchestrator.federation.services;

import static kontiki.orchestrator.federation.api.ObjectFields.putLabel;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.api.StatusCondition;

/**
 * The objects that import a Service into one cluster. A derived Service without a selector provides
 * the IP address, so any Service proxy can route the traffic. Pure.
 */
record ImportPlan(MergedService merged, String localCluster) {
  /** Marks the objects that the controller may change and delete. */
  static final String MANAGED_LABEL = FederationNames.GROUP + "/imported";

  JsonObject derivedService() {
    JsonObject spec = commonSpec();
    if (isHeadless()) {
      spec.put("clusterIP", "None");
    }
    if (families().size() == 1) {
      spec.put("ipFamilyPolicy", "SingleStack").put("ipFamilies", JsonArray.copyOf(families()));
    } else {
      spec.put("ipFamilyPolicy", "PreferDualStack");
    }
    return newObject(ApiKind.SERVICE, derivedName()).put("spec", spec);
  }

  /** Takes the addresses from the stored derived Service, which is empty if there is none. */
  JsonObject serviceImport(JsonObject derived) {
    JsonObject allocated = derived.objectOrEmpty("spec");
    JsonObject spec =
        commonSpec()
            .put("type", isHeadless() ? "Headless" : "ClusterSetIP")
            .put("ipFamilies", JsonArray.copyOf(allocated.strings("ipFamilies")));
    if (!isHeadless()) {
      spec.put("ips", JsonArray.copyOf(allocated.strings("clusterIPs")));
    }
    JsonObject object = newObject(ApiKind.SERVICE_IMPORT, merged.oldest().service().name());
    JsonObject labels = merged.oldest().json().objectOrEmpty("labels").deepCopy();
    object.objectOrEmpty("metadata", "labels").forEach(labels::put);
    object
        .ensureObject("metadata")
        .put("labels", labels)
        .put("annotations", merged.oldest().json().objectOrEmpty("annotations"));
    return object.put("spec", spec);
  }

  /**
   * A cluster without a heartbeat may have lost only its link to the hub. Its endpoints are
   * therefore used as long as no other cluster has a ready one.
   */
  List<JsonObject> endpointSlices() {
    List<JsonObject> current =
        merged.exports().stream()
            .filter(export -> !export.source().isStale())
            .flatMap(this::slicesOf)
            .toList();
    boolean hasReady =
        current.stream()
            .filter(slice -> isHeadless() || !slice.objects("ports").isEmpty())
            .flatMap(slice -> slice.objects("endpoints").stream())
            .anyMatch(endpoint -> !Boolean.FALSE.equals(endpoint.at("conditions", "ready")));
    return hasReady ? current : merged.exports().stream().flatMap(this::slicesOf).toList();
  }

  StatusCondition endpointsCondition() {
    String type = "EndpointsValid";
    for (ExportedService export : merged.exports()) {
      long refused =
          export.slices().stream()
              .flatMap(slice -> slice.objects("endpoints").stream())
              .filter(endpoint -> !accepts(export, endpoint))
              .count();
      if (refused > 0) {
        return StatusCondition.of(
            type,
            false,
            "OutsidePodCIDRs",
            "ignoring %d of the endpoints of %s, which are outside its accepted pod CIDRs %s"
                .formatted(refused, export.cluster(), export.source().podCidrs()));
      }
      if (export.source().isStale()) {
        return StatusCondition.of(
            type,
            false,
            "NoHeartbeat",
            export.cluster()
                + " sends no heartbeat; its endpoints are used only if no others are ready");
      }
    }
    return StatusCondition.of(type, true, "Valid", "");
  }

  private Stream<JsonObject> slicesOf(ExportedService export) {
    Set<String> ports = merged.portNamesOf(export);
    return export.slices().stream().map(source -> slice(export, source, ports));
  }

  private JsonObject slice(ExportedService export, JsonObject source, Set<String> portNames) {
    String type = source.stringOrEmpty("addressType");
    JsonObject slice =
        newObject(
            ApiKind.ENDPOINT_SLICE,
            String.join(
                "-", derivedName(), export.cluster(), hash(source.stringOrEmpty("name") + type)));
    putLabel(slice, "kubernetes.io/service-name", derivedName());
    putLabel(slice, "multicluster.kubernetes.io/source-cluster", export.cluster());
    putLabel(slice, "endpointslice.kubernetes.io/managed-by", FederationNames.GROUP);
    // Another cluster's node may have the same name as a local one.
    List<JsonObject> endpoints =
        source.objects("endpoints").stream()
            .filter(endpoint -> accepts(export, endpoint))
            .map(endpoint ->
                isLocal(export)
                    ? endpoint
                    : ExportedService.select(
                        endpoint, List.of("addresses", "conditions", "hostname")))
            .toList();
    List<JsonObject> ports =
        source.objects("ports").stream()
            .filter(port -> portNames.contains(port.stringOrEmpty("name")))
            .toList();
    return slice
        .put("addressType", type)
        .put("ports", JsonArray.copyOf(ports))
        .put("endpoints", JsonArray.copyOf(endpoints));
  }

  private boolean accepts(ExportedService export, JsonObject endpoint) {
    return isLocal(export) || export.isInPodCidrs(endpoint);
  }

  private boolean isLocal(ExportedService export) {
    return export.cluster().equals(localCluster);
  }

  private JsonObject commonSpec() {
    return ExportedService.select(merged.oldest().json(), ExportedService.TRAFFIC_FIELDS)
        .put("ports", JsonArray.copyOf(merged.ports()));
  }

  private boolean isHeadless() {
    return merged.oldest().json().bool("headless");
  }

  private List<String> families() {
    return merged.oldest().json().strings("ipFamilies");
  }

  /** The name depends on a Service's immutable fields, so that a change replaces the Service. */
  private String derivedName() {
    return "derived-"
        + hash(merged.oldest().service().name() + "/" + isHeadless() + String.join("", families()));
  }

  private static String hash(String value) {
    return Sha256.hex(value).substring(0, 10);
  }

  private JsonObject newObject(ApiKind kind, String name) {
    ServiceName service = merged.oldest().service();
    JsonObject object = kind.newObject(service.namespace(), name);
    putLabel(object, MANAGED_LABEL, "true");
    putLabel(object, ServiceName.LABEL, service.name());
    return object;
  }
}
