package kontiki.orchestrator.api.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Table layouts for Services, Endpoints, EndpointSlices, Ingresses, NetworkPolicies, IPAddresses
 * and ServiceCIDRs.
 */
final class ServicePrinterColumns {
  private static final int MAX_DISPLAYED_ENDPOINTS = 3;

  private ServicePrinterColumns() {}

  static void addTo(Map<String, TableLayout> all) {
    all.put(
        "Service",
        TableLayout.of(
            ServicePrinterColumns::service,
            "Name",
            "Type",
            "Cluster-IP",
            "External-IP",
            "Port(s)",
            "Age",
            "-Selector"));
    all.put(
        "Endpoints", TableLayout.of(ServicePrinterColumns::endpoints, "Name", "Endpoints", "Age"));
    all.put(
        "EndpointSlice.discovery.k8s.io",
        TableLayout.of(
            ServicePrinterColumns::endpointSlice,
            "Name",
            "AddressType",
            "Ports",
            "Endpoints",
            "Age"));
    all.put(
        "Ingress.networking.k8s.io",
        TableLayout.of(
            ServicePrinterColumns::ingress, "Name", "Class", "Hosts", "Address", "Ports", "Age"));
    all.put(
        "IngressClass.networking.k8s.io",
        TableLayout.of(
            ServicePrinterColumns::ingressClass, "Name", "Controller", "Parameters", "Age"));
    all.put(
        "NetworkPolicy.networking.k8s.io",
        TableLayout.of(
            (object, row) ->
                row.name(object)
                    .add(TableCells.selector(object.objectAt("spec", "podSelector")))
                    .age(object),
            "Name",
            "Pod-Selector",
            "Age"));
    all.put(
        "IPAddress.networking.k8s.io",
        TableLayout.of(ServicePrinterColumns::ipAddress, "Name", "ParentRef"));
    all.put(
        "ServiceCIDR.networking.k8s.io",
        TableLayout.of(
            (object, row) -> {
              List<String> cidrs = object.objectOrEmpty("spec").strings("cidrs");
              row.name(object).add(String.join(",", cidrs)).age(object);
            },
            "Name",
            "CIDRs",
            "Age"));
  }

  private static void service(JsonObject object, TableLayout.Row row) {
    String type = TableCells.text(object, "spec", "type");
    row.name(object)
        .add(type)
        .orNone(object.stringAt("spec", "clusterIP"))
        .add(externalAddress(object, type))
        .add(ports(object))
        .age(object)
        .add(TableCells.labels(object.objectAt("spec", "selector")));
  }

  private static String externalAddress(JsonObject object, String type) {
    List<String> addresses = new ArrayList<>();
    if (type.equals("ExternalName")) {
      return TableCells.text(object, "spec", "externalName");
    }
    if (type.equals("LoadBalancer")) {
      addresses.addAll(loadBalancer(object));
    }
    addresses.addAll(object.objectOrEmpty("spec").strings("externalIPs"));
    if (!addresses.isEmpty()) {
      return String.join(",", addresses);
    }
    return type.equals("LoadBalancer") ? "<pending>" : "<none>";
  }

  private static List<String> loadBalancer(JsonObject object) {

    TreeSet<String> addresses = new TreeSet<>();
    for (JsonObject entry : object.objectOrEmpty("status", "loadBalancer").objects("ingress")) {
      String ip = entry.string("ip", "");
      addresses.add(ip.isEmpty() ? entry.string("hostname", "") : ip);
    }
    return List.copyOf(addresses);
  }

  private static String ports(JsonObject object) {
    List<JsonObject> ports = object.objectOrEmpty("spec").objects("ports");
    if (ports.isEmpty()) {
      return "<none>";
    }
    return TableCells.join(
        ports,
        port -> {
          long nodePort = port.integer("nodePort", 0);
          return port.integer("port", 0)
              + (nodePort > 0 ? ":" + nodePort : "")
              + "/"
              + port.string("protocol", "TCP");
        });
  }

