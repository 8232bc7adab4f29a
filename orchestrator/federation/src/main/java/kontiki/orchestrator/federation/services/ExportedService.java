package kontiki.orchestrator.federation.services;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.federation.api.ObjectFields;
import kontiki.orchestrator.federation.api.ServiceReport;

/**
 * One entry of a ServiceReport. It may come from another cluster, so the accessors return only the
 * fields that an import can have.
 */
record ExportedService(ServiceReport source, JsonObject json) {
  /** The fields of a Service's spec that a ServiceImport takes from the oldest export. */
  static final List<String> TRAFFIC_FIELDS =
      List.of(
          "sessionAffinity",
          "sessionAffinityConfig",
          "internalTrafficPolicy",
          "trafficDistribution");

  private static final List<String> PORT_FIELDS =
      List.of("name", "protocol", "port", "appProtocol");

  /** Builds the entry for a ServiceExport. */
  static JsonObject entry(JsonObject export, JsonObject service, List<JsonObject> slices) {
    JsonObject spec = service.objectOrEmpty("spec");
    return select(spec, TRAFFIC_FIELDS)
        .put("namespace", ObjectFields.namespace(export))
        .put("name", ObjectFields.name(export))
        .put("created", export.stringOrEmpty("metadata", "creationTimestamp"))
        .put("labels", export.objectOrEmpty("spec", "exportedLabels"))
        .put("annotations", export.objectOrEmpty("spec", "exportedAnnotations"))
        .put("headless", spec.stringOrEmpty("clusterIP").equals("None"))
        .put("ipFamilies", JsonArray.copyOf(spec.strings("ipFamilies").stream().sorted().toList()))
        .put("ports", selectEach(spec.objects("ports"), PORT_FIELDS))
        .put("slices", JsonArray.copyOf(slices.stream().map(ExportedService::sliceEntry).toList()));
  }

  private static JsonObject sliceEntry(JsonObject slice) {
    return JsonObject.of(
            "name", ObjectFields.name(slice), "addressType", slice.stringOrEmpty("addressType"))
        .put("ports", selectEach(slice.objects("ports"), PORT_FIELDS))
        .put(
            "endpoints",
            selectEach(
                slice.objects("endpoints"),
                List.of("addresses", "conditions", "hostname", "nodeName")));
  }

  /** Returns a new object with those of the fields that are set. */
  static JsonObject select(JsonObject object, List<String> fields) {
    JsonObject selected = new JsonObject();
    fields.stream()
        .filter(field -> object.get(field) != null)
        .forEach(field -> selected.put(field, object.get(field)));
    return selected;
  }

  private static JsonArray selectEach(List<JsonObject> objects, List<String> fields) {
    return JsonArray.copyOf(objects.stream().map(object -> select(object, fields)).toList());
  }

  ServiceName service() {
    return new ServiceName(json.stringOrEmpty("namespace"), json.stringOrEmpty("name"));
  }

  String cluster() {
    return source.cluster();
  }

  List<JsonObject> ports() {
    return selectEach(json.objects("ports"), PORT_FIELDS).objects();
  }

  List<JsonObject> slices() {
    return json.objects("slices").stream()
        .filter(slice -> List.of("IPv4", "IPv6").contains(slice.stringOrEmpty("addressType")))
        .toList();
  }

  /** Returns whether all of an endpoint's addresses are in the exporter's pod CIDRs. */
  boolean isInPodCidrs(JsonObject endpoint) {
    List<String> addresses = endpoint.strings("addresses");
    return !addresses.isEmpty() && addresses.stream().allMatch(this::isPodAddress);
  }

  private boolean isPodAddress(String address) {
    return IpAddresses.isAddress(address)
        && source.podCidrs().stream()
            .anyMatch(
                cidr -> IpAddresses.isWithin(address + "/" + IpFamily.of(address).bits(), cidr));
  }
}