  private static void endpoints(JsonObject object, TableLayout.Row row) {
    List<String> all = new ArrayList<>();
    List<JsonObject> subsets = object.objects("subsets");
    for (JsonObject subset : subsets) {
      List<JsonObject> addresses = subset.objects("addresses");
      List<JsonObject> ports = subset.objects("ports");
      if (ports.isEmpty()) {
        addresses.forEach(address -> all.add(address.string("ip", "")));
      }
      for (JsonObject port : ports) {
        for (JsonObject address : addresses) {
          String ip = address.string("ip", "");
          String host = ip.indexOf(':') < 0 ? ip : "[" + ip + "]";
          all.add(host + ":" + port.integer("port", 0));
        }
      }
    }
    row.name(object).add(formatTruncated(all, subsets.isEmpty() ? "<none>" : "")).age(object);
  }

  private static String formatTruncated(List<String> all, String fallback) {
    if (all.isEmpty()) {
      return fallback;
    }
    String formatted =
        String.join(",", all.subList(0, Math.min(MAX_DISPLAYED_ENDPOINTS, all.size())));
    return all.size() > MAX_DISPLAYED_ENDPOINTS
        ? formatted + " + " + (all.size() - MAX_DISPLAYED_ENDPOINTS) + " more..."
        : formatted;
  }

  private static void endpointSlice(JsonObject object, TableLayout.Row row) {
    List<String> ports = new ArrayList<>();
    for (JsonObject port : object.objects("ports")) {
      Long number = port.integer("port");
      String name = port.string("name", "");
      ports.add(number != null ? String.valueOf(number) : name.isEmpty() ? "*" : name);
    }
    List<String> addresses = new ArrayList<>();
    object.objects("endpoints").forEach(entry -> addresses.addAll(entry.strings("addresses")));
    row.name(object)
        .add(object.string("addressType", ""))
        .add(formatTruncated(ports, "<unset>"))
        .add(formatTruncated(addresses, "<unset>"))
        .age(object);
  }

  private static void ingress(JsonObject object, TableLayout.Row row) {
    JsonObject spec = object.objectOrEmpty("spec");
    List<String> hosts =
        spec.objects("rules").stream()
            .map(rule -> rule.string("host", ""))
            .filter(host -> !host.isEmpty())
            .toList();
    boolean tls = !spec.objects("tls").isEmpty();
    row.name(object)
        .orNone(object.stringAt("spec", "ingressClassName"))
        .add(formatTruncated(hosts, "*"))
        .add(String.join(",", loadBalancer(object)))
        .add(tls ? "80, 443" : "80")
        .age(object);
  }

  private static void ingressClass(JsonObject object, TableLayout.Row row) {
    JsonObject parameters = object.objectAt("spec", "parameters");
    row.name(object)
        .add(TableCells.text(object, "spec", "controller"))
        .add(parameters == null ? "<none>" : parametersName(parameters))
        .age(object);
  }

  private static String parametersName(JsonObject parameters) {
    @Nullable String group = parameters.string("apiGroup");
    return parameters.string("kind", "")
        + (group == null ? "" : "." + group)
        + "/"
        + parameters.string("name", "");
  }

  /** As in Kubernetes, the row ends with an age that has no column. */
  private static void ipAddress(JsonObject object, TableLayout.Row row) {
    JsonObject parent = object.objectAt("spec", "parentRef");
    if (parent == null) {
      row.name(object).add("<none>").age(object);
      return;
    }
    String group = parent.string("group", "");
    String namespace = parent.string("namespace", "");
    row.name(object)
        .add(
            parent.string("resource", "")
                + (group.isEmpty() ? "" : "." + group)
                + "/"
                + (namespace.isEmpty() ? "" : namespace + "/")
                + parent.string("name", ""))
        .age(object);
  }
}
